#include "markdown_dialect.hpp"

#include "coursegate/input/unicode_properties.hpp"

#include <algorithm>

namespace coursegate::site {
namespace {

constexpr char32_t first_mask = 0x10FF00; // plus an ASCII character
constexpr std::u32string_view inline_markers = U"*`[]_", block_markers = U"#>-+=~";

bool is_mask(char32_t c)
{
    return c >= first_mask && c < first_mask + 0x80;
}

bool is_among(char32_t c, std::u32string_view all)
{
    return all.find(c) != all.npos;
}

bool is_word_character(char32_t c)
{
    const auto kind = input::general_category(c)[0];
    return kind == 'L' || kind == 'N' || c == U'_';
}

// One line of the source. Outside it there are blanks.
struct source_line
{
    std::u32string_view text;
    std::size_t start = std::min(text.find_first_not_of(U" \t"), text.size());
    std::size_t number_end = text.find_first_not_of(U"0123456789", start);

    char32_t operator[](std::size_t pos) const { return pos < text.size() ? text[pos] : U' '; }

    // Whether `marker` could begin a heading, a quotation or a list item at this place.
    bool begins_block(std::size_t pos, char32_t marker) const
    {
        return pos == start ? is_among(marker, block_markers) : pos == number_end && is_among(marker, U".)");
    }
    bool is_list_item() const
    {
        return is_among((*this)[number_end], number_end == start ? U"-+*" : U".)") &&
               (*this)[number_end + 1] == U' ';
    }
    bool has_url_at(std::size_t pos) const
    {
        std::u32string scheme(text.substr(pos, 8));
        std::ranges::transform(scheme, scheme.begin(), input::lower_case);
        return scheme == U"https://" || scheme.starts_with(U"http://") || scheme.starts_with(U"mailto:");
    }
};

// For the asterisks between these two characters.
bool are_literal_asterisks(char32_t before, char32_t after)
{
    const bool is_in_word = (is_word_character(before) || is_among(before, U")]}")) &&
                            (is_word_character(after) || is_among(after, U"([{"));
    // count(*)
    const bool is_enclosed = is_among(before, U"(['\"") && is_among(after, before == after ? U"'\"" : U")]");
    const bool is_in_path = (before == U'/' && is_among(after, U" ./")) || (before == U' ' && after == U'/');
    const bool is_keycap = after == U'\uFE0F' || after == U'\u20E3';
    return is_in_word || is_enclosed || is_in_path || is_keycap;
}

// For one asterisk that repeats what precedes it: ^.*, a.*b and 'a'*3. In "*Done.*" it is markup.
bool is_repetition(const source_line& line, std::size_t pos)
{
    if (line[pos - 1] == U'.')
        return is_among(line[pos - 2], U" (^*/") || is_word_character(line[pos + 1]);
    return is_among(line[pos - 1], U"'\"") && !is_among(line[pos - 2], U" (") &&
           is_word_character(line[pos + 1]);
}

// A backslash escapes only what could be markup, so that paths and regular expressions keep theirs.
bool is_escape(const source_line& line, std::size_t pos)
{
    const bool is_shrug = line[pos - 1] == U'¯' && line[pos + 1] == U'_';
    return line[pos] == U'\\' && !is_shrug &&
           (is_among(line[pos + 1], inline_markers) || line.begins_block(pos, line[pos + 1]) ||
               (line[pos + 1] == U'<' && line.has_url_at(pos + 2)));
}

bool is_literal_at(const source_line& line, std::size_t pos)
{
    switch (line[pos]) {
    case U'<':
        return !line.has_url_at(pos + 1);
    case U'>': // Python's prompt, or ">= 5"
        return pos == line.start && line[pos + 1] != U' ';
    case U'(': // handlers[0](event)
        return line[pos - 1] == U']' && !line.has_url_at(pos + 1) &&
               !line.text.substr(pos).starts_with(U"({{link}})");
    case U':': // "[1]: source" would define a link, and vanish
        return line[pos - 1] == U']';
    case U'!': // "Join![Here](…)" has no image
        return line[pos + 1] == U'[' && is_word_character(line[pos - 1]);
    default: // with masked braces, a placeholder can be emphasized wherever a word can
        return is_among(line[pos], U"_&\\{}");
    }
}

void append_masked_line(std::u32string& out, const source_line& line, bool keeps_indentation)
{
    for (std::size_t pos = 0, length = 1; pos < line.text.size(); pos += length) {
        bool is_literal = false;
        length = 1;
        if (is_escape(line, pos))
            length = 2;
        else if (line[pos] == U'*') {
            while (line[pos + length] == U'*' && line[pos + length + 1] != U'\uFE0F')
                ++length;
            is_literal = are_literal_asterisks(line[pos - 1], line[pos + length]) ||
                         (length == 1 && is_repetition(line, pos));
        }
        else
            is_literal = pos < line.start ? keeps_indentation : is_literal_at(line, pos);
        for (const auto c : line.text.substr(pos, length))
            out += is_literal ? static_cast<char32_t>(first_mask + c) : is_mask(c) ? U'\uFFFD' : c;
    }
}

source_line take_source_line(std::u32string_view& rest)
{
    const auto text = rest.substr(0, rest.find(U'\n'));
    rest.remove_prefix(std::min(text.size() + 1, rest.size()));
    return {text};
}

} // namespace

std::string mask_literals(std::string_view text)
{
    auto all = input::to_code_points(text);
    std::erase(all, U'\r');
    std::u32string out;
    bool is_in_paragraph = false; // where cmark would drop the indentation of code that has no fence
    for (std::u32string_view rest = all; !rest.empty(); out += U'\n') {
        const auto line = take_source_line(rest);
        const auto content = line.text.substr(line.start);
        const bool is_prose = !content.empty() && !line.is_list_item() && !content.starts_with(U"```") &&
                              !content.starts_with(U"~~~");
        is_in_paragraph = is_prose && (is_in_paragraph || line.start == 0);
        append_masked_line(out, line, is_in_paragraph);
    }
    return input::to_utf8(out);
}

std::string unmask_literals(std::string_view masked)
{
    auto all = input::to_code_points(masked);
    for (auto& c : all)
        if (is_mask(c))
            c -= first_mask;
    return input::to_utf8(all);
}

} // namespace coursegate::site
