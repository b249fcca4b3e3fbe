// Detects lost events. Every event that entered a queue is done, still waits, is a dead letter, or was dropped by a
// person. An event is done if its consumer's inbox has it, or if the row that processing it writes (a decision, a
// request) exists.
#pragma once

#include "coursegate/amqp/topology.hpp"
#include "coursegate/db/pool.hpp"

#include <cstdint>
#include <map>
#include <string>

namespace coursegate::monitor {

// Counts of the last 24 hours, except `unsettled`.
struct queue_count
{
    std::int64_t received = 0;
    std::int64_t dropped = 0;
    std::int64_t unsettled = 0; // not done after three seconds
    std::int64_t dead_lettered = 0;
};

// False for the event log's own queue, and for work that daemons give themselves or each other, which no log
// records.
bool is_loss_tracked(const amqp::queue& queue);

// `dead`: how many dead letters each counted queue has. An event that is no longer a dead letter, and is not
// done a minute later, counts as dropped.
void settle_pending_events(db::transaction& tx, const std::map<std::string, std::int64_t>& dead);
std::map<std::string, queue_count> count_queue_events(db::transaction& tx);
// Triggers one reconciliation of each student whose `lesson_passed` was lost. It waits 90 s, so that the alert about
// the loss fires first.
void recover_lost_passes(db::transaction& tx);

} // namespace coursegate::monitor
