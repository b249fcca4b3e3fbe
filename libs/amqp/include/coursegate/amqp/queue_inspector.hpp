// Manual inspection of queues: synchronous, with its own connections. For dead letters see dead_letters.hpp.
#pragma once

#include "coursegate/amqp/publisher.hpp"
#include "coursegate/amqp/settings.hpp"

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

namespace coursegate::amqp {

struct dead_letter
{
    std::string message_id, type, correlation_id, content_type;
    // Ours (x-reason, x-handler, …) and the broker's x-death, as text.
    std::map<std::string, std::string> headers;
    std::string body;

    std::string header(const std::string& name) const; // empty if the header is absent

    // Why the message is a dead letter: our own reason, or the broker's if the broker dead-lettered the
    // message (delivery limit; no handler is named then).
    std::string reason() const;
};

struct queue_state
{
    std::uint64_t ready = 0; // messages not delivered to any consumer
    int consumers = 0;       // consumers, including disconnected ones whose messages are not yet requeued
};

class inspector
{
public:
    explicit inspector(const settings& options); // throws base::dependency_down
    ~inspector();

    // Messages ready in a queue; nullopt when the queue does not exist. Full name with prefix.
    std::optional<std::uint64_t> queue_depth(const std::string& queue);
    std::optional<queue_state> inspect_queue(const std::string& queue);

    // Reads up to `limit` messages without removing them (the broker requeues them shortly after this
    // returns).
    std::vector<dead_letter> peek(const std::string& queue, std::size_t limit);

    // Scans up to `limit` messages of the `unrouted` queue and republishes those with one of these routing
    // keys; the others stay. Returns the number of messages removed from the queue.
    std::size_t republish_unrouted(const std::set<std::string>& keys, std::size_t limit);

    // Removes and returns up to `limit` messages (tests).
    std::vector<dead_letter> drain(const std::string& queue, std::size_t limit);

    // Publishes one message to the events exchange on a new connection; true when confirmed and routed.
    bool publish(const std::string& routing_key, const copy& outgoing);

private:
    struct impl;
    std::unique_ptr<impl> impl_;
};

} // namespace coursegate::amqp
