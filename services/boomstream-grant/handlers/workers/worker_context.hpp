// What the workers and all other jobs share: the database, Boomstream, and the limits on calls to it.
#pragma once

#include "clients/video_provider.hpp"
#include "coursegate/async/task_group.hpp"
#include "coursegate/base/keyring.hpp"
#include "coursegate/boomstream/placeholder_email.hpp"
#include "coursegate/budget/call_budget.hpp"
#include "coursegate/db/pool.hpp"
#include "domain/course_limiter.hpp"

#include <chrono>
#include <map>
#include <optional>
#include <set>
#include <string>

namespace coursegate::boomstream_grant {

struct budget_settings
{
    double rate = 5;     // calls per second, all instances together; 0: no limit
    int concurrency = 4; // calls in flight, this process
};

struct worker_settings
{
    budget_settings budget;
    std::chrono::milliseconds call_deadline{10'000}; // of one call to Boomstream
    // How long after its deadline a call may still take effect at Boomstream.
    std::chrono::milliseconds late_effect_window{10'000};
    std::chrono::milliseconds poll{1'000}; // fallback for missed wake-ups
    int student_batch_size = 64;           // students per round; a backfill round takes a quarter of that
    int daily_audit_budget = 100;          // the most repairs that one daily audit makes
    // The pool checks for work once a second and wakes the loops. Otherwise each idle loop checks at `poll`.
    bool is_woken_by_pool = true;
    std::string placeholder_domain = default_placeholder_domain; // of made-up email addresses

    // How long after its start a call may take effect.
    std::chrono::milliseconds claim_duration() const { return call_deadline + late_effect_window; }
    std::chrono::milliseconds idle_poll() const { return is_woken_by_pool ? db::fallback_interval : poll; }
};

// Lives on the daemon's executor. The constructor's arguments must outlive the object.
class worker_context
{
public:
    worker_context(async::executor ex, db::pool& pool, const base::keyring& keyring, video_provider& client,
        const worker_settings& configured);

    // For calls outside the queues, such as lists. Returns nullopt on timeout or shutdown.
    async::task<std::optional<budget::permit>> acquire_permit(std::int64_t course_id, call_priority priority);
    // Keeps the failures of one course from delaying the others (domain/course_limiter.hpp). Sets the `wait` of a
    // 429 to the pause that was applied.
    async::task<void> throttle_after_call(std::int64_t course_id, std::optional<call_error>& error);

    // Stores that Boomstream has rejected the course's key.
    async::task<void> record_rejected_key(std::int64_t course_id, std::string message);
    // That a key works is written to the database at most every two seconds. These two track when it was last written.
    void remember_key_health(
        const std::set<std::int64_t>& healthy_courses, const std::set<std::int64_t>& rejected_courses);
    std::set<std::int64_t> recently_healthy_courses() const;

    const async::executor executor;
    db::pool& db;
    const base::keyring& keys;
    video_provider& provider;
    const worker_settings settings;
    budget::call_budget budget;
    course_limiter limiter;
    async::task_group tasks; // calls in flight; job_runner::stop() waits for them
    bool is_stopping = false;
    bool is_paused = false; // an operator had paused all writes at the last health report

private:
    using steady = std::chrono::steady_clock;

    async::task<void> probe_another_course(std::int64_t failing_course_id);

    std::map<std::int64_t, steady::time_point> health_recorded_at_; // by course
};

} // namespace coursegate::boomstream_grant
