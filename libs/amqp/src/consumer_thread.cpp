#include "consumer_thread.hpp"

#include "retry_copies.hpp"
#include "topology_declaration.hpp"
#include "topology_names.hpp"

#include "coursegate/events/envelope.hpp"
#include "coursegate/log/log.hpp"
#include "coursegate/metrics/metrics.hpp"

#include <algorithm>
#include <stdexcept>
#include <utility>

namespace coursegate::amqp {

namespace {

using steady = std::chrono::steady_clock;

// Exchanges and the queues that have a gauge are checked every probe interval. Each check costs the broker
// CPU time, and most queues are retry queues, so retry queues are checked only every third time.
constexpr std::size_t checks_per_full_check = 3;
constexpr std::chrono::seconds missing_check_interval{1};

// An ack is delayed this long for batching, provided most of the prefetch is free. The broker writes each ack
// to disk, just when another daemon waits for the event that the handler has published. After a crash during
// the delay the messages are redelivered, as after any crash before an ack.
constexpr std::chrono::milliseconds ack_delay{20};

metrics::gauge& ready_messages_gauge(const std::string& queue)
{
    return metrics::get_gauge("coursegate_queue_ready", "Messages ready in a queue", {{"queue", queue}});
}

} // namespace

consumed_queue::consumed_queue(queue definition, const std::string& prefix)
    : spec(std::move(definition)), full(full_name(prefix, spec.name)), tag(spec.name),
      ready(ready_messages_gauge(full)), dead_lettered(ready_messages_gauge(dead_queue(full))),
      redelivered(metrics::get_counter("coursegate_redeliveries_total",
          "Messages that RabbitMQ may have delivered before", {{"queue", full}})),
      search_({std::chrono::milliseconds(200), std::chrono::milliseconds(5'000)})
{}

void consumed_queue::record_activity()
{
    seen_ = steady::now().time_since_epoch().count();
}

void consumed_queue::mark_verified()
{
    record_activity();
    verified_ = true;
}

steady::duration consumed_queue::idle_time() const
{
    return steady::now().time_since_epoch() - steady::duration(seen_.load());
}

consumer_thread::consumer_thread(async::executor ex, settings options, topology topology,
    const std::vector<std::string>& names, std::function<void(std::vector<item_ptr>)> deliver,
    std::function<void()> begun, std::function<void()> lost)
    : worker(std::move(ex), std::move(options), "consumer"), topology_(std::move(topology)),
      deliver_(std::move(deliver)), begun_(std::move(begun)), lost_(std::move(lost)), cancelled_(executor()),
      unrouted_(ready_messages_gauge(unrouted_exchange(configuration().prefix)))
{
    for (const auto& name : names) {
        const auto at = std::find_if(
            topology_.queues.begin(), topology_.queues.end(), [&](const queue& q) { return q.name == name; });
        if (at == topology_.queues.end())
            throw std::logic_error("queue " + name + " has handlers but is not in the topology");
        if (!at->dead_letter_route)
            throw std::logic_error("queue " + name + " has no dead-letter route");
        const auto& from =
            *sources_.emplace_back(std::make_unique<consumed_queue>(*at, configuration().prefix));
        for (const auto& full : with_retry_and_dead_queues(from.full)) {
            auto& watched = watched_.emplace_back(watched_queue{full, nullptr});
            if (full == from.full)
                watched.ready = &from.ready;
            else if (full == dead_queue(from.full))
                watched.ready = &from.dead_lettered;
        }
    }
    watched_.push_back({unrouted_exchange(configuration().prefix), &unrouted_});
    check_topology(topology_);
}

void consumer_thread::settle(const item& delivery, bool requeue)
{
    bool check = false;
    {
        const std::lock_guard lock(mutex_);
        const bool first = settlements_.empty();
        if (first)
            settled_at_ = steady::now();
        const bool sleeps = can_delay_acks(); // else the thread is awake, or about to be
        const auto capacity = static_cast<std::size_t>(requeue ? 0 : delivery.from->spec.prefetch / 4);
        max_batched_acks_ = first ? capacity : std::min(max_batched_acks_, capacity);
        settlements_.push_back({delivery.generation, delivery.content.tag, requeue});
        check = first || (sleeps && !can_delay_acks());
        if (!requeue)
            last_work_ = base::now();
    }
    if (!requeue && is_current(delivery))
        delivery.from->mark_verified();
    if (check)
        wake();
}

std::string consumer_thread::missing_resource() const
{
    const std::lock_guard lock(mutex_);
    return missing_;
}

std::optional<base::time_point> consumer_thread::last_work() const
{
    const std::lock_guard lock(mutex_);
    return last_work_;
}

async::task<void> consumer_thread::cancel_consumers()
{
    cancel_wanted_ = true;
    wake();
    for (;;) {
        const bool connected = current_status().connected;
        if (!connected)
            co_return;
        const bool done = co_await cancelled_.wait_for(std::chrono::milliseconds(200));
        if (done)
            co_return;
    }
}

// The thread ------------------------------------------------------------------------------------------------

void consumer_thread::serve(connection& broker)
{
    const auto own_generation = ++generation_;
    open_.clear();
    for (auto& s : sources_)
        s->try_again_ = {};
    schedule_full_check();
    check_queues(broker);
    restart_consumers(broker);
    mark_ready();
    begun_();
    bool consuming = true;
    for (;;) {
        // Send requests first: they may buffer frames, which then don't make the socket readable, and read_pending_frames()
        // must find those frames.
        if (consuming && !cancel_wanted_) {
            check_queues(broker);
            restart_consumers(broker);
        }
        broker.read_pending_frames(*this);
        dispatch_deliveries();
        settle_all(broker, own_generation);
        if (cancel_wanted_ && std::exchange(consuming, false))
            cancel_all(broker, own_generation);
        if (stopping()) {
            settle_all(broker, own_generation);
            return; // the broker requeues unsettled messages when the connection closes
        }
        if (!has_pending_acks())
            wait_for_work(broker.fd(), /*for_writing=*/false, wake_source(), poll_timeout(broker));
    }
}

void consumer_thread::on_disconnected(bool at_the_end)
{
    if (at_the_end || cancel_wanted_)
        cancelled_.set();
    delivered_.clear();
    for (auto& s : sources_)
        s->consuming_ = false;
    ++generation_;
    lost_();
}

void consumer_thread::start_consuming(connection& broker, consumed_queue& source)
{
    broker.set_prefetch(source.spec.prefetch);
    broker.consume(source.full, source.tag);
    source.consuming_ = true;
    source.verified_ = false;
    source.record_activity();
}

void consumer_thread::cancel_all(connection& broker, std::uint64_t own_generation)
{
    for (auto& s : sources_)
        if (std::exchange(s->consuming_, false))
            broker.cancel(s->tag);
    // Handle the messages that arrived before the cancel: if requeued, they would be redelivered to another
    // consumer.
    broker.read_pending_frames(*this);
    dispatch_deliveries();
    settle_all(broker, own_generation);
    cancelled_.set();
}

// Starts consuming the queues that are not consumed yet, or that were deleted under their consumer.
void consumer_thread::restart_consumers(connection& broker)
{
    bool any = false;
    for (auto& source : sources_) {
        if (source->consuming_ || steady::now() < source->try_again_)
            continue;
        if (!broker.ready_message_count(source->full)) {
            source->try_again_ = steady::now() + source->search_.next();
            continue;
        }
        start_consuming(broker, *source);
        record_presence("queue " + source->full, true);
        any = true;
    }
    if (!any)
        return;
    report_missing();
    begun_();
}

// Checks that this daemon's exchanges and queues exist, and updates the depth gauges. The daemon may not
// declare anything itself.
void consumer_thread::check_queues(connection& broker)
{
    if (steady::now() < next_check_)
        return;
    const bool is_whole = checks_++ % checks_per_full_check == 0 || !gone_.empty();
    for (const auto& name : writable_exchanges(configuration(), topology_))
        record_presence("exchange " + name, broker.has_exchange(name));
    for (const auto& watched : watched_) {
        if (!is_whole && watched.ready == nullptr)
            continue;
        const auto waiting = broker.ready_message_count(watched.name);
        record_presence("queue " + watched.name, waiting.has_value());
        if (waiting && watched.ready != nullptr)
            watched.ready->set(static_cast<double>(*waiting));
    }
    next_check_ = steady::now() + (gone_.empty() ? configuration().probe_interval : missing_check_interval);
    report_missing();
}

void consumer_thread::schedule_full_check()
{
    next_check_ = {};
    checks_ = 0;
}

void consumer_thread::record_presence(const std::string& resource, bool is_present)
{
    if (is_present)
        gone_.erase(resource);
    else
        gone_.insert(resource);
}

void consumer_thread::report_missing()
{
    const auto now = gone_.empty() ? std::string() : *gone_.begin();
    const auto before = missing_resource();
    if (now == before)
        return;
    if (now.empty()) {
        // The consumer is ready again only after a message or probe has passed end to end.
        for (auto& s : sources_)
            s->verified_ = false;
        log::info("RabbitMQ topology restored");
        begun_();
    }
    else
        log::warning("RabbitMQ topology is incomplete", {{"detail", now}});
    const std::lock_guard lock(mutex_);
    missing_ = now;
}

void consumer_thread::settle_all(connection& broker, std::uint64_t own_generation)
{
    std::vector<settlement> taken;
    {
        const std::lock_guard lock(mutex_);
        if (!can_delay_acks())
            taken.swap(settlements_);
    }
    // Tags of an earlier connection are invalid here: the broker redelivers those messages.
    for (const auto& s : taken)
        if (s.generation == own_generation)
            open_.settle(s.tag, s.requeue);
    const auto commands = open_.take_commands();
    if (!commands.empty())
        reset_backoff();
    const bool many = commands.size() > 1;
    if (many)
        broker.cork(true);
    for (const auto& command : commands)
        if (command.requeue)
            broker.requeue(command.tag, command.multiple);
        else
            broker.ack(command.tag, command.multiple);
    if (many)
        broker.cork(false);
}

bool consumer_thread::has_pending_acks() const
{
    const std::lock_guard lock(mutex_);
    return !settlements_.empty() && !can_delay_acks();
}

bool consumer_thread::can_delay_acks() const
{
    return settlements_.size() <= max_batched_acks_ && steady::now() < settled_at_ + ack_delay &&
           !cancel_wanted_ && !stopping();
}

std::chrono::milliseconds consumer_thread::poll_timeout(const connection& broker) const
{
    const auto now = steady::now();
    auto until = std::min(now + broker.heartbeat() / 2, next_check_);
    for (const auto& s : sources_)
        if (!s->consuming_)
            until = std::min(until, s->try_again_);
    if (cancel_wanted_)
        until = now + broker.heartbeat() / 2;
    const std::lock_guard lock(mutex_);
    if (!settlements_.empty())
        until = std::min(until, settled_at_ + ack_delay);
    return std::max(std::chrono::ceil<std::chrono::milliseconds>(until - now), std::chrono::milliseconds(1));
}

void consumer_thread::on_delivery(message received)
{
    open_.record_delivery(received.tag);
    const auto at = std::find_if(
        sources_.begin(), sources_.end(), [&](const auto& s) { return s->tag == received.consumer_tag; });
    if (at == sources_.end()) {
        open_.settle(received.tag, /*requeue=*/true);
        return;
    }
    auto& source = **at;
    source.search_.reset();
    if (received.redelivered)
        source.redelivered.increment();
    if (received.props.type == probe_type)
        return handle_probe(source, received);
    source.record_activity();
    auto i = std::make_shared<item>();
    i->from = &source;
    i->generation = generation_;
    i->content = std::move(received);
    delivered_.push_back(std::move(i));
}

// A probe proves that an event published now comes out of the queue now. An old probe (left by a stopped
// instance, or delayed by a long backlog) proves nothing.
void consumer_thread::handle_probe(consumed_queue& source, const message& received)
{
    open_.settle(received.tag, /*requeue=*/false);
    if (received.body.empty()) // only the probes of a topology_guard have none
        last_guard_probe_ = std::chrono::steady_clock::now();
    const auto probe = events::parse_envelope(received.body);
    const bool is_for_it = std::any_of(queue_binding_ids.begin(), queue_binding_ids.end(),
        [&](const char* binding) { return received.routing_key == probe_key(source.spec.name, binding); });
    if (!is_for_it || !probe.has_value() || base::now() - probe->time > configuration().probe_interval)
        return;
    source.mark_verified();
    const std::lock_guard lock(mutex_);
    last_work_ = base::now();
}

void consumer_thread::dispatch_deliveries()
{
    if (!delivered_.empty())
        deliver_(std::exchange(delivered_, {}));
}

void consumer_thread::on_cancel(const std::string& consumer_tag)
{
    for (auto& source : sources_) {
        if (source->tag != consumer_tag)
            continue;
        source->consuming_ = false;
        source->try_again_ = steady::now() + source->search_.next();
        record_presence("queue " + source->full, false);
        schedule_full_check(); // more may have been deleted
        report_missing();
    }
}

} // namespace coursegate::amqp
