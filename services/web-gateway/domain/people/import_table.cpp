#include "domain/people/import_table.hpp"

#include "domain/errors.hpp"
#include "domain/people/import_columns.hpp"
#include "domain/people/recipient_list.hpp"

#include "coursegate/base/text.hpp"
#include "coursegate/input/access_code.hpp"
#include "coursegate/input/number.hpp"
#include "coursegate/input/text_cleanup.hpp"
#include "coursegate/input/url_ids.hpp"
#include "coursegate/site/validation.hpp"
#include "coursegate/texts/catalogue.hpp"

#include <algorithm>
#include <array>
#include <map>
#include <set>
#include <span>
#include <utility>

namespace coursegate::web_gateway {
namespace {

using texts::msg;

constexpr std::size_t max_imported_email_length = 254;
constexpr std::size_t max_name_length = 100;
constexpr std::size_t max_placeholder_length = 40; // bytes
constexpr std::size_t header_search_rows = 20;     // a heading may stand below a title and notes
constexpr std::size_t max_guessed_columns = 100;   // without a heading, only these first columns are examined
constexpr std::size_t max_unused_columns = 20;     // that are reported
constexpr std::size_t max_unused_length = 100;     // bytes
constexpr auto no_index = static_cast<std::size_t>(-1);

// False for a username such as @anna.
bool contains_email(const std::string& cell)
{
    const auto at_sign = cell.find('@');
    return at_sign != cell.npos && at_sign > 0 &&
           std::string_view(" (/").find(cell[at_sign - 1]) == std::string_view::npos;
}

// Whether the cell is a placeholder for no value: a word such as "none", a spreadsheet's error, or a form's
// empty "+7 (___) ___-__-__".
bool is_empty_placeholder(const std::string& cell, student_column column)
{
    constexpr auto words = std::to_array<std::string_view>( // without blanks
        {"no", "none", "null", "na", "нет", "нетданных", "нд", "ні", "нема", "немає", "немаєданих"});
    if (cell.empty())
        return true;
    if (cell.size() > max_placeholder_length || input::has_invalid_bytes(cell))
        return false;
    const auto text = input::normalize_ascii(cell);
    const auto digits = std::count_if(text.begin(), text.end(), [](char c) { return c >= '0' && c <= '9'; });
    if (column == student_column::phone)
        return digits == 0 || (digits < 5 && text.find("__") != text.npos);
    if (digits > 0)
        return false;
    const auto written = input::fold_without_punctuation(text);
    if (written.empty() || written[0] == '#')
        return true;
    // Somebody may be called No or Null.
    return !is_name_column(column) && std::find(words.begin(), words.end(), written) != words.end();
}

// ---- Column detection ----

struct layout
{
    std::size_t first_row = 0; // of the students
    std::vector<student_column> columns;
    std::vector<std::string> unused;
    std::vector<std::pair<std::size_t, student_column>> used; // the recognised columns, with their indexes
    bool has_complete_heading = false; // there is a heading, and its last column is recognised
};

// The row that names the columns, or `no_index`. A title may stand above it, and students without an email below it,
// so the row with the most recognised names wins, then the row with the most cells.
std::size_t find_header_row(const input::table& table)
{
    std::size_t out = no_index;
    std::pair<std::size_t, std::size_t> best;
    bool is_above_students = true;
    for (std::size_t i = 0; i < std::min(header_search_rows, table.rows.size()); ++i) {
        const auto& cells = table.rows[i].cells;
        if (std::any_of(cells.begin(), cells.end(), contains_email)) {
            is_above_students = false;
            continue;
        }
        std::pair<std::size_t, std::size_t> known_and_filled;
        for (const auto& cell : cells) {
            const auto column = student_column_for_heading(cell);
            if (column == student_column::email)
                return i;
            known_and_filled.first += column != student_column::none;
            known_and_filled.second += !cell.empty();
        }
        if (is_above_students && known_and_filled > best) {
            best = known_and_filled;
            out = i;
        }
    }
    return out;
}

// Truncates at a character boundary.
std::string truncate_heading(const std::string& name)
{
    auto size = std::min(name.size(), max_unused_length);
    while (size < name.size() && (static_cast<unsigned char>(name[size]) & 0xC0) == 0x80)
        --size;
    return name.substr(0, size);
}

input::table_error ambiguous_email_error(
    const input::table_row& names, const std::vector<std::size_t>& columns)
{
    std::string all;
    for (const auto c : columns)
        all += (all.empty() ? "" : ", ") + truncate_heading(names.cell(c));
    input::error_message out;
    out.text =
        msg("Several columns contain email addresses: {columns}. Rename the one with student addresses "
            "to “Email”.");
    out.values = {{"columns", all}};
    return input::table_error(out);
}

// The column that most likely holds the students' emails; `no_index` if there are no emails. Throws if several are
// equally likely, or if its heading names somebody else, such as a parent.
std::size_t find_email_column(const input::table& table, std::size_t heading, std::size_t first_row)
{
    std::vector<std::size_t> emails_by_column;
    for (std::size_t i = first_row; i < table.rows.size(); ++i) {
        const auto& cells = table.rows[i].cells;
        emails_by_column.resize(std::max(emails_by_column.size(), cells.size()));
        for (std::size_t column_index = 0; column_index < cells.size(); ++column_index)
            emails_by_column[column_index] += contains_email(cells[column_index]);
    }
    const auto most_emails =
        emails_by_column.empty() ? 0 : *std::max_element(emails_by_column.begin(), emails_by_column.end());
    if (most_emails == 0)
        return no_index;
    int best_score = -1;
    std::vector<std::size_t> found;
    for (std::size_t column_index = 0; column_index < emails_by_column.size(); ++column_index) {
        if (2 * emails_by_column[column_index] < most_emails) // a column of remarks has an email now and then
            continue;
        const int score =
            heading == no_index ? 0 : email_heading_score(table.rows[heading].cell(column_index));
        if (score > best_score)
            found.clear();
        if (score >= best_score)
            found.push_back(column_index);
        best_score = std::max(best_score, score);
    }
    if (found.size() > 1)
        throw ambiguous_email_error(table.rows[heading == no_index ? first_row : heading], found);
    if (heading != no_index && best_score == 0)
        throw input::table_error(
            {std::string(msg(
                 "The addresses in the column “{column}” do not seem to be those of students. If they are, rename it to “Email”.")),
                {{"column", truncate_heading(table.rows[heading].cell(found[0]))}}});
    return found[0];
}

// "Stepik" alone may head scores or check marks, so such a column must have links, and no bare number.
bool has_only_stepik_links(const input::table& table, std::size_t first_row, std::size_t column_index)
{
    const auto rows = std::span(table.rows).subspan(first_row);
    return std::ranges::any_of(rows, [&](const auto& row) {
        return input::is_stepik_url(row.cell(column_index));
    }) && std::ranges::none_of(rows, [&](const auto& row) {
        return input::parse_integer(row.cell(column_index)).value.has_value();
    });
}

void map_header_columns(layout& table_layout, const input::table& table, const input::table_row& heading)
{
    std::set<student_column> assigned_columns{student_column::none};
    for (const auto& name : heading.cells) {
        const auto column_index = table_layout.columns.size();
        const bool has_stepik_ids = (column_index == 0 && is_stepik_gradebook(heading.cells)) ||
                                    (is_bare_stepik_heading(name) &&
                                        has_only_stepik_links(table, table_layout.first_row, column_index));
        const auto column =
            has_stepik_ids ? student_column::stepik_user_id : student_column_for_heading(name);
        table_layout.columns.push_back(
            assigned_columns.insert(column).second ? column : student_column::none);
    }
}

// Without a heading, a column of letters is taken for a name.
void guess_name_columns(layout& table_layout, const input::table& table)
{
    std::size_t columns = 0;
    for (const auto& row : table.rows)
        columns = std::max(columns, row.cells.size());
    columns = std::min(columns, max_guessed_columns);
    table_layout.columns.resize(columns);
    auto next = student_column::first_name;
    for (std::size_t column_index = 0; column_index < columns && next != student_column::none; ++column_index)
    {
        const bool is_name =
            std::all_of(table.rows.begin(), table.rows.end(), [&](const input::table_row& row) {
                return row.cell(column_index).find_first_of("0123456789@\"()/:;,_+=") == std::string::npos;
            });
        if (is_name) {
            table_layout.columns[column_index] = next;
            next = next == student_column::first_name ? student_column::last_name : student_column::none;
        }
    }
}

// Empty if the cell names none of our languages.
std::string parse_locale_cell(const std::string& cell)
{
    constexpr auto words = std::to_array<std::pair<std::string_view, std::string_view>>({
        {"ru", "ru"},
        {"rus", "ru"},
        {"russian", "ru"},
        {"русский", "ru"},
        {"російська", "ru"},
        {"uk", "uk"},
        {"ua", "uk"},
        {"ukr", "uk"},
        {"ukrainian", "uk"},
        {"украинский", "uk"},
        {"українська", "uk"},
        {"en", "en"},
        {"eng", "en"},
        {"english", "en"},
        {"английский", "en"},
        {"англійська", "en"},
    });
    const auto folded = input::fold_for_comparison(cell);
    const auto written = folded.substr(0, folded.find_first_of("-_")); // ru-RU
    for (const auto& [word, locale] : words)
        if (written == input::fold_for_comparison(word))
            return std::string(locale);
    return {};
}

// "Язык" may mean Python, and "hash" a password's. Such a column is ignored if it has values, and none of them is one
// of our languages or an access code.
bool is_unrelated_column(
    const input::table& table, std::size_t first_row, std::size_t column_index, student_column column)
{
    if (column != student_column::locale && column != student_column::boom_code)
        return false;
    bool has_values = false;
    for (std::size_t i = first_row; i < table.rows.size(); ++i) {
        const auto& cell = table.rows[i].cell(column_index);
        if (is_empty_placeholder(cell, column))
            continue;
        if (column == student_column::locale ? !parse_locale_cell(cell).empty()
                                             : input::parse_access_code(cell).value.has_value())
            return false;
        has_values = true;
    }
    return has_values;
}

input::table_error no_email_column_error(const layout& table_layout)
{
    const bool has_stepik = std::find(table_layout.columns.begin(), table_layout.columns.end(),
                                student_column::stepik_user_id) != table_layout.columns.end();
    return input::table_error({std::string(
        has_stepik ? msg("The table has Stepik IDs but no email addresses. You do not need to import these "
                         "students: they can sign in with Stepik.")
                   : msg("No column contains email addresses."))});
}

layout detect_layout(const input::table& table)
{
    layout out;
    const auto heading = find_header_row(table);
    if (heading != no_index) {
        out.first_row = heading + 1;
        map_header_columns(out, table, table.rows[heading]);
    }
    else
        guess_name_columns(out, table);
    if (std::find(out.columns.begin(), out.columns.end(), student_column::email) == out.columns.end()) {
        const auto found = find_email_column(table, heading, out.first_row);
        if (found == no_index)
            throw no_email_column_error(out);
        out.columns.resize(std::max(out.columns.size(), found + 1));
        out.columns[found] = student_column::email;
    }
    for (std::size_t column_index = 0; column_index < out.columns.size(); ++column_index)
        if (is_unrelated_column(table, out.first_row, column_index, out.columns[column_index]))
            out.columns[column_index] = student_column::none;
        else if (out.columns[column_index] != student_column::none)
            out.used.emplace_back(column_index, out.columns[column_index]);
    if (heading == no_index)
        return out;
    const auto& names = table.rows[heading].cells;
    for (std::size_t column_index = 0; column_index < names.size() && out.unused.size() < max_unused_columns;
        ++column_index)
        if (out.columns[column_index] == student_column::none && !names[column_index].empty())
            out.unused.push_back(truncate_heading(names[column_index]));
    out.has_complete_heading =
        out.columns.size() == names.size() && out.columns.back() != student_column::none;
    return out;
}

// ---- One row ----

// "Иванова Анна Петровна" and "Anna Ivanova": the surname is the first word, or the last.
void parse_full_name(new_user& params, const std::string& cell, bool is_surname_first)
{
    const auto name = validate_line(cell, "first_name", 2 * max_name_length);
    const auto blank = is_surname_first ? name.find(' ') : name.rfind(' ');
    const auto before = name.substr(0, blank);
    const auto behind = blank == name.npos ? std::string() : name.substr(blank + 1);
    const bool is_one_word = behind.empty();
    params.first_name =
        validate_line(is_surname_first && !is_one_word ? behind : before, "first_name", max_name_length);
    params.last_name =
        validate_line(is_surname_first && !is_one_word ? before : behind, "last_name", max_name_length);
}

void parse_cell(student_row& student, student_column column, const std::string& cell,
    const std::vector<std::string>& countries)
{
    auto& params = student.values;
    const std::string field(column_field_name(column));
    if (column == student_column::email)
        student.email = cell.size() <= max_imported_email_length ? cell : std::string();
    if (cell.empty()) {
        if (column == student_column::email)
            throw request_error(error_kind::invalid, slug::missing_field, "This field is required.", field);
        return;
    }
    if (input::has_invalid_bytes(cell))
        throw invalid(
            field, input::error_message{std::string(
                       msg("This row contains an unreadable character. Save the file as “CSV UTF-8”."))});
    switch (column) {
    case student_column::none:
        break;
    case student_column::email:
        params.email = validate_email(parse_named_address(cell).address, field);
        break;
    case student_column::first_name:
        params.first_name = validate_line(cell, field, max_name_length);
        break;
    case student_column::last_name:
        params.last_name = validate_line(cell, field, max_name_length);
        break;
    case student_column::name_then_surname:
    case student_column::surname_then_name:
        if (params.first_name.empty() && params.last_name.empty())
            parse_full_name(params, cell, column == student_column::surname_then_name);
        break;
    case student_column::stepik_user_id:
        params.stepik_user_id = validate_stepik_id(cell, field);
        break;
    case student_column::boom_code:
        params.first_code = base::secret(validate_boom_code(cell, field));
        break;
    case student_column::locale:
        params.locale = validate_locale(parse_locale_cell(cell), field);
        break;
    case student_column::phone:
        params.phone = validate_phone(cell, field, countries);
        break;
    }
}

// Reads every readable cell, so that the author recognises the row. Only the email address is required.
student_row parse_row(
    const input::table_row& row, const layout& table_layout, const std::vector<std::string>& countries)
{
    student_row out;
    out.line = row.line;
    const auto read_cell = [&](student_column column, const std::string& cell) {
        try {
            parse_cell(out, column, cell, countries);
        }
        catch (const request_error& error) {
            row_error warning{error.field(), error.slug(), error.user_message()};
            if (column == student_column::email)
                out.error = std::move(warning);
            else
                out.add_warning(std::move(warning));
        }
    };
    std::string beside_email;
    for (const auto& [i, column] : table_layout.used) {
        const auto& cell = row.cell(i);
        read_cell(column, is_empty_placeholder(cell, column) ? std::string() : cell);
        if (column == student_column::email)
            beside_email = parse_named_address(cell).name;
    }
    read_cell(student_column::name_then_surname, beside_email); // used only if no column gave a name
    return out;
}

// For a row whose cells may be in the wrong columns. With several addresses, not even the student's is certain.
void keep_only_email(student_row& student, const input::table_row& row)
{
    auto& note = std::ranges::count_if(row.cells, contains_email) == 1 ? student.warning : student.error;
    note = row_error{"line", std::string(slug::invalid_value)};
    const auto email = student.values.email;
    student.values = {};
    student.values.email = email;
}

// Of two rows with one email address, the first wins. A family may share a phone, and the person who verifies it would
// get all their accounts merged, so only the first row keeps it. A Stepik ID belongs to one person, and we cannot tell
// which row is right, so none keeps it.
void flag_duplicates(std::vector<student_row>& rows)
{
    const auto duplicate = [](const char* column) {
        return row_error{column, std::string(duplicate_in_file)};
    };
    std::set<std::string> emails, phones;
    std::map<std::int64_t, int> rows_by_stepik_id;
    for (auto& student : rows) {
        if (!student.error && !emails.insert(base::to_lower(student.values.email)).second)
            student.error = duplicate("email");
        if (!student.error && student.values.stepik_user_id)
            ++rows_by_stepik_id[*student.values.stepik_user_id];
    }
    for (auto& student : rows) {
        if (student.error)
            continue;
        if (student.values.stepik_user_id && rows_by_stepik_id[*student.values.stepik_user_id] > 1) {
            student.values.stepik_user_id.reset();
            student.add_warning(duplicate("stepik_user_id"));
        }
        if (student.values.phone && !phones.insert(*student.values.phone).second) {
            student.values.phone.reset();
            student.add_warning(duplicate("phone"));
        }
    }
}

} // namespace

void student_row::add_warning(row_error problem)
{
    if (warning)
        warning->column += "," + problem.column;
    else
        warning = std::move(problem);
}

student_table parse_student_table(std::string_view bytes, const std::vector<std::string>& countries)
{
    auto table = input::read_table(bytes, max_student_rows, input::max_row_cells);
    expand_recipient_list(table, max_student_rows);
    student_table out;
    out.encoding = table.encoding;
    out.separator = table.separator;
    auto table_layout = detect_layout(table);
    out.unused = std::move(table_layout.unused);
    for (const auto& [index, column] : table_layout.used) {
        const auto heading =
            table_layout.first_row == 0 ? std::string() : table.rows[table_layout.first_row - 1].cell(index);
        out.used_headings.push_back(heading.empty() || input::has_invalid_bytes(heading)
                                        ? std::to_string(index + 1)
                                        : truncate_heading(heading));
        out.used_fields.emplace_back(column_field_name(column));
    }
    const auto first = table.rows.begin() + static_cast<std::ptrdiff_t>(table_layout.first_row);
    // A column may have no name. But if only some rows have more cells than there are names, a separator is
    // inside a cell, and the rest of that row is in the wrong columns.
    const auto is_wide = [&](const input::table_row& row) {
        return row.cells.size() > table_layout.columns.size();
    };
    const auto wide = static_cast<std::size_t>(std::count_if(first, table.rows.end(), is_wide));
    const bool are_wide_rows_misaligned =
        table_layout.has_complete_heading && 2 * wide < table.rows.size() - table_layout.first_row;
    // Row numbers and checkboxes may continue below the last student.
    const auto is_empty = [&](const input::table_row& row) {
        return std::all_of(table_layout.used.begin(), table_layout.used.end(),
            [&](const auto& column) { return is_empty_placeholder(row.cell(column.first), column.second); });
    };
    for (auto row = first; row != table.rows.end(); ++row) {
        if (is_empty(*row))
            continue;
        out.rows.push_back(parse_row(*row, table_layout, countries));
        if (are_wide_rows_misaligned && is_wide(*row) && !out.rows.back().error)
            keep_only_email(out.rows.back(), *row);
    }
    flag_duplicates(out.rows);
    return out;
}

} // namespace coursegate::web_gateway
