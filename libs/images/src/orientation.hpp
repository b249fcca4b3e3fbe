// A camera stores its sensor's rows, and notes in EXIF how to turn and mirror them.
#pragma once

#include "scaler.hpp"

namespace coursegate::images {

class orientation
{
public:
    explicit orientation(std::string_view exif); // missing or invalid data means upright

    // The size to scale the stored image to, so that it fits `bounds` once it is upright.
    dimensions scaled_size(dimensions stored, const limits& bounds) const;
    bitmap make_upright(bitmap stored) const;

private:
    bool swaps_sides() const { return code_ >= 5; }

    int code_ = 1; // 1 to 8, as in EXIF
};

inline constexpr std::string_view exif_prefix{"Exif\0\0", 6}; // JPEG has it; PNG and WebP usually don't

} // namespace coursegate::images
