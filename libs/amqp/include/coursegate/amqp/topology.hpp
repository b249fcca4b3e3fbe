// Exchanges and queues as a value. Declared by `coursegate-ctl migrate` (which then waits 3 s, because a
// quorum queue needs a few idle seconds after its first declaration) and repaired by `coursegate-ctl
// keep-queues` (topology_guard.hpp). Daemons declare nothing; their logins may not.
//
// Names on the broker, with prefix p:  p.events (topic, all publish to it), p.listeners (headers, queues are
// bound to it, each twice; gets all of p.events), p.unrouted (alternate exchange of both: topic, events only,
// and its one quorum queue, max-length 10,000, drop-head), p.<service>.copies (direct: a service publishes to
// its own queues through it), p.<queue>, p.<queue>.retry.<delay> (message TTL, dead-letters back to
// p.<queue>), p.<queue>.dead. All queues are quorum queues; at-least-once dead-lettering, reject-publish.
#pragma once

#include "coursegate/amqp/settings.hpp"

#include <string>
#include <vector>

namespace coursegate::amqp {

struct queue
{
    std::string name;                  // "boomstream-grant.events", without the prefix
    std::vector<std::string> bindings; // routing keys: "lesson_passed.v1"
    int prefetch = 100;                // messages in flight, and how many handlers run at once
    int max_attempts = 8;              // then the message is a dead letter, in <queue>.dead
    bool dead_letter_route = true;     // start-up refuses a queue without this route
    // Other tables record each message's outcome, so it need not be recorded as handled.
    bool uses_inbox = false;
};

struct topology
{
    std::vector<queue> queues;
};

// The retry queues of a queue, one for each delay, the shortest first. Full names, with prefix.
std::vector<std::string> retry_queues(const std::string& full_queue);

// Declares everything on a connection of its own and returns. Throws base::dependency_down when no broker can
// be reached, std::runtime_error when the broker refuses (a queue that exists with other arguments, no
// permission) or a queue has no dead-letter route.
void declare_topology(const settings& options, const topology& topology);

// Deletes every queue and exchange of this topology (tests, and `coursegate-ctl` on request).
void delete_topology(const settings& options, const topology& topology);

} // namespace coursegate::amqp
