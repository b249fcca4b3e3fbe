// The workers reconcile dirty students, call Boomstream, store its responses, and repeat calls of unknown outcome.
//
// One loop per priority takes dirty students and due calls. Calls run concurrently with the loops; responses that
// arrive together are stored in one transaction. Everything runs on the daemon's executor, except transactions, which
// run on the database's threads.
#pragma once

#include "clients/video_provider.hpp"
#include "coursegate/async/background_loop.hpp"
#include "coursegate/async/batcher.hpp"
#include "coursegate/async/component.hpp"
#include "coursegate/async/task_group.hpp"
#include "coursegate/async/thread_pool.hpp"
#include "coursegate/base/keyring.hpp"
#include "coursegate/budget/call_budget.hpp"
#include "coursegate/db/pool.hpp"
#include "handlers/reconciler.hpp"
#include "storage/api_key_health.hpp"
#include "storage/audits.hpp"
#include "storage/unconfirmed_calls.hpp"
#include "storage/video_metadata.hpp"

#include <chrono>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>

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
    std::chrono::milliseconds late_effect_window{
        10'000};                           // how long after its deadline a call may take effect
    std::chrono::milliseconds poll{1'000}; // fallback for missed wake-ups
    int student_batch_size = 64;           // fresh queue; backfill takes a quarter
    int daily_audit_budget = 100;          // repairs of a daily audit
    int max_concurrent_moves = 50;         // old codes that are replaced at the same time
};

// Must be registered before the pool starts. The constructor's arguments must outlive the object.
class workers final : public async::component
{
public:
    workers(async::executor ex, db::pool& db, const base::keyring& keys, video_provider& provider,
        worker_settings settings);
    ~workers() override;

    std::string_view name() const override { return "workers"; }
    async::task<void> start() override;

    // Starts no new calls. Waits until the calls in flight have ended and their responses are stored (a little more
    // than call_deadline at most).
    async::task<void> stop() override;

    // Unhealthy if a loop has not finished an iteration for a minute.
    async::health check() const override;

    // The daemon's timers; each does one short step.
    async::task<void> enqueue_unfinished_students(); // every 15 s
    async::task<void> enqueue_due_students();   // every 2 s: expired access closes at Boomstream within 10 s
    async::task<void> enqueue_stale_students(); // every minute; covers all students within an hour
    async::task<void> report_health();          // every 15 s: health rows and gauges
    async::task<void> request_daily_audits();
    async::task<void> start_subscription_check();
    async::task<void> migrate_shared_codes(); // every 15 s, see storage/shared_code_migration.hpp
    async::task<void> migrate_from_groups();  // every 15 s, see storage/group_subscription_migration.hpp
    async::task<void> sync_video_metadata();  // statuses, lengths and posters, see storage/video_metadata.hpp
    async::task<void> count_students();
    async::task<void> retry_rejected_calls();

    // Lets the pool check for work once a second, instead of each idle loop at `poll`. Call it before start().
    void sleep_until_work_is_due();

private:
    using steady = std::chrono::steady_clock;

    struct work_queue // one priority
    {
        call_priority priority;
        async::loop& loop;
        bool may_have_due_calls = true;       // some call of this queue may be due
        bool lacks_permit = false;            // the latest round got no permit
        std::chrono::microseconds retry_in{}; // a due call may go out after this delay
        steady::time_point next_poll{};       // when to look for due calls even without a wake-up
        fair_scheduler scheduler{};
    };

    // workers.cpp
    async::task<std::chrono::microseconds> poll_queue(work_queue& queue);
    async::task<bool> run_round(work_queue& queue);
    async::task<bool> has_pending_work(call_priority priority);
    void wake_queues();

    // execute_calls.cpp
    void start_calls(call_priority priority, std::vector<call> calls);
    async::task<void> execute_call(call claimed);
    async::task<call_outcome> send_call(call claimed);
    async::task<void> finish_call(call_outcome result);
    void release_call(call_priority priority, course_slot& slot);
    async::task<void> save_results(std::vector<call_outcome> results);
    void after_settlement(const settlement_result& settled);
    std::chrono::milliseconds claim_duration() const
    {
        return settings_.call_deadline + settings_.late_effect_window;
    }

    // isolate_courses.cpp
    async::task<std::optional<budget::permit>> acquire_permit(std::int64_t course_id, call_priority priority);
    async::task<void> throttle_after_call(std::int64_t course_id, std::optional<call_error>& error);
    async::task<void> probe_another_course(std::int64_t failing_course_id);

    // verify_calls.cpp
    async::task<std::chrono::microseconds> poll_unresolved();
    async::task<void> retry_unknown_outcome_calls();
    async::task<void> verify_all_migrations();
    async::task<void> probe_due_keys();
    async::task<void> verify_migrations(unverified_list u);
    async::task<void> probe_key(key_probe p);

    // refresh_buyers.cpp
    async::task<void> refresh_buyers();
    async::task<void> fetch_device_limit(std::int64_t course_id, access buyer);

    // run_probe_and_free_video_jobs.cpp
    async::task<std::chrono::microseconds> run_next_email_probe();
    async::task<std::chrono::microseconds> sync_next_free_video();
    async::task<std::chrono::microseconds> finish_job(
        std::int64_t course_id, std::optional<call_error> failure);

    // sync_preview_buyers.cpp
    async::task<std::chrono::microseconds> sync_next_preview_buyer();

    // sync_video_metadata.cpp
    async::task<void> fetch_video_metadata(videos_due due);
    async::task<void> check_videos(videos_due& due, const std::vector<video_info>& known);
    async::task<std::optional<std::string>> load_poster(
        std::int64_t course_id, const std::string& media, std::string url);

    // run_audits.cpp
    async::task<std::chrono::microseconds> run_next_audit();
    async::task<void> run_audit(audit_start a);
    async::task<void> check_subscriptions(subscription_check check);
    async::task<call_result<std::vector<listed_buyer>>> list_for_audit(
        audit_request a, base::secret key, std::string subscription);
    std::chrono::seconds audit_lease_duration() const;

    db::pool& db_;
    const base::keyring& keys_;
    video_provider& provider_;
    worker_settings settings_;
    settings_cache known_courses_;
    std::optional<std::chrono::milliseconds> idle_poll_;
    async::loops loops_;
    work_queue fresh_, backfill_;
    async::loop& unresolved_;
    coursegate::budget::call_budget budget_;
    course_limiter limiter_;
    // Without batches, 2 cores open 270 videos a second instead of 970.
    async::batcher<call_outcome> results_;
    async::task_group calls_;
    std::set<std::string> reading_;     // subscriptions whose list is being read, or waits for its turn
    std::multiset<base::uuid> awaited_; // buyers whose call from this process has no stored outcome yet
    std::map<std::int64_t, steady::time_point> health_recorded_at_; // courses recently recorded as healthy
    bool stopping_ = false;
    async::thread_pool image_workers_; // threads that decode posters
    bool is_syncing_videos_ = false;   // one batch at a time
    bool writes_paused_ = false;       // by an operator, at the last check
    steady::time_point next_search_{}; // for codes that several projects know
};

} // namespace coursegate::boomstream_grant
