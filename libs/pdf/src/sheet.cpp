#include "coursegate/pdf/sheet.hpp"

#include "coursegate/pdf/page.hpp"

#include <algorithm>

namespace coursegate::pdf {
namespace {

constexpr double sheet_margin = 56;
constexpr double content_width = a4_short - 2 * sheet_margin;
constexpr double names_width = 130; // of the left column
constexpr colour grey = 0x595959;

constexpr text_style heading_style{"DejaVu Sans Bold 20", 0, 2};
constexpr text_style muted_style{"DejaVu Sans 10", grey, 2};
constexpr text_style body_style{"DejaVu Sans 10.5", 0, 3};
constexpr text_style total_style{"DejaVu Sans Bold 16", 0, 1};
constexpr text_style footer_style{"DejaVu Sans 8.5", grey, 4};

} // namespace

std::string render(const sheet& content)
{
    page canvas(a4_short, a4_long, content.heading, content.language, content.made_at);
    double y = sheet_margin;
    const auto rule = [&] {
        canvas.draw_line({{sheet_margin, y}, {a4_short - sheet_margin, y}}, 0xcccccc, 0.7);
    };
    y += canvas.draw_text({sheet_margin, y, content_width}, content.heading, heading_style) + 4;
    y += canvas.draw_text({sheet_margin, y, content_width}, content.below_heading, muted_style) + 24;
    for (const auto& [name, value] : content.rows) {
        rule();
        y += 9;
        const auto left = canvas.draw_text({sheet_margin, y, names_width}, name, muted_style);
        const auto right = canvas.draw_text(
            {sheet_margin + names_width + 12, y, content_width - names_width - 12}, value, body_style);
        y += std::max(left, right) + 9;
    }
    rule();
    y += 20;
    y += canvas.draw_text({sheet_margin, y, content_width}, content.sum, total_style) + 4;
    canvas.draw_text({sheet_margin, y, content_width}, content.below_sum, {"DejaVu Sans 10.5", 0, 2});
    canvas.draw_text({sheet_margin, a4_long - sheet_margin - 44, content_width}, content.foot, footer_style);
    return canvas.finish();
}

} // namespace coursegate::pdf
