#include "handlers/images/placeholder_image.hpp"

#include "domain/seeded_random.hpp"

#include "coursegate/images/image_reencoding.hpp"

#include <algorithm>
#include <array>
#include <cmath>

namespace coursegate::sandbox {
namespace {

using colour = std::array<double, 3>; // 0 to 255

// A colour at `angle` on the colour wheel; the lightness is the same for all hues.
colour colour_from_hue(double angle, double lightness)
{
    colour out{};
    for (std::size_t c = 0; c < 3; ++c)
        out[c] = 255 * lightness * (0.62 + 0.38 * std::cos(6.283 * (angle - static_cast<double>(c) / 3)));
    return out;
}

class canvas
{
public:
    canvas(int width, int height, const colour& top, const colour& bottom)
    {
        image_.width = width;
        image_.height = height;
        image_.rgba.reserve(static_cast<std::size_t>(width * height) * 4);
        for (int y = 0; y < height; ++y) {
            const double share = static_cast<double>(y) / height;
            std::array<std::uint8_t, 4> pixel{0, 0, 0, 255};
            for (std::size_t c = 0; c < 3; ++c)
                pixel[c] = static_cast<std::uint8_t>(top[c] + (bottom[c] - top[c]) * share);
            for (int x = 0; x < width; ++x)
                image_.rgba.insert(image_.rgba.end(), pixel.begin(), pixel.end());
        }
    }

    void fill_rectangle(int left, int top, int width, int height, const colour& fill)
    {
        for (int y = std::max(0, top); y < std::min(image_.height, top + height); ++y)
            for (int x = std::max(0, left); x < std::min(image_.width, left + width); ++x)
                for (std::size_t c = 0; c < 3; ++c)
                    image_.rgba[static_cast<std::size_t>(y * image_.width + x) * 4 + c] =
                        static_cast<std::uint8_t>(fill[c]);
    }

    const images::bitmap& image() const { return image_; }

private:
    images::bitmap image_;
};

} // namespace

std::string generate_placeholder_image(std::uint64_t seed, int width, int height)
{
    seeded_random random(seed);
    const auto below = [&](int max_value) {
        return static_cast<int>(random.next() % static_cast<std::uint64_t>(max_value));
    };
    const double angle = below(360) / 360.0;
    canvas image(width, height, colour_from_hue(angle, 0.95), colour_from_hue(angle + 0.12, 0.55));
    const int unit = height / 18;
    const int left = width / 7;
    const int inner = width - 2 * left;
    image.fill_rectangle(left, 3 * unit, inner, 12 * unit, {24, 28, 38});
    image.fill_rectangle(left, 3 * unit, inner, unit, {44, 50, 64});
    int indent = 0;
    for (int line = 0; line < 6; ++line) {
        int x = left + unit + indent * unit;
        for (int word = 2 + below(3); word > 0; --word) {
            const int length = std::min(unit + below(inner / 4), left + inner - unit - x);
            if (length <= 0)
                break;
            image.fill_rectangle(x, (5 + line) * unit + line * unit / 2, length, unit / 2,
                colour_from_hue(angle + 0.2 * below(5), 0.9));
            x += length + unit / 2;
        }
        indent = std::clamp(indent + below(3) - 1, 0, 3);
    }
    return images::encode_jpeg(image.image(), {width, height, 200'000});
}

std::string absolute_url(const http::request& request, const std::string& path)
{
    return "http://" + request.headers.get("Host").value_or("127.0.0.1") + path;
}

} // namespace coursegate::sandbox
