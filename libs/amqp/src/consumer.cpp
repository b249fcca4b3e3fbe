#include "coursegate/amqp/consumer.hpp"

#include "consumer_pause.hpp"
#include "consumer_thread.hpp"
#include "retry_copies.hpp"
#include "topology_names.hpp"

#include "coursegate/amqp/dead_letters.hpp"
#include "coursegate/async/task_group.hpp"
#include "coursegate/async/thread_pool.hpp"
#include "coursegate/base/trace.hpp"
#include "coursegate/base/uuid.hpp"
#include "coursegate/log/log.hpp"
#include "coursegate/metrics/metrics.hpp"

#include <boost/asio/error.hpp>
#include <boost/asio/post.hpp>
#include <boost/system/system_error.hpp>

#include <algorithm>
#include <functional>
#include <map>
#include <unordered_map>

namespace coursegate::amqp {

namespace asio = boost::asio;

namespace {

using steady = std::chrono::steady_clock;

constexpr std::chrono::seconds handler_stop_timeout{20};
// The probe interval until a probe reaches this instance: other instances may have consumed all earlier
// probes.
constexpr std::chrono::milliseconds initial_probe_interval{2'000};
constexpr std::chrono::milliseconds probe_retry_delay{200}; // after a failed round of probes

// The metrics of one handler. Each metric is looked up once and cached.
class handler_metrics
{
public:
    explicit handler_metrics(std::string name) : name_(std::move(name)) {}

    void record_outcome(const std::string& outcome, steady::duration elapsed)
    {
        auto& instruments = by_outcome_[outcome];
        if (instruments.total == nullptr) {
            const metrics::labels labels{{"handler", name_}, {"outcome", outcome}};
            instruments.total =
                &metrics::get_counter("coursegate_handler_total", "Messages handled, by outcome", labels);
            instruments.seconds = &metrics::get_histogram(
                "coursegate_handler_seconds", "Time in the handler, by outcome", labels);
        }
        instruments.total->increment();
        instruments.seconds->observe(elapsed);
    }

private:
    struct outcome_metrics
    {
        metrics::counter* total = nullptr;
        metrics::histogram* seconds = nullptr;
    };
    std::string name_;
    std::map<std::string, outcome_metrics> by_outcome_;
};

// How one run of a handler ended: a verdict, or an exception.
struct outcome
{
    std::optional<events::verdict> verdict{};
    std::string down{};       // the message of a base::dependency_down
    std::string failed{};     // any other exception
    bool interrupted = false; // cancelled because the consumer stops
};

} // namespace

// Everything here runs on the executor; the broker thread lives in the member `thread`.
struct consumer::impl final : std::enable_shared_from_this<consumer::impl>
{
    impl(async::executor ex, settings options, topology topology, const events::subscriptions& subs,
        publisher& copy_publisher, handled_callback after_handling, sender_check sender_checker)
        : executor(ex), subscriptions(subs), copies(copy_publisher), on_handled(std::move(after_handling)),
          check_sender(std::move(sender_checker)), waiting(ex), handlers(ex), background(ex), finished(ex),
          probe_now(ex), redrives({"redrives", /*threads=*/1, /*queue=*/16}),
          thread(
              ex, std::move(options), std::move(topology), subs.queues(),
              [this](std::vector<item_ptr> items) {
                  asio::post(executor, [self = shared_from_this(), items = std::move(items)] {
                      for (const auto& i : items)
                          self->begin_handling(i);
                  });
              },
              [this] { probe_now.set(); },
              [this] { asio::post(executor, [self = shared_from_this()] { self->waiting.wake(); }); })
    {}

    const async::executor executor;
    const events::subscriptions subscriptions;
    publisher& copies;
    const handled_callback on_handled;
    const sender_check check_sender;
    consumer_pause waiting;
    async::task_group handlers, background;
    async::signal finished;      // a handler ended
    async::signal probe_now;     // triggers a probe at once
    std::string unbound;         // a queue that has lost a binding; "" when none has
    async::thread_pool redrives; // each redrive opens its own connection
    bool stopping = false;
    bool started = false;
    std::unordered_map<std::string, handler_metrics> metrics_by_handler;
    metrics::gauge& in_flight =
        metrics::get_gauge("coursegate_handlers_in_flight", "Messages currently being handled");
    consumer_thread thread; // declared last, because it calls into the other members

    // True if this delivery is obsolete: the broker redelivers the message, or the consumer is about to
    // requeue it.
    bool is_obsolete(const item& delivery) const { return stopping || !thread.is_current(delivery); }

    void begin_handling(const item_ptr& delivery)
    {
        const bool begun = !stopping && handlers.spawn("message", [self = shared_from_this(), delivery] {
            return self->handle(delivery);
        });
        if (!begun)
            thread.settle(*delivery, /*requeue=*/true);
    }

    async::task<void> handle(item_ptr delivery)
    {
        struct in_flight_guard
        {
            explicit in_flight_guard(impl& owner) : self(owner) { self.in_flight.add(1); }
            ~in_flight_guard()
            {
                self.in_flight.add(-1);
                self.finished.set();
            }
            in_flight_guard(const in_flight_guard&) = delete;
            impl& self;
        };
        const in_flight_guard guard{*this};
        bool done = false;
        try {
            done = co_await process_message(delivery);
        }
        catch (const std::exception& error) {
            // Either stop() timed out and interrupted the handler, or this class has a bug. In both cases the
            // message is requeued below.
            if (!stopping)
                log::error("could not acknowledge or reject message",
                    {{"event_id", delivery->content.props.message_id}, {"error", error.what()}});
        }
        thread.settle(*delivery, !done);
    }

    // Returns true to ack the message, false to requeue it.
    async::task<bool> process_message(item_ptr delivery)
    {
        const auto& from = *delivery->from;
        const int attempt = attempt_of(delivery->content.props);
        if (is_redrive_request(*delivery))
            co_return co_await redrive(delivery);

        auto parsed = events::parse_envelope(delivery->content.body);
        if (!parsed.has_value())
            co_return co_await dead_letter_message(
                delivery, "", attempt, parsed.error().detail, logger_for(*delivery, attempt));
        if (const auto reason = check_authenticity(delivery->content, *parsed); !reason.empty()) {
            metrics::get_counter("coursegate_forged_messages_total",
                "Messages from an unauthorized publisher", {{"queue", from.full}})
                .increment();
            co_return co_await dead_letter_message(
                delivery, "", attempt, reason, logger_for(*delivery, attempt));
        }

        events::message_context context = context_of(*delivery, std::move(*parsed), attempt);
        const auto* const entry =
            subscriptions.find(from.spec.name, context.envelope.type, context.envelope.version);
        if (entry == nullptr)
            co_return co_await dead_letter_message(
                delivery, "", attempt, "no handler for " + context.envelope.routing_key(), context.log);
        context.handler = entry->handler_name;
        context.log = context.log.with({{"handler", context.handler}});

        auto& measured =
            metrics_by_handler.try_emplace(entry->handler_name, entry->handler_name).first->second;
        const bool is_noted =
            !from.spec.uses_inbox || delivery->content.props.headers.contains(header::redriven);
        // A message that need not wait for a pause is handled even during shutdown.
        const std::function<bool()> over = [this, &delivery] {
            return (stopping && waiting.is_active()) || !thread.is_current(*delivery);
        };
        for (;;) {
            const auto resumed = co_await waiting.wait_until_resumed(over);
            if (resumed == consumer_pause::wait_result::obsolete)
                co_return false;

            const auto began = steady::now();
            const outcome result = co_await run_handler(*entry, context, is_noted);
            const auto elapsed = steady::now() - began;

            if (resumed == consumer_pause::wait_result::trial)
                report_trial(result.down);
            if (result.interrupted)
                co_return false;
            if (!result.down.empty()) {
                measured.record_outcome("paused", elapsed);
                waiting.begin(result.down);
                continue; // retries this message when the dependency is back; does not count as an attempt
            }
            if (!result.verdict) {
                measured.record_outcome("error", elapsed);
                context.log.error("message handler failed", {{"error", result.failed}});
                co_return co_await schedule_retry(delivery, context.handler, attempt,
                    retry_delay_after(attempt), result.failed, context.log);
            }
            switch (result.verdict->what()) {
            case events::verdict::kind::ack:
                measured.record_outcome("ack", elapsed);
                context.log.debug("handled");
                co_return true;
            case events::verdict::kind::retry:
                measured.record_outcome("retry", elapsed);
                co_return co_await schedule_retry(delivery, context.handler, attempt, result.verdict->delay(),
                    result.verdict->reason(), context.log);
            case events::verdict::kind::dead_letter:
                measured.record_outcome("dead_letter", elapsed);
                co_return co_await dead_letter_message(
                    delivery, context.handler, attempt, result.verdict->reason(), context.log);
            case events::verdict::kind::postpone:
                measured.record_outcome("postpone", elapsed);
                context.log.debug("postponed", {{"reason", result.verdict->reason()}});
                co_await delay_message(delivery, result.verdict->delay());
                break;
            }
        }
    }

    // Compares what the event claims with what the broker has verified. Returns "" if they agree.
    std::string check_authenticity(const message& received, const events::envelope& envelope) const
    {
        if (const auto key = original_routing_key(received); !key.empty() && key != envelope.routing_key())
            return "event type is " + envelope.routing_key() + ", but routing key is " + key;
        const auto login = original_publisher(received);
        return login && check_sender ? check_sender(*login, envelope.source) : std::string();
    }

    static bool is_redrive_request(const item& delivery)
    {
        return delivery.content.props.type == redrive_type &&
               delivery.content.routing_key == redrive_key(delivery.from->spec.name);
    }

    // After a crash in the middle, the request is redelivered and redrives the remaining dead letters.
    async::task<bool> redrive(item_ptr delivery)
    {
        const auto work = [options = thread.configuration(), queue = delivery->from->spec.name,
                              ids = redrive_request_ids(delivery->content)] {
            return dead_letters(options).redrive(queue, ids);
        };
        std::string error;
        bool is_done = true, has_no_thread = false;
        try {
            const auto moved = co_await redrives.run(work);
            log::info("dead letters requeued", {{"queue", delivery->from->full}, {"messages", moved}});
        }
        catch (const base::dependency_down& e) { // e.g. another reader holds the queue: requeue the request
            error = e.what();
            is_done = false;
        }
        catch (const async::busy&) { // too many redrives at once
            has_no_thread = true;
        }
        catch (const std::exception& failure) {
            error = failure.what();
        }
        if (has_no_thread) {
            co_await delay_message(delivery, std::chrono::seconds(1));
            if (is_obsolete(*delivery))
                co_return false;
            co_return co_await redrive(delivery);
        }
        if (!error.empty())
            log::error("could not requeue dead letters", {{"queue", delivery->from->full}, {"error", error}});
        co_return is_done;
    }

    // Reports the result of the trial run during a pause. No probe was sent or received during the pause, so
    // success resets the silence timers and triggers a probe.
    void report_trial(const std::string& down)
    {
        waiting.report_trial(down.empty(), down);
        if (!down.empty())
            return;
        for (const auto& s : thread.consumed_queues())
            s->record_activity();
        probe_now.set();
    }

    static events::message_context context_of(const item& delivery, events::envelope envelope, int attempt)
    {
        events::message_context out;
        const auto& props = delivery.content.props;
        if (const auto at = props.headers.find(header::traceparent);
            envelope.traceparent.empty() && at != props.headers.end())
            envelope.traceparent = at->second;
        if (envelope.correlation_id.empty())
            envelope.correlation_id = props.correlation_id;
        out.envelope = std::move(envelope);
        out.queue = delivery.from->spec.name;
        out.attempt = attempt;
        out.sender = original_publisher(delivery.content);
        out.redelivered = delivery.content.redelivered;
        out.log = log::logger{}.with(
            {{"event_id", out.envelope.id}, {"type", out.envelope.type}, {"attempt", attempt}});
        if (const auto trace_id = base::trace_id_of(out.envelope.traceparent); !trace_id.empty())
            out.log = out.log.with({{"trace_id", trace_id}});
        return out;
    }

    // A logger for a message that is not a valid event.
    static log::logger logger_for(const item& delivery, int attempt)
    {
        const auto& props = delivery.content.props;
        return log::logger{}.with(
            {{"event_id", props.message_id}, {"type", props.type}, {"attempt", attempt}});
    }

    // The exception boundary of every handler.
    async::task<outcome> run_handler(
        const events::subscriptions::entry& entry, events::message_context& context, bool is_noted)
    {
        outcome result;
        try {
            auto verdict = co_await entry.handler(context);
            if (is_noted && on_handled && verdict.what() == events::verdict::kind::ack)
                co_await on_handled(context.queue, context.message_id());
            result.verdict = std::move(verdict); // set last: if `on_handled` throws, the message is retried
        }
        catch (const base::dependency_down& e) {
            result.down = *e.what() == '\0' ? "a dependency is down" : e.what();
        }
        catch (const boost::system::system_error& e) {
            result.interrupted = stopping && e.code() == asio::error::operation_aborted;
            result.failed = e.what();
        }
        catch (const std::exception& error) {
            result.failed = error.what();
        }
        catch (...) {
            result.failed = "unknown exception type";
        }
        co_return result;
    }

    async::task<void> delay_message(item_ptr delivery, std::chrono::milliseconds delay)
    {
        // A handler that asks for a zero delay must not cause a busy loop.
        const auto until = steady::now() + std::max(delay, std::chrono::milliseconds(100));
        for (auto now = steady::now(); now < until && !is_obsolete(*delivery); now = steady::now())
            co_await waiting.interruptible_sleep(until - now);
    }

    async::task<bool> schedule_retry(item_ptr delivery, std::string handler, int attempt,
        std::chrono::milliseconds delay, std::string reason, log::logger log)
    {
        if (attempt >= delivery->from->spec.max_attempts)
            co_return co_await publish_dead_letter(delivery, handler, attempt, reason,
                "retry limit reached (" + std::to_string(attempt) + "): " + reason, log);
        log.warning("message will be retried", {{"in_ms", delay.count()}, {"reason", reason}});
        failure cause;
        cause.handler = handler;
        cause.error = reason;
        cause.at = base::now();
        auto c = retry_copy(delivery->content, delivery->from->full, delay, attempt, cause);
        co_return co_await publish_copy(delivery, std::move(c));
    }

    async::task<bool> dead_letter_message(
        item_ptr delivery, std::string handler, int attempt, std::string reason, log::logger log)
    {
        return publish_dead_letter(
            std::move(delivery), std::move(handler), attempt, reason, reason, std::move(log));
    }

    async::task<bool> publish_dead_letter(item_ptr delivery, std::string handler, int attempt,
        std::string error, std::string reason, log::logger log)
    {
        const auto& full = delivery->from->full;
        log.error("message dead-lettered", {{"queue", full}, {"reason", reason}});
        metrics::get_counter(
            "coursegate_dead_letters_total", "Messages moved to a dead-letter queue", {{"queue", full}})
            .increment();
        failure cause;
        cause.handler = handler;
        cause.error = error;
        cause.at = base::now();
        auto c = dead_letter_copy(delivery->content, full, reason, attempt, cause);
        co_return co_await publish_copy(delivery, std::move(c));
    }

    // The original is acked only after the copy's confirm. After a crash between the two both messages exist,
    // and the inbox drops the duplicate. Without a confirm the original stays unacked and the copy is resent
    // until the consumer stops.
    async::task<bool> publish_copy(item_ptr delivery, copy outgoing)
    {
        base::backoff backoff;
        for (;;) {
            const auto outcome = co_await copies.publish_copy(outgoing);
            if (outcome == events::delivery::confirmed)
                co_return true;
            if (is_obsolete(*delivery))
                co_return false;
            log::warning("RabbitMQ rejected a republished message, retrying",
                {{"event_id", outgoing.message_id}, {"queue", outgoing.queue},
                    {"outcome", outcome == events::delivery::refused ? "refused" : "unknown"}});
            co_await waiting.interruptible_sleep(backoff.next());
        }
    }

    async::task<void> run_probe_loop()
    {
        const std::chrono::milliseconds interval = thread.configuration().probe_interval;
        auto next = interval;
        for (;;) {
            co_await probe_now.wait_for(next);
            next = interval;
            if (waiting.is_active())
                continue; // report_trial() sets probe_now when the pause ends
            // After an outage the consumer and the publisher reconnect in any order: retry soon instead of
            // waiting a whole interval.
            bool through = thread.current_status().connected && copies.check().ok;
            if (through)
                through = co_await send_probes();
            if (!through)
                next = probe_retry_delay;
            else if (!std::ranges::all_of(
                         thread.consumed_queues(), [](const auto& s) { return s->is_verified(); }))
                next = std::min(interval, initial_probe_interval);
        }
    }

    // Sends one probe through each binding of each queue. Returns true if all probes reached their queues.
    async::task<bool> send_probes()
    {
        std::vector<events::outgoing> all;
        for (const auto& s : thread.consumed_queues())
            for (const auto* const binding : queue_binding_ids)
                all.push_back(make_probe(probe_key(s->spec.name, binding)));
        const auto outcomes = co_await copies.publish(std::move(all));
        const auto lost = std::find(outcomes.begin(), outcomes.end(), events::delivery::refused);
        const auto at = static_cast<std::size_t>(lost - outcomes.begin()) / queue_binding_ids.size();
        report_unbound(lost == outcomes.end() ? std::string() : thread.consumed_queues()[at]->full);
        co_return std::all_of(outcomes.begin(), outcomes.end(),
            [](events::delivery d) { return d == events::delivery::confirmed; });
    }

    static events::outgoing make_probe(std::string routing_key)
    {
        events::envelope envelope;
        envelope.id = base::new_uuid();
        envelope.source = "/amqp";
        envelope.type = probe_type;
        envelope.time = base::now();
        events::outgoing out;
        out.message_id = base::to_string(envelope.id);
        out.type = probe_type;
        out.routing_key = std::move(routing_key);
        out.body = envelope.serialize();
        return out;
    }

    void report_unbound(std::string queue)
    {
        if (queue == unbound)
            return;
        unbound = std::move(queue);
        if (unbound.empty())
            log::info("all RabbitMQ queue bindings restored");
        else
            log::warning("RabbitMQ queue binding is missing", {{"queue", unbound}});
    }

    async::task<void> start()
    {
        co_await thread.start_thread();
        started = true;
        background.spawn("probe", [self = shared_from_this()] { return self->run_probe_loop(); });
    }

    async::task<void> stop()
    {
        if (!std::exchange(started, false))
            co_return;
        co_await background.close();
        co_await thread.cancel_consumers();

        // Waiting messages are requeued at once; running handlers get up to handler_stop_timeout to finish.
        stopping = true;
        waiting.wake();
        const auto deadline = steady::now() + handler_stop_timeout;
        for (auto now = steady::now(); handlers.running() > 0 && now < deadline; now = steady::now())
            co_await finished.wait_for(std::chrono::duration_cast<std::chrono::microseconds>(deadline - now));
        if (handlers.running() > 0)
            log::warning("handlers timed out, cancelling them", {{"handlers", handlers.running()}});
        co_await handlers.close();
        co_await redrives.stop();
        co_await thread.stop_thread(); // sends the last settlements
    }

    async::health check() const
    {
        const auto now = thread.current_status();
        async::health out;
        out.last_work = thread.last_work();
        if (!now.connected)
            out.detail = now.reason.empty() ? "not connected to RabbitMQ" : "not connected: " + now.reason;
        else if (now.blocked)
            out.detail = "connection blocked by RabbitMQ: " + now.reason;
        else if (const auto missing = thread.missing_resource(); !missing.empty())
            out.detail =
                missing + " does not exist in RabbitMQ (run coursegate-ctl keep-queues to restore it)";
        else if (!unbound.empty())
            out.detail = "queue " + unbound +
                         " is missing a binding in RabbitMQ (run coursegate-ctl keep-queues to restore it)";
        else if (waiting.is_active())
            out.detail = "consumer paused: " + waiting.reason();
        else
            for (const auto& source : thread.consumed_queues())
                if (!source->is_verified())
                    out.detail = "no messages received from queue " + source->full + " yet, not even a probe";
                else if (source->idle_time() > 3 * thread.configuration().probe_interval)
                    out.detail =
                        "messages stopped arriving from queue " + source->full + ", including probes";
        out.ok = out.detail.empty();
        return out;
    }
};

consumer::consumer(async::executor ex, settings options, topology topology, const events::subscriptions& subs,
    publisher& copies, handled_callback note, sender_check check_sender)
    : impl_(std::make_shared<impl>(std::move(ex), std::move(options), std::move(topology), subs, copies,
          std::move(note), std::move(check_sender)))
{}

consumer::~consumer()
{
    impl_->thread.join();
}

async::task<void> consumer::start()
{
    const auto self = impl_;
    co_await self->start();
}

async::task<void> consumer::stop()
{
    const auto self = impl_;
    co_await self->stop();
}

async::health consumer::check() const
{
    return impl_->check();
}

std::chrono::steady_clock::time_point consumer::last_guard_probe() const
{
    return impl_->thread.last_guard_probe();
}

} // namespace coursegate::amqp
