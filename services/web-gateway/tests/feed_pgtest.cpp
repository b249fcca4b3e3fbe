#include "handlers/event_log/on_event.hpp"

#include "coursegate/async/task_group.hpp"
#include "coursegate/events/grant_issued.hpp"
#include "coursegate/events/lesson_passed.hpp"
#include "coursegate/testkit/database.hpp"
#include "coursegate/testkit/run.hpp"

#include <boost/asio/io_context.hpp>
#include <catch2/catch.hpp>
#include <nlohmann/json.hpp>

using namespace coursegate;
using namespace coursegate::web_gateway;

namespace {

events::envelope lesson_passed_event(std::int64_t lesson)
{
    events::lesson_passed passed;
    passed.course_id = 5;
    passed.stepik_user_id = 900;
    passed.lesson_id = lesson;
    passed.latest_passed_at = passed.seen_at = base::now();
    return events::wrap("stepik-sync", passed);
}

// The handler over a database of its own.
struct feed_fixture : testkit::database
{
    boost::asio::io_context loop;
    db::pool pool{loop.get_executor(), settings_as("web-gateway")};
    on_event handler{loop.get_executor(), pool};

    feed_fixture()
    {
        testkit::run(loop, [this]() -> async::task<void> { co_await pool.start(); });
    }
    ~feed_fixture()
    {
        testkit::run(loop, [this]() -> async::task<void> { co_await pool.stop(); });
    }

    // Handles all messages concurrently, as a consumer does with its prefetch. Returns for each "ack",
    // "dead_letter <reason>" or "dependency_down".
    std::vector<std::string> deliver(const std::vector<events::envelope>& messages)
    {
        std::vector<std::string> out(messages.size());
        async::task_group gate(loop.get_executor());
        auto all = [&]() -> async::task<void> {
            for (std::size_t i = 0; i < messages.size(); ++i)
                gate.spawn("message", [&, i]() -> async::task<void> {
                    events::message_context context;
                    context.envelope = messages[i];
                    try {
                        const auto v = co_await handler.handle(context);
                        out[i] = v.what() == events::verdict::kind::ack ? "ack" : "dead_letter " + v.reason();
                    }
                    catch (const base::dependency_down&) {
                        out[i] = "dependency_down";
                    }
                });
            co_await gate.close(/*cancel=*/false);
        };
        testkit::run(loop, all);
        return out;
    }
};

} // namespace

TEST_CASE("an event is recorded in full, with its lookup keys")
{
    feed_fixture fixture;
    events::grant_issued issued;
    issued.grant_id = base::new_uuid();
    issued.user_id = base::new_uuid();
    issued.stepik_user_id = 900;
    issued.course_id = 5;
    issued.lesson_id = 501;
    issued.subscription_code = "SBX1";
    issued.cause = events::grant_cause::on_pass;
    issued.priority = events::call_priority::fresh;
    issued.queued_at = issued.confirmed_at = base::now();
    const auto envelope = events::wrap("boomstream-grant", issued);
    CHECK(fixture.deliver({envelope}) == std::vector<std::string>{"ack"});
    const auto event =
        nlohmann::json::parse(fixture.query_value("select event::text from accounts.v_event_log"));
    CHECK(event == nlohmann::json::parse(envelope.serialize()));
    CHECK(fixture.query_value(
              "select concat_ws(' ', type, course_id, lesson_id, stepik_user_id, user_id) from "
              "accounts.event_log") == "grant_issued 5 501 900 " + base::to_string(issued.user_id));
}

TEST_CASE("an event of an unknown type is kept too")
{
    feed_fixture fixture;
    auto event = lesson_passed_event(1);
    event.type = "ticket_sold";
    event.version = 7;
    event.data = R"({"course_id": "not a number", "user_id": "not a uuid", "lesson_id": 1.5})";
    auto list = lesson_passed_event(2);
    list.data = "[1, 2]";
    CHECK(fixture.deliver({event, list}) == std::vector<std::string>{"ack", "ack"});
    CHECK(fixture.query_value(
              "select count(*) from accounts.event_log where course_id is null and user_id is null") == "2");
}

TEST_CASE("a message delivered again is one row")
{
    feed_fixture fixture;
    const auto e = lesson_passed_event(1);
    CHECK(fixture.deliver({e, e}) == std::vector<std::string>{"ack", "ack"});
    CHECK(fixture.deliver({e}) == std::vector<std::string>{"ack"});
    CHECK(fixture.query_value("select count(*) from accounts.event_log") == "1");
}

TEST_CASE("many messages share few transactions and keep their order")
{
    feed_fixture fixture;
    std::vector<events::envelope> many;
    for (int lesson = 1; lesson <= 500; ++lesson)
        many.push_back(lesson_passed_event(lesson));
    CHECK(fixture.deliver(many) == std::vector<std::string>(500, "ack"));
    CHECK(fixture.query_value("select count(*) from accounts.event_log") == "500");
    CHECK(std::stoi(fixture.query_value("select count(distinct xid) from accounts.event_log")) <= 10);
    CHECK(fixture.query_value(R"(
    select bool_and(lesson_id = ordinal) from (select lesson_id, row_number() over (order by xid, seq) as ordinal
      from accounts.event_log) ordered)") == "t");
}

TEST_CASE("an event that can't be stored is dead-lettered, and those beside it are recorded")
{
    feed_fixture fixture;
    auto bad = lesson_passed_event(2);
    bad.data = R"({"course_id": 5, "text": "a\u0000b"})";
    const auto verdicts = fixture.deliver({lesson_passed_event(1), bad, lesson_passed_event(3)});
    CHECK(verdicts[0] == "ack");
    CHECK(verdicts[1].starts_with("dead_letter"));
    CHECK(verdicts[2] == "ack");
    CHECK(fixture.query_value("select count(*) from accounts.event_log") == "2");
}

TEST_CASE("one event that the database rejects does not fail its batch")
{
    feed_fixture fixture;
    fixture.owner().execute_plain(
        "alter table accounts.event_log add constraint test check (lesson_id <> 2)");
    std::vector<std::string> outcomes(3);
    async::task_group gate(fixture.loop.get_executor());
    auto all = [&]() -> async::task<void> {
        for (int i = 0; i < 3; ++i)
            gate.spawn("message", [&, i]() -> async::task<void> {
                events::message_context context;
                context.envelope = lesson_passed_event(i + 1);
                try {
                    co_await fixture.handler.handle(context);
                    outcomes[static_cast<std::size_t>(i)] = "ack";
                }
                catch (const db::constraint_violation&) {
                    outcomes[static_cast<std::size_t>(i)] = "refused";
                }
            });
        co_await gate.close(/*cancel=*/false);
    };
    testkit::run(fixture.loop, all);
    CHECK(outcomes == std::vector<std::string>{"ack", "refused", "ack"});
}

TEST_CASE("while the database is down messages are handed back, and later recorded")
{
    feed_fixture fixture;
    const auto name = fixture.query_value("select current_database()");
    const auto role =
        fixture.query_value("select usename from pg_stat_activity where datname = current_database() and "
                            "application_name = 'web-gateway' limit 1");
    fixture.owner().execute_plain("revoke connect on database " + name + " from " + role);
    fixture.query_value("select count(pg_terminate_backend(pid)) from pg_stat_activity where usename = '" +
                        role + "' and datname = current_database()");
    const auto event = lesson_passed_event(1);
    CHECK(fixture.deliver({event, lesson_passed_event(2)}) ==
          std::vector<std::string>{"dependency_down", "dependency_down"});
    fixture.owner().execute_plain("grant connect on database " + name + " to " + role);
    CHECK(
        testkit::eventually(std::chrono::seconds(20), [&] { return fixture.deliver({event})[0] == "ack"; }));
    CHECK(fixture.query_value("select count(*) from accounts.event_log") == "1");
}
