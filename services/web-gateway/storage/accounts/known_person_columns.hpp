// How known_person is read from a row of the view accounts.known_people.
#pragma once

#include "storage/accounts/known_person.hpp"

#include "coursegate/db/transaction.hpp"

namespace coursegate::web_gateway {

known_person read_person(const pqxx::row& r);

} // namespace coursegate::web_gateway
