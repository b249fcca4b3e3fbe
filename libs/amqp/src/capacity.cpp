#include "coursegate/amqp/capacity.hpp"

#include "connection.hpp"
#include "topology_declaration.hpp"
#include "topology_names.hpp"

#include <algorithm>

namespace coursegate::amqp {

namespace {

constexpr auto role = "capacity check";
constexpr std::int64_t stand_in_lifetime_ms = 120'000;

// RabbitMQ has no reply code for it: "queue limit in vhost "x" (100) is reached".
bool is_limit_error(const std::exception& error)
{
    const std::string_view text = error.what();
    return text.find("queue limit") != text.npos || text.find("connection limit") != text.npos;
}

std::vector<std::string> queue_names(const std::string& prefix, const topology& topology)
{
    std::vector<std::string> out{unrouted_exchange(prefix), missed_marker_queue(prefix)};
    for (const auto& q : topology.queues)
        for (auto& name : with_retry_and_dead_queues(full_name(prefix, q.name)))
            out.push_back(std::move(name));
    return out;
}

} // namespace

int queue_count(const topology& topology)
{
    return static_cast<int>(queue_names("", topology).size());
}

int available_queues(const settings& options, const topology& topology)
{
    auto link = connect_to_any(options, role);
    const auto existing = static_cast<int>(std::ranges::count_if(queue_names(options.prefix, topology),
        [&](const std::string& name) { return link->ready_message_count(name).has_value(); }));
    const int missing = queue_count(topology) - existing;
    const arguments temporary{{"x-queue-type", "classic"}, {"x-expires", stand_in_lifetime_ms}};
    int declared = 0;
    try {
        for (; declared < missing; ++declared)
            link->declare_queue(stand_in_queue(options.prefix, declared), temporary);
    }
    catch (const refused_by_broker& e) {
        if (!is_limit_error(e))
            throw;
        link->close();
        link = connect_to_any(options, role);
    }
    for (int i = 0; i < declared; ++i)
        link->delete_queue(stand_in_queue(options.prefix, i));
    link->close();
    return existing + declared;
}

int available_connections(const settings& options, int limit)
{
    std::vector<std::unique_ptr<connection>> links;
    try {
        while (std::ssize(links) < limit)
            links.push_back(connect_to_any(options, role));
    }
    catch (const base::dependency_down& e) {
        if (!is_limit_error(e))
            throw;
    }
    for (const auto& link : links)
        link->close();
    return static_cast<int>(links.size());
}

int consumer_count(const settings& options, const topology& topology)
{
    const auto link = connect_to_any(options, role);
    int out = 0;
    for (const auto& q : topology.queues)
        if (const auto state = link->inspect_queue(full_name(options.prefix, q.name)))
            out += static_cast<int>(state->consumers);
    link->close();
    return out;
}

} // namespace coursegate::amqp
