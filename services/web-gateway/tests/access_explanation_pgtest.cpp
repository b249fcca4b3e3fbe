#include "running_gateway.hpp"

using namespace coursegate;
using namespace coursegate::web_gateway;
using namespace coursegate::web_gateway::tests;

namespace {

// Course 5 with a video on lesson 501, and Anna who solved one task of three.
struct explain_fixture
{
    running_gateway gateway;
    std::string anna;

    explain_fixture()
    {
        gateway.add_course();
        anna = gateway.add_user("anna@example.org", 900);
        const std::string body =
            R"({"parts": [{"part": 1, "boom_media": "AAAAAAAA", "subscription_code": "SBX1"}]})";
        REQUIRE(gateway.call("PUT", "/v1/courses/5/lessons/501/media", body).status == 200);
        gateway.sql(R"(
    insert into fixture.v_enrollments
    values (5, 900, '2026-01-01', '2026-01-05', '2026-01-06', '2026-01-01', true);
    insert into fixture.v_lesson_state
    values (5, 900, 501, false, 1, 3, '{7001,7002}', null, null, null, false);
    insert into fixture.v_steps values (5, 501, 7000, 1, false), (5, 501, 7002, 2, true),
      (5, 501, 7001, 4, true), (6, 501, 7001, 9, true);
    insert into fixture.v_provider_health values (5, true, null, now(), 'closed', 5, 0, 0);)");
    }

    reply explain_access(const std::string& query)
    {
        auto response = gateway.call("GET", "/v1/access-explanation?" + query);
        REQUIRE(response.status == 200);
        return response;
    }

    void set_grant_state(
        const std::string& state, const std::string& more_columns = "", const std::string& more_values = "")
    {
        gateway.sql(R"(
    delete from fixture.v_grants; insert into fixture.v_grants (grant_id, user_id, course_id, lesson_id,
        subscription_code, boom_media, state, cause, priority, attempts, queued_at, requested_at)" +
                    more_columns + ") values (gen_random_uuid(), '" + anna +
                    "', 5, 501, 'SBX1', 'AAAAAAAA', '" + state +
                    "', 'on_pass', 'fresh', 2, '2026-01-07', '2026-01-07 00:00:01'" + more_values + ")");
    }
};

} // namespace

TEST_CASE("the explanation has the rule, the missing steps, the last sync and the next action")
{
    explain_fixture fixture;
    const auto explanation = fixture.explain_access("user=ANNA@example.org&lesson=501&lang=en");
    CHECK(explanation.at("/open") == "false");
    CHECK(explanation.at("/stage") == "steps_missing");
    CHECK(explanation.at("/user/user_id") == fixture.anna);
    CHECK(explanation.at("/course/course_id") == "5"); // the only one with this lesson
    CHECK(explanation.at("/lesson/title") == "Hello");
    CHECK(explanation.at("/lesson/module_title") == "Basics");
    json_document trail;
    trail.text = explanation.at("/trail");
    CHECK(trail.at("/rule") == R"({"rule":"on_pass","scope":"default","scope_id":null})");
    CHECK(trail.at("/progress/enrolled") == "true");
    CHECK(trail.at("/progress/steps_passed") == "1");
    CHECK(trail.at("/progress/steps_total") == "3");
    REQUIRE(trail.size("/progress/missing_steps") == 2);
    CHECK(trail.at("/progress/missing_steps/0/step_id") == "7002"); // in the order of the lesson
    CHECK(trail.at("/progress/missing_steps/0/position") == "2");
    CHECK(trail.at("/progress/missing_steps/0/link") == "https://stepik.org/lesson/501/step/2");
    CHECK(trail.at("/progress/missing_steps/1/step_id") == "7001");
    CHECK(trail.at("/progress/missing_steps/1/position") == "4");
    CHECK(trail.at("/stepik/last_read_at") == "2026-01-06T00:00:00.000000Z");
    CHECK(trail.at("/stepik/last_viewed") == "2026-01-05T00:00:00.000000Z");
    CHECK(trail.at("/media/0/subscription_code") == "SBX1");
    CHECK(trail.size("/grants") == 0);
    CHECK(explanation.at("/student/sentence") ==
          "The video unlocks when you solve all tasks in “Hello”: 1 of 3 so far.");
    CHECK(explanation.at("/student/action") == "Solve step 2 of this lesson on Stepik.");
    CHECK(explanation.at("/student/link") == "https://stepik.org/lesson/501/step/2");
    CHECK(explanation.size("/ops/queues") == 2);
}

TEST_CASE("a missing step that was removed from the lesson has no link")
{
    explain_fixture fixture;
    fixture.gateway.sql("delete from fixture.v_steps where course_id = 5 and step_id <> 7000");
    const auto explanation = fixture.explain_access("user=" + fixture.anna + "&lesson=501&lang=en");
    CHECK(explanation.at("/trail/progress/missing_steps/0/position") == "null");
    CHECK(explanation.at("/trail/progress/missing_steps/0/link") == "https://stepik.org/lesson/501");
    CHECK(explanation.at("/student/link") == "https://stepik.org/lesson/501");
}

TEST_CASE("the explanation follows a grant through its states")
{
    explain_fixture fixture;
    const auto explain = [&] {
        return fixture.explain_access("user=" + fixture.anna + "&course=5&lesson=501&lang=en");
    };
    fixture.gateway.sql(
        "update fixture.v_lesson_state set passed = true, steps_passed = 3, missing_steps = '{}',"
        " earliest_passed_at = '2026-01-06', latest_passed_at = '2026-01-07', seen_at = '2026-01-07'");
    CHECK(explain().at("/stage") == "being_decided");
    fixture.set_grant_state("pending");
    CHECK(explain().at("/stage") == "pending");
    fixture.gateway.sql(
        "update fixture.v_provider_health set ok = false, problem = 'The key is not accepted.'");
    CHECK(explain().at("/student/sentence").contains("is not responding"));
    CHECK(explain().at("/ops/provider_problems/0") == "The key is not accepted.");
    fixture.set_grant_state("requested");
    CHECK(explain().at("/stage") == "requested");
    CHECK(explain().at("/trail/grants/0/requested_at") == "2026-01-07T00:00:01.000000Z");
    fixture.set_grant_state(
        "failed", ", provider_reason, next_attempt_at", ", 'Buyer limit reached', now() + interval '90 s'");
    auto explanation = explain();
    CHECK(explanation.at("/stage") == "retrying");
    CHECK(explanation.at("/trail/grants/0/provider_reason") == "Buyer limit reached");
    CHECK(explanation.at("/trail/grants/0/next_attempt_at") != "null");
    CHECK(explanation.at("/student/sentence").contains("in 2 min"));
    fixture.set_grant_state("failed", ", provider_reason", ", 'No such subscription'");
    CHECK(explain().at("/stage") == "needs_author");
    fixture.set_grant_state("confirmed", ", confirmed_at", ", '2026-01-07 00:00:02'");
    explanation = explain();
    CHECK(explanation.at("/stage") == "open");
    CHECK(explanation.at("/open") == "true");
    fixture.set_grant_state(
        "revoked", ", revoked_by, revoke_reason, revoked_at", ", 'olga', 'refund', now()");
    fixture.gateway.sql(
        "insert into accounts.requests (request_id, kind, user_id, course_id, lesson_id, actor, reason) values (gen_random_uuid(), 'revoke', '" +
        fixture.anna + "', 5, 501, 'olga', '')");
    explanation = explain();
    CHECK(explanation.at("/stage") == "revoked");
    CHECK(explanation.at("/student/sentence") == "The video for “Hello” is locked.");
    CHECK(explanation.at("/trail/grants/0/revoked_by") == "olga"); // staff see who did it
}

TEST_CASE("what boomstream-grant decided and what was sent is in the explanation")
{
    explain_fixture fixture;
    fixture.gateway.sql("insert into fixture.v_lesson_decision values ('" + fixture.anna +
                        "', 5, 501, false, 'not_passed', '', now())");
    fixture.gateway.sql(R"(
    insert into accounts.event_log (event_id, event, type, course_id, lesson_id, stepik_user_id, user_id) values
      ('018f3c6e-0000-7000-8000-000000000001', '{}', 'student_enrolled', 5, null, 900, null),
      ('018f3c6e-0000-7000-8000-000000000002', '{}', 'lesson_passed', 5, 502, 900, null),
      ('018f3c6e-0000-7000-8000-000000000003', '{}', 'lesson_passed', 5, 501, 901, null),
      ('018f3c6e-0000-7000-8000-000000000004', '{}', 'account_linked', null, null, null, ')" +
                        fixture.anna + "')");
    const auto explanation = fixture.explain_access("user=" + fixture.anna + "&lesson=501");
    CHECK(explanation.at("/trail/decision/reason") == "not_passed");
    CHECK(explanation.at("/trail/decision/detail") ==
          "Unlocks when all tasks in the lesson are passed on Stepik.");
    REQUIRE(explanation.size("/ops/events") == 2); // not of another lesson, not of another student
    CHECK(explanation.at("/ops/events/0/type") == "account_linked");
    CHECK(explanation.at("/ops/events/1/event_id") == "018f3c6e-0000-7000-8000-000000000001");
}

TEST_CASE("staff see who revoked a lesson and why, in one sentence")
{
    explain_fixture fixture;
    fixture.gateway.sql("insert into fixture.v_lesson_decision values ('" + fixture.anna +
                        "', 5, 501, false, 'locked_manually', '', now(), 'olga', 'not paid: twice')");
    fixture.gateway.sql(
        "insert into accounts.requests (request_id, kind, user_id, course_id, lesson_id, actor, reason) values (gen_random_uuid(), 'revoke', '" +
        fixture.anna + "', 5, 501, 'olga', '')");
    const auto explanation = fixture.explain_access("user=" + fixture.anna + "&lesson=501&lang=en");
    CHECK(explanation.at("/stage") == "revoked");
    CHECK(explanation.at("/trail/decision/detail") == "revoked by olga: not paid: twice");
    CHECK(explanation.at("/trail/decision/staff_reason") == "not paid: twice");
    CHECK(explanation.at("/student/sentence") == "The video for “Hello” is locked.");
    // The lesson stays revoked after the student has left the course.
    fixture.gateway.sql("delete from fixture.v_enrollments where stepik_user_id = 900");
    CHECK(fixture.explain_access("user=" + fixture.anna + "&lesson=501").at("/stage") == "revoked");
}

TEST_CASE("a student without an account has an explanation too")
{
    explain_fixture fixture;
    fixture.gateway.sql(
        "insert into fixture.v_enrollments values (5, 901, '2026-01-01', null, now(), now(), true)");
    const auto explanation = fixture.explain_access("stepik_user=901&lesson=501&lang=ru");
    CHECK(explanation.at("/stage") == "no_account");
    CHECK(explanation.at("/user/user_id") == "null");
    CHECK(explanation.at("/user/stepik_user_id") == "901");
    CHECK(explanation.at("/trail/progress/enrolled") == "true");
    // Anyone who has an account is known by either id.
    CHECK(fixture.explain_access("stepik_user=900&lesson=501").at("/user/email") == "anna@example.org");
}

TEST_CASE("connection problems are reported to operators and not blamed on the student")
{
    explain_fixture fixture;
    fixture.gateway.sql(
        "update fixture.v_course_health set ok = false, problems = '{\"The Stepik secret is wrong.\"}'");
    const auto explanation = fixture.explain_access("user=" + fixture.anna + "&lesson=501&lang=en");
    CHECK(explanation.at("/stage") == "stepik_unreadable");
    CHECK(explanation.at("/ops/course_problems/0") == "The Stepik secret is wrong.");
    CHECK(explanation.at("/student/sentence").contains("cannot sync"));
}

TEST_CASE("the explanation uses the requested language, else the caller's, else the student's")
{
    explain_fixture fixture;
    const auto target = "/v1/access-explanation?lesson=501&user=" + fixture.anna;
    const auto language = [&](const std::string& more, const char* accept) {
        header_list headers;
        if (accept != nullptr)
            headers.emplace_back("Accept-Language", accept);
        return fixture.gateway.call("GET", target + more, "", headers).at("/student/language");
    };
    CHECK(language("", nullptr) == "ru");
    CHECK(language("", "de, uk;q=0.5") == "uk");
    CHECK(language("&lang=en", "uk") == "en");
    REQUIRE(fixture.gateway.call("PATCH", "/v1/users/" + fixture.anna, R"({"locale": "uk"})").status == 200);
    CHECK(language("", "de") == "uk");
}

TEST_CASE("an invalid explanation request is rejected with the field name")
{
    explain_fixture fixture;
    auto& gateway = fixture.gateway;
    const auto refusal = [&](const std::string& query) {
        return gateway.call("GET", "/v1/access-explanation?" + query).error_summary();
    };
    const auto user = "user=" + fixture.anna;
    CHECK(refusal(user) == "400 missing_field lesson");
    CHECK(refusal("lesson=501") == "400 missing_field user");
    CHECK(refusal(user + "&stepik_user=900&lesson=501") == "400 invalid_value stepik_user");
    CHECK(refusal(user + "&lesson=0") == "400 invalid_value lesson");
    CHECK(refusal(user + "&lesson=501&lang=de") == "400 invalid_value lang");
    CHECK(refusal(user + "&lesson=999") == "404 lesson_not_found lesson");
    CHECK(refusal(user + "&lesson=999&course=5") == "404 lesson_not_found lesson");
    CHECK(refusal(user + "&lesson=501&course=6") == "404 course_not_found course");
    CHECK(refusal("user=nobody@example.org&lesson=501") == "404 user_not_found user");
    CHECK(refusal("user=anna&lesson=501") == "400 invalid_value user");
    CHECK(refusal(user + "&lesson=501&why=1") == "400 unknown_field why");

    gateway.add_course(6); // the same lessons in another course
    const auto both = gateway.call("GET", "/v1/access-explanation?lesson=501&" + user);
    CHECK(both.error_summary() == "409 course_ambiguous course");
    CHECK(both.at("/message").contains("5, 6"));
    gateway.call("PUT", "/v1/courses/7", R"({"stepik_client_id": "a", "stepik_client_secret": "b"})");
    CHECK(refusal(user + "&lesson=501&course=7") == "409 structure_unknown course");
}

TEST_CASE("the explanation names purchased, gifted or won access, and its expiry")
{
    explain_fixture fixture;
    fixture.gateway.sql(
        "insert into fixture.v_entitlements values ('guest-list', '" + fixture.anna +
        "', 5, 501, now() - interval '1 day', null, '17', 'manually');" // a translatable message
        "insert into fixture.v_lesson_decision values ('" +
        fixture.anna + "', 5, 501, true, 'entitled', '', now())");
    fixture.set_grant_state("pending", ", entitled_by", ", 'guest-list'");
    auto explanation = fixture.explain_access("user=" + fixture.anna + "&lesson=501&lang=ru");
    CHECK(explanation.at("/stage") == "pending");
    CHECK(explanation.at("/student/sentence") == "Видео урока «Hello» ждёт своей очереди и скоро откроется.");
    fixture.set_grant_state("confirmed", ", entitled_by", ", 'guest-list'");
    explanation = fixture.explain_access("user=" + fixture.anna + "&lesson=501&lang=ru");
    CHECK(explanation.at("/stage") == "open");
    CHECK(explanation.at("/student/sentence") == "Видео урока «Hello» открыто (вручную).");
    CHECK(explanation.at("/trail/entitlement/slice") == "guest-list");
    CHECK(explanation.at("/trail/decision/detail") == "unlocked by guest-list: 17");

    // The lesson is locked as soon as the entitlement ends, before Boomstream revokes the grant.
    fixture.gateway.sql("update fixture.v_entitlements set until = now()");
    explanation = fixture.explain_access("user=" + fixture.anna + "&lesson=501&lang=en");
    CHECK(explanation.at("/stage") == "steps_missing");
    CHECK(explanation.at("/trail/entitlement") == "null");
    CHECK(explanation.at("/student/sentence") ==
          "Your access has ended. The video unlocks when you solve all tasks in “Hello”: 1 of 3 so far.");
    fixture.set_grant_state(
        "revoked", ", entitled_by, revoked_by, has_lapsed", ", 'guest-list', 'guest-list', true");
    // A lapsed grant does not count as a revocation by staff.
    CHECK(fixture.explain_access("user=" + fixture.anna + "&lesson=501").at("/stage") == "steps_missing");
}
