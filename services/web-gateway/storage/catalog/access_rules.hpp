// When lessons open, as authors decide it: each write is one change with its audit row and
// access_rule_changed, in the caller's transaction; one that changes nothing leaves neither. rules_of() of
// libs/courses reads them.
#pragma once

#include "domain/course.hpp"

#include "coursegate/db/pool.hpp"
#include "coursegate/site/principal.hpp"

#include <string>

namespace coursegate::web_gateway {

// Throws `refused`: module_not_found or lesson_not_found (scope_id), structure_unknown (course_id).
void put_rule(db::transaction& tx, const actor& by, const course& c, const access_rule& rule);

// Throws `refused`: rule_not_found (scope, or scope_id).
void remove_rule(
    db::transaction& tx, const actor& by, const course& c, const std::string& scope, std::int64_t scope_id);

} // namespace coursegate::web_gateway
