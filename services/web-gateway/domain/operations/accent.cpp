#include "domain/operations/accent.hpp"

#include <algorithm>
#include <cmath>

namespace coursegate::web_gateway {
namespace {

double luminance(const colour& c)
{
    const auto linear = [](std::uint8_t value) {
        const double v = value / 255.0;
        return v <= 0.03928 ? v / 12.92 : std::pow((v + 0.055) / 1.055, 2.4);
    };
    return 0.2126 * linear(c.red) + 0.7152 * linear(c.green) + 0.0722 * linear(c.blue);
}

colour mixed(const colour& from, const colour& to, double share)
{
    const auto one = [share](std::uint8_t a, std::uint8_t b) {
        return static_cast<std::uint8_t>(std::lround(a + (b - a) * share));
    };
    return {one(from.red, to.red), one(from.green, to.green), one(from.blue, to.blue)};
}

int digit(char c)
{
    constexpr std::string_view digits = "0123456789abcdef";
    const auto at = digits.find(c >= 'A' && c <= 'F' ? static_cast<char>(c - 'A' + 'a') : c);
    return at == std::string_view::npos ? -1 : static_cast<int>(at);
}

std::string rules(const theme_colours& theme, const colour& wish)
{
    return "--accent:" + to_string(accent_in(theme, wish)) + ";--on-accent:" + to_string(theme.on_accent);
}

} // namespace

std::optional<colour> parse_colour(std::string_view text)
{
    if (text.size() != 7 || text[0] != '#')
        return std::nullopt;
    std::uint8_t parts[3]{};
    for (std::size_t i = 0; i < 3; ++i) {
        const int high = digit(text[1 + 2 * i]);
        const int low = digit(text[2 + 2 * i]);
        if (high < 0 || low < 0)
            return std::nullopt;
        parts[i] = static_cast<std::uint8_t>(high * 16 + low);
    }
    return colour{parts[0], parts[1], parts[2]};
}

std::string to_string(const colour& c)
{
    constexpr std::string_view digits = "0123456789abcdef";
    std::string out = "#";
    for (const auto value : {c.red, c.green, c.blue}) {
        out += digits[value / 16];
        out += digits[value % 16];
    }
    return out;
}

double contrast(const colour& one, const colour& other)
{
    const auto [dark, light] = std::minmax({luminance(one), luminance(other)});
    return (light + 0.05) / (dark + 0.05);
}

colour card_in(const theme_colours& theme, const colour& accent)
{
    return mixed(theme.paper, accent, 0.06);
}

colour accent_in(const theme_colours& theme, const colour& wish)
{
    constexpr int steps = 64;
    for (int i = 0; i < steps; ++i) {
        const auto tried = mixed(wish, theme.ink, static_cast<double>(i) / steps);
        if (contrast(tried, theme.paper) >= readable && contrast(tried, theme.raised) >= readable &&
            contrast(tried, card_in(theme, tried)) >= readable &&
            contrast(tried, theme.on_accent) >= readable)
            return tried;
    }
    return theme.ink;
}

std::string accent_css(const colour& wish)
{
    return ":root{--school:" + to_string(wish) + ";" + rules(light_theme, wish) +
           "}\n@media (prefers-color-scheme:dark){:root{" + rules(dark_theme, wish) + "}}\n";
}

} // namespace coursegate::web_gateway
