// Scales an image down row by row, so that the large image is never in memory.
#pragma once

#include "coursegate/images/image_reencoding.hpp"

namespace coursegate::images {

struct dimensions
{
    int width = 0;
    int height = 0;
};

dimensions fit_within(dimensions image, dimensions bounds); // keeps the proportions, and never enlarges
bitmap blank_bitmap(dimensions size);

// Each pixel is the mean of the source pixels that it covers, weighted by their opacity.
class scaler
{
public:
    scaler(dimensions from, dimensions to); // `to` is not larger than `from`

    // `rgba` has the pixels `first_x`, `first_x + step_x` and so on of row `row_index`. Rows may come in any order.
    void add_row(
        const std::uint8_t* rgba, std::size_t row_index, std::size_t first_x = 0, std::size_t step_x = 1);
    bitmap result() const;

private:
    using color = float __attribute__((vector_size(16)));

    // A source row or column contributes to one row or column of the small image, and perhaps into the next one.
    struct share
    {
        std::size_t index;
        float weight;
        float next_weight;
    };
    static std::vector<share> shares(int large, int small);

    dimensions target_size_;
    std::vector<share> columns_;
    std::vector<share> rows_;
    std::vector<color> row_;  // has a spare pixel, so that each has a next one
    std::vector<color> sums_; // has a spare row
};

} // namespace coursegate::images
