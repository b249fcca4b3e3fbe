// Parses a student import: a spreadsheet, form results, another platform's export, or a plain list of email addresses.
#pragma once

#include "domain/user.hpp"

#include "coursegate/input/csv_table_reader.hpp"

#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace coursegate::web_gateway {

inline constexpr std::size_t max_student_rows = 10'000;

// Why a row is rejected, or which part of it is left out: the column, and what is wrong with it.
struct row_error
{
    std::string column; // "email", …; "line": there are more cells than columns
    std::string reason; // slug::invalid_value, slug::missing_field, slug::duplicate, or duplicate_in_file
    input::error_message detail{}; // further explanation, if any
};
inline constexpr std::string_view duplicate_in_file = "duplicate_in_file";

struct student_row
{
    int line = 0;      // in the file
    std::string email; // as written, at most 254 characters of it
    new_user values;   // as far as it could be read
    std::optional<row_error> error{};
    // What was left out of `values`: `column` lists the fields with commas, and the rest explains the first of them.
    std::optional<row_error> warning{};

    void add_warning(row_error problem);
};

struct student_table
{
    std::vector<student_row> rows;
    std::vector<std::string> unused;        // unrecognised columns: the first 20, long names truncated
    std::vector<std::string> used_headings; // of the recognised columns; the number of one without a heading
    std::vector<std::string> used_fields;   // what each of them became
    std::string encoding;
    char separator = 0; // 0: there is one column
};

// Columns are recognised by their names (import_columns.hpp), and the email column also by its content, so a table
// needs no heading. A row has an error if it has no certain, valid email, or repeats that of an earlier row.
// Any other unusable cell is left out with a warning. Rows with nothing in any recognised column are skipped.
// `countries`: the default countries for phone numbers without a country code. Throws input::table_error.
student_table parse_student_table(std::string_view bytes, const std::vector<std::string>& countries = {});

} // namespace coursegate::web_gateway
