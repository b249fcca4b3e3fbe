// Compares the events that entered each queue with those that were processed or still wait. Any others are lost.
#pragma once

#include "coursegate/amqp/queue_inspector.hpp"
#include "coursegate/async/thread_pool.hpp"
#include "coursegate/db/pool.hpp"
#include "storage/lost_events.hpp"

#include <chrono>
#include <string>
#include <vector>

namespace coursegate::monitor {

struct queue_status
{
    std::string name;
    bool is_counted = false;      // see is_loss_tracked()
    std::int64_t max_unacked = 0; // consumers × prefetch
    std::int64_t ready = 0;
    std::int64_t retrying = 0;
    std::int64_t dead = 0;
    queue_count count{};
    std::int64_t missing = 0; // events that are neither done nor in the queue
    int empty_checks = 0;     // checks in a row in which the queue had neither messages nor consumers
    std::int64_t lost = 0;    // missing in two checks in a row, and so not merely being processed
};

// Lives on one executor.
class queue_monitor
{
public:
    queue_monitor(db::pool& db, async::thread_pool& threads, amqp::settings broker);

    // Call every two seconds. After a check that finds nothing missing, it does nothing for 30 s. Throws
    // base::dependency_down if the database or the broker is down.
    async::task<void> check_queues();
    const std::vector<queue_status>& last_statuses() const
    {
        return statuses_;
    } // from the last check; empty before the first

private:
    db::pool& db_;
    async::thread_pool& threads_;
    const amqp::settings broker_;
    std::vector<queue_status> statuses_;
    std::chrono::steady_clock::time_point idle_until_{};
};

} // namespace coursegate::monitor
