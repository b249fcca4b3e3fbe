// pages/assets/certificate_document.css repeats the lengths and colours of this file. The document has one typeface,
// because embedding a second one takes a fifth of the time.
#include "handlers/certificates/document_rendering.hpp"

#include "coursegate/images/image_reencoding.hpp"
#include "coursegate/images/qr_code.hpp"
#include "coursegate/pdf/page.hpp"
#include "coursegate/texts/localizer.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <initializer_list>
#include <vector>

namespace coursegate::rewards {
namespace {

using texts::msg;

namespace paper_layout {

constexpr pdf::colour navy = 0x14284b;
constexpr pdf::colour gold = 0xc9a45c;
constexpr pdf::colour dark_gold = 0x87661f;
constexpr pdf::colour pale_gold = 0xf1e9d8;
constexpr pdf::colour slate = 0x4f5b6e;
constexpr pdf::colour white = 0xffffff;

constexpr pdf::box frame{24, 24, pdf::a4_long - 48, pdf::a4_short - 48}; // printers leave the edge blank
constexpr pdf::box band{frame.x, frame.y, 200, frame.height};
constexpr pdf::box signature{500, 444, 200, 54};
constexpr pdf::point seal{124, 146};
constexpr double left = 272;
constexpr double width = 498;
constexpr images::limits signature_pixels{600, 162, 1024 * 1024}; // 216 dpi

} // namespace paper_layout

// The texts of the certificate besides the members of `certificate_document`, in its language.
struct document_labels
{
    std::string heading;
    std::string completion;
    std::string date;
    std::string date_label;
    std::string qr_label;
    std::string url;
};

document_labels localize_document_labels(
    const texts::catalogue& translations, const certificate_document& document, const std::string& site_url)
{
    const texts::localizer localizer(translations, {document.language, document.time_zone});
    document_labels out{localizer.text(msg("CERTIFICATE")), {}, localizer.format_day(document.date),
        localizer.text(msg("Date of completion")), localizer.text(msg("Scan to verify")),
        site_url + "/certificates/" + document.code};
    const auto add = [&](const std::string& text) {
        out.completion += (out.completion.empty() ? "" : " · ") + text;
    };
    for (const auto& c : document.courses)
        add((document.courses.size() > 1 ? c.title + ": " : "") +
            localizer.plural(msg("{n} lesson completed"), msg("{n} lessons completed"), c.lessons));
    if (document.exam)
        add(localizer.text(
            msg("Exam score: {percent}%"), {{"percent", std::to_string(document.exam->percent)}}));
    return out;
}

// Adds `count` ellipses around one centre, like the engraving of a banknote.
void add_rosette_ellipses(std::vector<pdf::ellipse>& ellipses, pdf::ellipse ellipse, int count)
{
    for (int i = 0; i < count; ++i) {
        ellipse.degrees = 180.0 * i / count;
        ellipses.push_back(ellipse);
    }
}

std::vector<pdf::ellipse> seal_ellipses(pdf::point centre)
{
    std::vector<pdf::ellipse> out{{centre, 78, 78}, {centre, 75, 75}, {centre, 27, 27}};
    add_rosette_ellipses(out, {centre, 72, 50}, 12);
    add_rosette_ellipses(out, {centre, 50, 30}, 9);
    return out;
}

std::vector<pdf::ellipse> watermark_ellipses()
{
    std::vector<pdf::ellipse> out;
    add_rosette_ellipses(out, {{790, 52}, 190, 96}, 12);
    return out;
}

void draw_band_with_seal(pdf::page& page, const pdf::box& area, pdf::point centre)
{
    using namespace paper_layout;
    const auto [centre_x, centre_y] = centre;
    page.fill_box(area, navy);
    page.draw_ellipses(seal_ellipses(centre), area, gold, 0.6);
    page.draw_line({{centre_x - 13, centre_y}, {centre_x - 3, centre_y + 10}, {centre_x + 14, centre_y - 10}},
        gold, 3.5);
}

void draw_side_panel(pdf::page& page, const certificate_document& document, const document_labels& labels)
{
    using namespace paper_layout;
    page.draw_ellipses(watermark_ellipses(), frame, pale_gold, 0.7);
    const auto right = frame.x + frame.width;
    const auto bottom = frame.y + frame.height;
    page.draw_line(
        {{band.width, 24.5}, {right, 24.5}, {right, bottom - 0.5}, {band.width, bottom - 0.5}}, gold, 1);
    draw_band_with_seal(page, band, seal);
    const auto code = images::make_qr_code(labels.url);
    page.draw_bit_matrix({68, 390, 112, 112}, code.is_black, code.side);
    page.draw_text(
        {34, 512, 180, 12}, labels.qr_label, {.font = "DejaVu Serif 9px", .ink = white, .is_centred = true});
    page.draw_text(
        {34, 526, 180, 12}, document.code, {.font = "DejaVu Serif 9px", .ink = gold, .is_centred = true});
}

// The heights add up to less than the space above the signature, so no text can reach another.
void draw_main_text(pdf::page& page, const certificate_document& document, const document_labels& labels)
{
    using namespace paper_layout;
    page.draw_text({left, 66, 340, 38}, document.school, {"DejaVu Serif 15px", navy});
    page.draw_text({left, 126, width, 30}, labels.heading,
        {.font = "DejaVu Serif 22px", .ink = dark_gold, .spacing = 7});
    double y = 182;
    y += page.draw_text({left, y, width, 66}, document.name, {"DejaVu Serif 42px", navy}) + 12;
    page.fill_box({left, y, 64, 2}, gold);
    y += 18;
    y += page.draw_text({left, y, width, 36}, document.text, {"DejaVu Serif 14px", slate}) + 8;
    y += page.draw_text({left, y, width, 60}, document.title, {"DejaVu Serif 25px", navy}) + 12;
    page.draw_text({left, y, width, 44}, labels.completion, {"DejaVu Serif 11px", slate});
}

struct printable_signature
{
    std::string png{};
    std::string jpeg{}; // empty: the PNG can't be read
    int width = 0;
    int height = 0;
};

// Converting an image takes longer than the whole document, and a school has few. So a thread keeps its last one.
const printable_signature& cached_signature_image(std::string_view png)
{
    constexpr auto limit = paper_layout::signature_pixels;
    thread_local printable_signature last;
    if (last.png == png)
        return last;
    const auto decoded = images::decode(png, limit);
    if (!decoded.has_value())
        return last = {std::string(png)};
    return last = {std::string(png), images::encode_jpeg(*decoded, limit), decoded->width, decoded->height};
}

// The image sits on the signature line and keeps its aspect ratio.
void draw_signature(pdf::page& page, const printable_signature& signature)
{
    constexpr auto bounds = paper_layout::signature;
    if (signature.jpeg.empty())
        return;
    const auto scale = std::min(bounds.width / signature.width, bounds.height / signature.height);
    const pdf::box area{bounds.x, bounds.y + bounds.height - signature.height * scale,
        signature.width * scale, signature.height * scale};
    page.draw_jpeg(area, signature.jpeg);
}

void draw_footer(pdf::page& page, const certificate_document& document, const document_labels& labels)
{
    using namespace paper_layout;
    constexpr pdf::text_style plain{"DejaVu Serif 11px", navy};
    constexpr pdf::text_style small{"DejaVu Serif 9px", slate};
    page.fill_box({left, 501, 180, 0.7}, gold);
    page.draw_text({left, 509, 180, 14}, labels.date, plain);
    page.draw_text({left, 525, 180, 12}, labels.date_label, small);
    if (!document.signer.empty() || document.signature) {
        page.fill_box({signature.x, 501, 270, 0.7}, gold);
        page.draw_text({signature.x, 509, 270, 14}, document.signer, plain);
        page.draw_text({signature.x, 525, 270, 22}, document.signer_role, small);
    }
    page.draw_text({left, 552, width, 10}, labels.url, {"DejaVu Serif 7.5px", slate});
}

nlohmann::json ellipses_json(const std::vector<pdf::ellipse>& all)
{
    auto out = nlohmann::json::array();
    const auto to_int = [](double n) { return static_cast<int>(n); };
    for (const auto& e : all)
        out.push_back({{"x", to_int(e.centre.x)}, {"y", to_int(e.centre.y)}, {"rx", to_int(e.long_radius)},
            {"ry", to_int(e.short_radius)}, {"degrees", to_int(e.degrees)}});
    return out;
}

// A browser can't shrink letters to fit. So the stylesheet picks a size by how many of `limits` the text's
// length exceeds. A character of three or four bytes counts as two letters, since most of those are wide.
std::int64_t font_size_step_for_length(const std::string& text, std::initializer_list<int> limits)
{
    int letters = 0;
    for (const char c : text) {
        const auto byte = static_cast<unsigned char>(c);
        letters += byte >= 0xe3 ? 2 : static_cast<int>((byte & 0xc0U) != 0x80);
    }
    return std::ranges::count_if(limits, [&](int limit) { return letters > limit; });
}

} // namespace

nlohmann::json document_view_data(
    const texts::catalogue& translations, const certificate_document& document, const std::string& site_url)
{
    const auto labels = localize_document_labels(translations, document, site_url);
    const auto code = images::make_qr_code(labels.url);
    // The keys must differ from those of the site's page layout (`school`, `name`, `title`, `lang`).
    return {{"document_language", document.language}, {"document_school", document.school},
        {"heading", labels.heading}, {"holder", document.name},
        {"holder_step", font_size_step_for_length(document.name, {18, 25, 50, 110})},
        {"document_text", document.text}, {"text_step", font_size_step_for_length(document.text, {110})},
        {"document_title", document.title},
        {"title_step", font_size_step_for_length(document.title, {58, 130})}, {"done", labels.completion},
        {"done_step", font_size_step_for_length(labels.completion, {220})}, {"date", labels.date},
        {"date_label", labels.date_label}, {"signer", document.signer}, {"signer_role", document.signer_role},
        {"signature", document.signature.value_or("")},
        {"is_signed", !document.signer.empty() || document.signature}, {"code", document.code},
        {"address", labels.url}, {"qr_label", labels.qr_label}, {"qr_side", code.side},
        {"qr_path", images::svg_path_of(code)}, {"seal", ellipses_json(seal_ellipses(paper_layout::seal))},
        {"watermark", ellipses_json(watermark_ellipses())}};
}

std::string render_certificate_pdf(const texts::catalogue& translations, const certificate_document& document,
    const std::string& site_url, std::string_view signature_png)
{
    auto labels = localize_document_labels(translations, document, site_url);
    if (document.code.empty()) {
        // A file can be passed on, so the author's preview must not pass for a certificate.
        labels.heading = translations.text(document.language, msg("SAMPLE"), {});
        labels.qr_label = translations.text(document.language, msg("Sample only, not valid"), {});
    }
    pdf::page page(pdf::a4_long, pdf::a4_short, document.name + " · " + document.title, document.language,
        document.date);
    draw_side_panel(page, document, labels);
    draw_main_text(page, document, labels);
    if (!signature_png.empty())
        draw_signature(page, cached_signature_image(signature_png));
    draw_footer(page, document, labels);
    return page.finish();
}

std::string render_certificate_preview(
    const texts::catalogue& translations, const certificate_document& document)
{
    using namespace paper_layout;
    constexpr images::limits size{1200, 630, 250 * 1024};
    const auto labels = localize_document_labels(translations, document, "");
    pdf::page page(size.width, size.height, document.language);
    page.fill_box({0, 0, size.width, size.height}, white);
    page.draw_line({{240, 24}, {1176, 24}, {1176, 606}, {240, 606}}, gold, 2);
    draw_band_with_seal(page, {0, 0, 240, size.height}, {120, 315});
    page.draw_text({300, 62, 820, 44}, document.school, {"DejaVu Serif 30px", navy});
    page.draw_text(
        {300, 132, 820, 44}, labels.heading, {.font = "DejaVu Serif 34px", .ink = dark_gold, .spacing = 10});
    double y = 204;
    y += page.draw_text({300, y, 820, 104}, document.name, {"DejaVu Serif 72px", navy}) + 24;
    y += page.draw_text({300, y, 820, 66}, document.text, {"DejaVu Serif 28px", slate}) + 14;
    page.draw_text({300, y, 820, 112}, document.title, {"DejaVu Serif 46px", navy});
    page.draw_text({300, 544, 820, 34}, labels.date, {"DejaVu Serif 26px", slate});
    const auto pixels = page.finish();
    return images::encode_jpeg({size.width, size.height, {pixels.begin(), pixels.end()}}, size);
}

} // namespace coursegate::rewards
