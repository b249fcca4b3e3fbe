#include "coursegate/pdf/sheet.hpp"

#include "coursegate/pdf/page.hpp"

#include <algorithm>

namespace coursegate::pdf {
namespace {

constexpr double sheet_margin = 56;
constexpr double paper_width = a4_short - 2 * sheet_margin;
constexpr double names_width = 130; // of the left column
constexpr colour grey = 0x595959;

constexpr lettering heading_letters{"DejaVu Sans Bold 20", 0, 2};
constexpr lettering soft_letters{"DejaVu Sans 10", grey, 2};
constexpr lettering plain_letters{"DejaVu Sans 10.5", 0, 3};
constexpr lettering sum_letters{"DejaVu Sans Bold 16", 0, 1};
constexpr lettering foot_letters{"DejaVu Sans 8.5", grey, 4};

} // namespace

std::string render(const sheet& s)
{
    page p(a4_short, a4_long, s.heading, s.language, s.made_at);
    double y = sheet_margin;
    const auto rule = [&] { p.line({{sheet_margin, y}, {a4_short - sheet_margin, y}}, 0xcccccc, 0.7); };
    y += p.write({sheet_margin, y, paper_width}, s.heading, heading_letters) + 4;
    y += p.write({sheet_margin, y, paper_width}, s.below_heading, soft_letters) + 24;
    for (const auto& [name, value] : s.rows) {
        rule();
        y += 9;
        const auto left = p.write({sheet_margin, y, names_width}, name, soft_letters);
        const auto right = p.write(
            {sheet_margin + names_width + 12, y, paper_width - names_width - 12}, value, plain_letters);
        y += std::max(left, right) + 9;
    }
    rule();
    y += 20;
    y += p.write({sheet_margin, y, paper_width}, s.sum, sum_letters) + 4;
    p.write({sheet_margin, y, paper_width}, s.below_sum, {"DejaVu Sans 10.5", 0, 2});
    p.write({sheet_margin, a4_long - sheet_margin - 44, paper_width}, s.foot, foot_letters);
    return p.finish();
}

} // namespace coursegate::pdf
