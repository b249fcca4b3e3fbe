// What the file formats share. The decoders throw `refusal`, also from the error callbacks of libjpeg and libpng,
// which must not return. Unlike longjmp, an exception runs our destructors.
#pragma once

#include "coursegate/images/image_reencoding.hpp"

namespace coursegate::images {

inline constexpr int channels = 4;
inline constexpr std::size_t max_profile_bytes = 4 << 20; // profiles for printing have up to 3.5 MB

struct refusal
{
    errc reason;
};

bitmap decode_jpeg(std::string_view file, const limits& bounds);
bitmap decode_png(std::string_view file, const limits& bounds);
bitmap decode_webp(std::string_view file, const limits& bounds);

std::string compress_jpeg(const bitmap& image, int quality); // ignores alpha

} // namespace coursegate::images
