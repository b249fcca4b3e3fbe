#include "domain/exams/table_parser.hpp"

#include "domain/exams/correct_option_detection.hpp"
#include "domain/exams/option_references.hpp"
#include "domain/exams/string_utils.hpp"
#include "domain/exams/typed_answer.hpp"
#include "domain/exams/unsupported_content.hpp"

#include "coursegate/base/text.hpp"
#include "coursegate/input/text_cleanup.hpp"
#include "coursegate/texts/catalogue.hpp"

#include <algorithm>
#include <initializer_list>
#include <optional>

namespace coursegate::rewards {
namespace {

enum class column_role
{
    other,
    text,
    option,
    wrong_option, // the correct answer is then one more option
    answer,
};

column_role detect_column_role(std::string_view cell)
{
    const auto name = input::fold_without_punctuation(cell);
    const auto has_keyword = [&](std::initializer_list<std::string_view> keywords) {
        return contains_any(name, keywords);
    };
    const bool is_answer = has_keyword({"answer", "ответ", "відповід"});
    if (cell.find('?') != cell.npos || has_keyword({"type", "тип", "номер", "number", "time", "время",
                                           "explanation", "feedback", "пояснен", "коммент", "комент"}))
        return column_role::other;
    if (has_keyword({"wrong", "incorrect", "distractor", "неправильн", "неверн", "невірн", "хибн"}))
        return column_role::wrong_option;
    if (has_keyword({"correct", "right", "key", "правильн", "верн", "вірн", "ключ"}))
        return column_role::answer;
    if (name == "answer" || name == "ответ" || name == "відповідь")
        return column_role::answer;
    if (is_answer || has_keyword({"option", "choice", "вариант", "варіант"}) || option_letter_index(name) ||
        (name.size() == 1 && parse_decimal(name)))
        return column_role::option;
    return has_keyword({"question", "text", "вопрос", "питання", "задание", "завдання", "текст"}) &&
                   cell.find("№") == cell.npos
               ? column_role::text
               : column_role::other;
}

// Empty if the row is no heading. A heading's cells are short, and name the question and something else.
std::vector<column_role> detect_column_roles(const input::table_row& row)
{
    std::vector<column_role> out;
    for (const auto& cell : row.cells)
        out.push_back(cell.empty() && !out.empty() ? out.back() // a merged cell
                      : cell.size() > 120          ? column_role::other
                                                   : detect_column_role(cell));
    const auto count = [&](column_role role) { return std::ranges::count(out, role); };
    const auto text = std::find(out.begin(), out.end(), column_role::text);
    const auto answers = count(column_role::option) + count(column_role::answer);
    if (text == out.end() || answers == 0 ||
        (answers < 3 && std::ranges::count(row.cells[static_cast<std::size_t>(text - out.begin())], ' ') > 1))
        return {};
    if (out.back() == column_role::option || out.back() == column_role::wrong_option)
        out.resize(out.size() + max_options, out.back());
    return out;
}

struct question_row
{
    std::string text{};
    std::vector<option> options{}; // empty cells too, because a letter names a column
    std::string answer{};
    answer_matches matches{};
};

question_row parse_row_by_header(const input::table_row& row, const std::vector<column_role>& roles)
{
    question_row out;
    bool are_wrong = false;
    for (std::size_t column = 0; column < std::min(roles.size(), row.cells.size()); ++column)
        if (roles[column] == column_role::text && out.text.empty())
            out.text = row.cells[column];
        else if (roles[column] == column_role::answer && !row.cells[column].empty())
            out.answer += (out.answer.empty() ? "" : " | ") + row.cells[column];
        else if (roles[column] == column_role::option || roles[column] == column_role::wrong_option) {
            out.options.push_back({row.cells[column]});
            are_wrong =
                are_wrong || (roles[column] == column_role::wrong_option && !row.cells[column].empty());
        }
    while (!out.options.empty() && out.options.back().text.empty())
        out.options.pop_back();
    for (const std::string_view separator : {"\n", ";", "|"})
        if (out.options.size() == 1) { // all options in one cell
            const auto cell = std::move(out.options[0].text);
            out.options.clear();
            for (const auto part : split(cell, separator))
                if (out.options.size() < max_options_read)
                    out.options.push_back({std::string(base::trimmed(part))});
        }
    if (are_wrong) {
        for (const auto right : split(out.answer, " | "))
            out.options.push_back({std::string(right), true});
        out.answer.clear();
    }
    out.matches = match_answer_to_options(out.answer, out.options, {});
    return out;
}

enum class answer_cell
{
    last,
    second,
    none,
};

question_row parse_headerless_row(const input::table_row& row, std::size_t first, answer_cell answer_position)
{
    question_row out{row.cell(first)};
    for (auto n = first + 1; n < row.cells.size(); ++n)
        out.options.push_back({row.cells[n]});
    const auto filled =
        std::ranges::count_if(out.options, [](const option& option) { return !option.text.empty(); });
    if (filled == 1) {
        out.answer = out.options.back().text;
        out.options.clear();
    }
    else if (filled > 1 && answer_position != answer_cell::none) {
        const auto at = answer_position == answer_cell::last ? out.options.end() - 1 : out.options.begin();
        out.answer = at->text;
        out.options.erase(at);
    }
    out.matches = match_answer_to_options(out.answer, out.options, {});
    return out;
}

bool extract_correct_marks(std::vector<option>& options)
{
    for (auto& o : options)
        o.is_correct = strip_correct_mark(o.text) || o.is_correct;
    if (std::ranges::none_of(options, &option::is_correct))
        mark_starred_options(options);
    return std::ranges::any_of(options, &option::is_correct);
}

// Tries each position of the answer column, and keeps the one that fits most rows.
std::vector<question_row> parse_headerless_rows(const input::table& table)
{
    const bool has_numbers = std::ranges::all_of(
        table.rows, [](const auto& row) { return row.cells.size() > 2 && parse_decimal(row.cell(0)); });
    std::vector<question_row> best;
    std::ptrdiff_t best_fit = -1;
    for (const auto answer_position : {answer_cell::none, answer_cell::last, answer_cell::second}) {
        std::vector<question_row> rows;
        for (const auto& row : table.rows)
            rows.push_back(parse_headerless_row(row, has_numbers ? 1 : 0, answer_position));
        const auto fit = std::ranges::count_if(rows, [&](question_row row) {
            return answer_position == answer_cell::none
                       ? extract_correct_marks(row.options)
                       : !row.matches.by_position.empty() || !row.matches.by_text.empty();
        });
        if (fit > best_fit) {
            best_fit = fit;
            best = std::move(rows);
        }
    }
    return best;
}

std::string row_source_text(const input::table_row& row)
{
    std::string out;
    for (const auto& cell : row.cells) {
        const bool is_quoted = cell.find_first_of("\t\n\",;|") != cell.npos;
        out += is_quoted ? "\"" : "";
        for (const char c : cell)
            out.append(c == '"' ? 2 : 1, c);
        out += is_quoted ? "\"\t" : "\t";
    }
    out.back() = '\n';
    return out;
}

// `uses_positions` and `uses_texts`: other rows of the table name their answers in this way.
question_draft row_to_draft(question_row row, bool uses_positions, bool uses_texts)
{
    question_draft out;
    out.parsed.text = std::move(row.text);
    out.parsed.options = std::move(row.options);
    const auto& [by_position, by_text] = row.matches;
    if (out.parsed.options.empty())
        set_short_answer(out, row.answer);
    else if (row.answer.empty())
        extract_correct_marks(out.parsed.options);
    else if (by_position.empty() || by_text.empty() || by_position == by_text)
        mark_correct_options(out, by_position.empty() ? by_text : by_position, row.answer);
    else if (uses_positions != uses_texts)
        mark_correct_options(out, uses_positions ? by_position : by_text, row.answer);
    else
        out.error = {
            std::string(texts::msg(
                "The answer “{answer}” matches both the text of one option and the position of another. "
                "Put * before the correct option and clear this cell.")),
            {{"answer", input::clean_text(row.answer)}}};
    if (out.parsed.is_multiple_choice() &&
        std::ranges::count(out.parsed.options, true, &option::is_correct) > 1)
        out.parsed.kind = question_kind::several;
    out.reject(find_unsupported_content(out.parsed.text));
    for (const auto& o : out.parsed.options)
        out.reject(find_unsupported_content(o.text));
    keep_option_references(out);
    return out;
}

} // namespace

question_table parse_question_table(const input::table& table)
{
    question_table out;
    const auto roles = table.rows.empty() ? std::vector<column_role>() : detect_column_roles(table.rows[0]);
    const std::size_t first = roles.empty() ? 0 : 1;
    std::vector<question_row> rows;
    if (roles.empty())
        rows = parse_headerless_rows(table);
    else {
        out.heading = row_source_text(table.rows[0]);
        for (auto n = first; n < table.rows.size(); ++n)
            rows.push_back(parse_row_by_header(table.rows[n], roles));
    }
    const bool uses_positions = std::ranges::any_of(rows,
        [](const auto& row) { return !row.matches.by_position.empty() && row.matches.by_text.empty(); });
    const bool uses_texts = std::ranges::any_of(rows,
        [](const auto& row) { return row.matches.by_position.empty() && !row.matches.by_text.empty(); });
    for (std::size_t index = 0; index < rows.size(); ++index) {
        auto& d = out.drafts.emplace_back(row_to_draft(std::move(rows[index]), uses_positions, uses_texts));
        d.line = table.rows[first + index].line;
        d.source = row_source_text(table.rows[first + index]);
    }
    return out;
}

} // namespace coursegate::rewards
