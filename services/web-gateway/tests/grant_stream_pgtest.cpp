#include "running_gateway.hpp"
#include "sse_client.hpp"

#include "handlers/event_log/on_event.hpp"

#include "coursegate/async/task_group.hpp"
#include "coursegate/events/grant_failed.hpp"
#include "coursegate/events/lesson_passed.hpp"

using namespace coursegate;
using namespace coursegate::web_gateway;
using namespace coursegate::web_gateway::tests;
using namespace std::chrono_literals;

namespace {

const std::string with_token = std::string("Authorization: Bearer ") + token + "\r\n";

events::envelope pass_event_of(std::int64_t course, std::int64_t lesson, std::int64_t student = 900)
{
    events::lesson_passed passed;
    passed.course_id = course;
    passed.stepik_user_id = student;
    passed.lesson_id = lesson;
    passed.latest_passed_at = passed.seen_at = base::now();
    return events::wrap("stepik-sync", passed);
}

// Appends to the log the way the daemon does.
async::task<void> append_event(running_gateway& gateway, events::envelope envelope)
{
    std::vector<feed_record> records;
    records.push_back(to_feed_record(envelope));
    co_await gateway.db().transact([&](db::transaction& tx) { append_to_feed(tx, records); });
}

// A transaction of another process that has appended and not committed yet.
struct late_writer
{
    explicit late_writer(running_gateway& gateway) : session(gateway.settings()) {}

    void insert_uncommitted_event(std::int64_t lesson)
    {
        const auto event = pass_event_of(5, lesson);
        session.execute_plain(
            "begin; insert into accounts.event_log (event_id, event, type, course_id) values ('" +
            base::to_string(event.id) + "', '" + event.serialize() + "', 'lesson_passed', 5)");
    }
    void commit() { session.execute_plain("NOTIFY feed; COMMIT"); }

    db::session session;
};

json_document grant_event_json(const std::optional<http::sse_event>& event)
{
    json_document out;
    out.text = event ? event->data : "";
    return out;
}

std::int64_t lesson_of(const std::optional<http::sse_event>& event)
{
    if (!event)
        return -1;
    return std::stoll(grant_event_json(event).at("/lesson_id"));
}

} // namespace

TEST_CASE("the log keeps a notification without its values and QR codes")
{
    auto event = pass_event_of(5, 1);
    event.type = "notification_requested";
    event.data = R"({"values":{"name":"Anna"},"details":"Anna","attachments":{"a.pdf":"/T/0123"},)"
                 R"("qr_codes":{"Ticket 1":"/T/0123"},"text":"Your ticket"})";
    const auto kept = to_feed_record(event).event;
    CHECK(kept.contains("Your ticket"));
    CHECK(!kept.contains("Anna"));
    CHECK(!kept.contains("/T/0123"));
}

TEST_CASE("a stream shows what happens from now on, with id, type and data")
{
    running_gateway gateway;
    auto watch = [&]() -> async::task<void> {
        co_await append_event(gateway, pass_event_of(5, 1)); // before anybody looks
        sse_client stream(gateway.executor(), gateway.port());
        const auto status = co_await stream.open("/v1/grants/stream", with_token);
        CHECK(status == "HTTP/1.1 200 OK");
        CHECK(stream.head().contains("text/event-stream"));
        CHECK(stream.head().contains("Cache-Control: no-store"));
        const bool follows =
            co_await testkit::eventually_async(20s, [&] { return gateway.feed().follower_count() == 1; });
        CHECK(follows);
        const auto event = pass_event_of(5, 2);
        co_await append_event(gateway, event);
        const auto seen = co_await stream.next_event(20s);
        REQUIRE(seen);
        CHECK(seen->event == "lesson_passed");
        CHECK(parse_feed_cursor(seen->id).has_value());
        const auto data = grant_event_json(seen);
        CHECK(data.at("/lesson_id") == "2");
        CHECK(data.at("/course_id") == "5");
        CHECK(data.at("/event_id") == base::to_string(event.id));
        CHECK(data.at("/type") == "lesson_passed");
        CHECK(data.at("/time") == base::to_iso8601(event.time));
        stream.close();
        const bool left =
            co_await testkit::eventually_async(20s, [&] { return gateway.feed().follower_count() == 0; });
        CHECK(left);
    };
    gateway.run(watch);
}

TEST_CASE("a stream is woken, not polled")
{
    running_gateway gateway;
    auto watch = [&]() -> async::task<void> {
        sse_client stream(gateway.executor(), gateway.port());
        co_await stream.open("/v1/grants/stream", with_token);
        co_await testkit::eventually_async(20s, [&] { return gateway.feed().follower_count() == 1; });
        // An older transaction of another test on the same server may hold an event back: one of ten is
        // enough.
        auto fastest = std::chrono::steady_clock::duration::max();
        for (int lesson = 1; lesson <= 10 && fastest > 300ms; ++lesson) {
            const auto began = std::chrono::steady_clock::now();
            co_await append_event(gateway, pass_event_of(5, lesson));
            const auto seen = co_await stream.next_event(20s);
            CHECK(lesson_of(seen) == lesson);
            fastest = std::min(fastest, std::chrono::steady_clock::now() - began);
        }
        CHECK(fastest < 300ms); // the poll behind it comes once a second
        stream.close();
    };
    gateway.run(watch);
}

TEST_CASE("a stream resumes after the last event that was seen, with nothing left out")
{
    running_gateway gateway;
    auto watch = [&]() -> async::task<void> {
        std::string last;
        {
            sse_client stream(gateway.executor(), gateway.port());
            co_await stream.open("/v1/grants/stream", with_token);
            co_await testkit::eventually_async(20s, [&] { return gateway.feed().follower_count() == 1; });
            co_await append_event(gateway, pass_event_of(5, 1));
            co_await append_event(gateway, pass_event_of(5, 2));
            const auto first = co_await stream.next_event(20s);
            CHECK(lesson_of(first) == 1);
            last = first->id;
            stream.close();
        }
        for (int lesson = 3; lesson < 700; ++lesson) // more than a page of the table
            co_await append_event(gateway, pass_event_of(5, lesson));
        sse_client stream(gateway.executor(), gateway.port());
        co_await stream.open("/v1/grants/stream", with_token + "Last-Event-ID: " + last + "\r\n");
        co_await testkit::eventually_async(20s, [&] { return gateway.feed().follower_count() == 1; });
        co_await append_event(gateway, pass_event_of(5, 700));
        for (int lesson = 2; lesson <= 700; ++lesson) {
            const auto e = co_await stream.next_event(20s);
            REQUIRE(lesson_of(e) == lesson);
        }
        const auto nothing_more = co_await stream.next_event(100ms);
        CHECK_FALSE(nothing_more);
        stream.close();
    };
    gateway.run(watch);
}

TEST_CASE("a stream that was cut before its first event shows what came in the gap")
{
    running_gateway gateway;
    auto watch = [&]() -> async::task<void> {
        co_await append_event(gateway, pass_event_of(5, 1));
        sse_client stream(gateway.executor(), gateway.port());
        co_await stream.open("/v1/grants/stream?types=lesson_passed", with_token);
        const auto nothing_yet = co_await stream.next_event(100ms);
        CHECK_FALSE(nothing_yet);
        const auto opening = stream.last_id();
        REQUIRE(parse_feed_cursor(opening).has_value());
        stream.close();
        co_await append_event(gateway, pass_event_of(5, 2)); // nobody follows
        sse_client again(gateway.executor(), gateway.port());
        co_await again.open(
            "/v1/grants/stream?types=lesson_passed", with_token + "Last-Event-ID: " + opening + "\r\n");
        const auto e = co_await again.next_event(20s);
        CHECK(lesson_of(e) == 2);
        again.close();
    };
    gateway.run(watch);
}

TEST_CASE("a stream from before a database restore receives new events")
{
    running_gateway gateway;
    auto watch = [&]() -> async::task<void> {
        sse_client stream(gateway.executor(), gateway.port());
        co_await stream.open("/v1/grants/stream", with_token + "Last-Event-ID: 900000000000.7\r\n");
        auto received = co_await stream.next_event(100ms);
        CHECK_FALSE(received);
        for (int lesson = 1; !received && lesson <= 20; ++lesson) {
            // The stream may not have found the log's end yet.
            co_await append_event(gateway, pass_event_of(5, lesson));
            received = co_await stream.next_event(1s);
        }
        CHECK(lesson_of(received) > 0);
        stream.close();
    };
    gateway.run(watch);
}

TEST_CASE("a stream that was cut while older transactions ran shows the gap, and not what was there before")
{
    running_gateway gateway;
    late_writer late(gateway), later(gateway);
    auto watch = [&]() -> async::task<void> {
        late.insert_uncommitted_event(1);
        co_await append_event(gateway, pass_event_of(5, 2));
        later.insert_uncommitted_event(3);
        co_await append_event(gateway, pass_event_of(5, 4));
        std::string cursor;
        {
            sse_client stream(gateway.executor(), gateway.port());
            co_await stream.open("/v1/grants/stream", with_token);
            const auto nothing_yet = co_await stream.next_event(100ms);
            CHECK_FALSE(nothing_yet);
            cursor = stream.last_id();
            stream.close();
        }
        late.commit();
        {
            sse_client stream(gateway.executor(), gateway.port());
            co_await stream.open("/v1/grants/stream", with_token + "Last-Event-ID: " + cursor + "\r\n");
            const auto e = co_await stream.next_event(20s);
            CHECK(lesson_of(e) == 1);
            cursor = e ? e->id : "";
            stream.close();
        }
        later.commit();
        co_await append_event(gateway, pass_event_of(5, 5));
        sse_client stream(gateway.executor(), gateway.port());
        co_await stream.open("/v1/grants/stream", with_token + "Last-Event-ID: " + cursor + "\r\n");
        auto event = co_await stream.next_event(20s);
        CHECK(lesson_of(event) == 3);
        event = co_await stream.next_event(20s);
        CHECK(lesson_of(event) == 5);
        stream.close();
    };
    gateway.run(watch);
}

TEST_CASE("what was there before a stream began is not new, even while an older transaction runs")
{
    running_gateway gateway;
    late_writer late(gateway);
    auto watch = [&]() -> async::task<void> {
        late.insert_uncommitted_event(1);
        co_await append_event(gateway, pass_event_of(5, 2));
        sse_client stream(gateway.executor(), gateway.port());
        co_await stream.open("/v1/grants/stream", with_token);
        co_await testkit::eventually_async(20s, [&] { return gateway.feed().follower_count() == 1; });
        co_await append_event(gateway, pass_event_of(5, 3));
        late.commit();
        auto event = co_await stream.next_event(20s);
        CHECK(lesson_of(event) == 1); // committed after the stream began: news
        event = co_await stream.next_event(20s);
        CHECK(lesson_of(event) == 3);
        stream.close();
    };
    gateway.run(watch);
}

TEST_CASE("a transaction that commits late is not skipped")
{
    running_gateway gateway;
    late_writer late(gateway);
    auto watch = [&]() -> async::task<void> {
        sse_client early(gateway.executor(), gateway.port());
        co_await early.open("/v1/grants/stream", with_token);
        co_await testkit::eventually_async(20s, [&] { return gateway.feed().follower_count() == 1; });
        late.insert_uncommitted_event(1);                    // took its place in the log first
        co_await append_event(gateway, pass_event_of(5, 2)); // was committed first
        const auto too_soon = co_await early.next_event(300ms);
        CHECK_FALSE(too_soon); // a reader that showed 2 now would never show 1
        late.commit();
        auto event = co_await early.next_event(20s);
        CHECK(lesson_of(event) == 1);
        const auto first_id = event->id;
        event = co_await early.next_event(20s);
        CHECK(lesson_of(event) == 2);

        // A later reader of the whole log sees the same events in the same order.
        sse_client resumed(gateway.executor(), gateway.port());
        co_await resumed.open("/v1/grants/stream", with_token + "Last-Event-ID: 0.0\r\n");
        event = co_await resumed.next_event(20s);
        CHECK(event->id == first_id);
        event = co_await resumed.next_event(20s);
        CHECK(lesson_of(event) == 2);
        early.close();
        resumed.close();
    };
    gateway.run(watch);
}

TEST_CASE("streams at different cursors each see everything once and in order")
{
    running_gateway gateway;
    auto watch = [&]() -> async::task<void> {
        for (int lesson = 1; lesson <= 20; ++lesson)
            co_await append_event(gateway, pass_event_of(5, lesson));
        std::vector<std::unique_ptr<sse_client>> streams;
        for (int i = 0; i < 3; ++i) {
            // Some join while others are already following, and events go on meanwhile.
            streams.push_back(std::make_unique<sse_client>(gateway.executor(), gateway.port()));
            co_await streams.back()->open("/v1/grants/stream", with_token + "Last-Event-ID: 0.0\r\n");
            co_await append_event(gateway, pass_event_of(5, 21 + i));
        }
        for (const auto& stream : streams) {
            for (int lesson = 1; lesson <= 23; ++lesson) {
                const auto e = co_await stream->next_event(20s);
                CHECK(lesson_of(e) == lesson);
            }
            const auto nothing_more = co_await stream->next_event(100ms);
            CHECK_FALSE(nothing_more);
            stream->close();
        }
    };
    gateway.run(watch);
}

TEST_CASE("a stream shows only the course and the types it was asked for")
{
    running_gateway gateway;
    gateway.add_course(6);
    auto watch = [&]() -> async::task<void> {
        sse_client one_course(gateway.executor(), gateway.port());
        co_await one_course.open("/v1/grants/stream?course=6", with_token);
        sse_client one_type(gateway.executor(), gateway.port());
        co_await one_type.open("/v1/grants/stream?types=grant_failed,grant_issued", with_token);
        co_await testkit::eventually_async(20s, [&] { return gateway.feed().follower_count() == 2; });
        co_await append_event(gateway, pass_event_of(5, 1));
        co_await append_event(gateway, pass_event_of(6, 2));
        events::grant_failed failed;
        failed.grant_id = failed.user_id = base::new_uuid();
        failed.course_id = 5;
        failed.lesson_id = 3;
        failed.subscription_code = "SBX1";
        failed.reason = "no";
        failed.failed_at = base::now();
        const auto envelope = events::wrap("boomstream-grant", failed);
        co_await append_event(gateway, envelope);
        const auto of_course = co_await one_course.next_event(20s);
        CHECK(lesson_of(of_course) == 2);
        const auto of_type = co_await one_type.next_event(20s);
        CHECK(lesson_of(of_type) == 3);
        CHECK(of_type->event == "grant_failed");
        const auto none = co_await one_course.next_event(100ms);
        CHECK_FALSE(none);
        one_course.close();
        one_type.close();
    };
    gateway.run(watch);
}

TEST_CASE("a stream starts at a time of the past when asked to")
{
    running_gateway gateway;
    auto watch = [&]() -> async::task<void> {
        co_await append_event(gateway, pass_event_of(5, 1));
        co_await append_event(gateway, pass_event_of(5, 2));
        gateway.sql("update accounts.event_log set recorded_at = '2026-01-01' where lesson_id = 1;"
                    "update accounts.event_log set recorded_at = '2026-01-03' where lesson_id = 2");
        // Wait for all older transactions, also those of other tests: the stream would allow for their late commit.
        co_await testkit::eventually_async(20s, [&] {
            return gateway.query_value(
                       "select count(*) from accounts.event_log where xid >= pg_snapshot_xmin(pg_current_snapshot())") ==
                   "0";
        });
        sse_client stream(gateway.executor(), gateway.port());
        co_await stream.open("/v1/grants/stream?since=2026-01-02T00:00:00Z", with_token);
        const auto e = co_await stream.next_event(20s);
        CHECK(lesson_of(e) == 2);
        stream.close();
    };
    gateway.run(watch);
}

TEST_CASE("a stream from a time of the past does not skip a transaction that commits late")
{
    running_gateway gateway;
    late_writer late(gateway);
    auto watch = [&]() -> async::task<void> {
        const auto since = base::to_iso8601(base::now() - 1min);
        late.insert_uncommitted_event(1);
        co_await append_event(gateway, pass_event_of(5, 2));
        sse_client stream(gateway.executor(), gateway.port());
        co_await stream.open("/v1/grants/stream?since=" + since, with_token);
        const auto too_soon = co_await stream.next_event(100ms);
        CHECK_FALSE(too_soon);
        late.commit();
        auto event = co_await stream.next_event(20s);
        CHECK(lesson_of(event) == 1);
        event = co_await stream.next_event(20s);
        CHECK(lesson_of(event) == 2);
        stream.close();
    };
    gateway.run(watch);
}

TEST_CASE("a reader that is too slow is marked as overflowed, and its buffer is freed")
{
    running_gateway gateway;
    auto watch = [&]() -> async::task<void> {
        const auto executor = gateway.executor();
        const auto slow = std::make_shared<feed_reader::follower>(executor, feed_filter{});
        const auto from =
            co_await gateway.db().transact([&](db::transaction& tx) { return feed_end_cursor(tx); });
        gateway.feed().attach(slow, from.after);
        std::vector<feed_record> many;
        for (std::size_t i = 0; i <= feed_reader::max_buffered; ++i)
            many.push_back(to_feed_record(pass_event_of(5, 1)));
        co_await gateway.db().transact([&](db::transaction& tx) { append_to_feed(tx, many); });
        const bool cut = co_await testkit::eventually_async(10s, [&] { return slow->is_overflowed; });
        CHECK(cut);
        CHECK(slow->items.empty()); // its memory is free at once
        gateway.feed().detach(slow);
    };
    gateway.run(watch);
}

TEST_CASE("a stream goes on after the database was down")
{
    running_gateway gateway;
    auto watch = [&]() -> async::task<void> {
        sse_client stream(gateway.executor(), gateway.port());
        co_await stream.open("/v1/grants/stream", with_token);
        co_await testkit::eventually_async(20s, [&] { return gateway.feed().follower_count() == 1; });
        gateway.cut_connections(/*shut_out=*/false);
        std::exception_ptr failure;
        try {
            co_await append_event(gateway, pass_event_of(5, 1));
        }
        catch (const base::dependency_down&) {
            failure = std::current_exception();
        }
        if (failure)
            co_await append_event(gateway, pass_event_of(5, 1));
        const auto e = co_await stream.next_event(20s);
        CHECK(lesson_of(e) == 1);
        stream.close();
    };
    gateway.run(watch);
}

TEST_CASE("a stopping server ends its streams within seconds")
{
    std::unique_ptr<sse_client> stream;
    auto began = std::chrono::steady_clock::now();
    {
        running_gateway gateway;
        auto watch = [&]() -> async::task<void> {
            stream = std::make_unique<sse_client>(gateway.executor(), gateway.port());
            co_await stream->open("/v1/grants/stream", with_token);
            co_await testkit::eventually_async(20s, [&] { return gateway.feed().follower_count() == 1; });
        };
        gateway.run(watch);
        began = std::chrono::steady_clock::now();
        gateway.stop();
        CHECK(std::chrono::steady_clock::now() - began < 5s);
        CHECK(gateway.feed().follower_count() == 0);
        stream.reset(); // before the loop it lives on
    }
}

TEST_CASE("invalid stream parameters are rejected with the field name")
{
    running_gateway gateway;
    CHECK(gateway.call("GET", "/v1/grants/stream?course=x").error_summary() == "400 invalid_value course");
    CHECK(gateway.call("GET", "/v1/grants/stream?course=7").error_summary() == "404 course_not_found course");
    CHECK(gateway.call("GET", "/v1/grants/stream?types=Grant!").error_summary() == "400 invalid_value types");
    CHECK(gateway.call("GET", "/v1/grants/stream?types=a,,b").error_summary() == "400 invalid_value types");
    CHECK(gateway.call("GET", "/v1/grants/stream?since=today").error_summary() == "400 invalid_value since");
    CHECK(gateway.call("GET", "/v1/grants/stream?until=1").error_summary() == "400 unknown_field until");
    CHECK(gateway.call("GET", "/v1/grants/stream", "", {{"Last-Event-ID", "7"}}).error_summary() ==
          "400 invalid_value Last-Event-ID");
}
