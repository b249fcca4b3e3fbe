// Events that reached no queue. Most are of types that nobody listens to yet. If a queue is declared for the
// type, its binding was missing, and a daemon never got the event.
#pragma once

#include "coursegate/amqp/queue_inspector.hpp"
#include "coursegate/amqp/topology.hpp"

#include <map>
#include <string>
#include <vector>

namespace coursegate::ctl {

// The routing keys of those messages that a queue of `topology` binds to, with the number of messages for each.
std::map<std::string, int> count_undelivered_events(
    const std::vector<amqp::dead_letter>& unrouted, const amqp::topology& topology);

} // namespace coursegate::ctl
