#include "handlers/images/sticker_drawing.hpp"

#include "coursegate/http/gzip.hpp"
#include "coursegate/images/image_reencoding.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <array>
#include <cmath>
#include <cstdint>
#include <map>
#include <numbers>
#include <vector>

namespace coursegate::sandbox {
namespace {

using corner = std::array<double, 2>; // x and y, 0 to 100

struct polygon
{
    std::uint32_t rgb = 0;
    std::vector<corner> corners;

    int colour_channel(std::size_t channel) const
    {
        return static_cast<int>(rgb >> (16 - 8 * channel) & 0xFFU);
    }
};

polygon rectangle(std::uint32_t rgb, double left, double top, double right, double bottom)
{
    return {rgb, {{left, top}, {right, top}, {right, bottom}, {left, bottom}}};
}

polygon heart(std::uint32_t rgb, double size)
{
    polygon out{rgb, {}};
    for (int i = 0; i < 64; ++i) {
        const double t = i * std::numbers::pi / 32;
        const double up = 13 * std::cos(t) - 5 * std::cos(2 * t) - 2 * std::cos(3 * t) - std::cos(4 * t);
        out.corners.push_back({50 + size * 16 * std::pow(std::sin(t), 3), 45 - size * up});
    }
    return out;
}

polygon star(std::uint32_t rgb, double y, double radius)
{
    polygon out{rgb, {}};
    for (int i = 0; i < 10; ++i) {
        const double angle = i * std::numbers::pi / 5, distance = i % 2 == 0 ? radius : radius / 2;
        out.corners.push_back({50 + distance * std::sin(angle), y - distance * std::cos(angle)});
    }
    return out;
}

polygon ribbon_bow_polygon(std::uint32_t rgb, double y)
{
    return {rgb,
        {{50, y}, {31, y - 3}, {28, y - 12}, {35, y - 17}, {50, y}, {65, y - 17}, {72, y - 12}, {69, y - 3}}};
}

// The lowest polygon first.
std::vector<polygon> polygons_for_emoji(const std::string& emoji)
{
    constexpr std::uint32_t gold = 0xFFC83D, dark_gold = 0xE8A013;
    if (emoji == "💝")
        return {heart(0xE0356B, 2.6), heart(0xFF5C8D, 2.3), rectangle(gold, 11, 44, 89, 52),
            ribbon_bow_polygon(0xFFE28A, 50)};
    if (emoji == "⭐")
        return {star(dark_gold, 54, 44), star(gold, 54, 37), star(0xFFE28A, 54, 20)};
    if (emoji == "🏆")
        return {{dark_gold, {{12, 20}, {88, 20}, {84, 40}, {66, 52}, {66, 46}, {79, 37}, {81, 26}, {19, 26},
                                {21, 37}, {34, 46}, {34, 52}, {16, 40}}},
            rectangle(dark_gold, 45, 58, 55, 78),
            {gold, {{27, 13}, {73, 13}, {71, 42}, {64, 56}, {50, 64}, {36, 56}, {29, 42}}},
            star(0xFFF3C9, 36, 13), rectangle(0x9A6236, 31, 76, 69, 89)};
    if (emoji == "💎")
        return {{0x2B9BE8, {{28, 20}, {72, 20}, {91, 42}, {50, 88}, {9, 42}}},
            {0x7FD3FF, {{28, 20}, {72, 20}, {91, 42}, {9, 42}}},
            {0xC9EEFF, {{40, 20}, {60, 20}, {68, 42}, {32, 42}}}, {0x55BBF7, {{32, 42}, {68, 42}, {50, 88}}}};
    if (emoji == "🎓")
        return {{0x4652A8, {{27, 46}, {73, 46}, {73, 68}, {62, 75}, {50, 77}, {38, 75}, {27, 68}}},
            {0x6573D6, {{50, 20}, {94, 40}, {50, 60}, {6, 40}}},
            {gold, {{50, 38}, {84, 43}, {84, 62}, {87, 75}, {78, 75}, {81, 62}, {81, 46}, {50, 41}}}};
    return {rectangle(0xD93A3A, 20, 44, 80, 88), rectangle(0xF25555, 14, 31, 86, 47),
        rectangle(gold, 44, 31, 56, 88), ribbon_bow_polygon(dark_gold, 31)};
}

// How much of each pixel in `row` the polygon covers, 0 to 1: exact across, four samples down.
std::vector<double> pixel_coverage(const polygon& shape, int row, int side)
{
    std::vector<double> out(static_cast<std::size_t>(side));
    for (int sample = 0; sample < 4; ++sample) {
        const double y = (row + (sample + 0.5) / 4) * 100 / side;
        std::vector<double> crossings;
        auto previous = shape.corners.back();
        for (const auto& current : shape.corners) {
            if ((previous[1] <= y) != (current[1] <= y))
                crossings.push_back((previous[0] + (y - previous[1]) / (current[1] - previous[1]) *
                                                       (current[0] - previous[0])) *
                                    side / 100);
            previous = current;
        }
        std::ranges::sort(crossings);
        for (std::size_t i = 0; i + 1 < crossings.size(); i += 2)
            for (auto x = static_cast<int>(crossings[i]); x < crossings[i + 1]; ++x)
                out.at(static_cast<std::size_t>(x)) +=
                    (std::min<double>(x + 1, crossings[i + 1]) - std::max<double>(x, crossings[i])) / 4;
    }
    return out;
}

std::string render_thumbnail(const std::vector<polygon>& figure)
{
    constexpr int side = drawn_sticker::thumbnail_side;
    images::bitmap out{side, side, std::vector<std::uint8_t>(std::size_t{4} * side * side)};
    for (const auto& shape : figure)
        for (int row = 0; row < side; ++row) {
            auto* pixel = &out.rgba[static_cast<std::size_t>(row) * side * 4];
            for (const double share : pixel_coverage(shape, row, side)) {
                if (share > 0) {
                    const double below = pixel[3] / 255.0 * (1 - share);
                    for (std::size_t c = 0; c < 3; ++c)
                        pixel[c] = static_cast<std::uint8_t>(std::lround(
                            (shape.colour_channel(c) * share + pixel[c] * below) / (share + below)));
                    pixel[3] = static_cast<std::uint8_t>(std::lround(255 * (share + below)));
                }
                pixel += 4;
            }
        }
    return images::encode_png(out, {side, side, 64'000});
}

nlohmann::json static_property(nlohmann::json value)
{
    return {{"a", 0}, {"k", std::move(value)}};
}

// A value that goes through `values` at equal distances within two seconds.
nlohmann::json animated_property(const std::vector<std::vector<int>>& values)
{
    auto frames = nlohmann::json::array();
    for (std::size_t i = 0; i < values.size(); ++i)
        frames.push_back({{"t", 120 * i / (values.size() - 1)}, {"s", values[i]},
            {"i", {{"x", 0.6}, {"y", 1}}}, {"o", {{"x", 0.4}, {"y", 0}}}});
    return {{"a", 1}, {"k", frames}};
}

// The figure swells and sways.
std::string render_animation(const std::vector<polygon>& figure)
{
    using nlohmann::json;
    constexpr int side = drawn_sticker::animation_side;
    auto groups = json::array();
    for (auto shape = figure.rbegin(); shape != figure.rend(); ++shape) { // Lottie has the topmost first
        const std::vector<corner> straight(shape->corners.size());
        const json path{{"ty", "sh"},
            {"ks", static_property({{"c", true}, {"v", shape->corners}, {"i", straight}, {"o", straight}})}};
        const json fill{{"ty", "fl"}, {"o", static_property(100)},
            {"c", static_property({shape->colour_channel(0) / 255.0, shape->colour_channel(1) / 255.0,
                      shape->colour_channel(2) / 255.0, 1})}};
        const json position{{"ty", "tr"}, {"o", static_property(100)}, {"r", static_property(0)},
            {"p", static_property({0, 0})}, {"a", static_property({0, 0})},
            {"s", static_property({100, 100})}};
        groups.push_back({{"ty", "gr"}, {"it", {path, fill, position}}});
    }
    const std::vector<int> small{side - 40, side - 40, 100}, large{side, side, 100}; // percent of 100 units
    const json motion{{"o", static_property(100)}, {"a", static_property({50, 50, 0})},
        {"p", static_property({side / 2, side / 2, 0})},
        {"r", animated_property({{0}, {-8}, {8}, {-4}, {0}})},
        {"s", animated_property({small, large, small})}};
    const json layer{{"ty", 4}, {"ind", 1}, {"ip", 0}, {"op", 120}, {"st", 0}, {"sr", 1}, {"ks", motion},
        {"shapes", groups}};
    const json all{{"tgs", 1}, {"v", "5.5.2"}, {"fr", 60}, {"ip", 0}, {"op", 120}, {"w", side}, {"h", side},
        {"assets", json::array()}, {"layers", json::array({layer})}};
    return http::gzip(all.dump());
}

} // namespace

const drawn_sticker& sticker_of(const std::string& emoji)
{
    static std::map<std::string, drawn_sticker> drawn;
    auto& out = drawn[emoji];
    if (out.thumbnail.empty()) {
        const auto figure = polygons_for_emoji(emoji);
        out = {render_thumbnail(figure), render_animation(figure)};
    }
    return out;
}

} // namespace coursegate::sandbox
