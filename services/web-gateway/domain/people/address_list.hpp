// People as a mail program lists them, in place of a table: Anna Ilina <anna@example.org>, boris@example.org
#pragma once

#include "coursegate/input/table.hpp"

#include <cstddef>
#include <string>

namespace coursegate::web_gateway {

// Such a list becomes a table of e-mail, first name and last name, with a line for each person; a real table stays as
// it is, and so does a list of more than `most` people.
void stand_below_each_other(input::table& t, std::size_t most);

// "1. Анна Белл — anna@example.org"
struct named_address
{
    std::string address;
    std::string name{};
};
// Where it is not clear what belongs to the address, as in "anna bell@example.org", that is the whole cell.
named_address person_in(const std::string& cell);

} // namespace coursegate::web_gateway
