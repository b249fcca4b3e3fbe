// The names of exchanges and queues on the broker. They are defined only here and are public.
#pragma once

#include "coursegate/amqp/topology.hpp"

#include <array>
#include <chrono>
#include <string>

namespace coursegate::amqp {

inline std::string events_exchange(const std::string& prefix)
{
    return prefix + ".events";
}
inline std::string unrouted_exchange(const std::string& prefix)
{
    return prefix + ".unrouted";
} // and its queue
// After events have bypassed a queue that had lost its bindings, a marker message stays in this queue for a
// while. The marker makes publishers resend their recent events.
inline std::string missed_marker_queue(const std::string& prefix)
{
    return prefix + ".events-missed";
}
inline constexpr std::chrono::seconds missed_marker_ttl{15};
// Publishers write to the events exchange, queues are bound to this exchange, and one binding joins the two.
// So a repair can restore all queue bindings before any event passes. This exchange routes by headers, not by
// routing keys, so that one binding covers all events of a queue: each event has a header named after its
// routing key.
inline std::string listeners_exchange(const std::string& prefix)
{
    return prefix + ".listeners";
}
inline std::string full_name(const std::string& prefix, const std::string& queue)
{
    return prefix + "." + queue;
}
inline std::string dead_queue(const std::string& full_queue)
{
    return full_queue + ".dead";
}
// These two exist only while a queue is replaced (scanned_queue.hpp).
inline std::string holding_queue(const std::string& full_queue)
{
    return full_queue + ".holding";
}
inline std::string replacement_lock_queue(const std::string& prefix)
{
    return prefix + ".replacement-lock";
}

// A slice writes to its own queues through its own exchange, because the default exchange reaches every
// slice's queues. "p.boomstream-grant.passes.retry.1s" → "p.boomstream-grant.copies"
inline std::string copies_exchange(const std::string& prefix, const std::string& full_queue)
{
    return full_queue.substr(0, full_queue.find('.', prefix.size() + 1)) + ".copies";
}
// Nothing is published to this exchange. Its existence says that the service has no queues on purpose.
inline std::string disabled_marker(const std::string& prefix, const std::string& service)
{
    return prefix + "." + service + ".disabled";
}
// Exists only while available_queues() runs.
inline std::string stand_in_queue(const std::string& prefix, int number)
{
    return prefix + ".capacity-" + std::to_string(number);
}
inline constexpr auto header_present = "1";
// Each queue has two bindings, so removing one binding loses no event. The two differ only in the probe that
// they accept. RabbitMQ returns unroutable messages, so the next probe detects a lost binding.
inline constexpr std::array<const char*, 2> queue_binding_ids{"a", "b"};

// Routing keys of the messages that libs/amqp sends to itself, along the same route as events.
inline std::string probe_key(const std::string& queue, const std::string& binding)
{
    return "probe." + queue + "." + binding;
}
inline std::string redrive_key(const std::string& queue)
{
    return "redrive." + queue;
}

struct retry_delay
{
    const char* name;
    std::chrono::milliseconds length;
};
inline constexpr std::array<retry_delay, 5> retry_delays{
    {{"1s", std::chrono::seconds(1)}, {"5s", std::chrono::seconds(5)}, {"30s", std::chrono::seconds(30)},
        {"2m", std::chrono::minutes(2)}, {"10m", std::chrono::minutes(10)}}};
inline std::string retry_queue(const std::string& full_queue, const retry_delay& delay)
{
    return full_queue + ".retry." + delay.name;
}
// The retry queue with the shortest delay of at least `min_delay`, or with the longest delay if none is enough.
std::string retry_queue(const std::string& full_queue, std::chrono::milliseconds min_delay);

} // namespace coursegate::amqp
