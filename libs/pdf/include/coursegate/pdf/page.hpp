// One page of a PDF file to draw on. Pango wraps lines and finds a font for each character; Cairo writes text
// that can be searched. All lengths are points (72 to the inch), from the top left corner.
#pragma once

#include "coursegate/base/clock.hpp"

#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

namespace coursegate::pdf {

inline constexpr double a4_short = 595.28;
inline constexpr double a4_long = 841.89;

using colour = std::uint32_t; // 0xRRGGBB

struct point
{
    double x = 0;
    double y = 0;
};

struct box
{
    double x = 0;
    double y = 0;
    double width = 0;
    double height = 0;
};

struct ellipse
{
    point centre;
    double long_radius = 0;
    double short_radius = 0;
    double degrees = 0; // turned clockwise
};

struct text_style
{
    const char* font; // as Pango names it; "DejaVu Serif Bold 24px" is 24 points high
    colour ink = 0;
    int lines = 1; // at most, in a box without a height
    bool is_centred = false;
    double spacing = 0; // between letters
};

// Belongs to the thread that made it. The same calls give the same bytes.
class page
{
public:
    // `language`: "ru". `made_at` is the file's date.
    page(double width, double height, const std::string& title, const std::string& language,
        base::time_point made_at);
    // A page of pixels, one to a point, in place of a file: finish() returns their red, green, blue and alpha bytes.
    page(int width, int height, const std::string& language);
    ~page();
    page(const page&) = delete;
    page& operator=(const page&) = delete;

    // Writes UTF-8 from the top of the box, and returns the text's height. In a box with a height, line breaks
    // are blanks, and the letters shrink until the text fits, down to 5 points. A text that is still too long
    // ends with "…". A character that no installed font has is left out.
    double draw_text(const box& area, const std::string& text, const text_style& style);

    void fill_box(const box& area, colour ink);
    void draw_line(const std::vector<point>& points, colour ink, double thickness);
    // Draws the outlines, as far as they lie inside `within`.
    void draw_ellipses(const std::vector<ellipse>& all, const box& within, colour ink, double thickness);
    // Fills the box with `side` × `side` black and white squares. `is_black` lists them row by row.
    void draw_bit_matrix(const box& area, const std::vector<bool>& is_black, int side);
    // Fills the box with a JPEG, which goes into the file as it is.
    void draw_jpeg(const box& area, std::string_view file);
    // Covers the box with the middle of an image, `width` pixels wide, of four bytes a pixel. Ignores alpha.
    void draw_cover_image(const box& area, const std::vector<std::uint8_t>& rgba, int width);
    // Lays `ink` over the box, with an opacity that runs from `top` to `bottom` (0 to 1).
    void draw_gradient(const box& area, colour ink, double top, double bottom);

    // Returns the bytes of the file; call it once, last. Throws std::runtime_error when Cairo has failed.
    std::string finish();

private:
    struct drawing;
    std::unique_ptr<drawing> drawing_;
};

} // namespace coursegate::pdf
