// A school's own color on our pages: the chosen color if it is readable, else the nearest readable one. Pure
// functions.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace coursegate::web_gateway {

struct color
{
    std::uint8_t red = 0;
    std::uint8_t green = 0;
    std::uint8_t blue = 0;

    bool operator==(const color&) const = default;
};

std::optional<color> parse_color(std::string_view text); // "#1a56c4"
std::string to_string(const color& rgb);

// By WCAG 2: from 1 to 21. Text needs 4.5.
double contrast_ratio(const color& first, const color& second);
inline constexpr double min_text_contrast = 4.5;

// One theme of site.css: the backgrounds of links, and the text color of buttons.
struct theme_colors
{
    color background;
    color raised;
    color on_accent;
    color foreground; // an unreadable color is moved towards this one
};
inline constexpr theme_colors light_theme{{255, 255, 255}, {246, 247, 249}, {255, 255, 255}, {0, 0, 0}};
inline constexpr theme_colors dark_theme{{18, 22, 29}, {27, 33, 43}, {18, 22, 29}, {255, 255, 255}};

// The token --tint of site.css: the page background with a little of the accent.
color card_background(const theme_colors& theme, const color& accent);

// `preferred`, or the nearest color between it and the theme's foreground that is readable on both backgrounds, on a
// card, and under the text of buttons.
color readable_accent(const theme_colors& theme, const color& preferred);

// A stylesheet that comes after site.css.
std::string accent_css(const color& preferred);

} // namespace coursegate::web_gateway
