// Runs the jobs that take several calls, one of each kind at a time on each instance.
#include "handlers/duplicate_email_probe.hpp"
#include "handlers/visitor_buyers.hpp"
#include "handlers/workers.hpp"

namespace coursegate::boomstream_grant {

namespace {

constexpr std::chrono::milliseconds idle_wait{15'000}; // events wake both loops earlier

} // namespace

// In the fresh queue, because students' videos wait for the result.
async::task<std::chrono::microseconds> workers::run_next_email_probe()
{
    const auto next = co_await db_.transact(
        [this](db::transaction& tx) { return claim_email_probe(tx, keys_, claim_duration()); });
    if (!next)
        co_return co_await db_.read_once(is_email_probe_due_soon) ? settings_.poll : idle_wait;
    const job_context job{db_, provider_,
        [this, &next] { return acquire_permit(next->course_id, call_priority::fresh); }, claim_duration()};
    const auto failure = co_await run_email_probe(job, keys_, *next);
    wake_queues();
    co_return co_await finish_job(next->course_id, failure);
}

async::task<std::chrono::microseconds> workers::sync_next_free_video()
{
    const auto next = co_await db_.transact([this](db::transaction& tx) {
        sync_free_videos(tx);
        return claim_next_free_video(tx, keys_, claim_duration());
    });
    if (!next)
        co_return co_await db_.read_once(is_free_video_due_soon) ? settings_.poll : idle_wait;
    const job_context job{db_, provider_,
        [this, &next] { return acquire_permit(next->course_id, call_priority::backfill); }, claim_duration()};
    const auto failure = co_await update_visitor_buyers(job, *next);
    co_return co_await finish_job(next->course_id, failure);
}

// Returns how long to wait before the next job.
async::task<std::chrono::microseconds> workers::finish_job(
    std::int64_t course_id, std::optional<call_error> failure)
{
    using namespace std::chrono_literals;
    co_await throttle_after_call(course_id, failure);
    if (failure && failure->code == outcome::misconfigured) {
        const std::map<std::int64_t, std::string> bad{{course_id, failure->message}};
        co_await db_.transact([&bad](db::transaction& tx) { record_api_key_health(tx, {}, bad); });
        health_recorded_at_.erase(course_id);
    }
    co_return failure ? settings_.poll : 0ms;
}

} // namespace coursegate::boomstream_grant
