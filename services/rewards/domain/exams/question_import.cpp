#include "domain/exams/question_import.hpp"

#include "domain/exams/plain_text_parser.hpp"
#include "domain/exams/string_utils.hpp"
#include "domain/exams/table_parser.hpp"

#include "coursegate/base/text.hpp"
#include "coursegate/input/csv_table_reader.hpp"
#include "coursegate/input/encoding.hpp"
#include "coursegate/texts/catalogue.hpp"

#include <algorithm>

namespace coursegate::rewards {
namespace {

using texts::msg;

constexpr std::size_t max_drafts = 2 * max_questions; // headings and bad questions count, too

std::string normalize_line_endings(std::string_view text)
{
    consume_prefix(text, "\xEF\xBB\xBF");
    std::string out;
    for (std::size_t offset = 0; offset < text.size(); ++offset)
        if (text[offset] != '\0' && text.substr(offset, 2) != "\r\n")
            out += text[offset] == '\r' ? '\n' : text[offset];
    return out;
}

// Braces that begin as GIFT's answers do, and that code seldom has.
std::ptrdiff_t count_gift_markers(std::string_view text)
{
    const auto parts = split(text, "{");
    return text.starts_with("::") + std::count_if(parts.begin() + 1, parts.end(), [&](std::string_view part) {
        const auto inside = base::to_lower(base::trimmed(part.substr(0, part.find_first_of("}#", 1))));
        return inside.starts_with('=') || inside.starts_with('~') || inside.starts_with('#') ||
               inside == "t" || inside == "f" || inside == "true" || inside == "false";
    });
}

bool most_rows_have_cells(const input::table& table, std::size_t cells)
{
    const auto enough =
        std::ranges::count_if(table.rows, [&](const auto& r) { return r.cells.size() >= cells; });
    return static_cast<std::size_t>(enough) * 3 > table.rows.size() * 2;
}

parsed_questions detect_format_and_parse(std::string_view text, const true_false_labels& labels)
{
    parsed_questions lines{question_format::lines, parse_question_lines(text)};
    const auto answered = std::ranges::count_if(lines.drafts, [](const question_draft& draft) {
        return std::ranges::any_of(draft.parsed.options, &option::is_correct);
    });
    input::table cells;
    try {
        cells = input::read_table(text, max_pasted_lines, max_options_read);
    }
    catch (const input::table_error&) { // too wide to be a table of questions
    }
    std::erase_if(cells.rows, [](const input::table_row& row) { // the rule below a heading in Markdown
        return std::ranges::all_of(
            row.cells, [](const auto& cell) { return base::trimmed(cell, "-: ").empty(); });
    });
    cells.rows.resize(std::min(cells.rows.size(), max_drafts + 2)); // enough to be rejected
    auto table = parse_question_table(cells);
    const bool is_from_sheet = cells.separator == '\t' && most_rows_have_cells(cells, 3);
    if (table.heading.empty() && !is_from_sheet) {
        if (count_gift_markers(text) > answered)
            return {question_format::gift, parse_moodle_gift(text, labels)};
        const bool has_options = std::ranges::any_of(
            lines.drafts, [](const question_draft& draft) { return !draft.parsed.options.empty(); });
        if (has_options || !most_rows_have_cells(cells, cells.separator == ',' ? 3 : 2))
            return lines;
    }
    return {question_format::table, std::move(table.drafts), std::move(table.heading)};
}

} // namespace

std::string parsed_questions::invalid_questions_text() const
{
    std::string out;
    for (const auto& d : drafts)
        if (!d.error.empty())
            out +=
                format == question_format::table ? d.source : std::string(base::trimmed(d.source)) + "\n\n";
    return out.empty() ? out : heading + out;
}

input::parse_result<std::string> decode_upload_to_utf8(std::string_view bytes)
{
    for (const std::string_view sign : {"PK\x03\x04", "\xD0\xCF\x11\xE0", "%PDF", "{\\rtf"})
        if (bytes.starts_with(sign))
            return {{}, error_message(msg(
                            "This is not a text file. Open it, copy the questions and paste them here, or "
                            "save the sheet as CSV."))};
    return {normalize_line_endings(input::decode_to_utf8(bytes).text)};
}

input::parse_result<parsed_questions> parse_questions(std::string_view text, const true_false_labels& labels)
{
    const auto plain = normalize_line_endings(text);
    if (static_cast<std::size_t>(std::ranges::count(plain, '\n')) > max_pasted_lines)
        return {{}, error_message(msg("You can paste up to {max} lines at a time."), max_pasted_lines)};
    auto out = detect_format_and_parse(plain, labels);
    if (out.drafts.empty())
        return {{}, error_message(msg("Paste the questions or select a file first."))};
    if (out.drafts.size() > max_drafts)
        return {{}, error_message(msg("An exam can have up to {max} questions."), max_questions)};
    for (auto& d : out.drafts)
        d.reject(validate_question(d.parsed).message);
    return {std::move(out)};
}

} // namespace coursegate::rewards
