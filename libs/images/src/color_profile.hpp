// Converts colors to sRGB. Our files carry no ICC profile, so a photo in Display P3 or Adobe RGB would look pale.
// As in browsers, a profile that is damaged or does not match the image is ignored.
#pragma once

#include "coursegate/images/image_reencoding.hpp"

#include <memory>
#include <span>

namespace coursegate::images {

bitmap to_srgb(bitmap image, std::string_view profile);

class cmyk_converter
{
public:
    explicit cmyk_converter(std::string_view profile);

    // In place. In `pixels` 255 means no ink, as in Photoshop's JPEG files.
    void to_rgba(std::span<std::uint8_t> pixels) const;

private:
    std::shared_ptr<void> transform_; // null: there is no profile
};

} // namespace coursegate::images
