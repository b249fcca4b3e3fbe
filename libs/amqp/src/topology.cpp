#include "coursegate/amqp/topology.hpp"

#include "scanned_queue.hpp"
#include "topology_declaration.hpp"
#include "topology_names.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <set>

namespace coursegate::amqp {

namespace {

// Only a backstop: prefetched messages of a killed consumer count as delivered, attempts are counted by
// x-attempts.
constexpr std::int64_t delivery_limit = 100;
constexpr std::int64_t max_unrouted_events = 10'000;
// Nodes that have just formed a cluster need ten seconds to agree on the first change.
constexpr std::chrono::seconds first_declare_timeout{60};

arguments quorum_arguments()
{
    return {{"x-queue-type", "quorum"}};
}

// At-least-once dead-lettering needs all these arguments. If one is missing, RabbitMQ silently falls back to
// at-most-once.
arguments dead_letter_arguments(const std::string& queue)
{
    auto table = quorum_arguments();
    table.emplace_back("x-dead-letter-exchange", "");
    table.emplace_back("x-dead-letter-routing-key", queue);
    table.emplace_back("x-dead-letter-strategy", "at-least-once");
    table.emplace_back("x-overflow", "reject-publish");
    return table;
}

} // namespace

std::vector<std::string> retry_queues(const std::string& full_queue)
{
    std::vector<std::string> out;
    for (const auto& d : retry_delays)
        out.push_back(retry_queue(full_queue, d));
    return out;
}

std::string retry_queue(const std::string& full_queue, std::chrono::milliseconds min_delay)
{
    const auto next = std::ranges::lower_bound(retry_delays, min_delay, {}, &retry_delay::length);
    return retry_queue(full_queue, next == retry_delays.end() ? retry_delays.back() : *next);
}

void check_topology(const topology& topology)
{
    std::set<std::string> names;
    for (const auto& queue : topology.queues) {
        if (queue.name.empty())
            throw std::runtime_error("topology: a queue has no name");
        if (!names.insert(queue.name).second)
            throw std::runtime_error(fmt::format("topology: queue {} is declared twice", queue.name));
        if (!queue.dead_letter_route)
            throw std::runtime_error(fmt::format(
                "topology: queue {} has no dead-letter route: failed messages would be lost or redelivered "
                "forever",
                queue.name));
        if (queue.prefetch < 1 || queue.prefetch > 65'535 || queue.max_attempts < 1)
            throw std::runtime_error(fmt::format(
                "topology: queue {}: prefetch must be 1 to 65535, max_attempts 1 or more", queue.name));
    }
}

std::vector<std::string> with_retry_and_dead_queues(const std::string& full)
{
    auto out = retry_queues(full);
    out.push_back(full);
    out.push_back(dead_queue(full));
    return out;
}

std::vector<std::string> exchanges_of(const settings& options, const topology& topology)
{
    std::set<std::string> copies;
    for (const auto& q : topology.queues)
        copies.insert(copies_exchange(options.prefix, full_name(options.prefix, q.name)));
    std::vector<std::string> out{events_exchange(options.prefix), listeners_exchange(options.prefix)};
    out.insert(out.end(), copies.begin(), copies.end());
    return out;
}

std::vector<std::string> writable_exchanges(const settings& options, const topology& topology)
{
    auto out = exchanges_of(options, topology);
    std::erase(out, listeners_exchange(options.prefix));
    return out;
}

void declare_queue(connection& broker, const settings& options, const queue& queue)
{
    const auto full = full_name(options.prefix, queue.name);
    const auto copies = copies_exchange(options.prefix, full);
    broker.declare_exchange(copies, "direct", {});
    declare_scanned_queue(broker, options, {dead_queue(full), copies, dead_queue(full), {}});
    // RabbitMQ 4's default delivery limit loses nothing here: it moves the message on, as the TTL does.
    for (const auto& delay : retry_delays) {
        auto a = dead_letter_arguments(full);
        a.emplace_back("x-message-ttl", std::int64_t{delay.length.count()});
        broker.declare_queue(retry_queue(full, delay), a);
    }
    auto a = dead_letter_arguments(dead_queue(full));
    a.emplace_back("x-delivery-limit", delivery_limit);
    broker.declare_queue(full, a);
}

arguments binding_headers(const queue& queue, const std::string& binding)
{
    arguments out{{"x-match", "any"}};
    for (const auto& key : queue.bindings)
        out.emplace_back(key, header_present);
    out.emplace_back(redrive_key(queue.name), header_present);
    out.emplace_back(probe_key(queue.name, binding), header_present);
    return out;
}

void bind_to_events(connection& broker, const settings& options, const queue& queue)
{
    for (const auto* const binding : queue_binding_ids)
        broker.bind(full_name(options.prefix, queue.name), listeners_exchange(options.prefix), "",
            binding_headers(queue, binding));
}

void bind_all(connection& broker, const settings& options, const topology& topology)
{
    for (const auto& queue : topology.queues) {
        const auto full = full_name(options.prefix, queue.name);
        for (const auto& name : with_retry_and_dead_queues(full))
            broker.bind(name, copies_exchange(options.prefix, full), name);
        bind_to_events(broker, options, queue);
    }
    // Last: lets events pass.
    broker.bind_exchange(listeners_exchange(options.prefix), events_exchange(options.prefix), "#");
}

void declare_all(connection& broker, const settings& options, const topology& topology)
{
    check_topology(topology);
    const auto unrouted = unrouted_exchange(options.prefix);
    broker.declare_exchange(unrouted, "topic", {});
    const auto* const any_event = "*.*"; // an unroutable probe is returned to its sender
    const arguments bounded{{"x-max-length", max_unrouted_events}, {"x-overflow", "drop-head"}};
    declare_scanned_queue(broker, options, {unrouted, unrouted, any_event, bounded});
    // A quorum queue, because a classic queue would vanish with its node and every publisher checks this
    // queue.
    auto a = quorum_arguments();
    a.emplace_back("x-message-ttl", std::int64_t{std::chrono::milliseconds(missed_marker_ttl).count()});
    broker.declare_queue(missed_marker_queue(options.prefix), a);
    broker.bind(unrouted, unrouted, any_event);
    broker.declare_exchange(
        listeners_exchange(options.prefix), "headers", {{"alternate-exchange", unrouted}});
    broker.declare_exchange(events_exchange(options.prefix), "topic", {{"alternate-exchange", unrouted}});
    for (const auto& q : topology.queues)
        declare_queue(broker, options, q);
    bind_all(broker, options, topology);
}

void declare_topology(const settings& options, const topology& topology)
{
    check_topology(topology);
    auto patient = options;
    patient.connect_timeout = first_declare_timeout;
    auto broker = connect_to_any(patient, "topology");
    // Deleting this exchange also removes the bindings of earlier versions, which AMQP can't list.
    // Meanwhile events wait in their outbox or in the `unrouted` queue.
    // Never delete an exchange that has topic permissions: RabbitMQ 4.2 deletes them with it, and closes the
    // connection with INTERNAL_ERROR if only they exist.
    broker->delete_exchange(listeners_exchange(options.prefix));
    declare_all(*broker, options, topology);
    broker->close();
}

void delete_topology(const settings& options, const topology& topology)
{
    auto broker = connect_to_any(options, "topology");
    for (const auto& q : topology.queues)
        for (const auto& name : with_retry_and_dead_queues(full_name(options.prefix, q.name)))
            broker->delete_queue(name);
    for (const auto& name : exchanges_of(options, topology))
        broker->delete_exchange(name);
    broker->delete_exchange(unrouted_exchange(options.prefix));
    broker->delete_queue(unrouted_exchange(options.prefix));
    broker->delete_queue(missed_marker_queue(options.prefix));
    broker->close();
}

} // namespace coursegate::amqp
