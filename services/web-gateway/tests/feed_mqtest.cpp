#include "handlers/event_log/on_event.hpp"
#include "handlers/operations/dead_letters.hpp"

#include "coursegate/amqp/consumer.hpp"
#include "coursegate/amqp/publisher.hpp"
#include "coursegate/events/lesson_passed.hpp"
#include "coursegate/slices/slices.hpp"
#include "coursegate/testkit/broker.hpp"
#include "coursegate/testkit/database.hpp"
#include "coursegate/testkit/run.hpp"

#include <boost/asio/io_context.hpp>
#include <catch2/catch.hpp>

#include <algorithm>
#include <set>

using namespace coursegate;
using namespace coursegate::web_gateway;
using namespace std::chrono_literals;

namespace {

events::outgoing to_outgoing(const events::envelope& envelope)
{
    events::outgoing out;
    out.message_id = base::to_string(envelope.id);
    out.type = envelope.type;
    out.routing_key = envelope.routing_key();
    out.correlation_id = envelope.correlation_id;
    out.body = envelope.serialize();
    return out;
}

events::envelope lesson_passed_event(std::int64_t lesson)
{
    events::lesson_passed passed;
    passed.course_id = 5;
    passed.stepik_user_id = 900;
    passed.lesson_id = lesson;
    passed.latest_passed_at = passed.seen_at = base::now();
    return events::wrap("stepik-sync", passed);
}

std::string numbered_uuid(int number)
{
    return "00000000-0000-0000-0000-00000000000" + std::to_string(number);
}

} // namespace

TEST_CASE("whatever is published ends in the event log once")
{
    const auto topology = slices::topology_of(slices::find("web-gateway"));
    testkit::database database;
    testkit::broker broker(topology);
    boost::asio::io_context loop;
    db::pool pool(loop.get_executor(), database.settings_as("web-gateway"));
    amqp::publisher publisher(loop.get_executor(), broker.settings(), topology);
    on_event handler(loop.get_executor(), pool);
    events::subscriptions subscriptions;
    subscriptions.on_any("web-gateway.event-log", "web_gateway.on_event",
        [&](events::message_context& context) { return handler.handle(context); });
    amqp::consumer consumer(loop.get_executor(), broker.settings(), topology, subscriptions, publisher);

    const auto recorded = [&] { return database.query_number("select count(*) from accounts.event_log"); };
    auto run = [&]() -> async::task<void> {
        co_await pool.start();
        co_await publisher.start();
        co_await consumer.start();

        std::vector<events::outgoing> messages;
        for (int lesson = 1; lesson <= 300; ++lesson)
            messages.push_back(to_outgoing(lesson_passed_event(lesson)));
        const auto twice = messages.front();
        messages.push_back(twice);
        const auto sent = co_await publisher.publish(messages);
        CHECK(std::count(sent.begin(), sent.end(), events::delivery::confirmed) == 301);
        // An unknown event type.
        auto unknown = lesson_passed_event(1000);
        unknown.type = "lesson_applauded";
        amqp::copy odd;
        odd.queue = broker.settings().prefix + ".web-gateway.event-log";
        odd.message_id = base::to_string(unknown.id);
        odd.body = unknown.serialize();
        const auto taken = co_await publisher.publish_copy(odd);
        CHECK(taken == events::delivery::confirmed);
        const bool all = co_await testkit::eventually_async(20s, [&] { return recorded() == 301; });
        CHECK(all);

        co_await consumer.stop();
        co_await publisher.stop();
        co_await pool.stop();
    };
    testkit::run(loop, run, 60s);
    CHECK(recorded() == 301);
}

TEST_CASE("dead letters are searched by cause, time, course and student, and redriven on request")
{
    const auto topology = slices::topology_of(slices::find("web-gateway"));
    testkit::broker broker(topology);
    boost::asio::io_context loop;
    amqp::publisher publisher(loop.get_executor(), broker.settings(), topology);
    async::thread_pool threads({"test", 1, 4});
    dead_letters parked(broker.settings(), threads);
    CHECK(dead_letters::is_known_queue("web-gateway.event-log"));
    CHECK_FALSE(dead_letters::is_known_queue("web-gateway.event-log.dead"));
    std::vector<std::string> redriven_ids; // the last digit of each ID
    events::subscriptions subscriptions;
    subscriptions.on_any("web-gateway.event-log", "test.on_any",
        [&](events::message_context& context) -> async::task<events::verdict> {
            redriven_ids.push_back(context.message_id().substr(35));
            co_return events::verdict::ack();
        });
    amqp::consumer consumer(loop.get_executor(), broker.settings(), topology, subscriptions, publisher);
    const auto came_back = [&](std::size_t count) -> async::task<void> {
        const bool all =
            co_await testkit::eventually_async(20s, [&] { return redriven_ids.size() == count; });
        CHECK(all);
    };
    auto run = [&]() -> async::task<void> {
        co_await publisher.start();
        co_await consumer.start();
        const auto nothing = co_await parked.list();
        CHECK(nothing.empty());
        const auto add_dead_letter = [&](int number, const std::string& reason) -> async::task<void> {
            amqp::copy copy;
            copy.queue = broker.settings().prefix + ".web-gateway.event-log.dead";
            auto event = lesson_passed_event(number);
            event.id = base::parse_uuid(numbered_uuid(number)).value();
            copy.message_id = base::to_string(event.id);
            copy.type = "lesson_passed";
            copy.body = event.serialize();
            copy.headers = {{"x-reason", reason}, {"x-last-error", "it broke"},
                {"x-first-failed-at", "2026-01-02T03:04:0" + std::to_string(number) + ".000000Z"}};
            const auto sent = co_await publisher.publish_copy(copy);
            CHECK(sent == events::delivery::confirmed);
        };
        const std::string first_cause = "a lesson is missing";
        const std::string second_cause = "retry limit reached (8): it broke";
        for (const int number : {1, 2, 3, 4})
            co_await add_dead_letter(number, first_cause);
        for (const int number : {5, 6})
            co_await add_dead_letter(number, second_cause);
        // RabbitMQ reports 0 messages for a queue that is too busy to answer, so ask until it reports all six.
        auto queues = co_await parked.list();
        const auto until = std::chrono::steady_clock::now() + 30s;
        while ((queues.empty() || queues[0].second != 6) && std::chrono::steady_clock::now() < until)
            queues = co_await parked.list();
        REQUIRE(queues.size() == 1);
        CHECK(queues[0].first == "web-gateway.event-log");
        CHECK(queues[0].second == 6);
        const std::string queue = "web-gateway.event-log";
        // `expected`: the last digit of each message's ID.
        const auto find = [&](std::string expected, dead_letter_filter filter) -> async::task<void> {
            const auto found = co_await parked.search(queue, filter);
            std::string ids;
            for (const auto& m : found.messages)
                ids += m.message_id.substr(35);
            CHECK(ids == expected);
        };
        const dead_letter_filter all;
        dead_letter_filter criteria;
        co_await find("123456", criteria);
        criteria.cause = "it broke"; // a part of it
        co_await find("56", criteria);
        criteria = {};
        criteria.from = base::parse_iso8601("2026-01-02T03:04:02Z").value();
        criteria.to = base::parse_iso8601("2026-01-02T03:04:04Z").value();
        co_await find("23", criteria);
        criteria = {};
        criteria.course_id = 5;
        criteria.people = std::set<std::string>{"900"};
        co_await find("123456", criteria);
        criteria.people = std::set<std::string>{"901"};
        co_await find("", criteria);
        criteria = {};
        criteria.courses = std::set<std::int64_t>{6}; // another author's
        co_await find("", criteria);
        criteria = {};
        criteria.ids = {numbered_uuid(2)};
        const auto result = co_await parked.search(queue, criteria);
        REQUIRE(result.messages.size() == 1);
        CHECK(result.messages[0].reason == first_cause);
        CHECK(result.messages[0].error == "it broke");
        CHECK(result.messages[0].lesson_id == 2);

        std::vector<std::string> ids{numbered_uuid(2), numbered_uuid(5)};
        co_await parked.redrive(queue, ids);
        co_await came_back(2);
        co_await find("1346", all);
        ids = {numbered_uuid(1)};
        co_await parked.drop(queue, ids);
        co_await find("346", all);
        ids = {numbered_uuid(3), numbered_uuid(4), numbered_uuid(6)};
        co_await parked.redrive(queue, ids);
        co_await came_back(5);
        const auto empty = co_await parked.list();
        CHECK(empty.empty());
        co_await consumer.stop();
        co_await threads.stop();
        co_await publisher.stop();
    };
    testkit::run(loop, run, 60s);
    std::sort(redriven_ids.begin(), redriven_ids.end());
    CHECK(redriven_ids == std::vector<std::string>{"2", "3", "4", "5", "6"});
}

TEST_CASE("the feed receives every event except a daemon's internal work messages")
{
    const auto& feed = slices::find("web-gateway").queues.at(0);
    REQUIRE(feed.name == "web-gateway.event-log");
    const std::set<std::string> received(feed.bindings.begin(), feed.bindings.end());
    CHECK(received.contains("lesson_passed.v1"));
    CHECK_FALSE(received.contains("sweep_page_due.v1"));
}
