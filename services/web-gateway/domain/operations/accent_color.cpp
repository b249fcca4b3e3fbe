#include "domain/operations/accent_color.hpp"

#include <algorithm>
#include <cmath>

namespace coursegate::web_gateway {
namespace {

// Relative luminance. The constants here and in contrast_ratio() are those of WCAG 2.
double luminance(const color& rgb)
{
    const auto linear = [](std::uint8_t value) {
        const double v = value / 255.0;
        return v <= 0.03928 ? v / 12.92 : std::pow((v + 0.055) / 1.055, 2.4);
    };
    return 0.2126 * linear(rgb.red) + 0.7152 * linear(rgb.green) + 0.0722 * linear(rgb.blue);
}

color mix_colors(const color& from, const color& to, double share)
{
    const auto mix_channel = [share](std::uint8_t a, std::uint8_t b) {
        return static_cast<std::uint8_t>(std::lround(a + (b - a) * share));
    };
    return {
        mix_channel(from.red, to.red), mix_channel(from.green, to.green), mix_channel(from.blue, to.blue)};
}

int hex_digit_value(char c)
{
    constexpr std::string_view digits = "0123456789abcdef";
    const auto position = digits.find(c >= 'A' && c <= 'F' ? static_cast<char>(c - 'A' + 'a') : c);
    return position == std::string_view::npos ? -1 : static_cast<int>(position);
}

std::string theme_css(const theme_colors& theme, const color& preferred)
{
    return "--accent:" + to_string(readable_accent(theme, preferred)) +
           ";--on-accent:" + to_string(theme.on_accent);
}

} // namespace

std::optional<color> parse_color(std::string_view text)
{
    if (text.size() != 7 || text[0] != '#')
        return std::nullopt;
    std::uint8_t parts[3]{};
    for (std::size_t i = 0; i < 3; ++i) {
        const int high = hex_digit_value(text[1 + 2 * i]);
        const int low = hex_digit_value(text[2 + 2 * i]);
        if (high < 0 || low < 0)
            return std::nullopt;
        parts[i] = static_cast<std::uint8_t>(high * 16 + low);
    }
    return color{parts[0], parts[1], parts[2]};
}

std::string to_string(const color& rgb)
{
    constexpr std::string_view digits = "0123456789abcdef";
    std::string out = "#";
    for (const auto value : {rgb.red, rgb.green, rgb.blue}) {
        out += digits[value / 16];
        out += digits[value % 16];
    }
    return out;
}

double contrast_ratio(const color& first, const color& second)
{
    const auto [dark, light] = std::minmax({luminance(first), luminance(second)});
    return (light + 0.05) / (dark + 0.05);
}

color card_background(const theme_colors& theme, const color& accent)
{
    return mix_colors(theme.background, accent, 0.09);
}

color readable_accent(const theme_colors& theme, const color& preferred)
{
    constexpr int steps = 64;
    for (int i = 0; i < steps; ++i) {
        const auto tried = mix_colors(preferred, theme.foreground, static_cast<double>(i) / steps);
        if (contrast_ratio(tried, theme.background) >= min_text_contrast &&
            contrast_ratio(tried, theme.raised) >= min_text_contrast &&
            contrast_ratio(tried, card_background(theme, tried)) >= min_text_contrast &&
            contrast_ratio(tried, theme.on_accent) >= min_text_contrast)
            return tried;
    }
    return theme.foreground;
}

std::string accent_css(const color& preferred)
{
    return ":root{--school:" + to_string(preferred) + ";" + theme_css(light_theme, preferred) +
           "}\n@media (prefers-color-scheme:dark){:root{" + theme_css(dark_theme, preferred) + "}}\n";
}

} // namespace coursegate::web_gateway
