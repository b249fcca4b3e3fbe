#include "classroom_fixture.hpp"

using namespace coursegate;
using namespace coursegate::web_gateway::tests;

namespace {

// Anna's grants of 502 and 504 have failed. That of 502 is retried automatically.
struct failed_grants_fixture : classroom
{
    failed_grants_fixture()
    {
        set_grant(502, "failed");
        set_grant(504, "failed");
        gateway.sql(R"(
    update fixture.v_grants set provider_reason = 'user <not> found', updated_at = now();
    update fixture.v_grants set next_attempt_at = now() + interval '5 minutes'
    where lesson_id = 502;insert into fixture.v_audits
    values (gen_random_uuid(), 5, true, 'done', 3, 1, 2, 0, now(), now(), '[]'))");
    }

    // Signs Anna in with one more role.
    void sign_in_as(const std::string& role)
    {
        REQUIRE(gateway.call("PUT", "/v1/users/" + anna + "/roles", R"({"role": ")" + role + "\"}").status ==
                200);
        sign_in();
    }

    static std::string failures_page_url(const std::string& course, const std::string& waits)
    {
        return "/admin/problems/failures?course=" + course + "&for=" + waits +
               "&reason=user%20%3Cnot%3E%20found";
    }
};

} // namespace

TEST_CASE("failed grants are grouped by cause, with the affected students")
{
    failed_grants_fixture school;
    school.sign_in_as("support");
    const auto page = school.browser.get("/admin/problems");
    CHECK(page.status == 200);
    CHECK(page.contains("user &lt;not&gt; found"));
    CHECK_FALSE(page.contains("<not>"));
    CHECK(page.contains("1 video could not be unlocked and will not be retried automatically."));
    CHECK(page.contains("1 video, 1 person waiting")); // the grant that will be retried
    CHECK(page.contains("next retry"));
    CHECK(page.contains("Missing in Boomstream: 3; unexpected: 1; expiring too early: 2."));
    CHECK(page.contains("Earned videos that are ready: "));
    CHECK_FALSE(page.contains("/admin/problems/audits")); // support is read-only
    const auto people = school.browser.get(failed_grants_fixture::failures_page_url("5", "person"));
    CHECK(people.contains("anna@example.org"));
    CHECK(people.contains("Tasks")); // the lesson
    CHECK_FALSE(people.contains("Loops"));
    CHECK_FALSE(people.contains("Retry all"));
    CHECK(school.browser.get("/admin/problems/failures?course=5&for=nobody").status == 400);

    school.gateway.sql(R"(
    update fixture.v_course_health set ok = false, problems = '{The token is refused.}';
    insert into fixture.v_course_health (course_id, ok, problems) select 5, false, '{The token is refused.}'
    where not exists (select 1 from fixture.v_course_health);
    update fixture.v_provider_health set ok = false, problem = 'The key is refused.')");
    const auto bad = school.browser.get("/admin/problems");
    CHECK(bad.contains("<p>The token is refused."));
    CHECK(bad.contains("<p>The key is refused."));
    CHECK(bad.contains("Progress cannot be synced from Stepik"));
}

TEST_CASE("staff read Boomstream's errors as sentences")
{
    failed_grants_fixture school;
    school.sign_in_as("support");
    school.gateway.sql("update fixture.v_grants set next_attempt_at = now() + interval '5 minutes'");
    const auto check = [&](const std::string& stored, const char* sentence) {
        school.gateway.sql("update fixture.v_grants set provider_reason = '" + stored + "'");
        for (const std::string& path : std::vector<std::string>{"/admin/problems", "/admin/grants",
                 "/admin/students/" + school.anna + "?course=5&lesson=502"})
            CHECK_THAT(school.browser.get(path).text, Catch::Contains(sentence) && !Catch::Contains(stored));
    };
    check("HTTP 502", "Boomstream is having a temporary problem.");
    check("POST boomstream.com: connection refused", "Boomstream is not responding.");
    check("Buyer limit exceeded", "The limit of the Boomstream plan has been reached.");
    check("Media not found", "Boomstream cannot find the video in the subscription.");
}

TEST_CASE("Health says that no action is needed only if a retry is known to help", "[with-all]")
{
    failed_grants_fixture school;
    school.gateway.add_course(6); // it has no other problems
    REQUIRE(school.gateway
                .call("PUT", "/v1/users/" + school.anna + "/roles", R"({"role": "author", "course_id": 6})")
                .status == 200);
    school.sign_in();
    const auto needs_nothing = [&](const std::string& error) {
        school.gateway.sql("update fixture.v_grants set course_id = 6, provider_reason = '" + error +
                           "' where lesson_id = 502");
        return school.browser.get("/admin/problems").contains("No action is needed.");
    };
    CHECK(needs_nothing("Temporary error"));
    CHECK_FALSE(needs_nothing("Buyer limit exceeded"));
    CHECK_FALSE(needs_nothing("Account suspended"));
}

TEST_CASE("Health is green only on current counts without an overdue or a queued video", "[with-all]")
{
    classroom school;
    school.gateway.add_course(6); // it has no other problems
    REQUIRE(school.gateway
                .call("PUT", "/v1/users/" + school.anna + "/roles", R"({"role": "author", "course_id": 6})")
                .status == 200);
    school.sign_in();
    school.gateway.sql("update fixture.v_course_health set last_good_sweep_at = now()");
    const auto health_after = [&](const std::string& change) {
        school.gateway.sql(change);
        return school.browser.get("/admin/problems").text;
    };
    using Catch::Contains;
    const auto count = [](const std::string& age) {
        return "update catalog.waiting_counts_run set counted_at = now() - interval '" + age + "'";
    };
    CHECK_THAT(health_after(count("6 minutes")), Contains("<h1>Some checks have not finished yet"));
    CHECK_THAT(health_after(count("1 minute")), Contains("<h1>All systems operational"));
    CHECK_THAT(health_after(
                   "insert into catalog.waiting_counts values (6, '', 4, 4, 4, 0, 2, now(), 'Loops', null)"),
        Contains("<h1>Videos are being unlocked") && Contains("The queue will be done in about"));
    // Its cause has just been fixed, or has an exception.
    CHECK_THAT(
        health_after("update catalog.waiting_counts set kind = 'video_missing', queued = 0, overdue = 4"),
        Contains("<h1>Some checks have not finished yet") && Contains("Awaited for over five minutes: 4."));
    CHECK_THAT(health_after("update catalog.waiting_counts set kind = 'videos_waiting'"),
        Contains("<h1>Some systems are having problems") && Contains("2 students are affected") &&
            Contains("Lessons: Loops."));
}

TEST_CASE("the device limit is shown to the student and staff, and one button raises it")
{
    classroom school;
    school.gateway.sql("insert into fixture.v_exhausted_activations values ('" + school.anna +
                       "', 5, 'SAAAAAAAA', now(), false)");
    school.sign_in();
    const auto lesson = school.browser.get("/lessons/501?course=5");
    CHECK(lesson.contains("It plays only on devices you have already used"));
    CHECK(lesson.contains("Watch")); // the video still plays on those devices
    const auto key = school.create_api_key(school.anna, {"me", "read", "grants"});
    CHECK(has(school.call_with_key(key, "GET", "/v1/me/lessons/501?course=5").at("/sentence"),
        "reached the device limit"));
    CHECK(has(school.gateway.call("GET", "/v1/access-explanation?user=anna@example.org&lesson=501&lang=en")
                  .at("/student/sentence"),
        "reached the device limit"));
    CHECK_FALSE(school.browser.get("/lessons/504?course=5").contains("reached the device limit"));

    REQUIRE(school.gateway.call("PUT", "/v1/users/" + school.anna + "/roles", R"({"role": "ops"})").status ==
            200);
    const auto page = school.browser.get("/admin/problems");
    CHECK(page.contains("Anna has reached the Boomstream device limit and cannot watch on a new device"));
    const auto reported = school.call_with_key(key, "GET", "/v1/problems");
    CHECK(reported.at("/problems/0/kind") == "devices");
    CHECK(reported.at("/problems/0/email") == "anna@example.org");
    const auto pressed = school.browser.post("/admin/problems/devices",
        {{"csrf", page.hidden_field("csrf")}, {"user", school.anna}, {"course", "5"}});
    CHECK(pressed.header("Location") == "/admin/problems?done=devices");
    CHECK(school.gateway.last_event("device_reset_requested").at("/data/user_id") == school.anna);
    CHECK_FALSE(school.gateway.last_event("device_reset_requested").has("/data/lesson_id"));

    const auto reset = school.call_with_key(
        key, "POST", "/v1/device-resets", R"({"user": "anna@example.org", "course": 5})");
    CHECK(reset.status == 202);
    CHECK(school.call_with_key(key, "GET", reset.at("/poll_path")).at("/state") == "pending");
    school.gateway.sql("insert into fixture.v_buyer_requests values ('" + reset.at("/request_id") + "', '" +
                       school.anna + "', 5, 'done', 'More devices were allowed.', now())");
    CHECK(school.call_with_key(key, "GET", reset.at("/poll_path")).at("/state") == "done");
}

TEST_CASE("operators pause Boomstream updates, and everybody sees when, by whom and why")
{
    classroom school;
    school.set_grant(502, "pending");
    school.sign_in();
    const std::string pause = R"({"paused": true, "reason": "they move"})";
    const auto key = school.create_api_key(school.anna, {"read", "grants"});
    CHECK(school.call_with_key(key, "PUT", "/v1/boomstream/write-pause", pause).error_summary() ==
          "403 forbidden ");
    CHECK(school.gateway.call("GET", "/v1/boomstream/write-pause").at("/paused") == "false");

    REQUIRE(school.gateway.call("PUT", "/v1/users/" + school.anna + "/roles", R"({"role": "ops"})").status ==
            200);
    school.gateway.sql("insert into fixture.v_waiting_calls values (5, 3, 1, 0)");
    const auto form = [&](const std::string& action) {
        return fields{{"csrf", school.browser.csrf()}, {"intent", action}, {"reason", "they move"}};
    };
    CHECK(school.browser.post("/admin/problems/write-pause", form("pause")).header("Location") ==
          "/admin/problems?done=writes");
    CHECK(school.gateway.last_audit().at("/action") == "boomstream.pause");
    CHECK(school.gateway.last_audit().at("/reason") == "they move");
    const auto page = school.browser.get("/admin/problems");
    CHECK(page.contains("paused by anna@example.org ("));
    CHECK(page.contains("): they move"));
    CHECK(page.contains("3 videos are queued for unlocking. 1 other update is pending."));
    const auto now = school.call_with_key(key, "PUT", "/v1/boomstream/write-pause", pause); // idempotent
    CHECK(now.at("/by") == "anna@example.org");
    CHECK(now.at("/waiting/unlock_count") == "3");
    CHECK(school.gateway.count_rows("accounts.audit_log where action = 'boomstream.pause'") == 1);
    // For the student it is a wait, no failure.
    const auto lesson = school.browser.get("/lessons/502?course=5");
    CHECK(lesson.contains("unlocking"));
    CHECK(lesson.contains("due to Boomstream maintenance"));

    school.browser.post("/admin/problems/write-pause", form("resume"));
    CHECK(school.gateway.call("GET", "/v1/boomstream/write-pause").at("/paused") == "false");
    CHECK_FALSE(school.browser.get("/lessons/502?course=5").contains("due to Boomstream maintenance"));
}

TEST_CASE("an author can import or ignore external buyers only for their own students")
{
    classroom school;
    REQUIRE(school.gateway
                .call("PUT", "/v1/users/" + school.anna + "/roles", R"({"role": "author", "course_id": 5})")
                .status == 200);
    school.gateway.add_user("other@example.net");
    school.gateway.sql(R"(
    insert into fixture.v_external_buyers values
      ('00000000-0000-7000-8000-000000000001', 5, 'SAAAAAAAA', 'Anna@example.org', null, false, now()),
      ('00000000-0000-7000-8000-000000000002', 5, 'SBBBBBBBB', 'other@example.net', now(), false, now());
    insert into fixture.v_audit_findings values (5, 'external_buyers', '', 2, '', now()))");
    school.sign_in();
    const auto problems_page = school.browser.get("/admin/problems");
    CHECK(problems_page.contains("Boomstream has 2 buyers created outside Coursegate."));
    const auto page = school.browser.get("/admin/problems/external-buyers?course=5");
    CHECK(page.contains("1 of them matches an existing student."));
    CHECK(page.contains("Hello")); // what it opens

    const auto csrf = page.hidden_field("csrf");
    school.browser.post(
        "/admin/problems/external-buyers", {{"csrf", csrf}, {"course", "5"}, {"resolution", "keep"},
                                               {"intent", "take"}, {"reason", "paid before"}});
    // The other account is none of this author's.
    CHECK(school.gateway.count_events("buyer_import_requested") == 1);
    const auto event = school.gateway.last_event("buyer_import_requested");
    CHECK(event.at("/data/user_id") == school.anna);
    CHECK(event.at("/data/resolution") == "keep");

    const auto key = school.create_api_key(school.anna, {"read", "grants"});
    const auto list = school.call_with_key(key, "GET", "/v1/courses/5/external-buyers");
    CHECK(list.at("/count") == "2");
    CHECK(list.at("/buyers/1/user_id") == "null");
    const std::string resolve_path = "/v1/courses/5/external-buyers/resolve";
    CHECK(
        school
            .call_with_key(key, "POST", resolve_path,
                R"({"resolution": "rules", "buyer": "00000000-0000-7000-8000-000000000002", "reason": "x"})")
            .error_summary() == "404 user_not_found buyer");
    CHECK(school.call_with_key(key, "POST", resolve_path, R"({"resolution": "leave", "reason": "theirs"})")
              .size("/requests") == 1);
    CHECK(school.gateway.last_event("buyer_import_requested").at("/data/resolution") == "leave");

    // The page waits for the result, and shows a refusal.
    const std::string result = "/admin/problems/external-buyers?done=import&course=5";
    CHECK(school.browser.get(result).header("Refresh") == "2");
    school.gateway.sql("insert into fixture.v_buyer_requests values ('" + event.at("/data/request_id") +
                       "', '" + school.anna + "', 5, 'refused', 'The student was not found.', now())");
    const auto refused = school.browser.get(result);
    CHECK(refused.contains("anna@example.org. The student was not found."));
    CHECK(refused.header("Refresh").empty());

    // In a single subscription with several lessons, nobody knows which video there is to keep.
    school.gateway.sql("update catalog.lesson_media set subscription_code = 'SAAAAAAAA';"
                       "update catalog.subscriptions set kind = 'single'");
    const auto single = school.browser.get("/admin/problems/external-buyers?course=5");
    CHECK(single.contains("one video; Boomstream does not say which"));
    CHECK(single.contains(R"(value="rules" checked)"));
    CHECK_FALSE(single.contains(R"(value="keep")"));
    CHECK(school.call_with_key(key, "POST", resolve_path, R"({"resolution": "keep", "reason": "x"})")
            .error_summary()
            .ends_with(" resolution"));
    school.browser.post("/admin/problems/external-buyers",
        {{"csrf", csrf}, {"course", "5"}, {"by_rules", "00000000-0000-7000-8000-000000000001"},
            {"reason", "x"}});
    CHECK(school.gateway.last_event("buyer_import_requested").at("/data/resolution") == "rules");
    CHECK_FALSE(school.browser.get(result).contains("Not imported"));
}

TEST_CASE("authorized staff retry all grants of a cause, with a reason")
{
    failed_grants_fixture school;
    school.sign_in_as("ops");
    const auto csrf = school.browser.csrf();
    const fields form{{"csrf", csrf}, {"course", "5"}, {"for", "person"}, {"cause", "user <not> found"}};
    // The lesson failed in a second subscription, too: it is requested once.
    school.gateway.sql(R"(
    insert into fixture.v_grants (grant_id, user_id, course_id, lesson_id, subscription_code, state, cause,
        priority, attempts, provider_reason, updated_at) select gen_random_uuid(), user_id, course_id, lesson_id,
      'other', state, cause, priority, attempts, provider_reason, updated_at from fixture.v_grants
    where lesson_id = 504)");
    auto with_reason = form;
    with_reason.emplace_back("reason", "the account is there now");
    const auto before = school.gateway.database_snapshot();
    const auto without = school.browser.post("/admin/problems/failures", form);
    CHECK(without.status == 400);
    CHECK(without.contains("Reason: this field is required."));
    auto too_long = form;
    too_long.emplace_back("reason", std::string(501, 'x'));
    CHECK(school.browser.post("/admin/problems/failures", too_long).contains("This text is too long."));
    auto of_nobody = with_reason;
    of_nobody[1].second = "77"; // no such course
    school.browser.post("/admin/problems/failures", of_nobody);
    CHECK(school.gateway.database_snapshot() == before);

    const auto done = school.browser.post("/admin/problems/failures", with_reason);
    CHECK(done.header("Location") == "/admin/problems?done=retried");
    CHECK(school.browser.get("/admin/problems?done=retried").contains("Retrying."));
    CHECK(school.gateway.count_events("grant_requested") == 1);
    const auto event = school.gateway.last_event("grant_requested");
    CHECK(event.at("/data/lesson_id") == "504");
    CHECK(event.at("/data/actor") == "user/" + school.anna);
    CHECK(school.gateway.last_audit().at("/reason") == "the account is there now");

    const auto audit = school.browser.post("/admin/problems/audits",
        {{"csrf", csrf}, {"course", "5"}, {"intent", "look"}, {"reason", "to be sure"}});
    CHECK(audit.header("Location") == "/admin/problems?done=audit");
    CHECK(school.gateway.last_event("audit_requested").at("/data/dry_run") == "true");
    school.browser.post("/admin/problems/audits",
        {{"csrf", csrf}, {"course", "5"}, {"intent", "repair"}, {"reason", "mend it"}});
    CHECK(school.gateway.last_event("audit_requested").at("/data/dry_run") == "false");
}

TEST_CASE("an API client lists failures by cause and retries them")
{
    failed_grants_fixture school;
    REQUIRE(school.gateway.call("PUT", "/v1/users/" + school.anna + "/roles", R"({"role": "ops"})").status ==
            200);
    const auto key = school.create_api_key(school.anna, {"read", "grants"});
    const auto first = school.call_with_key(key, "GET", "/v1/failures?limit=1");
    const auto second =
        school.call_with_key(key, "GET", "/v1/failures?limit=1&cursor=" + first.at("/next_cursor"));
    CHECK(second.at("/next_cursor") == "null");
    CHECK(first.at("/failures/0/needs_manual_action") != second.at("/failures/0/needs_manual_action"));
    CHECK(first.at("/failures/0/provider_reason") == "user <not> found");
    CHECK(school.call_with_key(key, "GET", "/v1/grants?state=failed&provider_reason=user%20%3Cnot%3E%20found")
              .size("/grants") == 2);
    const std::string cause =
        R"({"course": 5, "provider_reason": "user <not> found", "needs_manual_action": true)";
    const auto before = school.gateway.database_snapshot();
    CHECK(school.call_with_key(key, "POST", "/v1/failures/retry", cause + "}").error_summary() ==
          "400 missing_field reason");
    CHECK(school.gateway.database_snapshot() == before);
    const auto requested =
        school.call_with_key(key, "POST", "/v1/failures/retry", cause + R"(, "reason": "he is there now"})");
    CHECK(requested.pluck("/requests", "lesson_id") == std::vector<std::string>{"504"});
    CHECK(school.gateway.last_event("grant_requested").at("/data/request_id") ==
          requested.at("/requests/0/request_id"));
    // There is no broker here.
    CHECK(school.call_with_key(key, "GET", "/v1/dead-letters").error_summary() == "503 unavailable ");

    REQUIRE(school.gateway.call("DELETE", "/v1/users/" + school.anna + "/roles?role=ops").status == 200);
    REQUIRE(
        school.gateway.call("PUT", "/v1/users/" + school.anna + "/roles", R"({"role": "support"})").status ==
        200);
    CHECK(school.call_with_key(key, "GET", "/v1/failures").size("/failures") == 2);
    CHECK(school.call_with_key(key, "GET", "/v1/dead-letters").error_summary() == "403 forbidden ");
    CHECK(school.call_with_key(key, "POST", "/v1/failures/retry", cause + R"(, "reason": "x"})")
              .error_summary() == "403 forbidden course");
}

TEST_CASE("an author sees and fixes problems only in their own courses", "[with-all]")
{
    failed_grants_fixture school;
    school.gateway.add_course(6);
    REQUIRE(school.gateway
                .call("PUT", "/v1/users/" + school.anna + "/roles", R"({"role": "author", "course_id": 6})")
                .status == 200);
    school.sign_in();
    const auto csrf = school.browser.csrf();
    const auto page = school.browser.get("/admin/problems");
    CHECK(page.contains("No action is needed."));
    CHECK_FALSE(page.contains("user &lt;not&gt; found"));
    CHECK_FALSE((page.contains("message broker") || page.contains("Compare"))); // these are for operators
    CHECK(page.contains("id=\"course-6\""));
    CHECK_FALSE(page.contains("id=\"course-5\""));
    CHECK(school.browser.get(failed_grants_fixture::failures_page_url("5", "person")).status == 404);
    CHECK(school.browser.get("/admin/problems/dead-letters").status == 404);
    const auto before = school.gateway.database_snapshot();
    CHECK(school.browser
              .post("/admin/problems/failures", {{"csrf", csrf}, {"course", "5"}, {"for", "person"},
                                                    {"cause", "user <not> found"}, {"reason", "mine"}})
              .status == 404);
    CHECK(school.browser
              .post("/admin/problems/audits",
                  {{"csrf", csrf}, {"course", "5"}, {"intent", "look"}, {"reason", "mine"}})
              .status == 404);
    CHECK(school.browser
              .post("/admin/problems/dead-letters", {{"csrf", csrf}, {"queue", "boomstream-grant.passes"},
                                                        {"intent", "discard"}, {"reason", "mine"}})
              .status == 404);
    CHECK(school.gateway.database_snapshot() == before);

    // The comparison is offered where it is the remedy.
    school.gateway.sql(
        "insert into fixture.v_audit_findings (course_id, kind, buyers, since) values (6, 'buyers_missing', 2, now())");
    const auto alerted = school.browser.get("/admin/problems");
    CHECK((alerted.contains("Compare and fix now</button>") && alerted.hidden_field("intent") == "repair"));
    CHECK(school.browser
              .post("/admin/problems/audits",
                  {{"csrf", csrf}, {"course", alerted.hidden_field("course")}, {"intent", "repair"},
                      {"reason", alerted.hidden_field("reason")}})
              .status == 303);
}
