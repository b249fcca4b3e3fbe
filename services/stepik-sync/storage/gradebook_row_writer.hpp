// Saves rows of the gradebook: new students, changed results, passes. Runs in the transaction that also marks the page
// or completes the request, so that progress and its events exist together or not at all.
//
// Nearly all rows are unchanged: their `last_viewed` and the XXH3-128 digest of their raw `results` equal the stored
// ones. They are not parsed, and cost one statement per page.
//
// A pass is backfill, which means that it may be old, if the first sweep finds it. So is any pass in the first row that
// we read of a student who joined before that sweep ended, or of a former staff member, whichever call reads that row.
//
// For a student who leaves and returns, v_enrollments shows the first `date_joined`, shifted by the time away.
// Restarting the rule `after_days` would punish leaving by accident, and counting the time away would unlock everything
// for a student who returns after a refund.
#pragma once

#include "coursegate/base/result.hpp"
#include "coursegate/db/pool.hpp"
#include "coursegate/events/envelope.hpp"
#include "domain/grade_row_change.hpp"

#include <functional>
#include <string>
#include <utility>
#include <vector>

namespace coursegate::stepik_sync {

// How the results of a changed row are parsed; called inside the transaction, on a pool thread.
using results_reader = std::function<base::result<grade_results>(std::string_view raw)>;

struct rows_to_save
{
    std::int64_t course_id = 0;
    const std::vector<grade_row>* rows = nullptr; // outlives the call
    base::time_point read_at{};                   // last byte of the response, by the database's clock
    bool first_sweep = false;                     // all passes found are backfill
    bool is_single_lookup = false; // also store staff; a sweep skips staff that were never looked up
    results_reader read_results;
    events::cause cause;
};

struct rows_saved
{
    int read = 0;     // students' rows; teachers do not count
    int appeared = 0; // students seen for the first time, or again
    int changed = 0;
    int skipped = 0; // their results could not be understood
    int teachers = 0;
    std::string first_error;                                   // about the first skipped row
    std::vector<std::pair<std::int64_t, std::int64_t>> passes; // (student, lesson) newly passed
    std::vector<events::envelope> events;                      // for the caller to add to the outbox
};

// A student who left and is listed again resumes with their old progress, and student_enrolled is published.
//
// The caller adds `events` to the outbox in the same transaction. Idempotent: the same rows again are
// unchanged rows. Two transactions with the same student wait for each other (row locks, taken in the order
// of ids); the transaction that sets a lesson's `passed` publishes the event.
rows_saved save_rows(db::transaction& tx, const rows_to_save& input);

} // namespace coursegate::stepik_sync
