#include "coursegate/input/csv_table_reader.hpp"

#include "coursegate/input/encoding.hpp"

#include "coursegate/base/text.hpp"
#include "coursegate/texts/catalogue.hpp"

#include <utf8proc.h>

#include <algorithm>
#include <cstdlib>
#include <memory>
#include <optional>
#include <tuple>

namespace coursegate::input {
namespace {

using texts::msg;

constexpr std::string_view separators = "\t;,|"; // ties are decided in this order
constexpr std::string_view replacement_character = "\xEF\xBF\xBD";
constexpr int max_lines_of_cell = 200; // an unclosed quote must not swallow the following rows

// Turns every kind of blank into a space and removes invisible characters. Keeps tabs and line ends, which
// delimit cells.
utf8proc_int32_t map_table_whitespace(utf8proc_int32_t code_point, void*)
{
    const auto kind = utf8proc_category(code_point);
    if (kind == UTF8PROC_CATEGORY_ZS || kind == UTF8PROC_CATEGORY_ZL || kind == UTF8PROC_CATEGORY_ZP)
        return ' ';
    if (kind != UTF8PROC_CATEGORY_CC || code_point == '\t' || code_point == '\r' || code_point == '\n')
        return code_point;
    return code_point == 0 ? 0xFFFD : ' ';
}

std::string normalize_table_text(const std::string& text)
{
    utf8proc_uint8_t* mapped = nullptr;
    const auto size = utf8proc_map_custom(reinterpret_cast<const utf8proc_uint8_t*>(text.data()),
        static_cast<utf8proc_ssize_t>(text.size()), &mapped, UTF8PROC_IGNORE, map_table_whitespace, nullptr);
    const std::unique_ptr<utf8proc_uint8_t, decltype(&std::free)> owner(mapped, &std::free);
    if (size < 0)
        throw std::logic_error("could not decode the table");
    return {reinterpret_cast<const char*>(mapped), static_cast<std::size_t>(size)};
}

// Line ends are \n, \r\n or \r.
int count_lines(std::string_view text)
{
    int out = 0;
    for (std::size_t pos = 0; pos < text.size(); ++pos)
        out += text[pos] == '\n' || (text[pos] == '\r' && text.substr(pos + 1, 1) != "\n");
    return out;
}

struct cell
{
    std::string_view text{};
    bool is_quoted = false;
    bool is_followed_by_blank = false; // a blank follows the cell's separator, as in prose
    bool ends_row = false;
};

class scanner
{
public:
    scanner(std::string_view text, char separator, int line)
        : text_(text), ends_{separator, '\r', '\n'}, line_(line)
    {}

    bool at_end() const { return pos_ == text_.size(); }
    int line() const { return line_; }

    cell read_cell()
    {
        cell out;
        const auto first = skip_spaces(pos_);
        if (const auto close = closing_quote(first)) {
            out.text = text_.substr(first + 1, *close - first - 1);
            out.is_quoted = true;
            line_ += count_lines(out.text);
            pos_ = skip_spaces(*close + 1);
        }
        else {
            const auto end = std::min(text_.find_first_of({ends_, 3}, pos_), text_.size());
            out.text = text_.substr(pos_, end - pos_);
            pos_ = end;
        }
        out.ends_row = at_end() || text_[pos_] != ends_[0];
        if (!out.ends_row) {
            ++pos_;
            out.is_followed_by_blank = !at_end() && text_[pos_] == ' ';
        }
        else if (!at_end()) {
            pos_ += text_.substr(pos_, 2) == "\r\n" ? 2 : 1;
            ++line_;
        }
        return out;
    }

private:
    std::size_t skip_spaces(std::size_t from) const
    {
        while (from < text_.size() && text_[from] != ends_[0] && (text_[from] == ' ' || text_[from] == '\t'))
            ++from;
        return from;
    }

    // Finds the closing quote of a quoted cell. Returns nullopt if the quote is an ordinary character, that
    // is, if no quote comes right before the cell's end. No text is searched twice: a search ends at the
    // first unpaired quote, and the next cell's search can't begin before that quote.
    std::optional<std::size_t> closing_quote(std::size_t open) const
    {
        if (open >= text_.size() || text_[open] != '"')
            return std::nullopt;
        int lines = 0;
        for (auto pos = open + 1; pos < text_.size() && lines <= max_lines_of_cell; ++pos) {
            lines += text_[pos] == '\n' || text_[pos] == '\r';
            if (text_[pos] != '"')
                continue;
            if (text_.substr(pos + 1, 1) == "\"") {
                ++pos;
                continue;
            }
            const auto end = skip_spaces(pos + 1);
            const bool closes = end == text_.size() || std::string_view(ends_, 3).contains(text_[end]);
            return closes ? std::optional(pos) : std::nullopt;
        }
        return std::nullopt;
    }

    std::string_view text_;
    char ends_[3]; // the characters that end a cell; the separator is first
    std::size_t pos_ = 0;
    int line_;
};

// Scores a separator. These count in its favour: rows that contain it (less if a blank follows each one, as
// in prose); rows with as many cells as the first row, which names the columns; quoted cells that end with
// it. Tabs score extra, because prose has no tabs.
std::tuple<int, int> separator_score(std::string_view text, char separator)
{
    int rows = 0;
    int cells = 0;
    int in_first = 0;
    scanner rest(text, separator, 1);
    while (!rest.at_end()) {
        int in_row = 0;
        int like_prose = 0;
        bool has_text = false;
        bool has_quotes = false;
        for (bool ends = false; !ends;) {
            const auto next = rest.read_cell();
            if (++in_row > static_cast<int>(max_row_cells))
                return {0, 0};
            like_prose += next.is_followed_by_blank;
            has_text = has_text || !base::trimmed(next.text).empty();
            has_quotes = has_quotes || next.is_quoted;
            ends = next.ends_row;
        }
        cells += in_row > 1 ? in_row : 0; // a row of empty cells still counts, as a tie-breaker
        if (!has_text)
            continue;
        in_first = in_first == 0 ? in_row : in_first;
        rows += has_quotes ? 2 : 0;
        if (in_row > 1)
            rows += (like_prose == in_row - 1 ? 1 : 2) + (in_row == in_first) + (separator == '\t');
    }
    return {cells == 0 ? 0 : rows, cells};
}

// Returns 0 if the text has no separator.
char detect_separator(std::string_view text)
{
    char out = 0;
    std::tuple<int, int> best_score{0, 0};
    for (const char c : separators)
        if (const auto fit = separator_score(text, c); fit > best_score) {
            best_score = fit;
            out = c;
        }
    return out;
}

// Reads Excel's separator declaration, sep=; in the first line, and removes that line.
char take_declared_separator(std::string_view& text)
{
    const auto end = std::min(text.find_first_of("\r\n"), text.size());
    const auto first = base::trimmed(text.substr(0, end), " \"");
    if (first.size() != 5 || base::to_lower(first.substr(0, 4)) != "sep=")
        return 0;
    text.remove_prefix(end);
    return first.back();
}

std::string cell_text(const cell& source)
{
    const auto text = base::trimmed(source.text);
    std::string out;
    out.reserve(text.size());
    for (std::size_t pos = 0; pos < text.size(); ++pos) {
        out += text[pos];
        if (source.is_quoted && text.substr(pos, 2) == "\"\"")
            ++pos;
    }
    // Remove the escapes that keep a spreadsheet from reading a cell as a formula or a number: '+380…,
    // ="012".
    if (out.size() > 1 && out[0] == '\'' && std::string_view("=+-@").contains(out[1]))
        out.erase(0, 1);
    else if (out.size() >= 3 && out.starts_with("=\"") && out.find('"', 2) == out.size() - 1)
        out = out.substr(2, out.size() - 3);
    return out;
}

error_message limit_error(std::string_view text, std::size_t limit)
{
    error_message out;
    out.text = text;
    out.values = {{"max", std::to_string(limit)}};
    return out;
}

// Empty cells may follow the last column: some spreadsheets write thousands.
table_row read_row(scanner& rest, std::size_t max_cells, std::size_t max_columns)
{
    table_row out;
    out.line = rest.line();
    std::size_t columns = 0;
    for (bool ends = false; !ends; ++columns) {
        const auto c = rest.read_cell();
        ends = c.ends_row;
        auto text = cell_text(c);
        if (text.empty() && columns < max_row_cells)
            continue;
        if (columns >= max_cells)
            throw table_error(
                limit_error(msg("A table can have at most {max} columns. Remove the ones you do not need."),
                    max_columns));
        out.cells.resize(columns + 1);
        out.cells.back() = std::move(text);
    }
    return out;
}

void reject_workbook(std::string_view bytes)
{
    error_message problem;
    problem.text =
        msg("Excel workbooks are not supported. Save the sheet as CSV, or copy the cells and paste "
            "them here.");
    if (bytes.starts_with("PK\x03\x04") || bytes.starts_with("\xD0\xCF\x11\xE0")) // .xlsx and .ods, .xls
        throw table_error(problem);
}

} // namespace

const std::string& table_row::cell(std::size_t column) const
{
    static const std::string none;
    return column < cells.size() ? cells[column] : none;
}

bool has_invalid_bytes(std::string_view cell)
{
    return cell.find(replacement_character) != cell.npos;
}

table read_table(std::string_view bytes, std::size_t max_rows, std::size_t max_columns)
{
    reject_workbook(bytes);
    auto found = decode_to_utf8(bytes);
    const auto text = normalize_table_text(found.text);
    std::string_view rows = text;
    table out;
    out.encoding = std::move(found.encoding);
    const char declared = take_declared_separator(rows);
    out.separator = declared != 0 ? declared : detect_separator(rows);
    scanner rest(rows, out.separator == 0 ? ',' : out.separator, 1);
    while (!rest.at_end()) {
        // The first row may be the whole table: a mail program lists all addresses on one line.
        auto row =
            read_row(rest, out.rows.empty() ? std::max(max_rows, max_columns) : max_columns, max_columns);
        if (row.cells.empty())
            continue;
        if (out.rows.size() > max_rows)
            throw table_error(limit_error(
                msg("A table can have at most {max} rows. Split it into smaller tables."), max_rows));
        out.rows.push_back(std::move(row));
    }
    return out;
}

} // namespace coursegate::input
