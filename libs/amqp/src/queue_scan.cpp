#include "queue_scan.hpp"

#include "ack_tracker.hpp"
#include "topology_names.hpp"

#include "coursegate/base/backoff.hpp"
#include "coursegate/base/clock.hpp"

#include <algorithm>
#include <thread>
#include <utility>

namespace coursegate::amqp {

namespace {

using steady = std::chrono::steady_clock;

constexpr std::size_t max_in_flight = 500;
constexpr std::size_t ack_batch_size = 200;                // acks per batch
constexpr std::size_t max_scan_messages = 65'535;          // the protocol has no larger prefetch
constexpr std::chrono::seconds other_consumer_timeout{20}; // how long to wait for other readers of this queue
// After this long without a delivery, the expected messages were removed: `unrouted` has a length limit.
constexpr std::chrono::seconds delivery_timeout{5};
constexpr int no_such_exchange = 404;

class queue_reader final : private broker_listener
{
public:
    queue_reader(const settings& options, const std::string& queue, std::size_t limit);
    ~queue_reader() override;

    void for_each_message(const std::function<void(message&)>& visit);
    void ack(std::uint64_t tag);

private:
    void on_delivery(message received) override;
    void flush_acks();

    std::string queue_;
    std::unique_ptr<connection> link_;
    wake_up unused_wake_up_;
    ack_tracker open_;
    bool any_done_ = false;
    std::function<void(message&)> visitor_;
    std::size_t expected_ = 0, seen_ = 0, unsent_acks_ = 0;
};

// Two readers of one queue would each get a part of it, so a reader that sees another reader backs off. A busy queue
// reports zero messages and zero consumers, so that response is trusted only after several repeats.
queue_reader::queue_reader(const settings& options, const std::string& queue, std::size_t limit)
    : queue_(queue)
{
    const auto watch = connect_to_any(options, "manual consumer");
    const auto until = steady::now() + other_consumer_timeout;
    const auto check = [&] {
        auto found = watch->inspect_queue(queue).value_or(queue_counts{});
        for (int again = 0; again < 4 && found.ready == 0 && found.consumers == 0; ++again) {
            std::this_thread::sleep_for(std::chrono::milliseconds(10));
            found = watch->inspect_queue(queue).value_or(queue_counts{});
        }
        return found;
    };
    base::backoff pause({std::chrono::milliseconds(10), std::chrono::milliseconds(200)});
    for (; steady::now() < until; std::this_thread::sleep_for(pause.next())) {
        const auto found = check();
        if (found.consumers != 0)
            continue;
        expected_ = std::min<std::size_t>({limit, found.ready, max_scan_messages});
        link_ = connect_to_any(options, "manual consumer");
        link_->set_prefetch(static_cast<int>(expected_));
        link_->consume(queue, "by hand");
        if (check().consumers <= 1) {
            watch->close();
            return;
        }
        link_->close();
    }
    throw base::dependency_down("another consumer is reading queue " + queue);
}

// A busy broker defers acks and drops them when the connection ends. So send requests that the broker responds only
// after the acks: one for acks in flight, one for deferred acks. If an ack is still lost, the original stays in the
// queue and its copy is at the destination.
queue_reader::~queue_reader()
{
    try {
        flush_acks();
        if (any_done_)
            link_->set_prefetch(1);
        for (int i = 0; any_done_ && i < 2; ++i) {
            link_->consume(queue_, "after the acks");
            link_->cancel("after the acks");
        }
    }
    catch (const std::exception&) {
    }
    link_->close();
}

void queue_reader::for_each_message(const std::function<void(message&)>& visit)
{
    visitor_ = visit;
    auto last = steady::now();
    while (seen_ < expected_ && steady::now() - last < delivery_timeout) {
        const auto before = seen_;
        link_->read_pending_frames(*this);
        if (seen_ != before)
            last = steady::now();
        else
            wait_for_work(
                link_->fd(), /*for_writing=*/false, unused_wake_up_, std::chrono::milliseconds(100));
    }
}

void queue_reader::on_delivery(message received)
{
    open_.record_delivery(received.tag);
    if (seen_ == expected_)
        return; // an extra delivery, after acks freed prefetch slots
    ++seen_;
    visitor_(received);
}

void queue_reader::ack(std::uint64_t tag)
{
    any_done_ = true;
    open_.settle(tag, /*requeue=*/false);
    if (++unsent_acks_ == ack_batch_size)
        flush_acks();
}

void queue_reader::flush_acks()
{
    unsent_acks_ = 0;
    for (const auto& command : open_.take_commands())
        link_->ack(command.tag, command.multiple);
}

properties properties_of(const copy& outgoing, const std::string& user)
{
    properties out;
    out.content_type = outgoing.content_type;
    out.message_id = outgoing.message_id;
    out.type = outgoing.type;
    out.correlation_id = outgoing.correlation_id;
    out.headers = outgoing.headers;
    out.user_id = user;
    out.timestamp = std::chrono::duration_cast<std::chrono::seconds>(base::now().time_since_epoch()).count();
    return out;
}

} // namespace

sender::sender(settings options)
    : settings_(std::move(options)), link_(connect_to_any(settings_, "manual publisher")),
      in_flight_(max_in_flight)
{
    link_->confirm_select();
}

sender::~sender()
{
    link_->close();
}

void sender::send(const routed_copy& routed, std::function<void()> arrived)
{
    while (in_flight_.full())
        wait_for_confirms();
    auto about = properties_of(routed.content, link_->user());
    if (routed.exchange == events_exchange(settings_.prefix) ||
        routed.exchange == listeners_exchange(settings_.prefix))
        about.headers[routed.routing_key] = header_present;
    link_->publish(routed.exchange, routed.routing_key, about, routed.content.body);
    in_flight_.push({routed.routing_key, std::move(arrived)});
}

void sender::wait_for_all_confirms()
{
    while (!in_flight_.empty())
        wait_for_confirms();
}

// We don't know which copy was returned. The other copies confirmed with it also count as lost, and will be
// duplicated.
void sender::on_confirm(std::uint64_t tag, bool multiple, bool accepted)
{
    in_flight_.settle(tag, multiple, [&](const pending_copy& pending) {
        if (returned_ || !accepted)
            lost_ = pending.to;
        else
            pending.arrived();
    });
    if (in_flight_.empty())
        returned_ = false;
}

void sender::wait_for_confirms()
{
    const auto before = in_flight_.size();
    const auto deadline = steady::now() + settings_.confirm_deadline;
    for (;;) {
        try {
            link_->read_pending_frames(*this);
        }
        catch (const refused_by_broker& e) {
            if (e.code() != no_such_exchange)
                throw;
            lost_ = in_flight_.oldest().to;
        }
        if (const auto lost_at = std::exchange(lost_, std::nullopt))
            throw copy_rejected("RabbitMQ rejected a message republished to " + *lost_at);
        if (in_flight_.size() != before)
            return;
        const auto left = deadline - steady::now();
        if (left <= left.zero())
            throw connection_lost("timed out waiting for RabbitMQ to confirm a message");
        wait_for_work(link_->fd(), /*for_writing=*/false, unused_wake_up_,
            std::min(std::chrono::ceil<std::chrono::milliseconds>(left), link_->heartbeat() / 2));
    }
}

std::size_t move_messages(const settings& options, const std::string& queue, std::size_t limit,
    const std::function<std::optional<routed_copy>(message&)>& route_of)
{
    std::size_t gone = 0;
    std::optional<sender> out;
    queue_reader from(options, queue, limit);
    from.for_each_message([&](message& received) {
        const auto to = route_of(received);
        if (!to)
            return;
        ++gone;
        if (to->exchange.empty() && to->routing_key.empty())
            return from.ack(received.tag);
        if (!out)
            out.emplace(options);
        out->send(*to, [&from, tag = received.tag] { from.ack(tag); });
    });
    if (out)
        out->wait_for_all_confirms();
    return gone;
}

} // namespace coursegate::amqp
