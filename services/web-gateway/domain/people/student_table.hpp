// A table of students as an author has it: from a spreadsheet, a form or another school's export, or only a list
// of e-mails.
#pragma once

#include "domain/user.hpp"

#include "coursegate/input/table.hpp"

#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace coursegate::web_gateway {

inline constexpr std::size_t most_student_rows = 10'000;

// Why a row is not taken, or what of it is left out: which column, and what is wrong with it.
struct row_fault
{
    std::string column;     // "email", …; "line": there are more cells than columns
    std::string reason;     // slug::invalid_value, slug::missing_field, slug::duplicate, or twice_in_file
    input::sentence said{}; // where there is more to say
};
inline constexpr std::string_view twice_in_file = "twice_in_file";

struct student_row
{
    int line = 0;      // in the file
    std::string email; // as written, at most 254 characters of it
    new_user wish;     // as far as it could be read
    std::optional<row_fault> fault{};
    bool is_phone_taken = false; // by an earlier row; the wish has none then
};

struct student_table
{
    std::vector<student_row> rows;
    std::vector<std::string>
        unused; // columns that are none of ours: the first 20, cut where their names are long
    std::string encoding;
    char separator = 0; // 0: there is one column
};

// The columns are known by their names (student_columns.hpp), the one with the e-mails by what is in it, too: a
// table needs no heading. A row without an e-mail has a fault, and so has one that cannot be read; of two rows with
// the same e-mail or Stepik id the later has it. Rows with nothing in a column of ours are passed over.
// `countries`: where phone numbers without a country's code are at home. Throws input::table_fault.
student_table read_student_table(std::string_view bytes, const std::vector<std::string>& countries = {});

} // namespace coursegate::web_gateway
