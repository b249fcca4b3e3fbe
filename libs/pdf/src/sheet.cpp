#include "coursegate/pdf/sheet.hpp"

#include <cairo/cairo-pdf.h>
#include <pango/pangocairo.h>

#include <algorithm>
#include <memory>
#include <stdexcept>

namespace coursegate::pdf {
namespace {

// In points, 72 of which are an inch.
constexpr double a4_width = 595.28;
constexpr double a4_height = 841.89;
constexpr double sheet_margin = 56;
constexpr double paper_width = a4_width - 2 * sheet_margin;
constexpr double names_width = 130; // of the left column

template <auto end>
struct ends_with
{
    template <class T>
    void operator()(T* what) const
    {
        end(what);
    }
};
using surface_ptr = std::unique_ptr<cairo_surface_t, ends_with<cairo_surface_destroy>>;
using cairo_ptr = std::unique_ptr<cairo_t, ends_with<cairo_destroy>>;
template <class T>
using object_ptr = std::unique_ptr<T, ends_with<g_object_unref>>;
using font_ptr = std::unique_ptr<PangoFontDescription, ends_with<pango_font_description_free>>;

cairo_status_t keep_bytes(void* to, const unsigned char* bytes, unsigned int count)
{
    static_cast<std::string*>(to)->append(reinterpret_cast<const char*>(bytes), count);
    return CAIRO_STATUS_SUCCESS;
}

// Pango would draw a box with a number for each character that no font has.
std::string drawable_part(const std::string& text, PangoContext* context, const PangoFontDescription* wanted)
{
    const object_ptr<PangoFontset> fonts(
        pango_context_load_fontset(context, wanted, pango_context_get_language(context)));
    const std::unique_ptr<char, ends_with<g_free>> valid(g_utf8_make_valid(text.c_str(), -1));
    std::string out;
    for (const char* at = valid.get(); *at != 0; at = g_utf8_next_char(at)) {
        const auto c = g_utf8_get_char(at);
        const object_ptr<PangoFont> font(pango_fontset_get_font(fonts.get(), c));
        const bool needs_no_glyph = g_unichar_isspace(c) || pango_is_zero_width(c);
        if (needs_no_glyph || (font && pango_font_has_char(font.get(), c)))
            out.append(at, static_cast<std::size_t>(g_utf8_next_char(at) - at));
    }
    return out;
}

struct lettering
{
    const char* font;
    double grey = 0; // 0: black
    int lines = 1;   // at most
};

class sheet_pen
{
public:
    sheet_pen(cairo_t* on, const std::string& language)
        : on_(on), language_(pango_language_from_string(language.c_str()))
    {}

    // Returns the height of the written text.
    double write(double x, double y, double width, const std::string& text, const lettering& how)
    {
        const object_ptr<PangoLayout> layout(pango_cairo_create_layout(on_));
        pango_context_set_language(pango_layout_get_context(layout.get()), language_);
        const font_ptr font(pango_font_description_from_string(how.font));
        pango_layout_set_font_description(layout.get(), font.get());
        pango_layout_set_width(layout.get(), static_cast<int>(width * PANGO_SCALE));
        pango_layout_set_wrap(layout.get(), PANGO_WRAP_WORD_CHAR);
        pango_layout_set_height(layout.get(), -how.lines);
        pango_layout_set_ellipsize(layout.get(), PANGO_ELLIPSIZE_END);
        const auto drawn = drawable_part(text, pango_layout_get_context(layout.get()), font.get());
        pango_layout_set_text(layout.get(), drawn.c_str(), -1);
        cairo_set_source_rgb(on_, how.grey, how.grey, how.grey);
        cairo_move_to(on_, x, y);
        pango_cairo_show_layout(on_, layout.get());
        int height = 0;
        pango_layout_get_size(layout.get(), nullptr, &height);
        return static_cast<double>(height) / PANGO_SCALE;
    }

    void line(double y)
    {
        cairo_set_source_rgb(on_, 0.8, 0.8, 0.8);
        cairo_set_line_width(on_, 0.7);
        cairo_move_to(on_, sheet_margin, y);
        cairo_line_to(on_, a4_width - sheet_margin, y);
        cairo_stroke(on_);
    }

private:
    cairo_t* on_;
    PangoLanguage* language_;
};

constexpr lettering heading_letters{"DejaVu Sans Bold 20", 0, 2};
constexpr lettering soft_letters{"DejaVu Sans 10", 0.35, 2};
constexpr lettering plain_letters{"DejaVu Sans 10.5", 0, 3};
constexpr lettering sum_letters{"DejaVu Sans Bold 16", 0, 1};
constexpr lettering foot_letters{"DejaVu Sans 8.5", 0.35, 4};

void draw_sheet(cairo_t* on, const sheet& s)
{
    sheet_pen p(on, s.language);
    double y = sheet_margin;
    y += p.write(sheet_margin, y, paper_width, s.heading, heading_letters) + 4;
    y += p.write(sheet_margin, y, paper_width, s.below_heading, soft_letters) + 24;
    for (const auto& [name, value] : s.rows) {
        p.line(y);
        y += 9;
        const auto left = p.write(sheet_margin, y, names_width, name, soft_letters);
        const auto right =
            p.write(sheet_margin + names_width + 12, y, paper_width - names_width - 12, value, plain_letters);
        y += std::max(left, right) + 9;
    }
    p.line(y);
    y += 20;
    y += p.write(sheet_margin, y, paper_width, s.sum, sum_letters) + 4;
    p.write(sheet_margin, y, paper_width, s.below_sum, {"DejaVu Sans 10.5", 0, 2});
    p.write(sheet_margin, a4_height - sheet_margin - 44, paper_width, s.foot, foot_letters);
}

} // namespace

std::string render(const sheet& s)
{
    std::string out;
    const surface_ptr surface(cairo_pdf_surface_create_for_stream(keep_bytes, &out, a4_width, a4_height));
    const auto made_at = base::to_iso8601(s.made_at);
    cairo_pdf_surface_set_metadata(surface.get(), CAIRO_PDF_METADATA_TITLE, s.heading.c_str());
    cairo_pdf_surface_set_metadata(surface.get(), CAIRO_PDF_METADATA_CREATE_DATE, made_at.c_str());
    {
        const cairo_ptr on(cairo_create(surface.get()));
        draw_sheet(on.get(), s);
        cairo_show_page(on.get());
    }
    cairo_surface_finish(surface.get());
    if (cairo_surface_status(surface.get()) != CAIRO_STATUS_SUCCESS)
        throw std::runtime_error(cairo_status_to_string(cairo_surface_status(surface.get())));
    return out;
}

} // namespace coursegate::pdf
