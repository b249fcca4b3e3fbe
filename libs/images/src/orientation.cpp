#include "orientation.hpp"

#include "codecs.hpp"

#include <libexif/exif-data.h>

#include <cstring>
#include <memory>

namespace coursegate::images {

orientation::orientation(std::string_view exif)
{
    constexpr std::size_t max_exif_bytes = 65'535;
    const auto block =
        std::string(exif.starts_with(exif_prefix) ? "" : exif_prefix).append(exif.substr(0, max_exif_bytes));
    const std::unique_ptr<ExifData, decltype(&exif_data_unref)> data(
        exif_data_new_from_data(
            reinterpret_cast<const unsigned char*>(block.data()), static_cast<unsigned>(block.size())),
        exif_data_unref);
    if (!data)
        throw std::bad_alloc();
    const auto* entry = exif_content_get_entry(data->ifd[EXIF_IFD_0], EXIF_TAG_ORIENTATION);
    if (!entry || entry->format != EXIF_FORMAT_SHORT || entry->size < 2)
        return;
    if (const int code = exif_get_short(entry->data, exif_data_get_byte_order(data.get()));
        code >= 1 && code <= 8)
        code_ = code;
}

dimensions orientation::scaled_size(dimensions stored, const limits& bounds) const
{
    return fit_within(stored,
        swaps_sides() ? dimensions{bounds.height, bounds.width} : dimensions{bounds.width, bounds.height});
}

bitmap orientation::make_upright(bitmap stored) const
{
    if (code_ == 1)
        return stored;
    const bool flips_x = code_ == 2 || code_ == 3 || code_ == 7 || code_ == 8;
    const bool flips_y = code_ == 3 || code_ == 4 || code_ == 6 || code_ == 7;
    auto out = blank_bitmap({stored.width, stored.height});
    if (swaps_sides())
        std::swap(out.width, out.height);
    const auto* pixel = stored.rgba.data();
    for (std::ptrdiff_t row = 0; row < stored.height; ++row)
        for (std::ptrdiff_t column = 0; column < stored.width; ++column, pixel += channels) {
            const auto x = flips_x ? stored.width - 1 - column : column;
            const auto y = flips_y ? stored.height - 1 - row : row;
            const auto index = swaps_sides() ? x * out.width + y : y * out.width + x;
            std::memcpy(out.rgba.data() + index * channels, pixel, channels);
        }
    return out;
}

} // namespace coursegate::images
