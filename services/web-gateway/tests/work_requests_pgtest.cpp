#include "running_gateway.hpp"

#include "coursegate/base/uuid.hpp"

using namespace coursegate;
using namespace coursegate::web_gateway;
using namespace coursegate::web_gateway::tests;

namespace {

std::string grant_request_body(const std::string& user, int course = 5, int lesson = 501)
{
    return R"({"user": ")" + user + R"(", "course": )" + std::to_string(course) + R"(, "lesson": )" +
           std::to_string(lesson) + R"(, "reason": "solved it on paper"})";
}

// `text` as a JSON string. Nothing is escaped.
std::string quoted(const std::string& text)
{
    return "\"" + text + "\"";
}

} // namespace

TEST_CASE("a manual grant or revocation is saved, published and can be tracked")
{
    running_gateway gateway;
    gateway.add_course();
    const auto user = gateway.add_user("anna@example.org", 900);
    const auto kind = GENERATE(as<std::string>{}, "grant", "revoke");
    const auto placed = gateway.call("POST", kind == "grant" ? "/v1/grants" : "/v1/revocations",
        grant_request_body("ANNA@example.org"), {{"X-Actor", "olga"}});
    REQUIRE(placed.status == 202);
    const auto id = placed.at("/request_id");
    CHECK(placed.at("/poll_path") == "/v1/requests/" + id);

    const auto event = gateway.last_event(kind == "grant" ? "grant_requested" : "grant_revoke_requested");
    CHECK(event.at("/data") ==
          R"({"actor":"olga","course_id":5,"lesson_id":501,"reason":"solved it on paper","request_id":)" +
              quoted(id) + ",\"user_id\":" + quoted(user) + "}");
    const auto audit = gateway.last_audit();
    CHECK(audit.at("/action") == "grant." + kind);
    CHECK(audit.at("/target") == "user/" + user + "/course/5/lesson/501");
    CHECK(audit.at("/reason") == "solved it on paper");
    CHECK(audit.at("/on_behalf_of") == "olga");

    const auto watch = "/v1/requests/" + id;
    auto seen = gateway.call("GET", watch);
    CHECK(seen.at("/kind") == kind);
    CHECK(seen.at("/state") == "pending");
    CHECK(seen.at("/actor") == "olga");
    CHECK(seen.at("/user_id") == user);
    gateway.sql("insert into fixture.v_requests values ('" + id + "', '" + kind + "', '" + user +
                "', 5, 501, 'refused',"
                " 'The lesson has no video.', now())");
    seen = gateway.call("GET", watch);
    CHECK(seen.at("/state") == "refused");
    CHECK(seen.at("/detail") == "The lesson has no video.");
    CHECK(seen.at("/finished_at") != "null");
}

TEST_CASE("a bad request is rejected with the field name and changes nothing")
{
    running_gateway gateway;
    gateway.add_course();
    const auto user = gateway.add_user("anna@example.org");
    gateway.call("PUT", "/v1/courses/6", R"({"stepik_client_id": "a", "stepik_client_secret": "b"})");
    const auto before = gateway.database_snapshot();
    const std::vector<std::pair<std::string, std::string>> rows{
        {grant_request_body("nobody@example.org"), "404 user_not_found user"},
        {grant_request_body(base::to_string(base::new_uuid())), "404 user_not_found user"},
        {grant_request_body("anna"), "400 invalid_value user"},
        {grant_request_body(user, 7), "404 course_not_found course"},
        {grant_request_body(user, 0), "400 invalid_value course"},
        {grant_request_body(user, 6), "409 structure_unknown course"},
        {grant_request_body(user, 5, 999), "404 lesson_not_found lesson"},
        {grant_request_body(user, 5, -1), "400 invalid_value lesson"},
        {with_member(grant_request_body(user), "reason", quoted(" ")), "400 invalid_value reason"},
        {with_member(grant_request_body(user), "reason", "null"), "400 missing_field reason"},
        {with_member(grant_request_body(user), "reason", quoted(std::string(501, 'x'))),
            "400 invalid_value reason"},
        {with_member(grant_request_body(user), "course", quoted("5")), "400 wrong_type course"},
        {with_member(grant_request_body(user), "lessons", "5"), "400 unknown_field lessons"},
    };
    for (const auto& [body, refusal] : rows)
        for (const auto* path : {"/v1/grants", "/v1/revocations"}) {
            INFO(path << " " << body);
            CHECK(gateway.call("POST", path, body).error_summary() == refusal);
        }
    CHECK(gateway.database_snapshot() == before);
}

TEST_CASE("a sync of one student is requested, with a realistic estimate")
{
    running_gateway gateway;
    gateway.add_course();
    const auto user = gateway.add_user("anna@example.org", 900);
    const auto placed = gateway.call("POST", "/v1/syncs", R"({"course": 5, "user": )" + quoted(user) + "}");
    REQUIRE(placed.status == 202);
    CHECK(placed.at("/estimate_seconds") == "2");
    CHECK(placed.at("/waiting") == "0");
    const auto id = placed.at("/request_id");
    CHECK(gateway.last_event("sync_requested").at("/data") ==
          R"({"course_id":5,"request_id":)" + quoted(id) +
              R"(,"requested_by":"admin-token","stepik_user_id":900})");
    CHECK(gateway.last_audit().at("/action") == "sync.request");

    SECTION("the next request is queued behind it")
    {
        const auto next = gateway.call("POST", "/v1/syncs", R"({"stepik_user_id": 901, "course": 5})");
        REQUIRE(next.status == 202);
        CHECK(next.at("/waiting") == "1");
        CHECK(next.at("/estimate_seconds") == "3");
    }
    SECTION("the result is visible")
    {
        CHECK(gateway.call("GET", "/v1/requests/" + id).at("/state") == "pending");
        gateway.sql(R"(
    insert into fixture.v_sync_requests select request_id, 5, 900, requested_at,
      requested_at + interval '8 s',
      'checked', null from accounts.requests where request_id = ')" +
                    id + "'");
        const auto seen = gateway.call("GET", "/v1/requests/" + id);
        CHECK(seen.at("/state") == "done");
        CHECK(seen.at("/outcome") == "checked");
        // The next estimate goes by how long this one took.
        const auto next = gateway.call("POST", "/v1/syncs", R"({"course": 5, "user": )" + quoted(user) + "}");
        CHECK(next.at("/estimate_seconds") == "8");
    }
    SECTION("while Stepik can't be read no time is promised")
    {
        gateway.sql("update fixture.v_course_health set ok = false, problems = '{\"Stepik is down.\"}'");
        const auto next = gateway.call("POST", "/v1/syncs", R"({"course": 5, "user": )" + quoted(user) + "}");
        CHECK(next.status == 202);
        CHECK(next.at("/estimate_seconds") == "null");
        CHECK(next.at("/note").contains("Stepik is down."));
    }
}

TEST_CASE("a bad sync request is rejected with the field name and changes nothing")
{
    running_gateway gateway;
    gateway.add_course();
    const auto unlinked = gateway.add_user("anna@example.org");
    const auto before = gateway.database_snapshot();
    const auto refusal = [&](const std::string& body) {
        return gateway.call("POST", "/v1/syncs", body).error_summary();
    };
    CHECK(refusal(R"({"course": 5})") == "400 missing_field user");
    CHECK(refusal(R"({"user": )" + quoted(unlinked) + "}") == "400 missing_field course");
    CHECK(refusal(R"({"stepik_user_id": 1, "course": 5, "user": )" + quoted(unlinked) + "}") ==
          "400 invalid_value stepik_user_id");
    CHECK(refusal(R"({"stepik_user_id": 0, "course": 5})") == "400 invalid_value stepik_user_id");
    CHECK(refusal(R"({"course": 5, "user": )" + quoted(unlinked) + "}") == "409 no_stepik_account user");
    CHECK(refusal(R"({"user": "x@example.org", "course": 5})") == "404 user_not_found user");
    CHECK(refusal(R"({"stepik_user_id": 1, "course": 6})") == "404 course_not_found course");
    CHECK(gateway.database_snapshot() == before);
}

TEST_CASE("a requested reconciliation is a dry run by default")
{
    running_gateway gateway;
    gateway.add_course();
    const auto placed = gateway.call("POST", "/v1/courses/5/audits");
    REQUIRE(placed.status == 202);
    const auto id = placed.at("/request_id");
    CHECK(gateway.last_event("audit_requested").at("/data") ==
          R"({"actor":"admin-token","course_id":5,"dry_run":true,"max_repairs":100,"request_id":)" +
              quoted(id) + "}");
    CHECK(gateway.call("GET", "/v1/requests/" + id).at("/state") == "pending");
    gateway.sql("insert into fixture.v_audits values ('" + id +
                "', 5, true, 'reading', 2, 1, 0, 0, now(), null,"
                " '[{\"kind\": \"missing\"}]')");
    CHECK(gateway.call("GET", "/v1/requests/" + id).at("/state") == "running");
    CHECK(gateway.call("GET", "/v1/requests/" + id).at("/outcome") == "null");
    gateway.sql(
        "update fixture.v_audits set finished_at = now(), state = 'failed', detail = 'Boomstream did not "
        "answer.'");
    const auto failed = gateway.call("GET", "/v1/requests/" + id);
    CHECK(failed.at("/outcome") == "failed");
    CHECK(failed.at("/detail") == "Boomstream did not answer.");
    gateway.sql("update fixture.v_audits set detail = null");
    gateway.sql("update fixture.v_audits set finished_at = now(), state = 'done'");
    const auto seen = gateway.call("GET", "/v1/requests/" + id);
    CHECK(seen.at("/state") == "done");
    CHECK(seen.at("/outcome") == "done");
    CHECK(seen.at("/detail") == "null");
    CHECK(seen.at("/audit/missing") == "2");
    CHECK(seen.at("/audit/findings/0/kind") == "missing");
    gateway.sql(
        "insert into fixture.v_audits values (null, 5, false, 'done', 0, 0, 0, 0, now() - interval '1 "
        "day', now(), null)");
    const auto last = gateway.call("GET", "/v1/courses/5/audits?limit=1");
    CHECK(last.pluck("/audits", "missing") == std::vector<std::string>{"2"});
    const auto daily = gateway.call("GET", "/v1/courses/5/audits?limit=1&cursor=" + last.at("/next_cursor"));
    CHECK(daily.pluck("/audits", "dry_run") == std::vector<std::string>{"false"});
    CHECK(daily.at("/next_cursor") == "null");

    const auto repair = gateway.call(
        "POST", "/v1/courses/5/audits", R"({"dry_run": false, "max_repairs": 5, "reason": "monthly"})");
    CHECK(repair.status == 202);
    CHECK(gateway.last_event("audit_requested").at("/data/max_repairs") == "5");
    CHECK(gateway.last_audit().at("/reason") == "monthly");

    const auto before = gateway.database_snapshot();
    CHECK(gateway.call("POST", "/v1/courses/5/audits", R"({"max_repairs": -1})").error_summary() ==
          "400 invalid_value max_repairs");
    CHECK(gateway.call("POST", "/v1/courses/5/audits", R"({"dry_run": 1})").error_summary() ==
          "400 wrong_type dry_run");
    CHECK(gateway.call("POST", "/v1/courses/6/audits").error_summary() == "404 course_not_found course_id");
    CHECK(gateway.database_snapshot() == before);
}

TEST_CASE("an unknown request is not found")
{
    running_gateway gateway;
    CHECK(gateway.call("GET", "/v1/requests/" + base::to_string(base::new_uuid())).error_summary() ==
          "404 request_not_found request_id");
    CHECK(gateway.call("GET", "/v1/requests/x").error_summary() == "400 invalid_value request_id");
}

TEST_CASE("grants are listed newest first, filtered and in pages")
{
    running_gateway gateway;
    gateway.add_course();
    const auto anna = gateway.add_user("anna@example.org", 900);
    const auto boris = gateway.add_user("boris@example.org", 901);
    const auto add = [&](int ordinal, const std::string& user, int lesson, const char* state,
                         const char* cause) {
        gateway.sql(R"(
    insert into fixture.v_grants (grant_id, user_id, course_id, lesson_id, subscription_code, boom_media,
        state,
        cause, priority, attempts, queued_at, updated_at) values ('0190000)" +
                    std::to_string(ordinal) + "-0000-7000-8000-000000000000', '" + user + "', 5, " +
                    std::to_string(lesson) + ", 'SBX', 'AAAAAAAA', '" + state + "', '" + cause +
                    "', 'fresh', 1, now(), now())");
    };
    add(1, anna, 501, "confirmed", "on_pass");
    add(2, boris, 501, "failed", "on_pass");
    add(3, anna, 502, "pending", "manual");
    add(4, base::to_string(base::new_uuid()), 504, "confirmed", "backfill"); // its user is gone

    const auto lessons = [&](const std::string& query) {
        const auto reply = gateway.call("GET", "/v1/grants" + query);
        REQUIRE(reply.status == 200);
        std::string out;
        for (const auto& id : reply.pluck("/grants", "lesson_id"))
            out += (out.empty() ? "" : " ") + id;
        return out;
    };
    CHECK(lessons("") == "504 502 501 501");
    CHECK(lessons("?user=anna@example.org") == "502 501");
    CHECK(lessons("?user=" + boris) == "501");
    CHECK(lessons("?course=5&lesson=501") == "501 501");
    gateway.add_course(6);
    CHECK(lessons("?course=6") == "");
    CHECK(lessons("?course=6&lesson=502") == "");
    CHECK(lessons("?state=confirmed") == "504 501");
    CHECK(lessons("?cause=manual") == "502");

    const auto first = gateway.call("GET", "/v1/grants?limit=3");
    CHECK(first.size("/grants") == 3);
    const auto second = gateway.call("GET", "/v1/grants?limit=3&cursor=" + first.at("/next_cursor"));
    REQUIRE(second.size("/grants") == 1);
    CHECK(second.at("/grants/0/email") == "anna@example.org");
    CHECK(second.at("/next_cursor") == "null");

    CHECK(gateway.call("GET", "/v1/grants?state=open").error_summary() == "400 invalid_value state");
    CHECK(gateway.call("GET", "/v1/grants?cause=mood").error_summary() == "400 invalid_value cause");
    CHECK(gateway.call("GET", "/v1/grants?course=x").error_summary() == "400 invalid_value course");
    CHECK(gateway.call("GET", "/v1/grants?course=7").error_summary() == "404 course_not_found course");
    CHECK(gateway.call("GET", "/v1/grants?lesson=999").error_summary() == "404 lesson_not_found lesson");
    gateway.call("PUT", "/v1/courses/8", R"({"stepik_client_id": "a", "stepik_client_secret": "b"})");
    CHECK(gateway.call("GET", "/v1/grants?course=8&lesson=501").error_summary() ==
          "404 lesson_not_found lesson");
    CHECK(gateway.call("GET", "/v1/grants?user=nobody@example.org").error_summary() ==
          "404 user_not_found user");
    CHECK(gateway.call("GET", "/v1/grants?since=now").error_summary() == "400 unknown_field since");
}
