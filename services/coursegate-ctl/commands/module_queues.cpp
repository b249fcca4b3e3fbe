#include "commands/module_queues.hpp"

#include "commands/unrouted_events.hpp"

#include "coursegate/amqp/queue_inspector.hpp"
#include "coursegate/amqp/topology_guard.hpp"
#include "coursegate/slices/slices.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <stdexcept>

namespace coursegate::ctl {
namespace {

amqp::topology disabled_topology()
{
    const auto needed = slices::full_topology().queues;
    amqp::topology out;
    for (const auto& slice : slices::all())
        for (const auto& q : slice.queues)
            if (std::ranges::find(needed, q.name, &amqp::queue::name) == needed.end())
                out.queues.push_back(q);
    return out;
}

bool is_work_event(const std::string& routing_key)
{
    return std::ranges::any_of(slices::all(),
        [&](const slices::slice& slice) { return std::ranges::count(slice.work_items, routing_key) > 0; });
}

} // namespace

std::vector<std::string> leftover_queues(const amqp::settings& broker)
{
    return amqp::topology_guard(broker, {}).existing_queues(disabled_topology());
}

void require_no_leftover_work(const amqp::settings& broker)
{
    auto work = disabled_topology();
    for (auto& q : work.queues)
        std::erase_if(q.bindings, [](const std::string& key) { return !is_work_event(key); });
    std::erase_if(work.queues, [](const amqp::queue& q) { return q.bindings.empty(); });

    amqp::inspector inspector{broker};
    for (const auto& name : amqp::topology_guard(broker, {}).existing_queues(work)) {
        const auto depth = static_cast<std::size_t>(inspector.queue_depth(name).value_or(0));
        if (depth == 0)
            continue;
        if (const auto waiting = count_undelivered_events(inspector.peek(name, depth), work);
            !waiting.empty())
            throw std::runtime_error(fmt::format(
                "The queue {} still holds {}. Keep its module in MODULES until the queue is empty. Nothing was "
                "changed.",
                name, waiting.begin()->first));
    }
}

void apply_topology(amqp::settings broker)
{
    broker.connect_timeout = std::chrono::seconds(60); // a new cluster is slow to agree on its first change
    const auto topology = slices::full_topology();
    { // First, or a running keep-queues would restore what is deleted below.
        amqp::topology_guard guard{broker, topology};
        for (const auto& name : slices::all_modules())
            guard.mark_disabled(name, !slices::is_enabled(name));
    }
    amqp::declare_topology(broker, topology);
    amqp::topology_guard(broker, topology).delete_queues(disabled_topology());
}

slices::module_set modules_at_broker(const amqp::settings& broker, const slices::module_set& configured)
{
    amqp::topology_guard guard{broker, {}};
    slices::module_set out;
    for (const auto& name : slices::all_modules())
        if (!guard.is_marked_disabled(name) &&
            (configured.contains(name) ||
                !guard.existing_queues(slices::topology_of(slices::find(name))).empty()))
            out.insert(name);
    return slices::with_required(out);
}

} // namespace coursegate::ctl
