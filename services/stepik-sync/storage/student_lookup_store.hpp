// Students that the last full sweep did not list are looked up one by one: students who were enrolled, and people
// who may be staff. A lookup finds that the student is enrolled after all, has left, or never was
// in the course; the last result is remembered.
//
// The list is rebuilt in the transaction that ends a successful sweep. A claim keeps other instances away from a row
// until it expires; a crash during the call to Stepik costs one more call.
//
// No page lists staff, so known staff are looked up, and so are the last day's visitors who study in no course here.
// All other accounts are looked up only after a sweep with skipped pages.
//
// Accounts that are not enrolled are retried after 5 minutes, 20 minutes, and so on up to a day, then weekly.
// Students of another course here are retried after 5 minutes, 20 minutes, then weekly. After three tries, a lookup
// whose reason is gone is dropped.
#pragma once

#include "coursegate/db/pool.hpp"
#include "storage/course_row.hpp"
#include "storage/progress_snapshots.hpp"

#include <chrono>
#include <optional>

namespace coursegate::stepik_sync {

struct lookup_claim
{
    course_row course;
    std::int64_t stepik_user_id = 0;
    int not_found_count = 0; // earlier responses without a row
};

enum class absence
{
    left,        // was enrolled: student_left is published
    recorded,    // was not enrolled, or a newer sync lists the student
    implausible, // too many students are missing: retried after the other lookups
};

class lookup_store
{
public:
    lookup_store(db::pool& pool, std::chrono::seconds sweep_every);

    // Claims the next lookup: requested reads, then students who were enrolled, then those with the fewest absences.
    async::task<std::optional<lookup_claim>> claim_next_lookup();

    async::task<rows_saved> record_enrolled(const lookup_claim& claim, const progress_snapshot& snapshot);
    // The person has no usable token, so the lookup is dropped until they connect Stepik.
    async::task<void> record_not_connected(const lookup_claim& claim);
    // `read_at`: when the last byte of the empty response arrived.
    async::task<absence> record_absent(const lookup_claim& claim, base::time_point read_at);

    // Stepik rejected this lookup, or a token showed no enrollment. Only this student backs off, longer each time, and
    // all others go first.
    async::task<void> record_rejection(const lookup_claim& claim);

    // Stepik was unreachable or its response was unreadable: postpones all of the course's lookups.
    async::task<void> postpone_course(const lookup_claim& claim, std::chrono::seconds backoff);

    // Leaves the missing students enrolled, reports them in the course's health, and postpones the course's
    // lookups.
    async::task<void> flag_suspicious_absence(const lookup_claim& claim, std::chrono::seconds backoff);

    async::task<void> purge_obsolete_lookups(); // deletes lookups that are no longer needed

private:
    db::pool& pool_;
    std::chrono::seconds sweep_every_;
};

// Part of the transaction that ends a successful sweep, which began at `started_at`.
void enqueue_student_lookups(db::transaction& tx, std::int64_t course_id, base::time_point started_at);

} // namespace coursegate::stepik_sync
