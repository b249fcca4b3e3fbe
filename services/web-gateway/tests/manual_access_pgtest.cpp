// Manual grants and revocations: what the student sees, and undo.
#include "classroom_fixture.hpp"

#include "coursegate/base/uuid.hpp"

using namespace coursegate;
using namespace coursegate::web_gateway::tests;

namespace {

// Anna's course, and Clara, who is its author.
struct author_fixture : classroom
{
    test_browser clara{gateway};
    std::string claras_id;

    author_fixture()
    {
        const auto created = gateway.call("POST", "/v1/users",
            R"({"email": "clara@example.net", "boom_code": "333333333", "locale": "en"})");
        claras_id = created.at("/id");
        REQUIRE(
            gateway.call("PUT", "/v1/users/" + claras_id + "/roles", R"({"role": "author", "course_id": 5})")
                .status == 200);
        REQUIRE(clara.sign_in("clara@example.net", "333333333").status == 303);
    }

    // What boomstream-grant publishes once it has closed the lesson, as the last request says.
    void publish_closed(int lesson)
    {
        const auto id = std::to_string(lesson);
        const auto event = gateway.last_event("grant_revoke_requested");
        const auto text = event.at("/data/message_to_student");
        gateway.sql("insert into fixture.v_requests values ('" + event.at("/data/request_id") +
                    "', 'revoke', '" + anna + "', 5, " + id + ", 'done', '', now(), now(), " +
                    (text == "(nothing)" ? "null" : "'" + text + "'") +
                    ");"
                    "insert into fixture.v_lesson_decision values ('" +
                    anna + "', 5, " + id + ", false, 'locked_manually', '', now(), 'user/" + claras_id +
                    "', '" + event.at("/data/reason") +
                    "');"
                    "update fixture.v_grants set state = 'revoked', revoked_at = now(), revoked_by = 'user/" +
                    claras_id + "', revoke_reason = '" + event.at("/data/reason") +
                    "' where lesson_id = " + id);
    }

    fields action_form(const std::string& action, const fields& more)
    {
        fields out{{"csrf", clara.csrf()}, {"nonce", base::to_string(base::new_uuid())}, {"course", "5"},
            {"intent", action}, {"reason", "cheated, no trust"}};
        out.insert(out.end(), more.begin(), more.end());
        return out;
    }

    std::string student_path(const std::string& more = {}) const { return "/admin/students/" + anna + more; }
};

} // namespace

TEST_CASE("an internal note never appears in the student's pages, API responses or exports")
{
    author_fixture school;
    school.sign_in();
    const auto key = school.create_api_key(school.anna, {"me"});
    const auto paths_showing = [&](const std::string& text) {
        std::vector<std::string> out;
        for (const auto* path : {"/dashboard", "/lessons/501?course=5", "/profile/export"})
            if (school.browser.get(path).contains(text))
                out.emplace_back(path);
        for (const auto* path : {"/v1/me/dashboard", "/v1/me/lessons/501?course=5", "/v1/me/data"})
            if (has(school.call_with_key(key, "GET", path).text, text))
                out.emplace_back(path);
        return out;
    };
    REQUIRE(school.clara
                .post(school.student_path("/lessons"), school.action_form("close", {{"lesson-501", "on"}}))
                .status == 303);
    school.publish_closed(501);
    CHECK(paths_showing("cheated") == std::vector<std::string>());
    CHECK(paths_showing("clara@example.net") == std::vector<std::string>());
    CHECK(school.browser.get("/lessons/501?course=5").contains("The video for “Hello” is locked."));
    CHECK(school.clara.get(school.student_path()).contains("Locked by clara@example.net: cheated, no trust"));
    const auto explanation =
        school.gateway.call("GET", "/v1/access-explanation?user=" + school.anna + "&course=5&lesson=501");
    CHECK(explanation.at("/trail/decision/staff_reason") == "cheated, no trust");
    CHECK_FALSE(has(explanation.at("/student"), "cheated"));

    // A message for the student appears in all six places.
    school.gateway.sql("delete from fixture.v_requests; delete from fixture.v_lesson_decision");
    REQUIRE(school.clara
                .post(school.student_path("/lessons"),
                    school.action_form(
                        "close", {{"lesson-501", "on"}, {"message_to_student", " Please write to me "}}))
                .status == 303);
    school.publish_closed(501);
    CHECK(paths_showing("cheated") == std::vector<std::string>());
    CHECK(paths_showing("Please write to me").size() == 6);
}

TEST_CASE("locking all lessons shows a preview, confirms once, is one entry, and can be undone for an hour")
{
    author_fixture school;
    const auto before = school.gateway.database_snapshot();
    const auto question =
        school.clara.post(school.student_path("/lessons"), school.action_form("close", {{"all", "on"}}));
    CHECK(question.status == 200);
    CHECK(question.contains("Lock 4 lessons for Anna?"));
    CHECK(question.contains("3 unlocked lessons will be locked immediately."));
    CHECK(question.contains("1 locked lesson will stay locked even after it is passed."));
    CHECK(school.gateway.database_snapshot() == before);

    auto confirmed_form = school.action_form("close", {{"confirmed", "on"}});
    for (const auto* lesson : {"501", "502", "503", "504"}) {
        CHECK(question.contains(std::string("name=\"lesson-") + lesson + "\""));
        confirmed_form.emplace_back(std::string("lesson-") + lesson, "on");
    }
    CHECK(school.clara.post(school.student_path("/lessons"), confirmed_form).status == 303);
    CHECK(school.clara.post(school.student_path("/lessons"), confirmed_form).status == 303); // a double click
    CHECK(school.gateway.count_events("grant_revoke_requested") == 4);
    CHECK(school.gateway.count_rows("accounts.audit_log where action like 'grant.%'") == 1);
    const auto page = school.clara.get(school.student_path("?done=1"));
    CHECK(page.contains("4 lessons were locked manually for anna@example.org, just now."));
    CHECK(page.contains("Access revoked manually: 4 lessons"));

    const auto batch = school.gateway.query_value("select batch_id from accounts.requests limit 1");
    const fields undo{{"csrf", school.clara.csrf()}, {"from", school.student_path()}};
    CHECK(school.clara.post("/admin/undo/" + batch, undo).header("Location") ==
          school.student_path("?done=undone"));
    // Nothing is left to undo.
    CHECK(school.clara.post("/admin/undo/" + batch, undo).header("Location") == school.student_path());
    CHECK(school.gateway.count_events("undo_requested") == 4);
    CHECK(school.gateway.last_event("undo_requested").at("/data/kind") == "revoke");
    CHECK_FALSE(school.clara.get(school.student_path()).contains("/admin/undo/"));

    // An API client can undo once, too, and not after an hour.
    const auto key = school.create_api_key(school.claras_id, {"grants"});
    const auto params = R"({"course": 5, "action": "open", "all": true, "reason": "a gift"})";
    const auto created = school.call_with_key(key, "POST", "/v1/users/" + school.anna + "/lessons", params);
    CHECK(school.call_with_key(key, "POST", created.at("/undo")).at("/lessons") == "4");
    CHECK(school.call_with_key(key, "POST", created.at("/undo")).error_summary() == "404 not_found id");
    const auto old = school.call_with_key(key, "POST", "/v1/users/" + school.anna + "/lessons", params);
    school.gateway.sql("update accounts.requests set requested_at = now() - interval '61 minutes'");
    CHECK(school.call_with_key(key, "POST", old.at("/undo")).error_summary() == "404 not_found id");
}

TEST_CASE("the results of a bulk revocation do not flood the timeline")
{
    author_fixture school;
    REQUIRE(school.clara
                .post(school.student_path("/lessons"),
                    school.action_form("close", {{"all", "on"}, {"confirmed", "on"}}))
                .status == 303);
    school.gateway.sql(R"(
    insert into accounts.event_log (event_id, event, type, course_id, lesson_id, user_id, recorded_at)
      select gen_random_uuid(), jsonb_build_object('data', jsonb_build_object('request_id', request_id)),
        'grant_revoke_requested', 5, lesson_id, user_id, now() from accounts.requests
      union all select gen_random_uuid(), '{"data": {"reason": "cheated, no trust"}}', 'grant_revoked', 5,
        lesson_id, user_id, now() from accounts.requests;
    insert into accounts.event_log (event_id, event, type, course_id, lesson_id, user_id, recorded_at)
      select gen_random_uuid(), '{}', 'grant_issued', 5, 501, user_id, now() - interval '1 day'
      from accounts.requests limit 1)");
    const auto timeline = school.gateway.call("GET", "/v1/users/" + school.anna + "/timeline");
    const auto all = timeline.pluck("/timeline", "action");
    CHECK(std::count(all.begin(), all.end(), "grant.revoke") == 1);
    CHECK(std::count(all.begin(), all.end(), "grant_revoked") == 0);
    CHECK(std::count(all.begin(), all.end(), "grant_revoke_requested") == 0);
    CHECK(std::count(all.begin(), all.end(), "grant_issued") == 1);
}

TEST_CASE("an author sees unenrolled students who still have access, and revokes it in bulk")
{
    author_fixture school;
    CHECK_FALSE(school.clara.get("/admin/courses/5").contains("left the course"));
    school.gateway.sql("update fixture.v_enrollments set left_at = now() - interval '1 hour'");
    school.gateway.sql(
        "insert into fixture.v_entitlements (slice, user_id, course_id) select 'billing', id, 5 from accounts.users"
        " where stepik_user_id is not null"); // what was bought stays open
    CHECK_FALSE(school.clara.get("/admin/courses/5").contains("left the course"));
    school.gateway.sql("delete from fixture.v_entitlements");
    const auto sentence = "1 student left the course on Stepik and still has access to its videos.";
    school.gateway.sql("update catalog.courses set access_until = now()");
    CHECK_FALSE(school.clara.get("/admin/students").contains(sentence));
    school.gateway.sql(
        "insert into accounts.student_expiries select id, 5, '2090-01-01' from accounts.users");
    CHECK(school.clara.get("/admin/courses/5").contains(sentence));
    CHECK(school.clara.get("/admin/students").contains(sentence));
    CHECK(school.clara.get("/admin").contains(sentence));
    const auto page = school.clara.get("/admin/courses/5/former-students");
    CHECK(page.contains("This cannot be undone."));
    CHECK(page.contains("Anna"));
    CHECK(page.contains("Lock 2 lessons"));
    fields form{{"csrf", school.clara.csrf()}, {"nonce", base::to_string(base::new_uuid())},
        {"people", page.hidden_field("people")}, {"reason", "refunded"}};
    CHECK(school.clara.post("/admin/courses/5/former-students", form).status == 303);
    CHECK(school.clara.post("/admin/courses/5/former-students", form).status == 303);
    CHECK(school.gateway.query_value("select string_agg(kind, ' ') from accounts.requests") == "reset reset");
    const auto after = school.clara.get("/admin/courses/5/former-students?done=closed");
    CHECK(after.contains("No unenrolled students have access to the course videos."));

    const auto key = school.create_api_key(school.claras_id, {"read", "grants"});
    CHECK(school.call_with_key(key, "GET", "/v1/courses/5/former-students").at("/people") == "[]");
    // She has come back, and left again.
    school.gateway.sql("update accounts.requests set requested_at = now() - interval '2 hours'");
    CHECK(school.call_with_key(key, "GET", "/v1/courses/5/former-students").at("/people/0/lessons") ==
          "[501,502]");
    CHECK(school.call_with_key(key, "POST", "/v1/courses/5/former-students", R"({"reason": "refunded"})")
              .at("/lessons") == "2");
}

TEST_CASE("students see how to contact the author")
{
    author_fixture school;
    school.gateway.sql(
        "insert into catalog.access_rules (course_id, scope, scope_id, rule) values (5, 'lesson', 504, 'manual')");
    school.sign_in();
    CHECK(has(lesson_html(school.dashboard(), 504),
        "href=\"/help/ask?course=5&amp;lesson=504\">Contact the author</a>"));
    const auto save = [&](const std::string& contact) {
        return school.clara.post(
            "/admin/courses/5/contact", {{"csrf", school.clara.csrf()}, {"contact", contact}});
    };
    CHECK(save(" https://t.me/clara_teaches/ ").status == 303);
    CHECK(school.gateway.call("GET", "/v1/courses/5").at("/contact") == "@clara_teaches");
    CHECK(has(lesson_html(school.dashboard(), 504),
        "class=\"button plain\" href=\"https://t.me/clara_teaches\">Contact the course author: @clara_teaches"));
    CHECK(school.browser.get("/lessons/504").contains("href=\"https://t.me/clara_teaches\""));
    CHECK_FALSE(school.dashboard().contains("Next lesson")); // to write is no next step of the course
    const auto wrong = save("javascript:alert(1)");
    CHECK(wrong.status == 422);
    CHECK(wrong.contains("javascript:alert(1)"));
    CHECK(school.gateway.call("GET", "/v1/courses/5").at("/contact") == "@clara_teaches");
    CHECK(school.gateway.call("PUT", "/v1/courses/5", R"({"contact": "clara@example.net"})").at("/contact") ==
          "clara@example.net");
    CHECK(school.gateway.call("PUT", "/v1/courses/5", R"({"contact": null})").at("/contact") == "null");
}

TEST_CASE("an author cannot discover accounts by Stepik ID")
{
    author_fixture school;
    school.gateway.add_user("boris@example.org", 77); // in no course of Clara's
    const auto key = school.create_api_key(school.claras_id, {"read", "grants"});
    const auto response =
        school.call_with_key(key, "POST", "/v1/syncs", R"({"stepik_user_id": 77, "course": 5})");
    REQUIRE(response.status == 202);
    CHECK(school.call_with_key(key, "GET", "/v1/requests/" + response.at("/request_id")).at("/user_id") ==
          "null");
}
