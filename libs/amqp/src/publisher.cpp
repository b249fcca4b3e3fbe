#include "coursegate/amqp/publisher.hpp"

#include "confirm_window.hpp"
#include "connection_thread.hpp"
#include "retry_copies.hpp"
#include "topology_declaration.hpp"
#include "topology_names.hpp"

#include "coursegate/amqp/topology_guard.hpp"
#include "coursegate/base/clock.hpp"
#include "coursegate/log/log.hpp"
#include "coursegate/metrics/metrics.hpp"

#include <algorithm>
#include <deque>
#include <map>

namespace coursegate::amqp {

namespace {

using steady = std::chrono::steady_clock;

constexpr std::size_t max_outstanding = 1'000;
// How long confirmed events are kept. A queue whose bindings were removed misses events until the topology guard
// notices; then all kept events are resent under the same ids.
constexpr std::chrono::seconds sent_retention = topology_guard::check_interval + std::chrono::seconds(15);
// Enough for 1,250 a second until the topology guard reports.
constexpr std::size_t max_retained_events = 25'000;
constexpr std::chrono::seconds missed_check_interval{5};
constexpr std::chrono::seconds refused_for{5};

constexpr auto event_content_type = "application/cloudevents+json";

// The messages of one publish() call and the signal that their caller waits on. `outcomes` is written by the
// publisher's thread, one element for each message, and read by the coroutine after `unsettled_count` became 0.
struct publish_batch
{
    publish_batch(const async::executor& ex, std::size_t count)
        : done(ex), outcomes(count, events::delivery::unknown), unsettled_count(count)
    {}

    async::signal done;
    std::vector<events::delivery> outcomes;
    std::atomic<std::size_t> unsettled_count;
};

struct outgoing_message
{
    std::shared_ptr<publish_batch> owner{};
    std::size_t index = 0;
    std::string exchange{}, routing_key{}, body{};
    properties props{};
    steady::time_point since{}; // when the item was submitted or sent
    bool returned = false;
};

} // namespace

struct publisher::impl final : worker, broker_listener
{
    impl(async::executor ex, settings options, topology declared)
        : worker(std::move(ex), std::move(options), "publisher"), expected_topology(std::move(declared)),
          exchange(events_exchange(configuration().prefix))
    {}

    // Any thread ------------------------------------------------------------------------------------

    const topology expected_topology;
    const std::string exchange;

    mutable std::mutex mutex;
    std::vector<outgoing_message> submitted; // not yet seen by the thread
    bool closed = true;                      // the thread accepts no more items
    std::optional<base::time_point> last_confirm;

    async::task<void> submit_and_wait(
        std::shared_ptr<publish_batch> batch, std::vector<outgoing_message> items)
    {
        bool first = false;
        {
            const std::lock_guard lock(mutex);
            if (closed)
                co_return; // outcomes are `unknown`
            const auto now = steady::now();
            first = submitted.empty(); // else the thread is awake, or about to be
            for (auto& i : items) {
                i.since = now;
                submitted.push_back(std::move(i));
            }
        }
        if (first)
            wake();
        while (batch->unsettled_count.load(std::memory_order_acquire) > 0)
            co_await batch->done.wait_for(std::chrono::hours(1));
    }

    // The publisher's thread --------------------------------------------------------------------------

    std::deque<outgoing_message> waiting;
    confirm_window<outgoing_message> outstanding{max_outstanding};
    // A confirm timed out: send one message at a time until the broker confirms again.
    bool sends_singly = false;
    bool socket_full = false;
    std::string refusal; // why the broker closed the channel; names the forbidden routing key
    // By routing key. Until then the key is refused locally, because each attempt would close the channel
    // again.
    std::map<std::string, steady::time_point> refused_until;
    std::deque<outgoing_message> recently_confirmed; // kept for resending; no caller waits for them
    steady::time_point next_check{};

    metrics::counter& confirmed = outcome_counter("confirmed");
    metrics::counter& refused = outcome_counter("refused");
    metrics::counter& unknown = outcome_counter("unknown");
    metrics::histogram& confirm_seconds = metrics::get_histogram(
        "coursegate_amqp_confirm_seconds", "Time from publishing a message to its confirmation by RabbitMQ");

    static metrics::counter& outcome_counter(const char* outcome)
    {
        return metrics::get_counter(
            "coursegate_amqp_published_total", "Messages published, by outcome", {{"outcome", outcome}});
    }

    void report_delivery_outcome(outgoing_message& outgoing, events::delivery outcome)
    {
        switch (outcome) {
        case events::delivery::confirmed:
            confirmed.increment();
            break;
        case events::delivery::refused:
            refused.increment();
            break;
        case events::delivery::unknown:
            unknown.increment();
            break;
        }
        if (!outgoing.owner)
            return; // a resent event has no caller
        outgoing.owner->outcomes[outgoing.index] = outcome;
        if (outgoing.owner->unsettled_count.fetch_sub(1, std::memory_order_acq_rel) == 1)
            outgoing.owner->done.set();
    }

    void retain_for_resend(outgoing_message& outgoing)
    {
        if (!outgoing.owner || outgoing.exchange != exchange || outgoing.props.type == probe_type)
            return;
        outgoing.owner.reset();
        outgoing.since = steady::now();
        recently_confirmed.push_back(std::move(outgoing));
        if (recently_confirmed.size() > max_retained_events)
            recently_confirmed.pop_front();
    }

    void resend_missed_events(connection& broker)
    {
        const auto now = steady::now();
        while (!recently_confirmed.empty() && recently_confirmed.front().since < now - sent_retention)
            recently_confirmed.pop_front();
        if (recently_confirmed.empty() || now < next_check)
            return;
        next_check = now + missed_check_interval;
        if (broker.ready_message_count(missed_marker_queue(configuration().prefix)).value_or(0) == 0)
            return;
        next_check = now + missed_marker_ttl;
        log::warning("a queue missed events, republishing recent events",
            {{"events", static_cast<std::int64_t>(recently_confirmed.size())}});
        for (auto& i : recently_confirmed)
            i.since = now;
        std::move(recently_confirmed.begin(), recently_confirmed.end(), std::back_inserter(waiting));
        recently_confirmed.clear();
    }

    void take_submitted()
    {
        std::vector<outgoing_message> taken;
        {
            const std::lock_guard lock(mutex);
            taken.swap(submitted);
        }
        std::move(taken.begin(), taken.end(), std::back_inserter(waiting));
    }

    // Gives up on messages that stayed unsent for a whole confirm deadline, so that their callers stop
    // waiting.
    void expire_waiting()
    {
        const auto limit = steady::now() - configuration().confirm_deadline;
        while (!waiting.empty() && waiting.front().since <= limit) {
            report_delivery_outcome(waiting.front(), events::delivery::unknown);
            waiting.pop_front();
        }
    }

    void serve(connection& broker) override
    {
        // Publishing to a missing exchange closes the channel, and the messages would be retried endlessly.
        for (const auto& name : writable_exchanges(configuration(), expected_topology))
            if (!broker.has_exchange(name))
                throw connection_lost(
                    "exchange " + name +
                    " does not exist in RabbitMQ: run coursegate-ctl migrate to declare it");
        broker.confirm_select();
        mark_ready();
        steady::time_point give_up = steady::time_point::max();
        for (;;) {
            take_submitted();
            if (stopping()) {
                if (waiting.empty() && outstanding.empty())
                    return;
                const auto now = steady::now();
                give_up = std::min(give_up, now + configuration().confirm_deadline);
                if (now >= give_up)
                    return;
            }
            else
                resend_missed_events(broker);
            publish_waiting(broker);
            try {
                broker.read_pending_frames(*this);
            }
            catch (const refused_by_broker& e) {
                refusal = e.what();
                throw;
            }
            expire_waiting();
            check_confirm_deadline();
            const bool all_done = stopping() && waiting.empty() && outstanding.empty();
            if (!may_send() && !all_done)
                wait_for_work(
                    broker.fd(), socket_full && !waiting.empty(), wake_source(), poll_timeout(broker));
        }
    }

    bool may_send() const
    {
        if (waiting.empty() || outstanding.full() || socket_full)
            return false;
        return !blocked && (!sends_singly || outstanding.empty());
    }

    bool blocked = false;

    void publish_waiting(connection& broker)
    {
        socket_full = false;
        if (!may_send())
            return;
        const bool many = waiting.size() > 1;
        if (many)
            broker.cork(true);
        while (may_send()) {
            if (!broker.writable()) {
                socket_full = true;
                break;
            }
            // Add the message to the window before publishing: if the library throws half-way, the message's
            // outcome is `unknown`, like that of the other outstanding messages.
            auto next = std::move(waiting.front());
            waiting.pop_front();
            if (const auto no = refused_until.find(next.routing_key);
                no != refused_until.end() && steady::now() < no->second)
            {
                report_delivery_outcome(next, events::delivery::refused);
                continue;
            }
            next.since = steady::now();
            next.props.user_id = broker.user();
            outstanding.push(std::move(next));
            const auto& sent = outstanding.newest();
            broker.publish(sent.exchange, sent.routing_key, sent.props, sent.body);
        }
        if (many)
            broker.cork(false);
    }

    // Under a memory alarm RabbitMQ may or may not read messages from the socket, but it confirms nothing.
    void check_confirm_deadline()
    {
        if (outstanding.empty() ||
            steady::now() - outstanding.oldest().since < configuration().confirm_deadline)
            return;
        sends_singly = true;
        throw connection_lost("timed out waiting for RabbitMQ to confirm a message");
    }

    std::chrono::milliseconds poll_timeout(const connection& broker) const
    {
        auto until = steady::now() + broker.heartbeat() / 2;
        if (!recently_confirmed.empty() && !stopping())
            until = std::min(until, next_check);
        if (!outstanding.empty())
            until = std::min(until, outstanding.oldest().since + configuration().confirm_deadline);
        if (!waiting.empty())
            until = std::min(until, waiting.front().since + configuration().confirm_deadline);
        return std::max(std::chrono::ceil<std::chrono::milliseconds>(until - steady::now()),
            std::chrono::milliseconds(1));
    }

    void on_confirm(std::uint64_t tag, bool multiple, bool accepted) override
    {
        sends_singly = false;
        reset_backoff();
        {
            const std::lock_guard lock(mutex);
            last_confirm = base::now();
        }
        const auto now = steady::now();
        outstanding.settle(tag, multiple, [&](outgoing_message& outgoing) {
            confirm_seconds.observe(now - outgoing.since);
            const bool is_present = accepted && !outgoing.returned;
            report_delivery_outcome(
                outgoing, is_present ? events::delivery::confirmed : events::delivery::refused);
            if (is_present)
                retain_for_resend(outgoing);
        });
    }

    // A returned message carries no tag, but arrives before its confirm.
    void on_return(message returned) override
    {
        auto* const i = outstanding.find([&](const outgoing_message& candidate) {
            return !candidate.returned && candidate.props.message_id == returned.props.message_id &&
                   candidate.routing_key == returned.routing_key && candidate.exchange == returned.exchange;
        });
        if (i != nullptr)
            i->returned = true;
        if (returned.props.type == probe_type)
            return; // the consumer reports the lost binding
        log::warning("RabbitMQ has no queue for a message",
            {{"event_id", returned.props.message_id}, {"exchange", returned.exchange},
                {"routing_key", returned.routing_key}});
    }

    void on_blocked(bool now_blocked, const std::string& reason) override
    {
        blocked = now_blocked;
        set_blocked(now_blocked, reason);
    }

    void on_disconnected(bool at_the_end) override
    {
        blocked = false;
        socket_full = false;
        // If the broker forbids one routing key, refuse only that key and keep publishing the others.
        outstanding.clear([this](outgoing_message& outgoing) {
            const bool is_refused = refusal.find("'" + outgoing.routing_key + "'") != refusal.npos;
            if (is_refused)
                refused_until[outgoing.routing_key] = steady::now() + refused_for;
            report_delivery_outcome(
                outgoing, is_refused ? events::delivery::refused : events::delivery::unknown);
        });
        refusal.clear();
        if (at_the_end || stopping()) {
            const std::lock_guard lock(mutex);
            closed = true;
        }
        take_submitted();
        expire_waiting();
        if (!at_the_end && !stopping())
            return;
        for (auto& i : waiting)
            report_delivery_outcome(i, events::delivery::unknown);
        waiting.clear();
    }
};

publisher::publisher(async::executor ex, settings options, topology topology)
    : impl_(std::make_shared<impl>(std::move(ex), std::move(options), std::move(topology)))
{}

publisher::~publisher()
{
    impl_->join();
}

async::task<void> publisher::start()
{
    const auto self = impl_;
    {
        const std::lock_guard lock(self->mutex);
        self->closed = false;
    }
    co_await self->start_thread();
}

async::task<void> publisher::stop()
{
    const auto self = impl_;
    co_await self->stop_thread();
}

async::health publisher::check() const
{
    const auto now = impl_->current_status();
    async::health out;
    {
        const std::lock_guard lock(impl_->mutex);
        out.last_work = impl_->last_confirm;
    }
    out.ok = now.connected && !now.blocked;
    if (!now.connected)
        out.detail = now.reason.empty() ? "not connected to RabbitMQ" : "not connected: " + now.reason;
    else if (now.blocked)
        out.detail = "publishing blocked by RabbitMQ: " + now.reason;
    return out;
}

async::task<std::vector<events::delivery>> publisher::publish(std::vector<events::outgoing> messages)
{
    const auto self = impl_;
    const auto here = co_await async::this_executor();
    const auto batch = std::make_shared<publish_batch>(here, messages.size());
    const auto timestamp =
        std::chrono::duration_cast<std::chrono::seconds>(base::now().time_since_epoch()).count();

    std::vector<outgoing_message> items(messages.size());
    for (std::size_t index = 0; index < messages.size(); ++index) {
        auto& from = messages[index];
        auto& to = items[index];
        to.owner = batch;
        to.index = index;
        to.exchange = self->exchange;
        to.routing_key = std::move(from.routing_key);
        to.props.headers[to.routing_key] = header_present;
        to.body = std::move(from.body);
        to.props.content_type = event_content_type;
        to.props.message_id = std::move(from.message_id);
        to.props.type = std::move(from.type);
        to.props.correlation_id = std::move(from.correlation_id);
        to.props.timestamp = timestamp;
        if (!from.traceparent.empty())
            to.props.headers["traceparent"] = std::move(from.traceparent);
    }
    if (!items.empty())
        co_await self->submit_and_wait(batch, std::move(items));
    co_return std::move(batch->outcomes);
}

async::task<events::delivery> publisher::publish_copy(copy outgoing)
{
    const auto self = impl_;
    const auto here = co_await async::this_executor();
    const auto batch = std::make_shared<publish_batch>(here, 1);

    std::vector<outgoing_message> items(1);
    auto& to = items.front();
    to.owner = batch;
    to.exchange = copies_exchange(self->configuration().prefix, outgoing.queue);
    to.routing_key = std::move(outgoing.queue);
    to.body = std::move(outgoing.body);
    to.props.content_type = std::move(outgoing.content_type);
    to.props.message_id = std::move(outgoing.message_id);
    to.props.type = std::move(outgoing.type);
    to.props.correlation_id = std::move(outgoing.correlation_id);
    to.props.timestamp =
        std::chrono::duration_cast<std::chrono::seconds>(base::now().time_since_epoch()).count();
    to.props.headers = std::move(outgoing.headers);
    co_await self->submit_and_wait(batch, std::move(items));
    co_return batch->outcomes.front();
}

} // namespace coursegate::amqp
