// Recognized column headings in student import files.
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace coursegate::web_gateway {

enum class student_column
{
    none,
    email,
    first_name,
    last_name,
    name_then_surname, // both in one cell
    surname_then_name,
    stepik_user_id,
    boom_code,
    locale,
    phone,
};

student_column student_column_for_heading(std::string_view heading);

// Whether these are the headings of a gradebook that Stepik has exported; a task has one such as "1.2 Q3". Only
// there is `user_id` a Stepik ID. Other platforms have that heading, too, and a wrong ID gives an account to a stranger.
bool is_stepik_gradebook(const std::vector<std::string>& headings);

// "Stepik", which does not say what the column holds.
bool is_bare_stepik_heading(std::string_view heading);

// A heading such as `user_id` or "Code": its column may have Stepik IDs or access codes, but only the author can tell.
bool is_vague_identity_heading(std::string_view heading);

// A score for the heading of a column of emails. The column with the highest score is the students': parents, managers
// and partners have emails, too, and score 0.
int email_heading_score(std::string_view heading);

bool is_name_column(student_column column);

// The column's field name in the API; "first_name" for a cell with both names.
std::string_view column_field_name(student_column column);

} // namespace coursegate::web_gateway
