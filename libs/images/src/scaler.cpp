#include "scaler.hpp"

#include "codecs.hpp"

#include <algorithm>
#include <cmath>

namespace coursegate::images {

dimensions fit_within(dimensions image, dimensions bounds)
{
    const double scale =
        std::min({1.0, 1.0 * bounds.width / image.width, 1.0 * bounds.height / image.height});
    const auto scaled = [&](int side) { return std::max(1, static_cast<int>(std::lround(side * scale))); };
    return {scaled(image.width), scaled(image.height)};
}

bitmap blank_bitmap(dimensions size)
{
    bitmap out{size.width, size.height};
    out.rgba.resize(static_cast<std::size_t>(size.width) * static_cast<std::size_t>(size.height) * channels);
    return out;
}

std::vector<scaler::share> scaler::shares(int large, int small)
{
    std::vector<share> out;
    const auto weight = [&](std::int64_t part) {
        return static_cast<float>(part) / static_cast<float>(large);
    };
    for (std::int64_t i = 0; i < large; ++i) {
        const auto overlap = std::min<std::int64_t>(small, large - i * small % large);
        out.push_back(
            {static_cast<std::size_t>(i * small / large), weight(overlap), weight(small - overlap)});
    }
    return out;
}

scaler::scaler(dimensions from, dimensions to)
    : target_size_(to), columns_(shares(from.width, to.width)), rows_(shares(from.height, to.height)),
      row_(static_cast<std::size_t>(to.width) + 1),
      sums_(static_cast<std::size_t>(to.width) * (static_cast<std::size_t>(to.height) + 1))
{}

// The loops call no function, because the development images are not optimised.
void scaler::add_row(const std::uint8_t* rgba, std::size_t row_index, std::size_t first_x, std::size_t step_x)
{
    auto* const row = row_.data();
    const auto* const columns = columns_.data();
    for (std::size_t column = first_x, end = columns_.size(); column < end;
        column += step_x, rgba += channels)
    {
        const auto pixel =
            color{static_cast<float>(rgba[0]), static_cast<float>(rgba[1]), static_cast<float>(rgba[2]), 1} *
            static_cast<float>(rgba[3]);
        const auto& across = columns[column];
        row[across.index] += pixel * across.weight;
        row[across.index + 1] += pixel * across.next_weight;
    }
    const auto width = static_cast<std::size_t>(target_size_.width);
    const auto& down = rows_.at(row_index);
    auto* const sums = sums_.data() + down.index * width;
    for (std::size_t column = 0; column < width; ++column) {
        sums[column] += row[column] * down.weight;
        sums[column + width] += row[column] * down.next_weight;
        row[column] = color{};
    }
}

bitmap scaler::result() const
{
    auto out = blank_bitmap(target_size_);
    const auto* sum = sums_.data();
    for (auto *pixel = out.rgba.data(), *end = pixel + out.rgba.size(); pixel < end; pixel += channels, ++sum)
    {
        const float opacity = (*sum)[3];
        auto mean = opacity > 0 ? *sum / opacity : color{};
        mean[3] = opacity;
        for (int c = 0; c < channels; ++c)
            pixel[c] = static_cast<std::uint8_t>(mean[c] < 255 ? mean[c] + 0.5F : 255);
    }
    return out;
}

bitmap scale_down(const bitmap& from, int width, int height)
{
    if (from.width <= width && from.height <= height)
        return from;
    const dimensions size{from.width, from.height};
    scaler small(size, fit_within(size, {width, height}));
    for (std::size_t y = 0; y < static_cast<std::size_t>(from.height); ++y)
        small.add_row(from.rgba.data() + y * static_cast<std::size_t>(from.width) * channels, y);
    return small.result();
}

} // namespace coursegate::images
