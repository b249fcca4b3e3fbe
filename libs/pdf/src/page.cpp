#include "coursegate/pdf/page.hpp"

#include <cairo/cairo-pdf.h>
#include <pango/pangocairo.h>

#include <algorithm>
#include <array>
#include <bit>
#include <cmath>
#include <numbers>
#include <stdexcept>
#include <utility>

namespace coursegate::pdf {
namespace {

constexpr int min_font_size = 5 * PANGO_SCALE;

template <auto end>
struct deleter
{
    template <class T>
    void operator()(T* object) const
    {
        end(object);
    }
};
using surface_ptr = std::unique_ptr<cairo_surface_t, deleter<cairo_surface_destroy>>;
using cairo_ptr = std::unique_ptr<cairo_t, deleter<cairo_destroy>>;
using pattern_ptr = std::unique_ptr<cairo_pattern_t, deleter<cairo_pattern_destroy>>;
template <class T>
using object_ptr = std::unique_ptr<T, deleter<g_object_unref>>;
using font_ptr = std::unique_ptr<PangoFontDescription, deleter<pango_font_description_free>>;

cairo_status_t append_bytes(void* output, const unsigned char* bytes, unsigned int count)
{
    static_cast<std::string*>(output)->append(reinterpret_cast<const char*>(bytes), count);
    return CAIRO_STATUS_SUCCESS;
}

// Pango would draw a box with a number for each character that no font has.
std::string drop_missing_glyphs(
    const char* text, PangoContext* context, const PangoFontDescription* description)
{
    const object_ptr<PangoFontset> fonts(
        pango_context_load_fontset(context, description, pango_context_get_language(context)));
    std::string out;
    for (const char* cursor = text; *cursor != 0; cursor = g_utf8_next_char(cursor)) {
        const auto code_point = g_utf8_get_char(cursor);
        const object_ptr<PangoFont> font(pango_fontset_get_font(fonts.get(), code_point));
        const bool needs_no_glyph = g_unichar_isspace(code_point) || pango_is_zero_width(code_point);
        if (needs_no_glyph || (font && pango_font_has_char(font.get(), code_point)))
            out.append(cursor, static_cast<std::size_t>(g_utf8_next_char(cursor) - cursor));
    }
    return out;
}

int pango_units(double points)
{
    return static_cast<int>(points * PANGO_SCALE);
}

double height_of(PangoLayout* layout)
{
    int height = 0;
    pango_layout_get_size(layout, nullptr, &height);
    return static_cast<double>(height) / PANGO_SCALE;
}

void shrink_font_to_fit(double height, PangoLayout* layout, PangoFontDescription* font)
{
    auto size = pango_font_description_get_size(font);
    while (height_of(layout) > height && size > min_font_size) {
        size = std::max(min_font_size, size / 10 * 9);
        pango_font_description_set_absolute_size(font, size);
        pango_layout_set_font_description(layout, font);
    }
}

double colour_channel(colour ink, unsigned shift)
{
    return ((ink >> shift) & 0xffU) / 255.0;
}

void set_colour(cairo_t* cairo, colour ink)
{
    cairo_set_source_rgb(cairo, colour_channel(ink, 16), colour_channel(ink, 8), colour_channel(ink, 0));
}

// Converts red, green, blue, alpha to Cairo's order of bytes, or back.
void swap_red_and_blue(unsigned char* pixels, std::size_t bytes)
{
    for (std::size_t i = 0; i + 3 < bytes; i += 4) {
        std::swap(pixels[i], pixels[i + 2]);
        pixels[i + 3] = 0xff;
    }
}

void clip_to(cairo_t* cairo, const box& area)
{
    cairo_rectangle(cairo, area.x, area.y, area.width, area.height);
    cairo_clip(cairo);
}

using curve = std::array<point, 4>; // Bézier: start, two handles, end

// Points lie on a grid of quarter points (0.09 mm): writing and compressing more digits is a tenth of a page's time.
curve ellipse_quadrant(const ellipse& shape, int quarter)
{
    constexpr double handle_ratio = 0.5523; // four curves with handles of this length are a circle
    cairo_matrix_t position;
    cairo_matrix_init_translate(&position, shape.centre.x, shape.centre.y);
    cairo_matrix_rotate(&position, shape.degrees * std::numbers::pi / 180);
    cairo_matrix_scale(&position, shape.long_radius, shape.short_radius);
    cairo_matrix_rotate(&position, quarter * std::numbers::pi / 2);
    curve out{{{1, 0}, {1, handle_ratio}, {handle_ratio, 1}, {0, 1}}};
    for (auto& p : out) {
        cairo_matrix_transform_point(&position, &p.x, &p.y);
        p = {std::round(p.x * 4) / 4, std::round(p.y * 4) / 4};
    }
    return out;
}

// True if the curve lies wholly beyond one edge of the box, by more than `margin`.
bool is_outside(const curve& arc, const box& area, double margin)
{
    const auto [left, right] = std::minmax({arc[0].x, arc[1].x, arc[2].x, arc[3].x});
    const auto [top, bottom] = std::minmax({arc[0].y, arc[1].y, arc[2].y, arc[3].y});
    return right < area.x - margin || left > area.x + area.width + margin || bottom < area.y - margin ||
           top > area.y + area.height + margin;
}

pattern_ptr image_pattern_scaled_to_box(const box& area, cairo_surface_t* image, cairo_filter_t filter)
{
    pattern_ptr out(cairo_pattern_create_for_surface(image));
    cairo_matrix_t to_pixels;
    cairo_matrix_init_scale(&to_pixels, cairo_image_surface_get_width(image) / area.width,
        cairo_image_surface_get_height(image) / area.height);
    cairo_matrix_translate(&to_pixels, -area.x, -area.y);
    cairo_pattern_set_matrix(out.get(), &to_pixels);
    cairo_pattern_set_filter(out.get(), filter);
    return out;
}

} // namespace

struct page::drawing
{
    std::string bytes; // first, because the surface writes until it is destroyed
    surface_ptr surface;
    cairo_ptr cairo;
    object_ptr<PangoContext> context;

    void begin(const std::string& language)
    {
        cairo.reset(cairo_create(surface.get()));
        context.reset(pango_cairo_create_context(cairo.get()));
        pango_context_set_language(context.get(), pango_language_from_string(language.c_str()));
        pango_context_set_round_glyph_positions(context.get(), FALSE); // paper has no pixels
    }
};

page::page(double width, double height, const std::string& title, const std::string& language,
    base::time_point made_at)
    : drawing_(std::make_unique<drawing>())
{
    drawing_->surface.reset(
        cairo_pdf_surface_create_for_stream(append_bytes, &drawing_->bytes, width, height));
    const std::unique_ptr<char, deleter<g_free>> valid_title(g_utf8_make_valid(title.c_str(), -1));
    const auto exact = base::to_iso8601(made_at);
    // Cairo garbles a date with fractions of a second.
    const auto date = exact.substr(0, exact.find('.')) + "Z";
    cairo_pdf_surface_set_metadata(drawing_->surface.get(), CAIRO_PDF_METADATA_TITLE, valid_title.get());
    cairo_pdf_surface_set_metadata(drawing_->surface.get(), CAIRO_PDF_METADATA_CREATE_DATE, date.c_str());
    drawing_->begin(language);
}

page::page(int width, int height, const std::string& language) : drawing_(std::make_unique<drawing>())
{
    drawing_->bytes.resize(static_cast<std::size_t>(width) * static_cast<std::size_t>(height) * 4);
    drawing_->surface.reset(
        cairo_image_surface_create_for_data(reinterpret_cast<unsigned char*>(drawing_->bytes.data()),
            CAIRO_FORMAT_ARGB32, width, height, width * 4));
    drawing_->begin(language);
}

page::~page() = default;

double page::draw_text(const box& area, const std::string& text, const text_style& style)
{
    const object_ptr<PangoLayout> owner(pango_layout_new(drawing_->context.get()));
    auto* layout = owner.get();
    const font_ptr font(pango_font_description_from_string(style.font));
    pango_layout_set_font_description(layout, font.get());
    pango_layout_set_width(layout, pango_units(area.width));
    pango_layout_set_wrap(layout, PANGO_WRAP_WORD_CHAR);
    pango_layout_set_auto_dir(layout, FALSE); // a name in Arabic or Hebrew is aligned like any other
    pango_layout_set_alignment(layout, style.is_centred ? PANGO_ALIGN_CENTER : PANGO_ALIGN_LEFT);
    if (style.spacing > 0) {
        const std::unique_ptr<PangoAttrList, deleter<pango_attr_list_unref>> all(pango_attr_list_new());
        pango_attr_list_insert(all.get(), pango_attr_letter_spacing_new(pango_units(style.spacing)));
        pango_layout_set_attributes(layout, all.get());
    }
    const std::unique_ptr<char, deleter<g_free>> valid(g_utf8_make_valid(text.c_str(), -1));
    const bool has_height = area.height > 0;
    if (has_height) // Pango gives each paragraph a line, whatever the height
        g_strdelimit(valid.get(), "\r\n", ' ');
    pango_layout_set_text(layout, valid.get(), -1);
    if (pango_layout_get_unknown_glyphs_count(layout) > 0)
        pango_layout_set_text(
            layout, drop_missing_glyphs(valid.get(), drawing_->context.get(), font.get()).c_str(), -1);

    if (has_height)
        shrink_font_to_fit(area.height, layout, font.get());
    if (has_height ? height_of(layout) > area.height : pango_layout_get_line_count(layout) > style.lines) {
        pango_layout_set_height(layout, has_height ? pango_units(area.height) : -style.lines);
        pango_layout_set_ellipsize(layout, PANGO_ELLIPSIZE_END);
    }
    set_colour(drawing_->cairo.get(), style.ink);
    cairo_move_to(drawing_->cairo.get(), area.x, area.y);
    pango_cairo_show_layout(drawing_->cairo.get(), layout);
    cairo_new_path(drawing_->cairo.get());
    return height_of(layout);
}

void page::fill_box(const box& area, colour ink)
{
    set_colour(drawing_->cairo.get(), ink);
    cairo_rectangle(drawing_->cairo.get(), area.x, area.y, area.width, area.height);
    cairo_fill(drawing_->cairo.get());
}

void page::draw_line(const std::vector<point>& points, colour ink, double thickness)
{
    auto* cairo = drawing_->cairo.get();
    set_colour(cairo, ink);
    cairo_set_line_width(cairo, thickness);
    for (const auto& p : points)
        cairo_line_to(cairo, p.x, p.y);
    cairo_stroke(cairo);
}

void page::draw_ellipses(const std::vector<ellipse>& all, const box& within, colour ink, double thickness)
{
    auto* cairo = drawing_->cairo.get();
    cairo_save(cairo);
    clip_to(cairo, within);
    // The file gets the curves themselves, and the tolerance only speeds up Cairo's estimate of their bounds. From
    // twice the thickness on, Cairo leaves the lines out.
    cairo_set_tolerance(cairo, 1.5 * thickness);
    for (const auto& e : all)
        for (int quarter = 0; quarter < 4; ++quarter) {
            const auto arc = ellipse_quadrant(e, quarter);
            if (quarter == 0 || !cairo_has_current_point(cairo))
                cairo_move_to(cairo, arc[0].x, arc[0].y);
            if (is_outside(arc, within, thickness))
                cairo_new_sub_path(cairo);
            else
                cairo_curve_to(cairo, arc[1].x, arc[1].y, arc[2].x, arc[2].y, arc[3].x, arc[3].y);
        }
    set_colour(cairo, ink);
    cairo_set_line_width(cairo, thickness);
    cairo_stroke(cairo);
    cairo_restore(cairo);
}

void page::draw_bit_matrix(const box& area, const std::vector<bool>& is_black, int side)
{
    constexpr std::size_t scale = 4; // pixels to a square's side: viewers blur an image of single pixels
    const auto pixels = side * static_cast<int>(scale);
    // A stencil of one bit a pixel: compressing an image in colours takes longer.
    const surface_ptr stencil(cairo_image_surface_create(CAIRO_FORMAT_A1, pixels, pixels));
    auto* row = cairo_image_surface_get_data(stencil.get());
    const auto count = static_cast<std::size_t>(side);
    if (row == nullptr || is_black.size() != count * count)
        throw std::runtime_error("could not create a bitmap for the PDF page");
    static_assert(std::endian::native == std::endian::little, "the first pixel is a byte's lowest bit");
    for (std::size_t y = 0; y < count * scale; ++y, row += cairo_image_surface_get_stride(stencil.get()))
        for (std::size_t x = 0; x < count; ++x)
            if (is_black[y / scale * count + x])
                row[x / 2] |= x % 2 == 0 ? 0x0f : 0xf0;
    cairo_surface_mark_dirty(stencil.get());
    fill_box(area, 0xffffff);
    set_colour(drawing_->cairo.get(), 0x000000);
    cairo_mask(
        drawing_->cairo.get(), image_pattern_scaled_to_box(area, stencil.get(), CAIRO_FILTER_NEAREST).get());
}

void page::draw_jpeg(const box& area, std::string_view file)
{
    // Cairo takes the file in place of the blank pixel, and frees the copy.
    const surface_ptr image(cairo_image_surface_create(CAIRO_FORMAT_RGB24, 1, 1));
    cairo_surface_mark_dirty(image.get()); // else Cairo knows that the image is blank, and may skip it
    auto* copy = static_cast<unsigned char*>(g_memdup2(file.data(), file.size()));
    if (cairo_surface_set_mime_data(image.get(), CAIRO_MIME_TYPE_JPEG, copy, file.size(), g_free, copy) !=
        CAIRO_STATUS_SUCCESS)
        g_free(copy);
    cairo_set_source(
        drawing_->cairo.get(), image_pattern_scaled_to_box(area, image.get(), CAIRO_FILTER_GOOD).get());
    cairo_paint(drawing_->cairo.get());
}

void page::draw_cover_image(const box& area, const std::vector<std::uint8_t>& rgba, int width)
{
    auto pixels = rgba;
    swap_red_and_blue(pixels.data(), pixels.size());
    const auto height = static_cast<int>(pixels.size() / 4) / width;
    const surface_ptr image(
        cairo_image_surface_create_for_data(pixels.data(), CAIRO_FORMAT_RGB24, width, height, width * 4));
    const auto scale = std::max(area.width / width, area.height / height);
    const box scaled_box{area.x + (area.width - width * scale) / 2,
        area.y + (area.height - height * scale) / 2, width * scale, height * scale};
    const auto pattern = image_pattern_scaled_to_box(scaled_box, image.get(), CAIRO_FILTER_BILINEAR);
    cairo_pattern_set_extend(pattern.get(), CAIRO_EXTEND_PAD);
    auto* cairo = drawing_->cairo.get();
    cairo_save(cairo);
    clip_to(cairo, area);
    cairo_set_source(cairo, pattern.get());
    cairo_paint(cairo);
    cairo_restore(cairo);
}

void page::draw_gradient(const box& area, colour ink, double top, double bottom)
{
    const pattern_ptr ramp(cairo_pattern_create_linear(0, area.y, 0, area.y + area.height));
    cairo_pattern_add_color_stop_rgba(
        ramp.get(), 0, colour_channel(ink, 16), colour_channel(ink, 8), colour_channel(ink, 0), top);
    cairo_pattern_add_color_stop_rgba(
        ramp.get(), 1, colour_channel(ink, 16), colour_channel(ink, 8), colour_channel(ink, 0), bottom);
    cairo_set_source(drawing_->cairo.get(), ramp.get());
    cairo_rectangle(drawing_->cairo.get(), area.x, area.y, area.width, area.height);
    cairo_fill(drawing_->cairo.get());
}

std::string page::finish()
{
    cairo_show_page(drawing_->cairo.get());
    cairo_surface_finish(drawing_->surface.get());
    for (const auto status :
        {cairo_status(drawing_->cairo.get()), cairo_surface_status(drawing_->surface.get())})
        if (status != CAIRO_STATUS_SUCCESS)
            throw std::runtime_error(cairo_status_to_string(status));
    if (cairo_surface_get_type(drawing_->surface.get()) == CAIRO_SURFACE_TYPE_IMAGE)
        swap_red_and_blue(reinterpret_cast<unsigned char*>(drawing_->bytes.data()), drawing_->bytes.size());
    return std::move(drawing_->bytes);
}

} // namespace coursegate::pdf
