#include "handlers/job_runner.hpp"

#include "handlers/audits/run_audits.hpp"
#include "handlers/probes/duplicate_email_probe.hpp"
#include "handlers/probes/provider_probes.hpp"
#include "handlers/probes/refresh_buyers.hpp"
#include "handlers/videos/sync_preview_buyers.hpp"
#include "handlers/videos/visitor_buyers.hpp"
#include "storage/calls/duplicate_email_probes.hpp"
#include "storage/calls/unconfirmed_calls.hpp"
#include "storage/students/dirty_students.hpp"
#include "storage/videos/free_videos.hpp"
#include "storage/videos/preview_buyers.hpp"

namespace coursegate::boomstream_grant {

namespace {

constexpr std::chrono::hours long_round_timeout{24}; // a round may read many long lists

} // namespace

job_runner::job_runner(worker_context& context, video_metadata_sync& video_metadata)
    : context_(context), video_metadata_(video_metadata), loops_(context.executor),
      workers_(context, loops_, [this] { unresolved_.wake(); }),
      unresolved_(add_slow_loop("unconfirmed calls", [this] { return poll_unresolved(); }))
{
    auto& audits = add_slow_loop("audits", [this] { return run_next_audit(context_, workers_); });
    auto& email_probes =
        add_slow_loop("email probes", [this] { return run_next_email_probe(context_, workers_); });
    auto& free_videos = add_slow_loop("free videos", [this] { return sync_next_free_video(context_); });
    auto& previews = add_slow_loop("preview buyers", [this] { return sync_next_preview_buyer(context_); });

    context.db.on_commit(audits_topic, audits.waker());
    context.db.on_commit(email_probes_topic, email_probes.waker());
    context.db.on_commit(free_videos_topic, free_videos.waker());
    context.db.wake_when(preview_buyer_is_due, previews.waker());
    if (context.settings.is_woken_by_pool)
        context.db.wake_when(work_is_unresolved(), unresolved_.waker());
}

async::loop& job_runner::add_slow_loop(std::string name, async::loop::step step)
{
    auto& loop = loops_.add(std::move(name), std::move(step));
    loop.set_stall_timeout(long_round_timeout);
    return loop;
}

async::task<void> job_runner::start()
{
    co_await video_metadata_.start();
    co_await loops_.start();
}

async::task<void> job_runner::stop()
{
    context_.is_stopping = true;
    context_.budget.reject_new_calls();
    co_await loops_.stop();
    co_await context_.tasks.close(/*cancel=*/false);
    co_await video_metadata_.stop();
}

async::health job_runner::check() const
{
    auto health = loops_.check();
    if (health.ok && context_.is_paused)
        health.detail = "an operator has paused all writes to Boomstream";
    return health;
}

async::task<std::chrono::microseconds> job_runner::poll_unresolved()
{
    const auto unresolved = co_await context_.db.read_once(find_unresolved_work);
    if (unresolved.calls)
        co_await workers_.retry_unknown_outcome_calls();
    if (unresolved.courses)
        co_await start_key_probes(context_, workers_);
    if (unresolved.buyers)
        co_await refresh_buyers(context_);
    co_return context_.settings.idle_poll();
}

} // namespace coursegate::boomstream_grant
