// Never await inside CHECK or REQUIRE: Catch evaluates the expression three times then.
//
// What the broker tests share: a loop, a private set of queues, and a publisher and consumer that are always
// stopped.
#pragma once

#include "coursegate/amqp/consumer.hpp"
#include "coursegate/amqp/dead_letters.hpp"
#include "coursegate/amqp/publisher.hpp"
#include "coursegate/events/lesson_passed.hpp"
#include "coursegate/testkit/broker.hpp"
#include "coursegate/testkit/run.hpp"
#include "coursegate/testkit/tcp_proxy.hpp"

#include <catch2/catch.hpp>

#include <chrono>
#include <functional>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

namespace coursegate::amqp {

using namespace std::chrono_literals;
using events::verdict;

inline settings via_proxy(const testkit::tcp_proxy& proxy, settings options)
{
    options.addresses[0].host = "127.0.0.1";
    options.addresses[0].port = proxy.port();
    return options;
}

inline queue test_queue(const std::string& name, int prefetch = 20, int max_attempts = 3)
{
    queue work;
    work.name = name;
    work.bindings = {"lesson_passed.v1"};
    work.prefetch = prefetch;
    work.max_attempts = max_attempts;
    return work;
}

inline topology one_queue(int prefetch = 20, int max_attempts = 3)
{
    topology t;
    t.queues.push_back(test_queue("work", prefetch, max_attempts));
    return t;
}

inline events::lesson_passed lesson_passed_event(std::int64_t lesson)
{
    events::lesson_passed event;
    event.course_id = 247'644;
    event.stepik_user_id = 900'000'101;
    event.lesson_id = lesson;
    event.latest_passed_at = base::now();
    event.seen_at = event.latest_passed_at;
    return event;
}

inline events::outgoing message_of(const events::envelope& envelope)
{
    events::outgoing out;
    out.message_id = base::to_string(envelope.id);
    out.type = envelope.type;
    out.routing_key = envelope.routing_key();
    out.correlation_id = envelope.correlation_id;
    out.traceparent = envelope.traceparent;
    out.body = envelope.serialize();
    return out;
}

inline std::vector<events::outgoing> make_messages(std::int64_t first, std::int64_t count)
{
    std::vector<events::outgoing> out;
    for (std::int64_t lesson = first; lesson < first + count; ++lesson)
        out.push_back(message_of(events::wrap("test", lesson_passed_event(lesson))));
    return out;
}

using handler_function =
    std::function<async::task<verdict>(const events::lesson_passed&, events::message_context&)>;

class fixture
{
public:
    explicit fixture(topology declared = one_queue())
        : declared_topology(declared), broker(declared), settings(broker.settings())
    {}

    boost::asio::io_context loop;
    topology declared_topology;
    testkit::broker broker;
    amqp::settings settings; // what publisher and consumer get; a test may change it before run()
    events::subscriptions subscriptions;
    sender_check check_sender;
    std::unique_ptr<amqp::publisher> publisher;
    std::unique_ptr<amqp::consumer> consumer;

    std::string name(const std::string& queue = "work") const { return broker.prefix() + "." + queue; }
    std::string dead_queue_name(const std::string& queue = "work") const { return name(queue) + ".dead"; }

    void set_handler(handler_function handler, const std::string& queue = "work")
    {
        subscriptions.on<events::lesson_passed>(queue, "test.on_lesson_passed", std::move(handler));
    }

    // Starts the publisher (and the consumer, when something was subscribed), runs the body, stops both.
    void run(testkit::scenario body, std::chrono::milliseconds limit = 60s)
    {
        auto all = [this, &body]() -> async::task<void> {
            publisher = std::make_unique<amqp::publisher>(loop.get_executor(), settings, declared_topology);
            co_await publisher->start();
            if (!subscriptions.queues().empty()) {
                consumer = std::make_unique<amqp::consumer>(loop.get_executor(), settings, declared_topology,
                    subscriptions, *publisher, handled_callback{}, check_sender);
                co_await consumer->start();
            }
            std::exception_ptr failure;
            try {
                co_await body();
            }
            catch (...) {
                failure = std::current_exception();
            }
            if (consumer)
                co_await consumer->stop();
            co_await publisher->stop();
            if (failure)
                std::rethrow_exception(failure);
        };
        testkit::run(loop, all, limit);
    }

    // Renewed every few seconds: it sends no heartbeats between its calls, and the broker ends a connection
    // that is silent for two of them.
    inspector& inspect()
    {
        const auto now = std::chrono::steady_clock::now();
        if (!inspector_ || now - inspector_since_ > 5s) {
            inspector_.emplace(broker.settings());
            inspector_since_ = now;
        }
        return *inspector_;
    }

    // RabbitMQ reports 0 for a queue that is too busy to respond, so poll until the expected messages appear.
    std::uint64_t depth(const std::string& full_queue)
    {
        return inspect().queue_depth(full_queue).value_or(0);
    }

    // Different events that wait in the queue: a publisher may send one twice. A probe that was on its way when the
    // consumer stopped stays there and does not count.
    std::size_t count_waiting(const std::string& queue = "work")
    {
        std::set<std::string> ids;
        for (const auto& m : inspect().peek(name(queue), 1'000))
            if (m.type != "probe")
                ids.insert(m.message_id);
        return ids.size();
    }

    // Publishes and expects every confirm.
    async::task<void> publish(std::vector<events::outgoing> all)
    {
        const auto count = all.size();
        const auto outcomes = co_await publisher->publish(std::move(all));
        REQUIRE(outcomes == std::vector<events::delivery>(count, events::delivery::confirmed));
    }

private:
    std::optional<inspector> inspector_;
    std::chrono::steady_clock::time_point inspector_since_;
};

} // namespace coursegate::amqp
