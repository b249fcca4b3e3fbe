// The streams that notify open pages of changes.
#include "classroom_fixture.hpp"
#include "sse_client.hpp"

#include "handlers/event_log/on_event.hpp"

#include "coursegate/events/access_rule_changed.hpp"
#include "coursegate/events/grant_failed.hpp"
#include "coursegate/events/lesson_passed.hpp"

using namespace coursegate;
using namespace coursegate::web_gateway;
using namespace coursegate::web_gateway::tests;
using namespace std::chrono_literals;

namespace {

struct live_page_fixture : classroom
{
    live_page_fixture() { sign_in(); }

    std::string cookie_header() { return "Cookie: __Host-session=" + browser.token() + "\r\n"; }

    async::task<void> log_event(events::envelope envelope)
    {
        std::vector<feed_record> records;
        records.push_back(to_feed_record(envelope));
        co_await gateway.db().transact([&](db::transaction& tx) { append_to_feed(tx, records); });
    }

    static events::envelope passed_event(std::int64_t student)
    {
        events::lesson_passed passed;
        passed.course_id = 5;
        passed.stepik_user_id = student;
        passed.lesson_id = 501;
        passed.latest_passed_at = passed.seen_at = base::now();
        return events::wrap("stepik-sync", passed);
    }

    static events::envelope rule_changed_event(std::int64_t course)
    {
        events::access_rule_changed e;
        e.course_id = course;
        return events::wrap("web-gateway", e);
    }

    // The first page of a process starts the log follower. Nothing has changed meanwhile, so the page is not notified.
    async::task<void> open_quiet_stream(sse_client& stream, std::string path, std::string credentials)
    {
        const auto status = co_await stream.open(path, credentials);
        CHECK(status == "HTTP/1.1 200 OK");
        const bool is_followed =
            co_await testkit::eventually_async(20s, [&] { return gateway.feed().follower_count() == 1; });
        CHECK(is_followed);
        const auto quiet = co_await stream.next_event(300ms);
        CHECK_FALSE(quiet);
    }
};

} // namespace

TEST_CASE("a page is notified only of changes for its own user")
{
    const bool is_program = GENERATE(false, true);
    live_page_fixture school;
    const std::string path = is_program ? "/v1/me/stream" : "/dashboard/updates";
    const auto credentials =
        is_program ? "Authorization: Bearer " + school.create_api_key(school.anna, {"me"}) + "\r\n"
                   : school.cookie_header();
    auto watch = [&]() -> async::task<void> {
        sse_client stream(school.gateway.executor(), school.gateway.port());
        co_await school.open_quiet_stream(stream, path, credentials);
        co_await school.log_event(live_page_fixture::passed_event(901));
        const auto of_another = co_await stream.next_event(300ms);
        CHECK_FALSE(of_another);
        co_await school.log_event(live_page_fixture::passed_event(900)); // Anna's, by her Stepik id
        const auto seen = co_await stream.next_event(20s);
        REQUIRE(seen);
        CHECK(seen->event == "changed");
        CHECK(seen->data == "1"); // the event has no content
        events::grant_failed failed;
        failed.user_id = base::parse_uuid(school.anna).value();
        const auto by_account = events::wrap("boomstream-grant", failed); // by the account's id
        co_await school.log_event(by_account);
        const auto again = co_await stream.next_event(20s);
        CHECK(again.has_value());
        stream.close();
        const bool left = co_await testkit::eventually_async(
            20s, [&] { return school.gateway.feed().follower_count() == 0; });
        CHECK(left); // with no open pages, the log is not read
        const std::string nothing;
        sse_client anonymous(school.gateway.executor(), school.gateway.port());
        const auto refused = co_await anonymous.open(path, nothing);
        CHECK(refused == (is_program ? "HTTP/1.1 401 Unauthorized" : "HTTP/1.1 302 Found"));
    };
    school.gateway.run(watch);
}

TEST_CASE("a reconnecting page is notified at once, but only if it missed a change")
{
    live_page_fixture school;
    auto watch = [&]() -> async::task<void> {
        sse_client other(school.gateway.executor(), school.gateway.port()); // the log is followed already
        co_await school.open_quiet_stream(other, "/dashboard/updates", school.cookie_header());
        co_await school.log_event(live_page_fixture::passed_event(900));
        const auto live = co_await other.next_event(20s); // the event has been delivered
        REQUIRE(live);
        school.gateway.sql("update accounts.event_log set recorded_at = now() - interval '1 minute'");
        sse_client back(school.gateway.executor(), school.gateway.port());
        co_await back.open("/dashboard/updates?age=90", school.cookie_header());
        const auto missed = co_await back.next_event(20s);
        REQUIRE(missed);
        CHECK(missed->event == "changed");
        sse_client quick(school.gateway.executor(), school.gateway.port());
        co_await quick.open("/dashboard/updates?age=10", school.cookie_header());
        const auto nothing = co_await quick.next_event(300ms);
        CHECK_FALSE(nothing);
        sse_client old(school.gateway.executor(), school.gateway.port()); // an hour in the background
        co_await old.open("/dashboard/updates?age=3600", school.cookie_header());
        const auto next_event = co_await old.next_event(20s);
        CHECK(next_event.has_value());
        for (auto* s : {&other, &back, &quick, &old})
            s->close();
    };
    school.gateway.run(watch);
}

TEST_CASE("what changes in a course reaches the pages of its students")
{
    live_page_fixture school;
    school.gateway.add_course(6);
    auto watch = [&]() -> async::task<void> {
        sse_client stream(school.gateway.executor(), school.gateway.port());
        co_await school.open_quiet_stream(stream, "/dashboard/updates", school.cookie_header());
        co_await school.log_event(live_page_fixture::rule_changed_event(6));
        const auto elsewhere = co_await stream.next_event(300ms);
        CHECK_FALSE(elsewhere);
        co_await school.log_event(live_page_fixture::rule_changed_event(5));
        const auto seen = co_await stream.next_event(20s);
        CHECK(seen.has_value());
        stream.close();
    };
    school.gateway.run(watch);
}

TEST_CASE("a page's stream ends with its session")
{
    live_page_fixture school;
    auto watch = [&]() -> async::task<void> {
        sse_client stream(school.gateway.executor(), school.gateway.port());
        co_await school.open_quiet_stream(stream, "/dashboard/updates", school.cookie_header());
        school.gateway.sql("delete from accounts.sessions");
        // The page refreshes, and is led to the sign-in page.
        const auto last = co_await stream.next_event(20s);
        REQUIRE(last);
        CHECK(last->event == "changed");
        const auto nothing = co_await stream.next_event(20s);
        CHECK_FALSE(nothing);
        CHECK(stream.ended());
        stream.close();
    };
    school.gateway.run(watch);
}

TEST_CASE("a user's eleventh page closes the stream of the oldest")
{
    live_page_fixture school;
    auto watch = [&]() -> async::task<void> {
        std::vector<std::unique_ptr<sse_client>> pages;
        for (int i = 0; i < 11; ++i) {
            pages.push_back(std::make_unique<sse_client>(school.gateway.executor(), school.gateway.port()));
            co_await pages.back()->open("/dashboard/updates", school.cookie_header());
        }
        std::string last;
        for (bool more = true; more;) {
            const auto event = co_await pages.front()->next_event(20s);
            more = event.has_value();
            if (event)
                last = event->event;
        }
        CHECK(last == "replaced");
        CHECK(pages.front()->ended());
        co_await school.log_event(live_page_fixture::passed_event(900));
        const auto seen = co_await pages.back()->next_event(20s);
        CHECK(seen.has_value());
        CHECK_FALSE(pages[1]->ended());
        for (const auto& p : pages)
            p->close();
    };
    school.gateway.run(watch);
}

TEST_CASE("online students are published to other daemons")
{
    live_page_fixture school;
    auto watch = [&]() -> async::task<void> {
        CHECK(school.gateway.count_rows("accounts.v_online_students") == 0);
        sse_client stream(school.gateway.executor(), school.gateway.port());
        co_await school.open_quiet_stream(stream, "/dashboard/updates", school.cookie_header());
        const bool is_notified = co_await testkit::eventually_async(20s, [&] {
            return school.gateway.query_value("select stepik_user_id from accounts.v_online_students") ==
                   "900";
        });
        CHECK(is_notified);
        stream.close();
    };
    school.gateway.run(watch);
}
