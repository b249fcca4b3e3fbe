// Keeps one course's trouble away from the others, in front of the budget that they share.
//
// A 429 pauses only the refused credentials, on all instances (storage/credential_pauses.hpp). And in each instance, a
// course leaves one concurrency slot to the other courses, in case its own calls hang. Several instances together can
// still give all slots to one course. Timeouts and failed connections open a course's circuit breaker, but error
// responses do not.
//
// A pause of everybody also halves the rate, which then recovers by a tenth of the setting per minute. If a sweep's
// page gets no permit within 15 s, or the pause exceeds 5 s, the page waits in the database (`retry_at`), so that it
// does not block the queue.
#pragma once

#include "coursegate/async/signal.hpp"
#include "storage/credential_pauses.hpp"

#include <map>
#include <memory>

namespace coursegate::stepik_sync {

class course_gate final : public stepik::call_gate
{
public:
    course_gate(async::executor executor, db::pool& pool, budget::rate_limiter& budget, int concurrency);

    async::task<base::result<budget::permit>> acquire(
        stepik::caller caller, stepik::call_priority priority) override;
    async::task<void> pause(stepik::caller caller, std::chrono::milliseconds duration) override;

private:
    struct course_slots;

    async::task<caller_state> state_of(stepik::caller caller);
    async::task<base::result<budget::permit>> acquire_within_share(
        std::int64_t course_id, stepik::call_priority priority);

    async::executor executor_;
    db::pool& pool_;
    budget::rate_limiter& budget_;
    int slots_per_course_;
    std::map<std::int64_t, std::shared_ptr<course_slots>> courses_;
};

} // namespace coursegate::stepik_sync
