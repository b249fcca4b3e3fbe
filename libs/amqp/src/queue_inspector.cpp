#include "coursegate/amqp/queue_inspector.hpp"

#include "queue_scan.hpp"
#include "retry_copies.hpp"
#include "topology_names.hpp"

namespace coursegate::amqp {

std::string dead_letter::header(const std::string& name) const
{
    const auto found = headers.find(name);
    return found == headers.end() ? std::string() : found->second;
}

std::string dead_letter::reason() const
{
    if (auto own_reason = header(header::reason); !own_reason.empty())
        return own_reason;
    if (const auto broker_reason = header("x-first-death-reason"); !broker_reason.empty())
        return "broker: " + broker_reason;
    return "unknown";
}

struct inspector::impl
{
    explicit impl(const settings& options)
        : configuration(options), link(connect_to_any(options, "inspector"))
    {}

    settings configuration;
    std::unique_ptr<connection> link;
};

inspector::inspector(const settings& options) : impl_(std::make_unique<impl>(options)) {}

inspector::~inspector()
{
    impl_->link->close();
}

std::optional<std::uint64_t> inspector::queue_depth(const std::string& queue)
{
    return impl_->link->ready_message_count(queue);
}

std::optional<queue_state> inspector::inspect_queue(const std::string& queue)
{
    const auto found = impl_->link->inspect_queue(queue);
    return found ? std::optional(queue_state{found->ready, static_cast<int>(found->consumers)})
                 : std::nullopt;
}

std::vector<dead_letter> inspector::peek(const std::string& queue, std::size_t limit)
{
    std::vector<dead_letter> out;
    move_messages(impl_->configuration, queue, limit, [&](const message& received) {
        out.push_back(as_dead_letter(received));
        return std::nullopt;
    });
    return out;
}

std::size_t inspector::republish_unrouted(const std::set<std::string>& keys, std::size_t limit)
{
    const auto& prefix = impl_->configuration.prefix;
    const auto again = [&](const message& received) -> std::optional<routed_copy> {
        if (!keys.contains(received.routing_key))
            return std::nullopt;
        // No daemon may write to this exchange, so consumers believe the copy's x-origin-user.
        return routed_copy{listeners_exchange(prefix), received.routing_key, redrive_copy(received, "")};
    };
    return move_messages(impl_->configuration, unrouted_exchange(prefix), limit, again);
}

std::vector<dead_letter> inspector::drain(const std::string& queue, std::size_t limit)
{
    std::vector<dead_letter> out;
    move_messages(impl_->configuration, queue, limit, [&](const message& received) {
        out.push_back(as_dead_letter(received));
        return routed_copy{};
    });
    return out;
}

bool inspector::publish(const std::string& routing_key, const copy& outgoing)
{
    sender out(impl_->configuration);
    try {
        out.send({events_exchange(impl_->configuration.prefix), routing_key, outgoing}, [] {});
        out.wait_for_all_confirms();
    }
    catch (const copy_rejected&) {
        return false;
    }
    return true;
}

} // namespace coursegate::amqp
