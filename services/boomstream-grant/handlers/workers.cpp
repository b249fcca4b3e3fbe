#include "handlers/workers.hpp"

#include "coursegate/log/log.hpp"
#include "coursegate/metrics/metrics.hpp"
#include "storage/api_key_health.hpp"
#include "storage/buyer_requests.hpp"
#include "storage/dirty_students.hpp"
#include "storage/duplicate_email_probes.hpp"
#include "storage/free_videos.hpp"
#include "storage/grant_requests.hpp"
#include "storage/group_subscription_migration.hpp"
#include "storage/preview_buyers.hpp"
#include "storage/provider_call_queue.hpp"
#include "storage/shared_code_migration.hpp"
#include "storage/unconfirmed_calls.hpp"

#include <algorithm>

namespace coursegate::boomstream_grant {

namespace {

constexpr std::chrono::seconds full_sweep_interval{3600};
constexpr int stale_batch_size = 2000;
constexpr std::chrono::milliseconds lock_retry_delay{3};
constexpr std::chrono::hours code_search_interval{1};
constexpr std::chrono::hours long_round_timeout{24}; // a round may read many long lists

// Reserves a quarter of the concurrency for fresh passes: at least one call if the concurrency is two or
// more.
budget::settings call_limit_settings(const budget_settings& settings, const video_provider& provider)
{
    budget::settings out;
    out.provider = "boomstream";
    out.per_second = settings.rate;
    out.max_concurrent = settings.concurrency;
    out.reserved_for_urgent = settings.concurrency > 1 ? std::max(1, settings.concurrency / 4) : 0;
    out.priorities.resize(2); // in the order of the enum
    out.priorities[0].name = base::name_of(call_priority::fresh);
    out.priorities[0].is_urgent = true;
    out.priorities[1].name = base::name_of(call_priority::backfill);
    out.circuit = [&provider] { return provider.circuit_state(); };
    return out;
}

} // namespace

workers::workers(async::executor ex, db::pool& db, const base::keyring& keys, video_provider& provider,
    worker_settings settings)
    : db_(db), keys_(keys), provider_(provider), settings_(settings), loops_(ex),
      fresh_{call_priority::fresh, loops_.add("high priority", [this] { return poll_queue(fresh_); })},
      backfill_{
          call_priority::backfill, loops_.add("backfill priority", [this] { return poll_queue(backfill_); })},
      unresolved_(loops_.add("unconfirmed calls", [this] { return poll_unresolved(); })),
      budget_(ex, db, call_limit_settings(settings.budget, provider)), limiter_(settings.budget.concurrency),
      results_(
          ex, 200, [this](std::vector<call_outcome> results) { return save_results(std::move(results)); }),
      calls_(ex), image_workers_({"pictures", 1, 4, true})
{
    // A queue that returns unused permits must not wake itself: it would take them again before the other
    // queue's transaction ends. With one database connection, that would repeat forever.
    budget_.on_capacity_free([this] {
        for (auto* queue : {&fresh_, &backfill_})
            if (queue->lacks_permit)
                queue->loop.wake();
    });
    db.on_commit(fresh_topic, fresh_.loop.waker());
    db.on_commit(backfill_topic, backfill_.loop.waker());
    unresolved_.set_stall_timeout(long_round_timeout);
    auto& audits = loops_.add("audits", [this] { return run_next_audit(); });
    audits.set_stall_timeout(long_round_timeout);
    db.on_commit(audits_topic, audits.waker());
    auto& email_probes = loops_.add("email probes", [this] { return run_next_email_probe(); });
    email_probes.set_stall_timeout(long_round_timeout);
    db.on_commit(email_probes_topic, email_probes.waker());
    auto& free_videos = loops_.add("free videos", [this] { return sync_next_free_video(); });
    free_videos.set_stall_timeout(long_round_timeout);
    db.on_commit(free_videos_topic, free_videos.waker());
    auto& previews = loops_.add("preview buyers", [this] { return sync_next_preview_buyer(); });
    previews.set_stall_timeout(long_round_timeout);
    db.wake_when(preview_buyer_is_due, previews.waker());
}

workers::~workers() = default;

async::task<void> workers::start()
{
    co_await image_workers_.start();
    co_await loops_.start();
}

async::task<void> workers::stop()
{
    stopping_ = true;
    budget_.reject_new_calls();
    co_await loops_.stop();
    co_await calls_.close(false);
    co_await image_workers_.stop();
}

async::health workers::check() const
{
    auto health = loops_.check();
    if (health.ok && writes_paused_)
        health.detail = "an operator has paused all writes to Boomstream";
    return health;
}

void workers::wake_queues()
{
    fresh_.may_have_due_calls = backfill_.may_have_due_calls = true;
    fresh_.loop.wake();
    backfill_.loop.wake();
}

// --- Priority queues ---

async::task<std::chrono::microseconds> workers::poll_queue(work_queue& queue)
{
    const std::chrono::microseconds poll = settings_.poll;
    const bool has_retry = queue.retry_in.count() > 0;
    // A call that becomes due sends no wake-up, and a busy queue never sleeps until its timeout, so poll by the clock.
    const bool poll_now = steady::now() >= queue.next_poll;
    if (poll_now)
        queue.next_poll = steady::now() + poll;
    if (!queue.loop.was_woken() && !has_retry) { // one cheap query shows whether there is work
        const bool has_work = co_await has_pending_work(queue.priority);
        if (!has_work)
            co_return idle_poll_.value_or(settings_.poll);
        queue.may_have_due_calls = true;
    }
    else if (poll_now)
        queue.may_have_due_calls = true;
    const bool more = co_await run_round(queue);
    if (more)
        co_return std::chrono::microseconds(0);
    co_return queue.retry_in.count() > 0 ? std::min(queue.retry_in, poll) : poll;
}

void workers::sleep_until_work_is_due()
{
    for (const auto* queue : {&fresh_, &backfill_})
        db_.wake_when(work_is_pending(queue->priority), queue->loop.waker());
    db_.wake_when(work_is_unresolved(), unresolved_.waker());
    idle_poll_ = db::fallback_interval;
}

async::task<bool> workers::has_pending_work(call_priority priority)
{
    co_return co_await db_.read_once(
        [priority](db::transaction& tx) { return boomstream_grant::has_pending_work(tx, priority); });
}

// Returns true if the queue should run again at once.
async::task<bool> workers::run_round(work_queue& queue)
{
    const int max_students = queue.priority == call_priority::fresh
                                 ? settings_.student_batch_size
                                 : std::max(1, settings_.student_batch_size / 4);
    const auto permit = co_await budget_.try_acquire(queue.priority, max_students);
    queue.lacks_permit = permit.calls == 0;
    const bool has_older_calls = queue.may_have_due_calls;
    queue.may_have_due_calls = false; // set again if new calls become due during the transaction
    round_result round;
    try {
        const auto claim = claim_duration();
        round = co_await db_.transact(
            [this, &queue, &permit, max_students, has_older_calls, claim](db::transaction& tx) {
                const auto calls = has_older_calls ? due_calls::yes : due_calls::no;
                return reconcile_round(tx, known_courses_, keys_, queue.priority, max_students, permit.calls,
                    calls, claim, queue.scheduler, limiter_);
            });
    }
    catch (...) {
        // The commit is in doubt. If the claim was committed, its request_deadline passes and the call is retried.
        budget_.return_unused(queue.priority, permit.calls);
        queue.may_have_due_calls = true;
        throw;
    }
    known_courses_.store(std::move(round.settings));
    record_confirmation_metrics(round.confirmed);
    const int started = static_cast<int>(round.calls.size());
    for (const auto& claimed : round.calls)
        queue.scheduler.record_call(claimed.course_id);
    start_calls(queue.priority, std::move(round.calls));
    budget_.return_unused(queue.priority, permit.calls - started);
    queue.may_have_due_calls = queue.may_have_due_calls || round.more_calls || round.is_paused;
    queue.retry_in = round.more_calls ? permit.retry_in : std::chrono::microseconds{0};
    if (round.has_locked_students || (round.more_calls && permit.calls > 0 && started == 0))
        queue.retry_in = lock_retry_delay;
    if (queue.priority == call_priority::fresh)
        budget_.set_urgent_waiting(queue.may_have_due_calls && !round.is_paused);
    else if (round.has_due_fresh_calls) {
        fresh_.may_have_due_calls = true;
        fresh_.loop.wake();
    }
    co_return round.more_students || (round.more_calls && started > 0);
}

// --- Timers ------------------------------------------------------------------------------------------------

async::task<void> workers::enqueue_unfinished_students()
{
    co_await db_.transact([](db::transaction& tx) {
        recover_lost_requests(tx);
        mark_unfinished_dirty(tx);
    });
}

async::task<void> workers::enqueue_due_students()
{
    co_await db_.autocommit(mark_due_dirty);
}

async::task<void> workers::enqueue_stale_students()
{
    co_await db_.transact(
        [](db::transaction& tx) { mark_stale_dirty(tx, full_sweep_interval, stale_batch_size); });
}

async::task<void> workers::request_daily_audits()
{
    co_await db_.transact([](db::transaction& tx) {
        add_daily_audits(tx);
        purge_buyer_requests(tx);
    });
}

async::task<void> workers::migrate_shared_codes()
{
    if (settings_.max_concurrent_moves == 0)
        co_return;
    auto find = [this](db::transaction& tx) { return find_shared_codes(tx, keys_); };
    auto move = [this](db::transaction& tx) {
        advance_code_migration(tx, keys_, settings_.max_concurrent_moves);
    };
    if (steady::now() >= next_search_) {
        const bool more = co_await db_.transact(find);
        next_search_ = steady::now();
        if (!more)
            next_search_ += code_search_interval;
    }
    co_await db_.transact(move);
}

async::task<void> workers::migrate_from_groups()
{
    co_await db_.autocommit(retire_former_buyers);
    co_await db_.transact(
        [this](db::transaction& tx) { start_group_migrations(tx, settings_.max_concurrent_moves); });
}

async::task<void> workers::report_health()
{
    const auto circuit = provider_.circuit_state();
    const auto rate = settings_.budget.rate;
    struct backlog_counts
    {
        grant_backlog grants;
        std::pair<int, int> students;
        bool is_paused = false;
    };
    const auto counts = co_await db_.transact([this, &circuit, rate](db::transaction& tx) {
        backlog_counts out;
        out.is_paused = are_writes_paused(tx);
        finish_device_renewals(tx); // requests whose buyers were lost and recreated meanwhile
        budget::save_provider_state(tx, "boomstream", circuit, rate);
        flag_unreadable_api_keys(tx, keys_, read_courses(tx));
        out.grants = count_pending_grants(tx);
        out.students = count_dirty(tx);
        return out;
    });
    static auto& fresh = metrics::get_gauge(
        "coursegate_grants_waiting", "Unconfirmed grants, by priority", {{"priority", "fresh"}});
    static auto& backfill = metrics::get_gauge(
        "coursegate_grants_waiting", "Unconfirmed grants, by priority", {{"priority", "backfill"}});
    static auto& oldest = metrics::get_gauge("coursegate_grants_oldest_seconds",
        "Age of the oldest high-priority grant, in unpaused courses with a valid API key");
    static auto& fresh_students = metrics::get_gauge("coursegate_students_waiting",
        "Students queued for reconciliation, by priority", {{"priority", "fresh"}});
    static auto& backfill_students = metrics::get_gauge("coursegate_students_waiting",
        "Students queued for reconciliation, by priority", {{"priority", "backfill"}});
    static auto& bad = metrics::get_gauge(
        "coursegate_courses_without_boomstream", "Courses with an invalid Boomstream API key");
    static auto& paused =
        metrics::get_gauge("coursegate_boomstream_writes_paused", "1 while writes to Boomstream are paused");
    paused.set(counts.is_paused ? 1 : 0);
    writes_paused_ = counts.is_paused;
    fresh.set(counts.grants.fresh);
    backfill.set(counts.grants.backfill);
    oldest.set(static_cast<double>(counts.grants.oldest.count()));
    bad.set(counts.grants.bad_courses);
    fresh_students.set(counts.students.first);
    backfill_students.set(counts.students.second);
}

} // namespace coursegate::boomstream_grant
