#include "handlers/canary.hpp"
#include "handlers/status_monitor.hpp"
#include "handlers/status_pages.hpp"
#include "handlers/trace_export.hpp"
#include "storage/component_status.hpp"
#include "storage/event_log_processing.hpp"

#include "coursegate/db/transaction.hpp"
#include "coursegate/slices/enabled_modules.hpp"
#include "coursegate/slices/slices.hpp"
#include "coursegate/testkit/database.hpp"
#include "coursegate/testkit/fake_gateway.hpp"
#include "coursegate/testkit/run.hpp"

#include <nlohmann/json.hpp>

using namespace coursegate;
using namespace coursegate::monitor;

namespace {

// Course 5 with a lesson, and Anna, whom Stepik knows as 900.
class monitor_fixture : public testkit::database
{
public:
    monitor_fixture()
    {
        sql("insert into catalog.courses (course_id, title, source, stepik_client_id, stepik_client_secret_ciphertext, default_subscription)"
            " values (5, 'Loops', 'admin', 'x', 'x', 'GROUP001');"
            "insert into learning.stepik_modules values (5, 1, 1, 'One');"
            "insert into learning.stepik_lessons (course_id, lesson_id, module_id, position, title, steps_amount, gradable_steps, first_seen_at)"
            " values (5, 51, 1, 1, 'Loops', 1, 1, now());"
            "insert into accounts.users (id, email, created_by, stepik_user_id) values ('" +
            anna + "', 'anna@example.org', 'sign-in/google', 900)");
        testkit::run(loop, [this]() -> async::task<void> {
            co_await pool.start();
            co_await server.start();
        });
        gateway.forward_to(server);
        anonymous.language = "en";
        admin = anonymous;
        admin.user_id = base::new_uuid();
        admin.roles = {"admin"};
    }
    ~monitor_fixture()
    {
        testkit::run(loop, [this]() -> async::task<void> {
            co_await server.stop();
            co_await pool.stop();
        });
    }

    // Appends an event to the event log, as web-gateway does. `at` is SQL.
    void log_event(const std::string& type, const std::string& data, const std::string& at = "now()")
    {
        sql("insert into accounts.event_log (event_id, event, type, recorded_at) select id, jsonb_build_object('id', id, 'type', '" +
            type + "', 'data', '" + data + "'::jsonb), '" + type + "', " + at + " from gen_random_uuid() id");
        // The log is read up to the oldest transaction that runs on the server, and other tests have some.
        REQUIRE(testkit::eventually(std::chrono::seconds(20), [this] {
            return query_value(
                       "select count(*) from accounts.event_log where xid >= pg_snapshot_xmin(pg_current_snapshot())") ==
                   "0";
        }));
    }
    template <class F>
    auto in_transaction(F body)
    {
        return testkit::run(loop, [&] { return pool.transact(body); });
    }
    log_batch process_log(base::time_point inbox_expected_from = {})
    {
        return in_transaction(
            [=](db::transaction& tx) { return process_log_batch(tx, inbox_expected_from); });
    }
    std::map<std::string, queue_count> settle_and_count(std::int64_t dead_letters = 0)
    {
        process_log();
        return in_transaction([=](db::transaction& tx) {
            settle_pending_events(tx, {{"boomstream-grant.passes", dead_letters}});
            return count_queue_events(tx);
        });
    }

    const std::string anna = base::to_string(base::new_uuid());
    boost::asio::io_context loop;
    db::pool pool{loop.get_executor(), settings_as("monitor")};
    site::pages pages;
    async::thread_pool threads{{"broker", 1, 4}};
    queue_monitor queues{pool, threads, {}};
    const context ctx{pool, pages, queues, std::chrono::seconds(60), true};
    testkit::fake_gateway gateway{loop};
    site::inner_server server{
        loop.get_executor(), slices::find("monitor"), gateway.settings(), pages, monitor_pages(ctx)};
    site::visitor anonymous, admin;
};

const std::string pass =
    R"({"course_id": 5, "lesson_id": 51, "stepik_user_id": 900, "backfill": false, "seen_at": "2026-01-02T03:04:05Z"})";
const std::string a_while_ago = "now() - interval '5 seconds'";

// A grant of a minute and a half ago that took `seconds` from the pass.
std::string grant_event_json(const std::string& grant_id, int seconds)
{
    const auto open = base::now() - std::chrono::seconds(90);
    const auto passed = base::to_iso8601(open - std::chrono::seconds(seconds));
    return R"({"course_id": 5, "lesson_id": 51, "priority": "fresh", "grant_id": ")" + grant_id +
           R"(", "earliest_passed_at": ")" + passed + R"(", "latest_passed_at": ")" + passed +
           R"(", "seen_at": ")" + passed + R"(", "requested_at": ")" +
           base::to_iso8601(open - std::chrono::milliseconds(5)) + R"(", "confirmed_at": ")" +
           base::to_iso8601(open) + R"("})";
}

} // namespace

TEST_CASE("an unprocessed lesson_passed counts as missing until it is processed")
{
    monitor_fixture fixture;
    fixture.log_event("lesson_passed", pass, a_while_ago);
    fixture.log_event("lesson_passed", R"({"course_id": 5, "lesson_id": 51, "stepik_user_id": 901})",
        a_while_ago); // has no account
    auto passes = fixture.settle_and_count()["boomstream-grant.passes"];
    CHECK(passes.received == 2);
    CHECK(passes.unsettled == 1);
    fixture.sql(
        "insert into access.lesson_decisions (user_id, course_id, lesson_id, open, reason, detail) values ('" +
        fixture.anna + "', 5, 51, false, 'not_passed', '')");
    CHECK(fixture.settle_and_count()["boomstream-grant.passes"].unsettled == 1); // as it was before the pass
    fixture.in_transaction(recover_lost_passes);
    CHECK(fixture.query_value("select type from monitor.outbox") == "(none)"); // it may still be in progress
    fixture.sql("update monitor.pending_events set arrived_at = arrived_at - interval '90 seconds'");
    fixture.in_transaction(recover_lost_passes);
    fixture.in_transaction(recover_lost_passes);
    CHECK(fixture.query_value("select string_agg(type, ' ') from monitor.outbox") == "entitlement_changed");
    fixture.sql("update access.lesson_decisions set reason = 'no_video'");
    CHECK(fixture.settle_and_count()["boomstream-grant.passes"].unsettled == 0);
}

TEST_CASE("an unreadable event is skipped, and later events are still counted")
{
    monitor_fixture fixture;
    fixture.log_event("lesson_passed", pass, a_while_ago);
    fixture.log_event("lesson_passed", R"({"course_id": "the fifth"})", a_while_ago);
    fixture.log_event("lesson_passed", pass, a_while_ago);
    http::client web{fixture.loop.get_executor()};
    status_monitor watch{fixture.pool, web, "http://127.0.0.1:1", std::chrono::seconds(60)};
    testkit::run(fixture.loop, [&] { return watch.process_new_events(); });
    CHECK(fixture.settle_and_count()["boomstream-grant.passes"].received == 2);
}

TEST_CASE("dead letters and discarded messages do not count as missing")
{
    monitor_fixture fixture;
    fixture.log_event("lesson_passed", pass, a_while_ago);
    CHECK(fixture.settle_and_count(1)["boomstream-grant.passes"].unsettled == 0);
    fixture.sql("update monitor.pending_events set arrived_at = arrived_at - interval '2 days'");
    fixture.in_transaction(purge_old_rows); // a dead letter does not mask another missing event
    CHECK(fixture.settle_and_count(1)["boomstream-grant.passes"].unsettled == 0);
    CHECK(fixture.query_value("select count(*) from monitor.pending_events") == "1");
    fixture.sql(
        "update monitor.pending_events set dead_lettered_at = dead_lettered_at - interval '2 minutes'");
    const auto passes = fixture.settle_and_count()["boomstream-grant.passes"];
    CHECK(passes.unsettled == 0);
    CHECK(passes.dropped == 1);
}

TEST_CASE("an event counts as missing in every queue whose consumer has no inbox row for it")
{
    monitor_fixture fixture;
    const auto add_inbox_row = [&](const std::string& id) {
        fixture.sql("insert into guests.inbox (handler, message_id) select 'guest-list.accounts', " + id);
    };
    fixture.log_event("account_linked", "{}", a_while_ago);
    fixture.process_log(base::now()); // an older consumer version may write no inbox rows
    fixture.log_event("account_linked", "{}", a_while_ago);
    const auto accounts = fixture.settle_and_count()["guest-list.accounts"];
    CHECK(accounts.received == 2);
    CHECK(accounts.unsettled == 1);
    add_inbox_row("event_id::text from accounts.event_log");
    CHECK(fixture.settle_and_count()["guest-list.accounts"].unsettled == 0);
}

TEST_CASE("the events of a module that was disabled do not count as missing when it is enabled again")
{
    monitor_fixture fixture;
    fixture.log_event("account_linked", "{}", a_while_ago);
    REQUIRE(fixture.settle_and_count()["guest-list.accounts"].unsettled == 1);
    {
        const slices::scoped_modules without_guests(slices::module_set{"monitor", "rewards"});
        fixture.settle_and_count();
    }
    auto counts = fixture.settle_and_count();
    CHECK(counts["guest-list.accounts"].unsettled == 0);
    CHECK(counts["rewards.accounts"].unsettled == 1);
}

TEST_CASE("staff see unlock latency; the public sees component status and outage start times")
{
    monitor_fixture fixture;
    fixture.log_event("grant_issued", grant_event_json(base::to_string(base::new_uuid()), 10));
    fixture.log_event("grant_issued", grant_event_json(base::to_string(base::new_uuid()), 70));
    CHECK(fixture.process_log().opened.size() == 2);
    CHECK(fixture.process_log().opened.empty());
    const auto health = fixture.gateway.get(fixture.admin, "/admin/health").text;
    CHECK(health.find("50 %") != health.npos);
    CHECK(health.find("Loops") != health.npos);

    CHECK(fixture.gateway.get(fixture.anonymous, "/status").text.contains("All systems operational"));
    CHECK(fixture.gateway.get(fixture.anonymous, "/status/indicator").status == 200);
    const auto load = [](db::transaction& tx) {
        return find_failing_components(tx, std::chrono::seconds(60));
    };
    const auto fail =
        "insert into monitor.canary_runs (run_id, user_id, course_id, ended_at, component) values (gen_random_uuid(), '" +
        fixture.anna + "', 5, now(), 'boomstream')";
    fixture.sql(fail);
    CHECK(fixture.in_transaction(load).empty()); // one failed canary run is no outage
    fixture.sql(fail);
    const auto broken = fixture.in_transaction(load);
    CHECK(broken == std::set<status_component>{status_component::boomstream, status_component::videos});
    fixture.in_transaction([&](db::transaction& tx) { record_outages(tx, broken); });
    CHECK(fixture.gateway.get(fixture.anonymous, "/status").text.contains("New videos will unlock later"));
    CHECK(fixture.gateway.get(fixture.anonymous, "/status/indicator").status == 503);
    CHECK_THAT(fixture.gateway.get(fixture.admin, "/admin/health").text,
        Catch::Contains("data-broken") && Catch::Contains(R"(class="alert bad" id="outage-boomstream")"));
    fixture.in_transaction([](db::transaction& tx) { record_outages(tx, {}); });
    CHECK(fixture.gateway.get(fixture.anonymous, "/status").text.contains("Incidents in the last 30 days"));
}

TEST_CASE("a cohort that waits for its videos is no outage while its queue moves")
{
    monitor_fixture fixture;
    const auto is_outage = [&](const std::string& change) {
        fixture.sql(change);
        const auto broken = fixture.in_transaction(
            [](db::transaction& tx) { return find_failing_components(tx, std::chrono::seconds(60)); });
        return broken.contains(status_component::videos);
    };
    CHECK(is_outage(R"(
    insert into access.provider_health (course_id, ok, last_ok_at) values (5, true, now());
    insert into access.grants (grant_id, user_id, course_id, lesson_id, subscription_code, boom_media, state, cause, priority, queued_at)
    select gen_random_uuid(), gen_random_uuid(), 5, 51, 'GROUP001', 'AAAAAAAA', 'pending', 'on_pass', 'fresh',
      now() - interval '5 minutes' from generate_series(1, 4))"));
    CHECK_FALSE(is_outage("update access.grants set state = 'confirmed', confirmed_at = now()"
                          " where grant_id = (select grant_id from access.grants limit 1)"));
    CHECK(is_outage("update access.grants set seen_at = queued_at where state = 'pending'"));
}

TEST_CASE("a canary run syncs from Stepik, unlocks a lesson by entitlement, and locks it again")
{
    monitor_fixture fixture;
    const auto begin = [](db::transaction& tx) {
        return start_canary_run(tx, "Anna@example.org", std::chrono::hours(1));
    };
    CHECK(!fixture.in_transaction(begin)); // enrolled nowhere
    const auto check_canary_missing = [](db::transaction& tx) {
        return is_canary_missing(tx, "anna@example.org");
    };
    CHECK(!fixture.in_transaction(check_canary_missing)); // the course has not been read yet
    fixture.sql("insert into learning.courses (course_id, good_sweep_ended_at) values (5, now())");
    CHECK(fixture.in_transaction(check_canary_missing));
    fixture.sql(
        "insert into learning.enrollments (course_id, stepik_user_id, last_read_at, first_seen_at, in_first_sweep, discovery_source)"
        " values (5, 900, now(), now(), false, gen_random_uuid());"
        "insert into catalog.lesson_media (course_id, lesson_id, part, boom_media) values (5, 51, 1, 'HOP3CJoH')");
    CHECK(!fixture.in_transaction(check_canary_missing));
    const auto run = fixture.in_transaction(begin);
    REQUIRE(run);
    CHECK(run->lesson_id == 51);
    CHECK(!fixture.in_transaction(begin)); // one at a time
    CHECK(fixture.query_value("select type from monitor.outbox") == "sync_requested");

    // the previous request has no result yet, so "too soon" is not a result either
    const auto is_read = [&](db::transaction& tx) { return sync_step_status(tx, *run).is_done; };
    const std::string insert_request =
        "insert into learning.sync_requests (request_id, course_id, stepik_user_id, requested_by, "
        "requested_at, finished_at, outcome) values (";
    fixture.sql(
        insert_request + "gen_random_uuid(), 5, 900, 'monitor', now() - interval '9 seconds', null, null)");
    fixture.sql(insert_request + "'" + base::to_string(run->run_id) +
                "', 5, 900, 'monitor', now(), now(), 'cooldown')");
    CHECK(!fixture.in_transaction(is_read));
    fixture.sql(
        "update learning.sync_requests set finished_at = now(), outcome = 'checked' where finished_at is null");
    CHECK(fixture.in_transaction(is_read));

    const std::string entitled =
        "select user_id::text from access.v_entitlements where slice = 'monitor' and lesson_id = 51";
    fixture.in_transaction([&](db::transaction& tx) { unlock_canary_lesson(tx, *run); });
    CHECK(fixture.query_value(entitled) == fixture.anna);
    const auto opening =
        fixture.in_transaction([&](db::transaction& tx) { return unlock_step_status(tx, *run); });
    CHECK(!opening.is_taken);
    CHECK(!opening.daemon_is_here);
    fixture.in_transaction([&](db::transaction& tx) { lock_canary_lesson(tx, *run); });
    CHECK(fixture.query_value(entitled) == "(none)");
    CHECK(
        fixture.query_value("select count(*) from monitor.outbox where type = 'entitlement_changed'") == "2");

    fixture.in_transaction([&](db::transaction& tx) { finish_canary_run(tx, *run, "", ""); });
    const auto next = fixture.in_transaction(begin);
    REQUIRE(next);
    CHECK(!next->lesson_id); // Boomstream gets one buyer an hour
}

TEST_CASE("a collector gets each pass as a trace with a span for each stage, once")
{
    monitor_fixture fixture;
    std::vector<nlohmann::json> received;
    std::string key;
    int status = 503;
    http::server_settings at;
    at.access_log = false;
    http::server server{fixture.loop.get_executor(), at,
        {{"POST", "/v1/traces", [&](http::request& request) -> async::task<http::response> {
              received.push_back(nlohmann::json::parse(request.body));
              key = request.headers.get("x-key").value_or("");
              co_return http::response::json(status, nlohmann::json::object());
          }}}};
    testkit::run(fixture.loop, [&] { return server.start(); });
    http::client web{fixture.loop.get_executor()};
    const collector to{"http://127.0.0.1:" + std::to_string(server.port()), base::secret("x-key=a%20b")};
    const auto send = [&] {
        testkit::run(fixture.loop, [&] { return export_traces(fixture.pool, web, to); });
    };

    fixture.log_event("grant_issued", grant_event_json("018f3c6e-7a1b-7c22-9d1e-0a4b5c6d7e91", 10));
    fixture.process_log();
    send(); // the collector answers 503
    status = 200;
    send();
    send();
    REQUIRE(received.size() == 2);
    CHECK(key == "a b");
    std::map<std::string, nlohmann::json> spans;
    for (const auto& resource : received[1]["resourceSpans"])
        for (const auto& span : resource["scopeSpans"][0]["spans"]) {
            CHECK(span["traceId"] == "018f3c6e7a1b7c229d1e0a4b5c6d7e91");
            CHECK(span["spanId"].get<std::string>().size() == 16);
            spans[span["name"]] = span;
        }
    CHECK(spans.size() == 4);
    const auto& root = spans["unlock video for passed lesson"];
    CHECK(!root.contains("parentSpanId"));
    CHECK(spans["ask Boomstream"]["parentSpanId"] == root["spanId"]);
    CHECK(spans["ask Boomstream"]["endTimeUnixNano"] == root["endTimeUnixNano"]);
    testkit::run(fixture.loop, [&] { return server.stop(); });
}
