// How authenticated_user is read from a row of the view accounts.known_people.
#pragma once

#include "storage/accounts/authenticated_user.hpp"

#include "coursegate/db/transaction.hpp"

namespace coursegate::web_gateway {

authenticated_user read_authenticated_user(const pqxx::row& row);

} // namespace coursegate::web_gateway
