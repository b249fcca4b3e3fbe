#include "coursegate/images/image_reencoding.hpp"

#include "codecs.hpp"

#include <png.h>

#include <algorithm>
#include <stdexcept>

namespace coursegate::images {
namespace {

struct images_errors final : std::error_category
{
    const char* name() const noexcept override { return "images"; }
    std::string message(int code) const override
    {
        switch (static_cast<errc>(code)) {
        case errc::unknown_kind:
            return "the image is not a JPEG, PNG or still WebP";
        case errc::too_large:
            return "the image has too many pixels";
        case errc::unusual_jpeg:
            return "the JPEG has an unusual coding or too many scans";
        case errc::needs_too_much_memory:
            return "the image needs too much memory in its encoding";
        case errc::broken:
            break;
        }
        return "could not decode the image";
    }
};

base::error image_error(errc code)
{
    return base::fail(code, make_error_code(code).message());
}

} // namespace

const std::error_category& images_category() noexcept
{
    static const images_errors category;
    return category;
}

std::error_code make_error_code(errc code) noexcept
{
    return {static_cast<int>(code), images_category()};
}

base::result<bitmap> decode(std::string_view file, const limits& bounds)
try {
    if (file.starts_with("\xFF\xD8"))
        return decode_jpeg(file, bounds);
    if (file.starts_with("\x89PNG"))
        return decode_png(file, bounds);
    if (file.starts_with("RIFF") && file.substr(0, 12).ends_with("WEBP"))
        return decode_webp(file, bounds);
    return image_error(errc::unknown_kind);
}
catch (const refusal& refused) {
    return image_error(refused.reason);
}

std::string encode_jpeg(const bitmap& image, const limits& bounds)
{
    auto scaled = scale_down(image, bounds.width, bounds.height);
    for (std::size_t i = 0; i < scaled.rgba.size(); i += channels)
        for (std::size_t channel = 0; channel < 3; ++channel) {
            const int opaque = scaled.rgba[i + 3];
            scaled.rgba[i + channel] =
                static_cast<std::uint8_t>((scaled.rgba[i + channel] * opaque + 255 * (255 - opaque)) / 255);
        }
    constexpr int max_quality = 82;
    constexpr int min_quality = 40;
    constexpr int quality_step = 14;
    for (int quality = max_quality;; quality -= quality_step) {
        auto file = compress_jpeg(scaled, quality);
        if (file.size() <= bounds.bytes || scaled.width * scaled.height <= 64)
            return file;
        if (quality <= min_quality) {
            scaled =
                scale_down(scaled, std::max(1, scaled.width * 3 / 4), std::max(1, scaled.height * 3 / 4));
            quality = max_quality + quality_step;
        }
    }
}

std::string encode_png(const bitmap& picture, const limits& bounds)
{
    auto scaled = scale_down(picture, bounds.width, bounds.height);
    for (;;) {
        png_image image{};
        image.version = PNG_IMAGE_VERSION;
        image.width = static_cast<png_uint_32>(scaled.width);
        image.height = static_cast<png_uint_32>(scaled.height);
        image.format = PNG_FORMAT_RGBA;
        std::string out(PNG_IMAGE_PNG_SIZE_MAX(image), '\0');
        png_alloc_size_t size = out.size();
        if (png_image_write_to_memory(&image, out.data(), &size, 0, scaled.rgba.data(), 0, nullptr) == 0)
            throw std::runtime_error("could not encode PNG");
        if (size <= bounds.bytes || scaled.width * scaled.height <= 64) {
            out.resize(size);
            return out;
        }
        scaled = scale_down(scaled, std::max(1, scaled.width * 3 / 4), std::max(1, scaled.height * 3 / 4));
    }
}

base::result<std::string> reencode_as_jpeg(std::string_view file, const limits& bounds)
{
    const auto image = decode(file, bounds);
    if (!image.has_value())
        return image.error();
    return encode_jpeg(*image, bounds);
}

} // namespace coursegate::images
