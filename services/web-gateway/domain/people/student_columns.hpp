// What the columns of a table of students are called, by people and by the programs that they take tables from.
#pragma once

#include <string_view>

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

student_column student_column_called(std::string_view heading);

// Of several columns with e-mails in them, the students' is the one with the highest: parents, managers and partners
// have e-mails, too.
int likeness_to_email(std::string_view heading);

// As the API has it; of a cell with two names, the first name's.
std::string_view field_of(student_column c);

} // namespace coursegate::web_gateway
