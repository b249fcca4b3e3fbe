// Reads access.v_entitlements (what other slices report as bought, given or won) and
// access.v_reserved_courses (the courses that open only to students with an entitlement).
#pragma once

#include "coursegate/courses/verdict.hpp"
#include "coursegate/db/transaction.hpp"

#include <cstdint>
#include <optional>
#include <string_view>
#include <vector>

// For statements that select from the view: the column for parse_entitlements, and the condition for rows
// that apply now or later. No value from a slice, including infinite times, may make the reader fail.
#define ENTITLEMENTS                                                                                         \
    "json_agg(json_build_array(lesson_id, least(greatest(since, 'epoch'), '9999-12-31'),"                    \
    " nullif(least(until, '9999-12-31'), '9999-12-31'), slice, source, cause, coalesce(by_rule, false)))"
#define ENTITLEMENT_COUNTS " (until is null or until > now())"

// A subquery with a row for each reserved course; reservation_in reads its columns. If several slices reserve
// a course, the earliest reservation counts.
#define RESERVED_COURSES                                                                                          \
    "(select distinct on (course_id) course_id, least(greatest(since, 'epoch'), '9999-12-31') as reserved_since," \
    " coalesce(path, '') as reserved_path, array_remove(coalesce(free_lessons, '{}'), null) as reserved_not"      \
    " from access.v_reserved_courses order by course_id, since)"

namespace coursegate::courses {

std::vector<entitlement> parse_entitlements(std::string_view column);
std::optional<reservation> reservation_in(const pqxx::row& row);
std::optional<reservation> reservation_of(db::transaction& tx, std::int64_t course_id);

} // namespace coursegate::courses
