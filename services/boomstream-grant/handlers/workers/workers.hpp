// The workers reconcile dirty students, call Boomstream, store its responses, and repeat calls of unknown outcome.
//
// Each work queue, fresh and backfill, has a loop that takes its dirty students and due calls. Calls run concurrently
// with the loops; responses that arrive together are stored in one transaction. Everything runs on the daemon's
// executor, except transactions, which run on the database's threads.
#pragma once

#include "coursegate/async/background_loop.hpp"
#include "coursegate/async/batcher.hpp"
#include "handlers/workers/reconciler.hpp"
#include "handlers/workers/worker_context.hpp"

#include <functional>
#include <set>

namespace coursegate::boomstream_grant {

class workers
{
public:
    // Adds a loop for each queue to `loops`. `on_unknown_outcome` is called when such an outcome has been stored.
    workers(worker_context& context, async::loops& loops, std::function<void()> on_unknown_outcome);

    // Call it when calls have become due without a commit that wakes their queue.
    void wake_queues();
    // Makes the calls due again whose claim has expired without an outcome.
    async::task<void> retry_unknown_outcome_calls();

private:
    struct work_queue
    {
        call_priority priority;
        async::loop& loop;
        bool lacks_permit = false;            // the latest round got no permit
        std::chrono::microseconds retry_in{}; // a due call may go out after this delay
        fair_scheduler scheduler{};
    };

    // workers.cpp
    async::task<std::chrono::microseconds> poll_queue(work_queue& queue);
    async::task<bool> run_round(work_queue& queue);

    // execute_calls.cpp
    void start_calls(std::vector<call> calls);
    async::task<void> execute_call(call claimed);
    async::task<call_outcome> send_call(call claimed);
    void release_call(call_priority priority, course_slot& slot);
    async::task<void> save_results(std::vector<call_outcome> results);

    worker_context& context_;
    std::function<void()> on_unknown_outcome_;
    settings_cache known_courses_;
    work_queue fresh_, backfill_;
    // Measured on 2 cores: batching raises the throughput from 270 to 970 unlocked videos a second.
    async::batcher<call_outcome> results_;
    std::multiset<base::uuid> awaited_; // buyers whose call from this process has no stored outcome yet
};

} // namespace coursegate::boomstream_grant
