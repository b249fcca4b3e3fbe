// Bulk work yields to a single pass. It is recognized by its size, not by its cause, because a cohort's enrollment or
// a mass lock arrives as many ordinary events, and one such event alone should not wait.
#pragma once

#include "coursegate/db/pool.hpp"

#include <vector>

namespace coursegate::boomstream_grant {

// If five of a course's next ten fresh calls serve neither a new pass nor a waiting student, defers all such calls of
// the course that are due. Skips locked rows.
void defer_bulk_calls(db::transaction& tx, const std::vector<std::int64_t>& course_ids);

} // namespace coursegate::boomstream_grant
