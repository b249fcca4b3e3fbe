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
    auto a = quorum_arguments();
    a.emplace_back("x-dead-letter-exchange", "");
    a.emplace_back("x-dead-letter-routing-key", queue);
    a.emplace_back("x-dead-letter-strategy", "at-least-once");
    a.emplace_back("x-overflow", "reject-publish");
    return a;
}

} // namespace

std::vector<std::string> retry_queues(const std::string& full_queue)
{
    std::vector<std::string> out;
    for (const auto& d : retry_delays)
        out.push_back(retry_queue(full_queue, d));
    return out;
}

std::string retry_queue(const std::string& full_queue, std::chrono::milliseconds wanted)
{
    const auto next = std::ranges::lower_bound(retry_delays, wanted, {}, &retry_delay::length);
    return retry_queue(full_queue, next == retry_delays.end() ? retry_delays.back() : *next);
}

void check_topology(const topology& t)
{
    std::set<std::string> names;
    for (const auto& q : t.queues) {
        if (q.name.empty())
            throw std::runtime_error("topology: a queue has no name");
        if (!names.insert(q.name).second)
            throw std::runtime_error(fmt::format("topology: queue {} is declared twice", q.name));
        if (!q.dead_letter_route)
            throw std::runtime_error(fmt::format(
                "topology: queue {} has no dead-letter route: failed messages would be lost or redelivered "
                "forever",
                q.name));
        if (q.prefetch < 1 || q.prefetch > 65'535 || q.max_attempts < 1)
            throw std::runtime_error(fmt::format(
                "topology: queue {}: prefetch must be 1 to 65535, max_attempts 1 or more", q.name));
    }
}

std::vector<std::string> with_retry_and_dead_queues(const std::string& full)
{
    auto out = retry_queues(full);
    out.push_back(full);
    out.push_back(dead_queue(full));
    return out;
}

std::vector<std::string> exchanges_of(const settings& s, const topology& t)
{
    std::set<std::string> copies;
    for (const auto& q : t.queues)
        copies.insert(copies_exchange(s.prefix, full_name(s.prefix, q.name)));
    std::vector<std::string> out{events_exchange(s.prefix), listeners_exchange(s.prefix)};
    out.insert(out.end(), copies.begin(), copies.end());
    return out;
}

std::vector<std::string> writable_exchanges(const settings& s, const topology& t)
{
    auto out = exchanges_of(s, t);
    std::erase(out, listeners_exchange(s.prefix));
    return out;
}

void declare_queue(connection& c, const settings& s, const queue& q)
{
    const auto full = full_name(s.prefix, q.name);
    const auto copies = copies_exchange(s.prefix, full);
    c.declare_exchange(copies, "direct", {});
    declare_scanned_queue(c, s, {dead_queue(full), copies, dead_queue(full), {}});
    // RabbitMQ 4's default delivery limit loses nothing here: it moves the message on, as the TTL does.
    for (const auto& d : retry_delays) {
        auto a = dead_letter_arguments(full);
        a.emplace_back("x-message-ttl", std::int64_t{d.length.count()});
        c.declare_queue(retry_queue(full, d), a);
    }
    auto a = dead_letter_arguments(dead_queue(full));
    a.emplace_back("x-delivery-limit", delivery_limit);
    c.declare_queue(full, a);
}

arguments binding_headers(const queue& q, const std::string& binding)
{
    arguments out{{"x-match", "any"}};
    for (const auto& key : q.bindings)
        out.emplace_back(key, header_present);
    out.emplace_back(redrive_key(q.name), header_present);
    out.emplace_back(probe_key(q.name, binding), header_present);
    return out;
}

void bind_to_events(connection& c, const settings& s, const queue& q)
{
    for (const auto* const binding : queue_binding_ids)
        c.bind(full_name(s.prefix, q.name), listeners_exchange(s.prefix), "", binding_headers(q, binding));
}

void bind_all(connection& c, const settings& s, const topology& t)
{
    for (const auto& q : t.queues) {
        const auto full = full_name(s.prefix, q.name);
        for (const auto& name : with_retry_and_dead_queues(full))
            c.bind(name, copies_exchange(s.prefix, full), name);
        bind_to_events(c, s, q);
    }
    c.bind_exchange(listeners_exchange(s.prefix), events_exchange(s.prefix), "#"); // last: lets events pass
}

void declare_all(connection& c, const settings& s, const topology& t)
{
    check_topology(t);
    const auto unrouted = unrouted_exchange(s.prefix);
    c.declare_exchange(unrouted, "topic", {});
    const auto* const any_event = "*.*"; // an unroutable probe is returned to its sender
    const arguments bounded{{"x-max-length", max_unrouted_events}, {"x-overflow", "drop-head"}};
    declare_scanned_queue(c, s, {unrouted, unrouted, any_event, bounded});
    // A quorum queue, because a classic queue would vanish with its node and every publisher checks this
    // queue.
    auto a = quorum_arguments();
    a.emplace_back("x-message-ttl", std::int64_t{std::chrono::milliseconds(missed_marker_ttl).count()});
    c.declare_queue(missed_marker_queue(s.prefix), a);
    c.bind(unrouted, unrouted, any_event);
    c.declare_exchange(listeners_exchange(s.prefix), "headers", {{"alternate-exchange", unrouted}});
    c.declare_exchange(events_exchange(s.prefix), "topic", {{"alternate-exchange", unrouted}});
    for (const auto& q : t.queues)
        declare_queue(c, s, q);
    bind_all(c, s, t);
}

void declare_topology(const settings& s, const topology& t)
{
    check_topology(t);
    auto patient = s;
    patient.connect_timeout = first_declare_timeout;
    auto c = connect_to_any(patient, "topology");
    // Deleting this exchange also removes the bindings of earlier versions, which AMQP can't list.
    // Meanwhile events wait in their outbox or in the `unrouted` queue.
    // Never delete an exchange that has topic permissions: RabbitMQ 4.2 deletes them with it, and closes the
    // connection with INTERNAL_ERROR if only they exist.
    c->delete_exchange(listeners_exchange(s.prefix));
    declare_all(*c, s, t);
    c->close();
}

void delete_topology(const settings& s, const topology& t)
{
    auto c = connect_to_any(s, "topology");
    for (const auto& q : t.queues)
        for (const auto& name : with_retry_and_dead_queues(full_name(s.prefix, q.name)))
            c->delete_queue(name);
    for (const auto& name : exchanges_of(s, t))
        c->delete_exchange(name);
    c->delete_exchange(unrouted_exchange(s.prefix));
    c->delete_queue(unrouted_exchange(s.prefix));
    c->delete_queue(missed_marker_queue(s.prefix));
    c->close();
}

} // namespace coursegate::amqp
