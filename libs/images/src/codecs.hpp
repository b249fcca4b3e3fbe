// What the file formats share. The decoders throw `refusal`, also from the error callbacks of libjpeg and libpng,
// which must not return. Unlike longjmp, an exception runs our destructors.
#pragma once

#include "coursegate/images/image_reencoding.hpp"

#include <mutex>

namespace coursegate::images {

inline constexpr int channels = 4;

struct refusal
{
    errc reason;
};

// Throws `refusal` for too many pixels. A large image may need 400 MB, so a process decodes one at a time: hold the
// result until the decoder's memory is freed.
[[nodiscard]] std::unique_lock<std::mutex> admit_pixels(std::int64_t width, std::int64_t height);

bitmap decode_jpeg(std::string_view file, const limits& wanted);
bitmap decode_png(std::string_view file, const limits& wanted);
bitmap decode_webp(std::string_view file, const limits& wanted);

std::string compress_jpeg(const bitmap& image, int quality); // ignores alpha

} // namespace coursegate::images
