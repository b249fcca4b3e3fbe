// Reads access.v_entitlements (what other slices report as bought, given or won) and access.v_reserved_courses (the
// courses that unlock only for students with an entitlement).
#pragma once

#include "coursegate/courses/access_verdict.hpp"
#include "coursegate/db/transaction.hpp"

#include <cstdint>
#include <optional>
#include <string_view>
#include <vector>

namespace coursegate::courses {

// `column`: a JSON array of [lesson_id, since, until, slice, source, cause, follows_unlock_rules], as
// "student.select_students" (student_facts.cpp) makes it. A slice's data must never make the reader fail, so the
// statement clamps times to the years 1970 to 9999.
std::vector<entitlement> parse_entitlements(std::string_view column);

// `row`: reserved_since (null: not reserved), reserved_path and reserved_free_lessons, as load_reservation selects
// them. If several slices reserve the course, the earliest counts.
std::optional<reservation> read_reservation(const pqxx::row& row);
std::optional<reservation> load_reservation(db::transaction& tx, std::int64_t course_id);

} // namespace coursegate::courses
