#include "coursegate/amqp/topology_guard.hpp"

#include "coursegate/amqp/queue_inspector.hpp"
#include "coursegate/base/uuid.hpp"
#include "queue_scan.hpp"
#include "retry_copies.hpp"
#include "topology_declaration.hpp"
#include "topology_names.hpp"

#include <algorithm>
#include <optional>
#include <set>
#include <utility>

namespace coursegate::amqp {

namespace {

// Sends the probes of one check. They share a connection, because a login costs the broker more than a probe.
class prober
{
public:
    explicit prober(settings options) : configuration_(std::move(options)) {}

    bool is_routed(const std::string& routing_key)
    {
        copy probe;
        probe.message_id = base::to_string(base::new_uuid());
        probe.type = probe_type;
        if (!sender_)
            sender_.emplace(configuration_);
        try {
            sender_->send({events_exchange(configuration_.prefix), routing_key, probe}, [] {});
            sender_->wait_for_all_confirms();
            return true;
        }
        catch (const copy_rejected&) {
            sender_.reset(); // the broker closes the channel if the exchange is missing
            return false;
        }
    }

private:
    settings configuration_;
    std::optional<sender> sender_;
};

} // namespace

struct topology_guard::impl
{
    impl(settings options, topology declared)
        : configuration(std::move(options)), expected_topology(std::move(declared)),
          link(connect_to_any(configuration, "caretaker")), messages(configuration)
    {}

    settings configuration;
    topology expected_topology;
    std::unique_ptr<connection> link;
    inspector messages;
    std::set<std::string> unconsumed; // queues that had messages and no consumer at the last check
    // Events left in the `unrouted` queue because no queue subscribes to them.
    std::uint64_t unsubscribed_count = 0;
};

topology_guard::topology_guard(settings options, topology topology)
    : impl_(std::make_unique<impl>(std::move(options), std::move(topology)))
{}

topology_guard::~topology_guard() = default;

std::vector<std::string> topology_guard::find_missing(scope checked_scope)
{
    auto& link = *impl_->link;
    const auto& prefix = impl_->configuration.prefix;
    std::vector<std::string> out;
    auto exchanges = exchanges_of(impl_->configuration, impl_->expected_topology);
    exchanges.push_back(unrouted_exchange(prefix));
    for (auto& name : exchanges)
        if (!link.has_exchange(name))
            out.push_back(std::move(name));
    std::vector<std::string> queues{unrouted_exchange(prefix), missed_marker_queue(prefix)};
    for (const auto& q : impl_->expected_topology.queues) {
        const auto full = full_name(prefix, q.name);
        for (auto& name : with_retry_and_dead_queues(full))
            if (checked_scope == scope::everything || name == full)
                queues.push_back(std::move(name));
    }
    for (auto& name : queues)
        if (!link.ready_message_count(name))
            out.push_back(std::move(name));
    return out;
}

std::vector<std::string> topology_guard::find_unbound()
{
    std::vector<std::string> out;
    bool events_pass_by = false;
    prober probes(impl_->configuration);
    for (const auto& queue : impl_->expected_topology.queues) {
        const auto full = full_name(impl_->configuration.prefix, queue.name);
        const auto state = impl_->link->inspect_queue(full);
        if (!state)
            continue;
        if (state->ready == 0 || state->consumers > 0)
            impl_->unconsumed.erase(queue.name);
        else if (!impl_->unconsumed.insert(queue.name).second)
            continue;
        const auto lost = std::count_if(queue_binding_ids.begin(), queue_binding_ids.end(),
            [&](const char* binding) { return !probes.is_routed(probe_key(queue.name, binding)); });
        if (lost == 0)
            continue;
        events_pass_by = events_pass_by || lost == std::ssize(queue_binding_ids);
        out.push_back(full);
    }
    if (events_pass_by)
        divert_events();
    return out;
}

void topology_guard::rebind_unconsumed()
{
    // find_missing() handles a deleted queue, because events must be held back before the queue is restored.
    for (const auto& queue : impl_->expected_topology.queues)
        if (impl_->unconsumed.contains(queue.name) &&
            impl_->link->ready_message_count(full_name(impl_->configuration.prefix, queue.name)))
            bind_to_events(*impl_->link, impl_->configuration, queue);
}

void topology_guard::divert_events()
{
    const auto& prefix = impl_->configuration.prefix;
    auto& link = *impl_->link;
    if (link.has_exchange(events_exchange(prefix)) && link.has_exchange(listeners_exchange(prefix)))
        link.unbind_exchange(listeners_exchange(prefix), events_exchange(prefix), "#");
    if (link.ready_message_count(missed_marker_queue(prefix)))
        link.publish("", missed_marker_queue(prefix), {}, "");
}

void topology_guard::restore()
{
    declare_all(*impl_->link, impl_->configuration, impl_->expected_topology);
}

void topology_guard::rebind()
{
    bind_all(*impl_->link, impl_->configuration, impl_->expected_topology);
}

std::size_t topology_guard::republish_unrouted()
{
    const auto message_count =
        impl_->link->ready_message_count(unrouted_exchange(impl_->configuration.prefix)).value_or(0);
    if (message_count == 0 || message_count == impl_->unsubscribed_count) {
        impl_->unsubscribed_count = message_count;
        return 0;
    }
    std::set<std::string> keys;
    for (const auto& q : impl_->expected_topology.queues)
        keys.insert(q.bindings.begin(), q.bindings.end());
    const auto sent = impl_->messages.republish_unrouted(keys, static_cast<std::size_t>(message_count));
    impl_->unsubscribed_count = message_count - sent;
    return sent;
}

std::vector<std::string> topology_guard::existing_queues(const topology& other)
{
    auto& link = *impl_->link;
    std::vector<std::string> out;
    for (const auto& q : other.queues) {
        const auto full = full_name(impl_->configuration.prefix, q.name);
        // The broker logs each miss. The dead queue is declared first and deleted last, so it stands for the
        // retry queues.
        if (!link.ready_message_count(full) && !link.ready_message_count(dead_queue(full)))
            continue;
        for (auto& name : with_retry_and_dead_queues(full))
            if (link.ready_message_count(name))
                out.push_back(std::move(name));
    }
    return out;
}

void topology_guard::delete_queues(const topology& other)
{
    for (const auto& name : existing_queues(other))
        impl_->link->delete_queue(name);
    const auto needed = exchanges_of(impl_->configuration, impl_->expected_topology);
    for (const auto& name : exchanges_of(impl_->configuration, other))
        if (std::ranges::find(needed, name) == needed.end())
            impl_->link->delete_exchange(name);
}

void topology_guard::mark_disabled(const std::string& service, bool is_disabled)
{
    const auto marker = disabled_marker(impl_->configuration.prefix, service);
    if (is_disabled)
        impl_->link->declare_exchange(marker, "direct", {});
    else
        impl_->link->delete_exchange(marker);
}

bool topology_guard::is_marked_disabled(const std::string& service)
{
    return impl_->link->has_exchange(disabled_marker(impl_->configuration.prefix, service));
}

} // namespace coursegate::amqp
