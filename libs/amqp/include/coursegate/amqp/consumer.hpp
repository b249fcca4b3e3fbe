// Consumes the queues that `subscriptions` names. One thread owns one connection and one channel; it never
// runs a handler: it posts deliveries to the daemon's executor, and verdicts come back through a queue.
//
// Error handling for all handlers lives here. The consumer parses the envelope. An unknown type or a payload
// that does not parse → dead letter. An exception → retry until the attempts run out (our own header
// x-attempts). base::dependency_down → does not count as an attempt: consuming pauses with backoff, and the
// message stays unacked until its handler can run again. Dead letters and retries are *published* as copies
// with reason, handler, attempts, first and last error and x-origin-user; the original is acked only after
// the copy's confirm. After a crash in between both messages exist, and the inbox drops the duplicate. An
// event that arrived under another event's routing key is a dead letter, however often it is redriven.
#pragma once

#include "coursegate/amqp/publisher.hpp"
#include "coursegate/amqp/settings.hpp"
#include "coursegate/amqp/topology.hpp"
#include "coursegate/async/component.hpp"
#include "coursegate/events/subscriptions.hpp"

#include <functional>
#include <memory>
#include <string>

namespace coursegate::amqp {

// Called after a message has been handled and before it is acked. For a queue with `uses_inbox`, called
// only for redriven dead letters. An exception from this callback counts as the handler's, and the retry runs
// both the handler and the callback again.
using handled_callback = std::function<async::task<void>(std::string queue, std::string message_id)>;

// Returns why `login` can't have published an event of this `source`, or "" if it can. With a reason the event is a dead letter.
using sender_check = std::function<std::string(const std::string& login, const std::string& source)>;

class consumer final : public async::component
{
public:
    // `copies` carries retries, dead letters and probes; it must outlive the consumer. Throws
    // std::logic_error when a subscribed queue is not in the topology or has no dead-letter route.
    consumer(async::executor ex, settings options, topology topology, const events::subscriptions& subs,
        publisher& copies, handled_callback note = {}, sender_check check_sender = {});
    ~consumer() override;

    std::string_view name() const override { return "rabbitmq-consumer"; }

    // Waits for the first connection, starts consuming and sends the first probe. Throws dependency_down
    // after one connect_timeout per address plus one more (10 s for one address).
    async::task<void> start() override;

    // Cancels consuming (no new messages), waits for running handlers (at most 20 s), settles their verdicts
    // and requeues the remaining messages.
    async::task<void> stop() override;

    // Not ok: not connected, blocked, an exchange or a queue is missing, paused for a dependency, or no probe
    // and no message came through a queue for 3 × probe_interval. last_work is the last completed message or
    // probe.
    async::health check() const override;

    // When a probe of a topology_guard last arrived. This is the only sign that keep-queues works.
    std::chrono::steady_clock::time_point last_guard_probe() const;

private:
    struct impl;
    std::shared_ptr<impl> impl_;
};

} // namespace coursegate::amqp
