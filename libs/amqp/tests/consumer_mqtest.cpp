// Message handling: acks, retries and dead letters.
#include "fixture.hpp"

#include "coursegate/base/trace.hpp"
#include "coursegate/metrics/metrics.hpp"
#include "coursegate/testkit/captured_log.hpp"

#include <algorithm>
#include <map>
#include <set>

using namespace coursegate;
using namespace coursegate::amqp;

namespace {

double counter_value(const std::string& name, const metrics::labels& labels)
{
    return metrics::get_counter(name, "", labels).value();
}

} // namespace

TEST_CASE("every message is handled once and acked; the handler learns where it came from")
{
    fixture fixture;
    std::multiset<std::int64_t> lessons;
    std::optional<events::message_context> seen;
    fixture.set_handler(
        [&](const events::lesson_passed& event, events::message_context& context) -> async::task<verdict> {
            lessons.insert(event.lesson_id);
            seen = context;
            co_return verdict::ack();
        });
    const auto before =
        counter_value("coursegate_handler_total", {{"handler", "test.on_lesson_passed"}, {"outcome", "ack"}});
    fixture.run([&]() -> async::task<void> {
        co_await fixture.publish(make_messages(1, 300));
        const bool all = co_await testkit::eventually_async(20s, [&] { return lessons.size() >= 300; });
        CHECK(all);
        CHECK(fixture.consumer->check().ok);
        CHECK(fixture.consumer->check().last_work.has_value());
    });
    std::multiset<std::int64_t> expected;
    for (std::int64_t lesson = 1; lesson <= 300; ++lesson)
        expected.insert(lesson);
    CHECK(lessons == expected);
    CHECK(testkit::eventually(30s, [&] { return fixture.count_waiting() == 0; }));
    CHECK(fixture.depth(fixture.dead_queue_name()) == 0);
    REQUIRE(seen.has_value());
    CHECK(seen->handler == "test.on_lesson_passed");
    CHECK(seen->queue == "work");
    CHECK(seen->attempt == 1);
    CHECK_FALSE(seen->redelivered);
    CHECK(seen->envelope.source == "/test");
    CHECK(seen->sender == fixture.settings.addresses[0].user);
    const auto after =
        counter_value("coursegate_handler_total", {{"handler", "test.on_lesson_passed"}, {"outcome", "ack"}});
    CHECK(after - before == 300);
}

TEST_CASE("an event from an unauthorized login is dead-lettered and reaches no handler")
{
    fixture fixture;
    int handled = 0;
    fixture.set_handler([&](const events::lesson_passed&, events::message_context&) -> async::task<verdict> {
        ++handled;
        co_return verdict::ack();
    });
    fixture.check_sender = [](const std::string& login, const std::string& source) {
        return login + " is not " + source;
    };
    fixture.run([&]() -> async::task<void> {
        co_await fixture.publish(make_messages(1, 1));
        const bool is_parked = co_await testkit::eventually_async(
            20s, [&] { return fixture.depth(fixture.dead_queue_name()) == 1; });
        CHECK(is_parked);
    });
    CHECK(handled == 0);
    CHECK(fixture.inspect().peek(fixture.dead_queue_name(), 1).at(0).reason() ==
          fixture.settings.addresses[0].user + " is not /test");
}

TEST_CASE("at most `prefetch` handlers run at once, and that many do")
{
    fixture fixture(one_queue(/*prefetch=*/5));
    int running = 0;
    int max_running = 0;
    int done = 0;
    bool may_finish = false;
    fixture.set_handler([&](const events::lesson_passed&, events::message_context&) -> async::task<verdict> {
        max_running = std::max(max_running, ++running);
        co_await testkit::eventually_async(20s, [&] { return may_finish; });
        --running;
        ++done;
        co_return verdict::ack();
    });
    fixture.run([&]() -> async::task<void> {
        co_await fixture.publish(make_messages(1, 12));
        const bool full = co_await testkit::eventually_async(20s, [&] { return running == 5; });
        CHECK(full);
        may_finish = true;
        const bool all = co_await testkit::eventually_async(20s, [&] { return done == 12; });
        CHECK(all);
    });
    CHECK(max_running == 5);
}

TEST_CASE("a retry is delayed and counted, and is dead-lettered with its error history at the retry limit")
{
    fixture fixture(one_queue(/*prefetch=*/20, /*max_attempts=*/2));
    std::vector<int> attempts;
    std::vector<std::chrono::steady_clock::time_point> at;
    fixture.set_handler(
        [&](const events::lesson_passed&, events::message_context& context) -> async::task<verdict> {
            attempts.push_back(context.attempt);
            at.push_back(std::chrono::steady_clock::now());
            co_return verdict::retry(10ms, "no " + std::to_string(attempts.size()));
        });
    const auto all = make_messages(5, 1);
    fixture.run([&]() -> async::task<void> {
        co_await fixture.publish(all);
        const bool parked = co_await testkit::eventually_async(
            20s, [&] { return fixture.depth(fixture.dead_queue_name()) == 1; });
        CHECK(parked);
    });
    CHECK(attempts == std::vector<int>{1, 2});
    REQUIRE(at.size() == 2);
    CHECK(at[1] - at[0] >= 950ms); // 10 ms is rounded up to the 1 s queue
    const auto dead = fixture.inspect().drain(fixture.dead_queue_name(), 10);
    REQUIRE(dead.size() == 1);
    CHECK(dead[0].message_id == all[0].message_id);
    CHECK(dead[0].body == all[0].body);
    const auto& headers = dead[0].headers;
    CHECK(headers.at("x-attempts") == "2");
    CHECK(headers.at("x-handler") == "test.on_lesson_passed");
    CHECK(headers.at("x-reason") == "retry limit reached (2): no 2");
    CHECK(headers.at("x-first-error") == "no 1");
    CHECK(headers.at("x-last-error") == "no 2");
    CHECK(headers.at("x-origin-queue") == fixture.name());
    CHECK(headers.at("x-origin-user") == fixture.settings.addresses[0].user);
    CHECK(base::parse_iso8601(headers.at("x-first-failed-at")).has_value());
    CHECK(testkit::eventually(30s, [&] { return fixture.count_waiting() == 0; }));
}

TEST_CASE("an unparsable message is dead-lettered with its reason, and the others are handled")
{
    fixture fixture;
    int handled = 0;
    fixture.set_handler(
        [&](const events::lesson_passed& event, events::message_context&) -> async::task<verdict> {
            ++handled;
            if (event.lesson_id == 13)
                co_return verdict::dead_letter("bad luck");
            if (event.lesson_id == 14)
                throw std::runtime_error("a bug");
            co_return verdict::ack();
        });
    auto not_json = make_messages(1, 1)[0];
    not_json.body = "{\"half\":";
    auto unknown = message_of(events::wrap("test", lesson_passed_event(1)));
    unknown.body.replace(unknown.body.find("lesson_passed:v1"), 16, "lesson_passed:v2");
    auto forged = unknown; // its type differs from its routing key
    forged.message_id = "forged";
    auto wrong_data = message_of(events::wrap("test", lesson_passed_event(1)));
    wrong_data.body.replace(wrong_data.body.find("\"lesson_id\":1"), 13, "\"lesson_id\":\"one\"");

    fixture.run([&]() -> async::task<void> {
        std::vector<events::outgoing> all{not_json, forged, wrong_data};
        for (auto& m : make_messages(13, 7))
            all.push_back(m);
        co_await fixture.publish(all);
        copy by_hand;
        by_hand.queue = fixture.name();
        by_hand.body = unknown.body;
        by_hand.message_id = unknown.message_id;
        co_await fixture.publisher->publish_copy(by_hand);
        const bool parked = co_await testkit::eventually_async(
            20s, [&] { return fixture.depth(fixture.dead_queue_name()) == 5 && handled >= 7; });
        CHECK(parked);
        dead_letters(fixture.settings)
            .request_redrive("work", {"forged"}); // a redrive does not make it trusted
        const bool again = co_await testkit::eventually_async(20s, [&] {
            return counter_value("coursegate_forged_messages_total", {{"queue", fixture.name()}}) == 2 &&
                   fixture.depth(fixture.dead_queue_name()) == 5;
        });
        CHECK(again);
    });
    std::map<std::string, std::string> reasons;
    for (const auto& m : fixture.inspect().drain(fixture.dead_queue_name(), 10))
        reasons[m.message_id] = m.headers.at("x-reason");
    REQUIRE(reasons.size() == 5);
    CHECK(reasons.at("forged") == "event type is lesson_passed.v2, but routing key is lesson_passed.v1");
    CHECK(reasons.at(not_json.message_id) == "the body is not a JSON object");
    CHECK(reasons.at(unknown.message_id) == "no handler for lesson_passed.v2");
    CHECK(reasons.at(wrong_data.message_id) == "lesson_id: must be an integer");
    reasons.erase("forged");
    reasons.erase(not_json.message_id);
    reasons.erase(unknown.message_id);
    reasons.erase(wrong_data.message_id);
    CHECK(reasons.begin()->second == "bad luck");
    CHECK(testkit::eventually(30s, [&] { return fixture.count_waiting() == 0; }));
    // The failed message is retried. One that moves between the two queries is counted twice, so query again.
    CHECK(testkit::eventually(
        30s, [&] { return fixture.depth(fixture.name() + ".retry.1s") + fixture.count_waiting() <= 1; }));
}

TEST_CASE("while a dependency is down the same messages wait here, nothing counts as an attempt, and all are "
          "done after it")
{
    fixture fixture(one_queue(/*prefetch=*/5));
    bool down = true;
    int attempt_count = 0;
    std::multiset<std::int64_t> done;
    std::set<int> attempts;
    fixture.set_handler(
        [&](const events::lesson_passed& event, events::message_context& context) -> async::task<verdict> {
            ++attempt_count;
            attempts.insert(context.attempt);
            if (down)
                throw base::dependency_down("PostgreSQL is restarting");
            done.insert(event.lesson_id);
            co_return verdict::ack();
        });
    fixture.run([&]() -> async::task<void> {
        co_await fixture.publish(make_messages(1, 20));
        const bool paused = co_await testkit::eventually_async(20s, [&] {
            const auto now = fixture.consumer->check();
            return !now.ok && now.detail.contains("PostgreSQL is restarting");
        });
        CHECK(paused);
        const bool tried = co_await testkit::eventually_async(20s, [&] { return attempt_count >= 4; });
        CHECK(tried);
        CHECK(attempt_count <= 5); // one at a time, not all that wait
        down = false;
        const bool all = co_await testkit::eventually_async(30s, [&] { return done.size() == 20; });
        CHECK(all);
        const bool well =
            co_await testkit::eventually_async(20s, [&] { return fixture.consumer->check().ok; });
        CHECK(well);
    });
    CHECK(done.size() == 20);
    CHECK(attempts == std::set<int>{1});
    CHECK(testkit::eventually(30s, [&] { return fixture.count_waiting() == 0; }));
    CHECK(fixture.depth(fixture.dead_queue_name()) == 0);
}

TEST_CASE("messages that wait for a dependency are requeued when the consumer stops")
{
    fixture fixture(one_queue(/*prefetch=*/5));
    int attempt_count = 0;
    fixture.set_handler([&](const events::lesson_passed&, events::message_context&) -> async::task<verdict> {
        ++attempt_count;
        throw base::dependency_down("gone for good");
        co_return verdict::ack();
    });
    fixture.run([&]() -> async::task<void> {
        co_await fixture.publish(make_messages(1, 8));
        const bool tried = co_await testkit::eventually_async(20s, [&] { return attempt_count > 0; });
        CHECK(tried);
        const auto began = std::chrono::steady_clock::now();
        co_await fixture.consumer->stop();
        CHECK(std::chrono::steady_clock::now() - began < 5s);
    });
    const bool back = testkit::eventually(30s, [&] { return fixture.depth(fixture.name()) >= 8; });
    CHECK(back);
}

TEST_CASE(
    "a postponed message is handled again later without counting an attempt, and does not hold up the others")
{
    fixture fixture;
    int first = 0;
    int others = 0;
    int attempt = 0;
    fixture.set_handler(
        [&](const events::lesson_passed& event, events::message_context& context) -> async::task<verdict> {
            if (event.lesson_id != 1) {
                ++others;
                co_return verdict::ack();
            }
            attempt = context.attempt;
            if (++first < 3)
                co_return verdict::postpone(200ms, "busy");
            co_return verdict::ack();
        });
    fixture.run([&]() -> async::task<void> {
        co_await fixture.publish(make_messages(1, 5));
        const bool done = co_await testkit::eventually_async(20s, [&] { return first == 3 && others == 4; });
        CHECK(done);
    });
    CHECK(attempt == 1);
    CHECK(testkit::eventually(30s, [&] { return fixture.count_waiting() == 0; }));
}

TEST_CASE("stop lets running handlers finish and settles them")
{
    fixture fixture;
    int begun = 0;
    int done = 0;
    bool stopping = false;
    fixture.set_handler([&](const events::lesson_passed&, events::message_context&) -> async::task<verdict> {
        ++begun;
        co_await testkit::eventually_async(20s, [&] { return stopping; });
        ++done;
        co_return verdict::ack();
    });
    fixture.run([&]() -> async::task<void> {
        co_await fixture.publish(make_messages(1, 10));
        const bool all = co_await testkit::eventually_async(20s, [&] { return begun == 10; });
        CHECK(all);
        stopping = true;
        co_await fixture.consumer->stop();
        CHECK(done == 10);
        co_await fixture.consumer->stop(); // twice is allowed
    });
    CHECK(testkit::eventually(30s, [&] { return fixture.count_waiting() == 0; }));
}

TEST_CASE("two consumers share a queue: everything is handled, nothing twice")
{
    fixture fixture(one_queue(/*prefetch=*/10));
    std::multiset<std::int64_t> lessons;
    std::set<std::string> workers;
    const auto handler_of = [&](std::string worker) {
        return [&lessons, &workers, worker](
                   const events::lesson_passed& event, events::message_context&) -> async::task<verdict> {
            lessons.insert(event.lesson_id);
            workers.insert(worker);
            co_await testkit::yield();
            co_return verdict::ack();
        };
    };
    fixture.set_handler(handler_of("one"));
    fixture.run([&]() -> async::task<void> {
        events::subscriptions more;
        more.on<events::lesson_passed>("work", "test.on_lesson_passed", handler_of("two"));
        consumer second{fixture.loop.get_executor(), fixture.settings, fixture.declared_topology, more,
            *fixture.publisher};
        co_await second.start();
        co_await fixture.publish(make_messages(1, 400));
        const bool all = co_await testkit::eventually_async(30s, [&] { return lessons.size() >= 400; });
        CHECK(all);
        co_await second.stop();
    });
    CHECK(lessons.size() == 400);
    CHECK(std::set<std::int64_t>(lessons.begin(), lessons.end()).size() == 400);
    CHECK(workers == std::set<std::string>{"one", "two"});
    CHECK(testkit::eventually(30s, [&] { return fixture.count_waiting() == 0; }));
}

TEST_CASE("a consumer redrives the requested dead letters and leaves the others")
{
    fixture fixture(one_queue(/*prefetch=*/20, /*max_attempts=*/1));
    std::multiset<std::int64_t> lessons;
    bool works = false;
    fixture.set_handler(
        [&](const events::lesson_passed& event, events::message_context&) -> async::task<verdict> {
            if (!works)
                co_return verdict::dead_letter("no");
            lessons.insert(event.lesson_id);
            co_return verdict::ack();
        });
    const auto all = make_messages(1, 3);
    fixture.run([&]() -> async::task<void> {
        co_await fixture.publish(all);
        const bool parked = co_await testkit::eventually_async(
            20s, [&] { return fixture.depth(fixture.dead_queue_name()) == 3; });
        CHECK(parked);
        works = true;
        dead_letters letters(fixture.settings);
        letters.request_redrive("work", {all[1].message_id, all[2].message_id});
        const bool back = co_await testkit::eventually_async(20s, [&] { return lessons.size() == 2; });
        CHECK(back);
        const bool rest = co_await testkit::eventually_async(
            20s, [&] { return fixture.depth(fixture.dead_queue_name()) == 1; });
        CHECK(rest);
    });
    CHECK(lessons == std::multiset<std::int64_t>{2, 3});
}

TEST_CASE("retries and dead letters are logged with the event ID and trace ID")
{
    const testkit::captured_log log;
    fixture fixture(one_queue(/*prefetch=*/5, /*max_attempts=*/2));
    fixture.set_handler([](const events::lesson_passed&, events::message_context&) -> async::task<verdict> {
        co_return verdict::retry(10ms, "no");
    });
    const auto all = make_messages(1, 1);
    fixture.run([&]() -> async::task<void> {
        co_await fixture.publish(all);
        const bool parked = co_await testkit::eventually_async(
            20s, [&] { return fixture.depth(fixture.dead_queue_name()) == 1; });
        CHECK(parked);
    });
    const auto trace = base::trace_id_of(all[0].traceparent);
    REQUIRE(trace.size() == 32);
    const auto lines = log.lines();
    for (const auto* const message : {"message will be retried", "message dead-lettered"}) {
        INFO(message);
        const auto line = std::find_if(
            lines.begin(), lines.end(), [&](const std::string& l) { return l.contains(message); });
        REQUIRE(line != lines.end());
        CHECK_THAT(*line, Catch::Contains("\"event_id\":\"" + all[0].message_id + "\"") &&
                              Catch::Contains("\"trace_id\":\"" + trace + "\"") &&
                              Catch::Contains("\"handler\":\"test.on_lesson_passed\""));
    }
    const auto shown = metrics::render_prometheus();
    CHECK_THAT(shown, Catch::Contains("coursegate_dead_letters_total{queue=\"" + fixture.name() + "\"} 1"));
    CHECK_THAT(
        shown, Catch::Contains(
                   "coursegate_handler_seconds_count{handler=\"test.on_lesson_passed\",outcome=\"retry\"}"));
}
