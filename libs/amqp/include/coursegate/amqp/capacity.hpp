// Measures the limits of a hosted broker by trying, because AMQP does not report them. The functions that
// connect throw as declare_topology() does.
#pragma once

#include "coursegate/amqp/settings.hpp"
#include "coursegate/amqp/topology.hpp"

namespace coursegate::amqp {

// All queues of a topology as the broker counts them, with retry and dead queues.
int queue_count(const topology& topology);

// How many of them exist or can be declared. It tries with empty stand-ins, which expire after a crash.
int available_queues(const settings& options, const topology& topology);

// How many more connections the broker accepts now, up to `limit`.
int available_connections(const settings& options, int limit);

// The number of consumers of these queues.
int consumer_count(const settings& options, const topology& topology);

} // namespace coursegate::amqp
