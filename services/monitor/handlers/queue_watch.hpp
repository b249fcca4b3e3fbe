// Looks into every queue and holds what came in against what is done: a remainder is an event that got lost.
#pragma once

#include "coursegate/amqp/inspect.hpp"
#include "coursegate/async/workers.hpp"
#include "coursegate/db/pool.hpp"
#include "storage/ledger.hpp"

#include <chrono>
#include <memory>
#include <string>
#include <vector>

namespace coursegate::monitor {

struct watched_queue
{
    std::string name;
    bool is_counted = false;
    std::int64_t most_in_hand = 0; // of all who read it
    std::int64_t ready = 0;
    std::int64_t retrying = 0;
    std::int64_t dead = 0;
    queue_count count{};
    std::int64_t missing = 0; // events that are neither done nor seen there
    int unseen = 0;           // looks in a row at which it was there and had neither messages nor readers
    std::int64_t lost = 0; // so many were missing at the look before, too: nobody has just taken them in hand
};

// Lives on one executor.
class queue_watch
{
public:
    queue_watch(db::pool& db, async::workers& threads, amqp::settings broker);

    // Every two seconds. After a look that missed no event it does nothing for 30 s. Throws base::dependency_down
    // where database or broker are away.
    async::task<void> look();
    const std::vector<watched_queue>& seen() const
    {
        return seen_;
    } // by the last look; empty: there was none

private:
    db::pool& db_;
    async::workers& threads_;
    const amqp::settings broker_;
    std::shared_ptr<std::unique_ptr<amqp::inspector>> inside_; // of the one thread
    std::vector<watched_queue> seen_;
    std::chrono::steady_clock::time_point rests_until_{};
};

} // namespace coursegate::monitor
