// The rules by which lessons open, as authors decide them. Each write stores its audit row and
// access_rule_changed in the caller's transaction; a write that changes nothing stores neither. load_access_rules() of
// libs/courses reads the rules.
#pragma once

#include "domain/course.hpp"

#include "coursegate/db/pool.hpp"
#include "coursegate/site/actor.hpp"

#include <cstdint>

namespace coursegate::web_gateway {

// Throws `request_error`: module_not_found or lesson_not_found (scope_id), structure_unknown (course_id).
void put_rule(db::transaction& tx, const actor& by, const course& course, const access_rule& rule);

// Throws `request_error`: rule_not_found (scope, or scope_id).
void remove_rule(
    db::transaction& tx, const actor& by, const course& course, rule_scope scope, std::int64_t scope_id);

} // namespace coursegate::web_gateway
