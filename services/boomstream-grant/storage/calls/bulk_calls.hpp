// Moves bulk work behind the calls for students who have just passed a lesson. Bulk work is recognized by its volume,
// not by its cause: a cohort's enrollment or a mass lock arrives as many ordinary events, and one such event alone
// should not be delayed.
#pragma once

#include "coursegate/db/pool.hpp"

#include <vector>

namespace coursegate::boomstream_grant {

// If five of a course's next ten fresh calls serve neither a new pass nor a waiting student, defers all such calls of
// the course that are due. Skips locked rows.
void defer_bulk_calls(db::transaction& tx, const std::vector<std::int64_t>& course_ids);

} // namespace coursegate::boomstream_grant
