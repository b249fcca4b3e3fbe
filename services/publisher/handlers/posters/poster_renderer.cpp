#include "handlers/posters/poster_renderer.hpp"

#include "domain/facts/placeholder_rendering.hpp"

#include "coursegate/images/image_reencoding.hpp"
#include "coursegate/pdf/page.hpp"

#include <cmath>
#include <vector>

namespace coursegate::publisher {
namespace {

constexpr images::limits poster_size{1280, 720, 300 * 1024};
constexpr images::limits uncropped_size{1600, 1600}; // no stored background is larger
constexpr double poster_margin = 64, poster_gap = 16;
constexpr double column_width = poster_size.width - 2 * poster_margin;
constexpr pdf::colour poster_dark = 0x0c1a35, poster_blue = 0x1a56c4;

struct poster_row
{
    std::string text;
    const char* font;
    pdf::colour ink;
    double height; // at most: longer texts get smaller letters
};

std::vector<poster_row> poster_text_rows(
    const texts::catalogue& catalogue, const post_facts& facts, const std::string& locale)
{
    const auto render = [&](std::string_view placeholders) {
        return render_post_text(placeholders, facts, locale, "").plain;
    };
    auto heading = facts.kind == subject_type::course ? render("{{lessons}}")
                   : facts.course == facts.title      ? ""
                                                      : render("{{course}}");
    const auto term = facts.known_term();
    auto offer = term == access_term::days || term == access_term::until ? render("{{price}} {{term}}")
                                                                         : render("{{price}}");
    if (facts.kind == subject_type::lesson)
        offer = catalogue.text(locale, texts::msg("Free lesson"));
    if (facts.is_cancelled)
        offer = catalogue.text(locale, texts::msg("Cancelled"));
    std::vector<poster_row> out{{heading, "DejaVu Sans 32px", 0xdbe6ff, 48},
        {render("{{title}}"), "DejaVu Sans Bold 72px", 0xffffff, 190},
        {render("{{date}}, {{time}}"), "DejaVu Sans 40px", 0xffffff, 50},
        {render("{{venue}}"), "DejaVu Sans 34px", 0xdbe6ff, 56},
        {offer, "DejaVu Sans Bold 48px", facts.is_cancelled ? 0xff9d94U : 0xffd666U, 60}};
    std::erase_if(out, [](const poster_row& row) { return row.text.empty(); });
    return out;
}

} // namespace

std::string draw_poster(const texts::catalogue& catalogue, const post_facts& facts, const std::string& locale,
    std::string_view image)
{
    pdf::page page(poster_size.width, poster_size.height, locale);
    const pdf::box canvas_bounds{0, 0, poster_size.width, poster_size.height};
    const auto rows = poster_text_rows(catalogue, facts, locale);
    const auto write = [&](const poster_row& row, double y) {
        return page.draw_text({poster_margin, y, column_width, row.height}, row.text, {row.font, row.ink}) +
               poster_gap;
    };
    double height = -poster_gap;
    for (const auto& row : rows)
        height += write(row, canvas_bounds.height); // below the page, to measure

    page.fill_box(canvas_bounds, poster_blue);
    double y = (canvas_bounds.height - height) / 2;
    if (const auto background = images::decode(image, uncropped_size); background.has_value()) {
        y = canvas_bounds.height - poster_margin - height;
        page.draw_cover_image(canvas_bounds, background->rgba, background->width);
        // At this opacity the palest letters have a contrast of 4.5 on a white image.
        constexpr double opacity = 0.8, ramp = 120;
        const auto edge = std::floor(y - poster_gap); // whole pixels, so that the two shades meet
        page.draw_gradient({0, edge - ramp, canvas_bounds.width, ramp}, poster_dark, 0, opacity);
        page.draw_gradient(
            {0, edge, canvas_bounds.width, canvas_bounds.height - edge}, poster_dark, opacity, 0.9);
    }
    else
        page.draw_gradient(canvas_bounds, poster_dark, 0.25, 0.9);
    for (const auto& row : rows)
        y += write(row, y);

    const auto pixels = page.finish();
    return images::encode_jpeg(
        {poster_size.width, poster_size.height, {pixels.begin(), pixels.end()}}, poster_size);
}

} // namespace coursegate::publisher
