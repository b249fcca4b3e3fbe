#include "scanned_queue.hpp"

#include "queue_scan.hpp"
#include "retry_copies.hpp"
#include "topology_names.hpp"

#include <limits>
#include <thread>

namespace coursegate::amqp {

namespace {

// RabbitMQ 4 takes -1 for no limit, but 3.10 then drops a message after its first delivery.
constexpr std::int64_t unreachable_delivery_limit = 1'000'000'000;
constexpr std::chrono::minutes replacement_step_timeout{2};
constexpr int resource_locked = 405;
constexpr int precondition_failed = 406;
constexpr auto end_marker_type = "end-of-queue";

arguments scannable_arguments(arguments others = {})
{
    others.emplace_back("x-queue-type", "quorum");
    others.emplace_back("x-delivery-limit", unreachable_delivery_limit);
    return others;
}

// False if the queue exists with another delivery limit, or with none.
bool try_declare(connection& broker, const scanned_queue& scanned)
{
    try {
        broker.declare_queue(scanned.name, scannable_arguments(scanned.other_arguments));
        return true;
    }
    catch (const refused_by_broker& e) {
        if (e.code() != precondition_failed ||
            std::string_view(e.what()).find("x-delivery-limit") == std::string_view::npos)
            throw;
    }
    broker.reopen_channel();
    return false;
}

// The lock ends with the connection. All deletions use that connection, so none happens without the lock.
bool try_lock_replacement(connection& broker, const settings& options)
{
    try {
        broker.declare_exclusive_queue(replacement_lock_queue(options.prefix));
        return true;
    }
    catch (const refused_by_broker& e) {
        if (e.code() != resource_locked)
            throw;
    }
    broker.reopen_channel();
    return false;
}

void repeat_until_done(const std::string& operation, const std::function<bool()>& attempt)
{
    const auto deadline = std::chrono::steady_clock::now() + replacement_step_timeout;
    while (!attempt()) {
        if (std::chrono::steady_clock::now() > deadline)
            throw base::dependency_down("timed out " + operation);
        std::this_thread::sleep_for(std::chrono::milliseconds(100));
    }
}

// Quorum queues cannot be deleted "if empty", and one that is too busy to respond reports zero messages. So
// append a marker: a count of one is a real answer.
bool holds_only_end_marker(connection& broker, const settings& options, const std::string& queue)
{
    copy marker;
    marker.type = end_marker_type;
    sender out(options);
    out.send({"", queue, marker}, [] {});
    out.wait_for_all_confirms();
    const auto found = broker.inspect_queue(queue);
    return found && found->ready == 1 && found->consumers == 0;
}

void move_all_and_delete(connection& broker, const settings& options, const std::string& queue,
    const std::function<routed_copy(const message&)>& route_of)
{
    broker_listener nobody;
    repeat_until_done("emptying queue " + queue, [&] {
        // Not in batches: a message that is prefetched and returned may have had its last delivery.
        move_messages(options, queue, std::numeric_limits<std::size_t>::max(), [&](const message& received) {
            broker.read_pending_frames(nobody); // sends the heartbeats
            return received.props.type == end_marker_type && received.body.empty() ? routed_copy{}
                                                                                   : route_of(received);
        });
        return holds_only_end_marker(broker, options, queue);
    });
    broker.delete_queue(queue);
}

void replace_with_empty_queue(connection& broker, const settings& options, const scanned_queue& scanned)
{
    const auto holding = holding_queue(scanned.name);
    broker.declare_queue(holding, scannable_arguments());
    broker.bind(holding, scanned.exchange, scanned.binding_key);
    broker.unbind(scanned.name, scanned.exchange, scanned.binding_key);
    move_all_and_delete(broker, options, scanned.name,
        [&](const message& m) { return routed_copy{"", holding, moved_copy(m)}; });
    broker.declare_queue(scanned.name, scannable_arguments(scanned.other_arguments));
}

void return_held_messages(connection& broker, const settings& options, const scanned_queue& scanned)
{
    const auto holding = holding_queue(scanned.name);
    broker.bind(scanned.name, scanned.exchange, scanned.binding_key);
    broker.unbind(holding, scanned.exchange, scanned.binding_key);
    move_all_and_delete(broker, options, holding, [&](const message& received) {
        // An unrouted event is republished under its routing key, which only its exchange can preserve.
        const auto key = original_routing_key(received);
        if (scanned.exchange == unrouted_exchange(options.prefix) && !key.empty())
            return routed_copy{scanned.exchange, key, moved_copy(received)};
        return routed_copy{"", scanned.name, moved_copy(received)};
    });
}

} // namespace

void declare_scanned_queue(connection& broker, const settings& options, const scanned_queue& scanned)
{
    if (try_declare(broker, scanned) && !broker.inspect_queue(holding_queue(scanned.name)))
        return;
    repeat_until_done("waiting for another process that replaces queues",
        [&] { return try_lock_replacement(broker, options); });
    if (!try_declare(broker, scanned))
        replace_with_empty_queue(broker, options, scanned);
    if (broker.inspect_queue(holding_queue(scanned.name)))
        return_held_messages(broker, options, scanned);
    broker.delete_queue(replacement_lock_queue(options.prefix));
}

} // namespace coursegate::amqp
