// Parses a list of people as an email client writes it, in place of a table: Anna Ilina <anna@example.org>,
// boris@example.org
#pragma once

#include "coursegate/input/csv_table_reader.hpp"

#include <cstddef>
#include <string>

namespace coursegate::web_gateway {

// Turns such a list into a table of email, first name and last name, with one line per person. A real table stays
// unchanged, and so does a list of more than `limit` people.
void expand_recipient_list(input::table& table, std::size_t limit);

// "1. Анна Белл — anna@example.org"
struct named_address
{
    std::string address;
    std::string name{};
};
// Splits a cell into address and name. If it is unclear where the address begins, as in "anna
// bell@example.org", the whole cell is the address.
named_address parse_named_address(const std::string& cell);

} // namespace coursegate::web_gateway
