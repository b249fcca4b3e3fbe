// How to read a known_person: the columns for a SELECT from accounts.users u, and the parser of the row.
#pragma once

#include "storage/accounts/known_person.hpp"

#include "coursegate/db/transaction.hpp"

namespace coursegate::web_gateway {

#define KNOWN_PERSON_COLUMNS                                                                                 \
    "u.id as user_id, u.email, u.first_name, u.last_name, u.locale, u.time_zone,"                            \
    " array(select distinct r.role from accounts.user_roles r where r.user_id = u.id) as roles,"             \
    " array(select r.course_id from accounts.user_roles r where r.user_id = u.id and r.role = 'author')"     \
    " as courses, exists (select from accounts.second_factors f where f.user_id = u.id"                      \
    "   and f.confirmed_at is not null) as has_factor"

known_person read_person(const pqxx::row& r);

} // namespace coursegate::web_gateway
