#include "coursegate/input/text_cleanup.hpp"

#include "coursegate/base/text.hpp"
#include "coursegate/input/unicode_properties.hpp"

#include <utf8proc.h>

#include <algorithm>
#include <cstdlib>
#include <memory>

namespace coursegate::input {
namespace {

// Characters are composed (и and a breve become й) only in texts up to this size: utf8proc takes quadratic
// time to order combining marks, and an attacker could send nothing but marks.
constexpr std::size_t max_composed = 1000;

bool is_blank(utf8proc_int32_t code_point)
{
    const auto kind = utf8proc_category(code_point);
    return kind == UTF8PROC_CATEGORY_ZS || kind == UTF8PROC_CATEGORY_ZL || kind == UTF8PROC_CATEGORY_ZP;
}

utf8proc_int32_t map_whitespace(utf8proc_int32_t code_point, void*)
{
    return is_blank(code_point) ? ' ' : code_point;
}

utf8proc_int32_t map_to_ascii(utf8proc_int32_t code_point, void*)
{
    constexpr utf8proc_int32_t first_wide = 0xFF01; // U+FF01 to U+FF5E are ! to ~
    constexpr utf8proc_int32_t last_wide = 0xFF5E;
    return is_blank(code_point)                                  ? ' '
           : code_point >= first_wide && code_point <= last_wide ? code_point - first_wide + '!'
                                                                 : code_point;
}

std::string map_characters(std::string_view text, int options, utf8proc_custom_func map_character)
{
    if (text.size() <= max_composed)
        options |= UTF8PROC_COMPOSE;
    utf8proc_uint8_t* mapped = nullptr;
    const auto size = utf8proc_map_custom(reinterpret_cast<const utf8proc_uint8_t*>(text.data()),
        static_cast<utf8proc_ssize_t>(text.size()), &mapped, static_cast<utf8proc_option_t>(options),
        map_character, nullptr);
    const std::unique_ptr<utf8proc_uint8_t, decltype(&std::free)> owner(mapped, &std::free);
    return size < 0 ? std::string(text)
                    : std::string(reinterpret_cast<const char*>(mapped), static_cast<std::size_t>(size));
}

bool is_printable_ascii(std::string_view text)
{
    return std::all_of(text.begin(), text.end(), [](char c) { return c >= ' ' && c < 0x7F; });
}

// Whether a joiner or a selector after `c` can change how it is drawn. In Latin, Greek and Cyrillic words it would only
// make two names that look the same differ.
bool has_shaped_forms(char32_t c)
{
    constexpr char32_t first_hebrew = 0x590;
    return c == U'©' || c == U'®' || (c >= first_hebrew && !is_ignorable(c));
}

bool is_variation_selector(char32_t c)
{
    return (c >= 0xFE00 && c <= 0xFE0F) || (c >= 0xE0100 && c <= 0xE01EF) || (c >= 0x180B && c <= 0x180F);
}

// The length of the tags that turn a black flag into that of a region, such as Scotland; 0 if `rest` begins otherwise.
std::size_t flag_tags_length(std::u32string_view rest)
{
    constexpr std::size_t max_tags = 7;
    const auto end = rest.substr(0, max_tags + 1).find(U'\U000E007F');
    const auto is_tag = [](char32_t c) { return c >= 0xE0030 && c <= 0xE007A; };
    return end != rest.npos && std::ranges::all_of(rest.substr(0, end), is_tag) ? end + 1 : 0;
}

// How many code points at the front of `rest` belong to the visible text, after `before`.
std::size_t visible_length(char32_t before, std::u32string_view rest)
{
    if (!is_ignorable(rest[0]))
        return 1;
    if (rest[0] == U'\u200C' || rest[0] == U'\u200D')
        return has_shaped_forms(before) || is_variation_selector(before) ? 1 : 0;
    if (is_variation_selector(rest[0]))
        return has_shaped_forms(before) || rest.starts_with(U"\uFE0F\u20E3") ? 1 : 0; // a keycap
    return before == U'🏴' ? flag_tags_length(rest) : 0;
}

std::u32string without_invisible(std::u32string_view rest)
{
    std::u32string out;
    while (!rest.empty()) {
        const auto length = visible_length(out.empty() ? U' ' : out.back(), rest);
        out += rest.substr(0, length);
        rest.remove_prefix(std::max<std::size_t>(length, 1));
    }
    return out;
}

// Code that is copied from a page is often indented with no-break spaces.
std::string indentation_of(std::string_view line)
{
    std::string out;
    for (const auto code_point : to_code_points(line)) {
        if (code_point != U' ' && code_point != U'\t' && code_point != U'\u00A0')
            break;
        out += code_point == U'\t' ? '\t' : ' ';
    }
    return out;
}

} // namespace

std::string clean_text(std::string_view text)
{
    if (is_printable_ascii(text))
        return std::string(base::trimmed(text));
    auto out = map_characters(text, UTF8PROC_STRIPCC, map_whitespace);
    const auto all = to_code_points(out);
    // A removed character may have separated a letter from its accent, so the rest is composed again. Invalid UTF-8
    // would not survive the round trip through code points, so such a text is left as it is.
    if (const auto visible = without_invisible(all); visible != all && to_utf8(all) == out)
        out = map_characters(to_utf8(visible), 0, map_whitespace);
    return std::string(base::trimmed(out));
}

std::string clean_lines(std::string_view text)
{
    std::string out, gap;
    for (bool is_fenced = false; !text.empty();) {
        const auto raw_line = text.substr(0, text.find('\n'));
        text.remove_prefix(std::min(raw_line.size() + 1, text.size()));
        const auto line = clean_text(raw_line);
        if (is_fenced || gap.size() < 2)
            gap += '\n';
        if (line.empty())
            continue;
        out += out.empty() ? line : gap + indentation_of(raw_line) + line;
        gap.clear();
        if (line.starts_with("```")) // opens or closes a code block, which keeps all its empty lines
            is_fenced = !is_fenced;
    }
    return out;
}

std::string_view grapheme_prefix(std::string_view text, std::size_t max_length)
{
    // No emoji is longer. A pile of accents is cut anywhere, so that something is left of it.
    constexpr std::size_t max_grapheme_bytes = 48;
    const auto* const bytes = reinterpret_cast<const utf8proc_uint8_t*>(text.data());
    utf8proc_int32_t before = '\n', state = 0;
    for (std::size_t pos = 0, boundary = 0, count = 0; pos < text.size(); ++count) {
        utf8proc_int32_t code_point = 0;
        const auto size =
            utf8proc_iterate(bytes + pos, static_cast<utf8proc_ssize_t>(text.size() - pos), &code_point);
        if (utf8proc_grapheme_break_stateful(before, code_point, &state) ||
            pos - boundary > max_grapheme_bytes)
            boundary = pos;
        if (count == max_length)
            return text.substr(0, boundary);
        before = code_point;
        pos += size > 0 ? static_cast<std::size_t>(size) : 1;
    }
    return text;
}

std::string shorten(std::string_view text, std::size_t max_length)
{
    if (text.size() <= max_length || grapheme_prefix(text, max_length).size() == text.size())
        return std::string(text);
    return max_length == 0 ? "" : std::string(grapheme_prefix(text, max_length - 1)) + "…";
}

std::string normalize_ascii(std::string_view text)
{
    if (is_printable_ascii(text))
        return std::string(base::trimmed(text));
    return std::string(base::trimmed(
        map_characters(text, UTF8PROC_LUMP | UTF8PROC_IGNORE | UTF8PROC_STRIPCC, map_to_ascii)));
}

std::string strip_digit_separators(std::string_view text)
{
    auto out = to_ascii_digits(normalize_ascii(text));
    std::erase_if(out, [](char c) { return c == ' ' || c == '-'; });
    return out;
}

std::string fold_for_comparison(std::string_view text)
{
    const auto letters = map_characters(
        text, UTF8PROC_IGNORE | UTF8PROC_STRIPCC | UTF8PROC_LUMP | UTF8PROC_CASEFOLD, map_to_ascii);
    constexpr std::string_view yo = "\xD1\x91"; // ё is often written е
    constexpr std::string_view ye = "\xD0\xB5";
    std::string out;
    for (std::size_t pos = 0; pos < letters.size(); ++pos) {
        if (std::string_view(letters).substr(pos, yo.size()) == yo) {
            out += ye;
            ++pos;
        }
        else if (letters[pos] != ' ' || (!out.empty() && out.back() != ' '))
            out += letters[pos];
    }
    return std::string(base::trimmed(out));
}

std::string fold_without_punctuation(std::string_view text)
{
    const auto all = fold_for_comparison(text);
    std::string out;
    const auto* const bytes = reinterpret_cast<const utf8proc_uint8_t*>(all.data());
    for (std::size_t pos = 0; pos < all.size();) {
        utf8proc_int32_t code_point = 0;
        const auto size =
            utf8proc_iterate(bytes + pos, static_cast<utf8proc_ssize_t>(all.size() - pos), &code_point);
        const auto length = size > 0 ? static_cast<std::size_t>(size) : 1;
        const auto kind = size > 0 ? utf8proc_category(code_point) : UTF8PROC_CATEGORY_CN;
        const bool is_punctuation = kind >= UTF8PROC_CATEGORY_PC && kind <= UTF8PROC_CATEGORY_PO;
        if (code_point == '#' || (!is_punctuation && !is_blank(code_point)))
            out.append(all, pos, length);
        pos += length;
    }
    return out;
}

} // namespace coursegate::input
