#include "handlers/workers/workers.hpp"

#include "storage/calls/due_calls.hpp"
#include "storage/students/dirty_students.hpp"

#include <algorithm>

namespace coursegate::boomstream_grant {

namespace {

constexpr std::chrono::milliseconds lock_retry_delay{3}; // when another transaction holds a student's lock
constexpr std::size_t max_results_per_transaction = 200;

} // namespace

// The fresh queue's loop is called "high priority" in logs and metrics.
workers::workers(worker_context& context, async::loops& loops, std::function<void()> on_unknown_outcome)
    : context_(context), on_unknown_outcome_(std::move(on_unknown_outcome)),
      fresh_{call_priority::fresh, loops.add("high priority", [this] { return poll_queue(fresh_); })},
      backfill_{
          call_priority::backfill, loops.add("backfill priority", [this] { return poll_queue(backfill_); })},
      results_(context.executor, max_results_per_transaction,
          [this](std::vector<call_outcome> results) { return save_results(std::move(results)); },
          {.isolate_failures = true})
{
    // A queue that returns unused permits must not wake itself: it would take them again before the other
    // queue's transaction ends. With one database connection, that would repeat forever.
    context_.budget.on_capacity_free([this] {
        for (auto* queue : {&fresh_, &backfill_})
            if (queue->lacks_permit)
                queue->loop.wake();
    });
    context_.db.on_commit(fresh_topic, fresh_.loop.waker());
    context_.db.on_commit(backfill_topic, backfill_.loop.waker());
    if (context_.settings.is_woken_by_pool)
        for (const auto* queue : {&fresh_, &backfill_})
            context_.db.wake_when(work_is_pending(queue->priority), queue->loop.waker());
}

void workers::wake_queues()
{
    fresh_.loop.wake();
    backfill_.loop.wake();
}

async::task<std::chrono::microseconds> workers::poll_queue(work_queue& queue)
{
    const std::chrono::microseconds poll = context_.settings.poll;
    const bool has_retry = queue.retry_in.count() > 0;
    if (!queue.loop.was_woken() && !has_retry) { // one cheap query shows whether there is work
        const bool has_work = co_await context_.db.read_once(
            [&queue](db::transaction& tx) { return has_pending_work(tx, queue.priority); });
        if (!has_work)
            co_return context_.settings.idle_poll();
    }
    const bool has_more_work = co_await run_round(queue);
    if (has_more_work)
        co_return std::chrono::microseconds(0);
    co_return queue.retry_in.count() > 0 ? std::min(queue.retry_in, poll) : poll;
}

// Returns true if the queue should run again at once.
async::task<bool> workers::run_round(work_queue& queue)
{
    const int max_students = queue.priority == call_priority::fresh
                                 ? context_.settings.student_batch_size
                                 : std::max(1, context_.settings.student_batch_size / 4);
    const auto permit = co_await context_.budget.try_acquire(queue.priority, max_students);
    queue.lacks_permit = permit.calls == 0;
    const claim_options options{.priority = queue.priority,
        .max_calls = permit.calls,
        .duration = context_.settings.claim_duration(),
        .scheduler = queue.scheduler,
        .limiter = context_.limiter,
        .placeholder_domain = context_.settings.placeholder_domain};
    round_result round;
    try {
        round = co_await context_.db.transact([this, &options, max_students](db::transaction& tx) {
            return reconcile_round(tx, known_courses_, context_.keys, max_students, options);
        });
    }
    catch (...) {
        // The commit is in doubt. If the claim was committed, its request_deadline passes and the call is retried.
        context_.budget.return_unused(queue.priority, permit.calls);
        throw;
    }
    const int started = static_cast<int>(round.claimed.calls.size());
    const bool has_calls_left = round.claimed.has_more;
    for (const auto& claimed : round.claimed.calls)
        queue.scheduler.record_call(claimed.course_id);
    start_calls(std::move(round.claimed.calls));
    context_.budget.return_unused(queue.priority, permit.calls - started);
    // The budget calls the fresh queue "urgent": while its calls wait, the backfill queue gets no permits.
    if (queue.priority == call_priority::fresh)
        context_.budget.set_urgent_waiting(has_calls_left);

    const bool is_making_progress = has_calls_left && started > 0;
    const bool is_blocked_despite_permits = has_calls_left && started == 0 && permit.calls > 0;
    if (round.has_locked_students || is_blocked_despite_permits)
        queue.retry_in = lock_retry_delay;
    else if (has_calls_left)
        queue.retry_in = permit.retry_in;
    else
        queue.retry_in = std::chrono::microseconds{0};
    co_return round.more_students || is_making_progress;
}

} // namespace coursegate::boomstream_grant
