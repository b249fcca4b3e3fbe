// Declares the topology on an existing connection; see topology.hpp for what is declared.
#pragma once

#include "connection.hpp"

#include "coursegate/amqp/topology.hpp"

namespace coursegate::amqp {

// Throws runtime_error naming the queue that has no dead-letter route, is listed twice or has invalid limits.
void check_topology(const topology& topology);

// All throw connection_lost, refused_by_broker (a queue that exists with other arguments, no permission).
void declare_all(connection& broker, const settings& options, const topology& topology);
// The last step of declare_all.
void bind_all(connection& broker, const settings& options, const topology& topology);
void bind_to_events(connection& broker, const settings& options, const queue& queue);

// The binding arguments (headers) for one of a queue's `queue_binding_ids`.
arguments binding_headers(const queue& queue, const std::string& binding);

// Full names: a queue with its retry and dead queues, and the exchanges that a daemon with this topology needs.
std::vector<std::string> with_retry_and_dead_queues(const std::string& full_queue);
std::vector<std::string> exchanges_of(const settings& options, const topology& topology);
// Those that a daemon publishes to, and so may inspect. Any permission on the listeners exchange would let it
// read or forge events, so it notices the loss of that one by its probes.
std::vector<std::string> writable_exchanges(const settings& options, const topology& topology);

} // namespace coursegate::amqp
