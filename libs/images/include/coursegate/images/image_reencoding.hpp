// Shrinks and sanitizes untrusted images: decodes them within limits and re-encodes them, so that only the
// pixels of the file survive. Pure functions that take up to a few seconds: don't call them on a thread that
// other work waits for.
#pragma once

#include "coursegate/base/result.hpp"

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace coursegate::images {

enum class errc
{
    unknown_kind = 1,      // not a JPEG, PNG or still WebP
    too_large,             // more than `max_pixels` or `max_side`
    broken,                // damaged or incomplete
    unusual_jpeg,          // arithmetic or lossless coding, 12 bits, or too many scans for its size
    needs_too_much_memory, // a progressive JPEG, or a lossless or transparent WebP, beyond `max_decoder_bytes`
};
const std::error_category& images_category() noexcept;
std::error_code make_error_code(errc code) noexcept;

inline constexpr std::int64_t max_pixels = 50'500'000; // a "50 megapixel" sensor has 8192 × 6144
inline constexpr int max_side = 65'500;
// The most that a decoder may keep of one image. A progressive photo of 24 megapixels needs 70 MB.
inline constexpr std::int64_t max_decoder_bytes = 72 << 20;

// Rows from the top, four bytes a pixel: red, green, blue and alpha (opacity).
struct bitmap
{
    int width = 0;
    int height = 0;
    std::vector<std::uint8_t> rgba{};
};

// The maximum size of the output. Smaller images keep their size.
struct limits
{
    int width = 0;
    int height = 0;
    std::size_t bytes = 0;
};
inline constexpr limits poster_limits{640, 360, 40 * 1024};

// Returns the image upright, in sRGB, and scaled down to fit `bounds`. Errors: every errc.
base::result<bitmap> decode(std::string_view file, const limits& bounds);

// The name of a well-known format that decode() refuses, such as "HEIC". Empty for any other file.
std::string_view unsupported_format_of(std::string_view file);

bitmap scale_down(const bitmap& from, int width, int height); // keeps its proportions

// Encodes a photograph as JPEG. To fit the limits it lowers the quality first, then the size. Transparent
// areas become white.
std::string encode_jpeg(const bitmap& image, const limits& bounds);
// Encodes a logo as PNG. Keeps transparency, and only reduces the size to fit the limits.
std::string encode_png(const bitmap& picture, const limits& bounds);

// decode() and encode_jpeg().
base::result<std::string> reencode_as_jpeg(std::string_view file, const limits& bounds);

} // namespace coursegate::images

template <>
struct std::is_error_code_enum<coursegate::images::errc> : std::true_type
{};
