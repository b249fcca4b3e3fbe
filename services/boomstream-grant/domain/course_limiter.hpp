// A bulkhead: it keeps a course whose calls hang, fail or are rate limited from using up what all courses share.
// Two courses that fail together can still delay the others.
#pragma once

#include "domain/grant_enums.hpp"

#include <chrono>
#include <cstdint>
#include <memory>

namespace coursegate::boomstream_grant {

// Counts as one call in flight until its last copy is destroyed, so a transaction that rolls back frees its slots.
using course_slot = std::shared_ptr<void>;

// Thread safe; copies share their state. The state lives in memory, so each instance learns of a failure by itself.
class course_limiter
{
public:
    course_limiter(); // without a limit on calls in flight
    explicit course_limiter(int concurrency);

    // A site's only course delays no other, and is never limited.
    void set_course_count(std::ptrdiff_t count);

    // A course leaves one slot to the other courses, and its backfill leaves one more to its own fresh calls. A course
    // that is backing off after a 429 or after failures gets none.
    bool has_free_slot(std::int64_t course_id, call_priority priority);
    course_slot try_acquire(std::int64_t course_id, call_priority priority); // null if none is free

    // Whether a course was denied a slot since the last call of this function.
    bool take_denial();

    // Pauses the course after a 429. Returns true if all calls must pause, because another course is rate limited too,
    // or there is no other.
    bool record_rate_limit(std::int64_t course_id, std::chrono::milliseconds pause);

    // Pauses the course briefly from its second timeout or 5xx in a row. Returns whether it did.
    bool record_failure(std::int64_t course_id);
    void record_response(std::int64_t course_id);

private:
    struct state;
    std::shared_ptr<state> state_;
};

} // namespace coursegate::boomstream_grant
