// Copying, archiving and transferring a course. With the other daemons: tests/integration/test_histories.py.
#include "course_pages_fixture.hpp"

#include "domain/catalog/course_copy.hpp"
#include "storage/lifecycle/course_copies.hpp"
#include "storage/people/student_list.hpp"

using namespace coursegate;
using namespace coursegate::web_gateway;
using namespace coursegate::web_gateway::tests;

namespace {

constexpr auto author_role = R"({"role": "author", "course_id": 5})";

// Clara is the author of course 5, in which Anna studies. Boris has no role.
struct running_course : course_pages_fixture
{
    std::string clara = add_member("clara@example.net", "333333333", author_role);
    std::string boris = add_member("boris@example.net", "222222222");
    test_browser boris_browser{gateway, site.port()};

    running_course()
    {
        stubs.manages = true;
        stubs.videos = {"AAAAAAAA", "BBBBBBBB", "CCCCCCCC", "DDDDDDDD"};
        gateway.sql(
            "update catalog.lesson_media set subscription_code = 'GROUP1'; update fixture.v_grants set subscription_code = 'GROUP1'");
        REQUIRE(staff_browser.sign_in("clara@example.net", "333333333").status == 303);
        REQUIRE(boris_browser.sign_in("boris@example.net", "222222222").status == 303);
        csrf = staff_browser.csrf();
    }

    static page_response submit(test_browser& from, const std::string& path, fields entered)
    {
        entered.emplace_back("csrf", from.csrf());
        return from.post(path, entered);
    }
    static page_response connect_copy(test_browser& from)
    {
        return submit(from, "/admin/courses/connect",
            {{"course", "7"}, {"copy_from", "5"}, {"client_id", ""}, {"client_secret", ""}, {"api_key", ""},
                {"subscription", ""}});
    }
    void enter_keys()
    {
        REQUIRE(submit_connect_form("5", "right-id", "right-secret", "right-key", "GROUP1").status == 303);
    }
    page_response offer()
    {
        return submit(staff_browser, "/admin/courses/5/transfer", {{"email", "Boris@example.net"}});
    }
    page_response accept(const std::string& api_key = "right-key")
    {
        return submit(boris_browser, "/course-transfers/5",
            {{"stepik_client_id", "right-id"}, {"stepik_client_secret", "right-secret"},
                {"boomstream_api_key", api_key}});
    }
    bool reports_former_keys() { return has(gateway.call("GET", "/v1/problems").text, "former_author_keys"); }
};

} // namespace

TEST_CASE("a copied lesson keeps its rule in another module, and an ambiguous title matches nothing")
{
    const std::vector<lesson> original{{1, "Quiz", 1, 10, "One", 1, 1}, {2, "Quiz", 1, 20, "Two", 2, 1},
        {3, "Moved", 2, 20, "Two", 2, 1}, {4, "Twice", 3, 20, "Two", 2, 1},
        {5, "Shared", 2, 10, "One", 1, 1}};
    const std::vector<lesson> copy{{11, "Quiz", 1, 30, "One", 1, 1}, {12, "Quiz", 1, 40, "Two", 2, 1},
        {13, "Moved", 2, 30, "One", 1, 1}, {14, "Twice", 2, 40, "Two", 2, 1},
        {15, "Twice", 3, 40, "Two", 2, 1}, {5, "Renamed", 3, 30, "One", 1, 1}};
    const auto matches = match_copied_lessons(original, copy);
    CHECK(matches.at(2).id == 12);
    CHECK(matches.at(5).id == 5);
    CHECK_FALSE(matches.contains(4));
    CHECK(copied_rules({{rule_scope::module, 20, rule_kind::manual}}, original, copy, matches, 7) ==
          std::vector<access_rule>{
              {rule_scope::module, 40, rule_kind::manual}, {rule_scope::lesson, 13, rule_kind::manual}});
}

TEST_CASE("a copy gets the settings of its original, whose links then lead to the student's own course")
{
    running_course school;
    school.enter_keys();
    REQUIRE(school.gateway
                .call("PUT", "/v1/courses/5/team/members/" + school.boris, R"({"permissions": ["students"]})")
                .status == 200);
    school.gateway.sql(R"(insert into catalog.access_rules values (5, 'module', 51, 'manual');
        insert into catalog.lesson_descriptions values (5, 502, 'Slides'); insert into catalog.free_lessons values (5, 501))");
    REQUIRE(school.connect_copy(school.staff_browser).status == 303);
    CHECK(school.gateway.call("GET", "/v1/courses/7").at("/has_boomstream_key") == "true");
    CHECK(school.gateway.query_value("select permissions from accounts.team_members where course_id = 7") ==
          "{students}");
    school.gateway.sql(R"(
    insert into fixture.v_structure (course_id, module_id, module_position, module_title, lesson_id, lesson_position, lesson_title, gradable_steps)
    select 7, module_id + 20, module_position, module_title, lesson_id + 200, lesson_position, lesson_title, gradable_steps from fixture.v_structure)");
    auto finish = [](db::transaction& tx) { finish_course_copy(tx); };
    school.gateway.run([&]() -> async::task<void> { co_await school.gateway.db().transact(finish); });
    CHECK(school.gateway.query_value("select boom_media from catalog.lesson_media where lesson_id = 704") ==
          "DDDDDDDD");
    CHECK(school.gateway.query_value(
              "select scope_id || rule from catalog.access_rules where course_id = 7") == "71manual");
    CHECK(school.gateway.query_value(
              "select description from catalog.lesson_descriptions where lesson_id = 702") == "Slides");
    CHECK(school.gateway.query_value("select lesson_id from catalog.free_lessons where course_id = 7") ==
          "701");

    school.sign_in();
    CHECK(school.browser.get("/go/5/504").header("Location") == "/lessons/504?course=5");
    school.gateway.sql("insert into fixture.v_enrollments values (7, 900, now(), null, now(), now(), false)");
    // The newest of two cohorts.
    CHECK(school.browser.get("/go/5/504").header("Location") == "/lessons/704?course=7");
    CHECK(school.browser.get("/go/7/704").header("Location") == "/lessons/704?course=7");
    for (const std::string passed : {"501", "502"})
        CHECK(school.browser.get("/go/5/" + passed).header("Location") == "/lessons/" + passed + "?course=5");
    school.gateway.sql(
        "delete from fixture.v_enrollments where course_id = 5; delete from fixture.v_grants; delete from fixture.v_lesson_state");
    CHECK(school.browser.get("/go/5/504").header("Location") == "/lessons/704?course=7");
    // Now it merely names the same video.
    school.gateway.sql("update catalog.courses set original_course_id = null");
    CHECK(school.browser.get("/go/5/504").status == 200);
}

TEST_CASE("nobody copies the settings of another author's course, or a co-author's keys")
{
    running_course school;
    school.enter_keys();
    school.assign_role(school.boris, R"({"role": "author", "course_id": 7})");
    const auto key = school.create_api_key(school.boris, {"courses"});
    CHECK_FALSE(school.boris_browser.get("/admin/courses/connect?course=7").contains("Course 5"));
    CHECK(school.connect_copy(school.boris_browser).status == 404);
    CHECK(school.call_with_key(key, "PUT", "/v1/courses/7", R"({"copy_from": 5})").status == 404);
    school.assign_role(school.boris, author_role);
    CHECK(school.connect_copy(school.boris_browser).contains("Enter the client ID"));
    CHECK(school
              .call_with_key(key, "PUT", "/v1/courses/7",
                  R"({"copy_from": 5, "stepik_client_id": "a", "stepik_client_secret": "b"})")
              .at("/has_boomstream_key") == "false");
    CHECK(school.offer().contains("several authors"));
}

TEST_CASE("an archived course is not listed, keeps its unlocked videos, and resumes only by being restored")
{
    running_course school;
    test_browser visitor(school.gateway);
    school.sign_in();
    school.assign_role(school.boris, R"({"role": "support"})");
    for (auto* other : {&school.browser, &school.boris_browser})
        CHECK(school.submit(*other, "/admin/courses/5/archive", {{"action", "archive"}}).status == 403);
    REQUIRE(school.submit(school.staff_browser, "/admin/courses/5/archive", {{"action", "archive"}}).status ==
            303);
    CHECK(school.submit(school.staff_browser, "/admin/courses/5/archive", {{"action", "archiv"}}).status ==
          400);
    CHECK(school.gateway.last_audit().at("/action") == "course.archive");
    CHECK_FALSE(visitor.get("/").contains("Course 5"));
    CHECK(school.browser.get("/lessons/501").contains("/lessons/501/watch"));
    CHECK(school.browser.get("/lessons/504").contains("is archived"));
    CHECK(school.gateway.call("PUT", "/v1/courses/5", R"({"state": "connected"})").status == 400);
    CHECK(school
              .submit(school.staff_browser, "/admin/courses/5",
                  {{"title", "Spring"}, {"sweep_interval_seconds", ""}, {"access_until", ""}})
              .status == 303);
    CHECK(school.gateway.call("GET", "/v1/courses/5").at("/state") == "paused");
    CHECK(school.gateway.call("DELETE", "/v1/courses/5/archive").at("/state") == "connected");
    CHECK(visitor.get("/").contains("Spring"));
    school.gateway.sql(
        "update fixture.v_course_health set problems = '{The course is paused.}', problem_names = '{paused}'"); // not checked again yet
    const auto restored = school.staff_browser.get("/admin/courses/5/settings?done=restored");
    CHECK(restored.contains("Course restored."));
    CHECK_FALSE(restored.contains("is paused"));
}

TEST_CASE("an archived course reports only what stops its unlocked videos")
{
    running_course school;
    school.gateway.sql(R"(
    update fixture.v_course_health set ok = false, problems = '{The course is paused.}', problem_names = '{paused}';
    insert into access.media (course_id, boom_media, status, status_since, earned_count)
    values (5, 'AAAAAAAA', 'missing', now(), 1), (5, 'DDDDDDDD', 'not_in_subscription', now(), 0))");
    REQUIRE(school.gateway.call("PUT", "/v1/courses/5/archive").status == 200);
    const auto reported = [&] {
        return school.gateway.query_value("select string_agg(kind, ' ') from catalog.v_open_problems");
    };
    CHECK(reported() == "video_missing");
    CHECK(school.staff_browser.get("/admin/problems").contains("is missing"));
    CHECK(school.staff_browser.get("/admin/courses").contains("needs attention"));
    school.gateway.sql("update fixture.v_provider_health set ok = false, problem = 'The key is refused.'");
    CHECK(school.staff_browser.get("/admin/problems").contains("The key is refused."));
    school.gateway.sql(GENERATE(as<std::string>(), "update fixture.v_grants set state = 'revoked'",
        "update catalog.courses set access_until = now()"));
    CHECK(reported() == "(none)");
}

TEST_CASE("a paused course offers its author a resume button, and students see a pause and not an outage")
{
    running_course school;
    school.sign_in();
    REQUIRE(school.gateway.call("PUT", "/v1/courses/5", R"({"state": "paused"})").status == 200);
    school.gateway.sql("update fixture.v_course_health set ok = false");
    for (const std::string path : {"/admin", "/admin/problems"})
        CHECK(school.staff_browser.get(path).contains(R"(action="/admin/courses/5/resume")"));
    const auto home = school.browser.get("/dashboard");
    CHECK(home.contains("Your progress will sync when it resumes."));
    CHECK_FALSE(home.contains("Stepik is currently unavailable"));
    CHECK_FALSE(home.contains("Refresh progress"));
    CHECK(school.boris_browser.get("/go/5/501").contains("Your progress will sync when it resumes."));

    const auto resume = [&] {
        return school.submit(school.staff_browser, "/admin/courses/5/resume", {{"action", "resume"}});
    };
    CHECK(resume().status == 303);
    CHECK(school.gateway.call("GET", "/v1/courses/5").at("/state") == "connected");
    REQUIRE(school.gateway.call("PUT", "/v1/courses/5/archive").status == 200);
    CHECK_FALSE(has(school.gateway.call("GET", "/v1/problems").text, "course_paused"));
    CHECK(resume().status == 400); // the page was opened before the course was archived
}

TEST_CASE("the lessons of a merged account are shown as unlocking in an archived course")
{
    running_course school;
    REQUIRE(school.gateway.call("PUT", "/v1/courses/5/archive").status == 200);
    const std::string merge = R"({"from": "anna@example.org", "reason": "x", "dry_run": false})";
    REQUIRE(school.gateway.call("POST", "/v1/users/" + school.boris + "/merge", merge).status == 200);
    school.gateway.sql(
        "insert into fixture.v_grants (user_id, course_id, lesson_id, subscription_code, state) values ('" +
        school.boris + "', 5, 501, 'SAAAAAAAA', 'pending')");
    CHECK(school.boris_browser.get("/lessons/501").contains("queued"));
    CHECK(school.boris_browser.get("/lessons/504").contains("is archived"));
}

TEST_CASE("a course is transferred only by an open offer, with keys that manage it and see its videos")
{
    running_course school;
    CHECK(school.accept().status == 404);
    REQUIRE(school.offer().status == 303);
    school.gateway.sql("update catalog.transfers set expires_at = expires_at - interval '7 days'");
    CHECK(school.accept().status == 404);
    school.offer();
    school.submit(school.staff_browser, "/admin/courses/5/transfer", {{"action", "cancel"}});
    CHECK(school.accept().status == 404);

    school.offer();
    school.sign_in();
    CHECK(school.browser.get("/course-transfers/5").status == 404);
    school.gateway.sql("insert into accounts.team_members values (5, '" + school.anna + "', '{students}')");
    CHECK_THAT(school.boris_browser.get("/course-transfers/5").text,
        Catch::Contains("anna@example.org") && Catch::Contains("<small>Students</small>"));
    CHECK(school.accept("wrong-key").contains("rejected this API key"));
    school.stubs.manages = false;
    CHECK(school.accept().contains("could not confirm"));
    school.stubs.manages = true;
    school.stubs.videos.pop_back();
    CHECK(school.accept().contains("does not see the video DDDDDDDD"));
    school.stubs.videos.emplace_back("DDDDDDDD");
    SECTION("on the site")
    {
        REQUIRE(school.accept().status == 303);
    }
    SECTION("through the API")
    {
        school.assign_role(school.boris, R"({"role": "author", "course_id": 7})");
        test_browser tool(school.gateway, school.site.port());
        const auto accept = [&, key = school.create_api_key(school.boris, {"courses"})] {
            return tool.send("POST", "/v1/course-transfers/5",
                R"({"stepik_client_id": "right-id", "stepik_client_secret": "right-secret", "boomstream_api_key": "right-key"})",
                {{"Authorization", "Bearer " + key}, {"Idempotency-Key", "accept"}});
        };
        const auto first = accept();
        REQUIRE(first.status == 200);
        const auto again = accept();
        CHECK(again.header("Idempotent-Replayed") == "true");
        CHECK(again.text == first.text);
    }
    CHECK(school.gateway.query_value(
              "select string_agg(user_id::text, ' ') from accounts.user_roles where course_id = 5") ==
          school.boris);
    CHECK(school.gateway.call("GET", "/v1/courses/5").at("/stepik_client_id") == "right-id");
    const auto notification = school.gateway.last_event("notification_requested");
    CHECK(notification.at("/data/user_id") == school.clara);
    CHECK(has(notification.text, "no longer uses your Stepik and Boomstream keys"));
    CHECK_FALSE(school.reports_former_keys());
    CHECK(school.gateway.call("GET", "/v1/courses/5/transfer").at("/offer") == "null");
}

TEST_CASE("a course on sale is neither offered nor accepted", "[with-billing]")
{
    running_course school;
    REQUIRE(school.offer().status == 303);
    school.gateway.sql(R"(
    insert into billing.sellers (seller_id, name) values (gen_random_uuid(), 'School');
    insert into billing.products (product_id, seller_id, title, term, state) select seller_id, seller_id, 'All', 'forever', 'on_sale' from billing.sellers;
    insert into billing.product_contents (product_id, course_id) select product_id, 5 from billing.products)");
    for (const auto& refused : {school.offer(), school.accept()}) {
        CHECK(refused.status == 422);
        CHECK(refused.contains("are on sale"));
    }
    school.gateway.sql("update billing.products set state = 'withdrawn'");
    CHECK(school.accept().status == 303);
}

TEST_CASE("when an admin moves the role, both authors are told of the old keys until all are replaced")
{
    running_course school;
    if (GENERATE(true, false)) // else an admin has entered them
        school.enter_keys();
    school.offer();
    school.sign_in_as(author_role);
    REQUIRE(school.gateway.call("DELETE", "/v1/users/" + school.clara + "/roles?role=author&course_id=5")
                .status == 200);
    CHECK(school.gateway.last_event("notification_requested").at("/data/user_id") == school.clara);
    CHECK(school.accept().status == 404);
    CHECK(school.reports_former_keys());
    REQUIRE(school
                .call_with_key(school.create_api_key(school.anna, {"courses"}), "PUT", "/v1/courses/5",
                    R"({"boomstream_api_key": "right-key"})")
                .status == 200);
    CHECK(school.reports_former_keys());
    REQUIRE(school.submit_connect_form("5", "right-id", "right-secret", "", "").status == 303);
    CHECK_FALSE(school.reports_former_keys());
}

TEST_CASE("a course is not transferred with its Telegram channels")
{
    running_course school;
    REQUIRE(school.offer().status == 303);
    school.gateway.sql(
        "insert into telegram.channels (bot, chat_id, kind, title, course_id) values ('main', -1, 'channel', 'News', 5)");
    CHECK(school.accept().contains("Disconnect them first"));
    school.gateway.sql("update telegram.channels set course_id = null");
    CHECK(school.accept().status == 303);
}

TEST_CASE("a transfer does not give the shop to a co-author of its other course", "[with-billing]")
{
    running_course school;
    school.gateway.sql(R"(insert into billing.sellers (seller_id, name) values (gen_random_uuid(), 'School');
    insert into billing.seller_courses (course_id, seller_id) select unnest('{5,7}'::int[]), seller_id from billing.sellers)");
    school.assign_role(school.clara, R"({"role": "author", "course_id": 7})");
    REQUIRE(school.offer().status == 303);
    school.assign_role(school.anna, R"({"role": "author", "course_id": 7})");
    CHECK(school.accept().contains("would give the whole shop"));
    school.gateway.sql(
        "insert into billing.seller_courses (course_id, seller_id) select 8, seller_id from billing.sellers");
    CHECK(school.accept().status == 303);
}

TEST_CASE("the new author does not read the former shop's history in the audit log")
{
    running_course school;
    const auto record = [&](const std::string& daemon, const std::string& name) {
        school.gateway.sql(
            "insert into accounts.audit_log (actor, action, target, request_id, daemon) values ('admin-token', 'code.create', 'course/5/" +
            name + "', 'r', '" + daemon + "')");
    };
    record("billing", "FORMER");
    record("web-gateway", "LESSON");
    school.offer();
    REQUIRE(school.accept().status == 303);
    record("billing", "LATER");
    CHECK_THAT(
        school.call_with_key(school.create_api_key(school.boris, {"read"}), "GET", "/v1/audit-log").text,
        !Catch::Contains("FORMER") && Catch::Contains("LESSON") && Catch::Contains("LATER"));
    CHECK(has(school.gateway.call("GET", "/v1/audit-log").text, "FORMER"));
}

TEST_CASE("archiving ends paid subscriptions only after a confirmation that counts them")
{
    running_course school;
    school.gateway.sql(R"(create or replace view catalog.v_transfer_obstacles as
    select text 'billing' as slice, 5::bigint as course_id, unnest('{renewing,renewing,renewing_bundle}'::text[]) as reason)");
    CHECK(school.staff_browser.get("/admin/courses/5/settings").contains("Go to “Sales”"));
    const auto archive = [&](const std::string& confirmed) {
        return school.submit(school.staff_browser, "/admin/courses/5/archive",
            {{"action", "archive"}, {"subscriptions_ending", confirmed}});
    };
    CHECK(archive("1").contains("Stop renewing 2 paid subscriptions"));
    CHECK(has(school.gateway.call("PUT", "/v1/courses/5/archive").text, ": 2 to confirm"));
    CHECK(school.gateway.call("GET", "/v1/courses/5").at("/state") == "connected");
    CHECK(archive("2").status == 303);
    CHECK(school.gateway.call("DELETE", "/v1/courses/5/archive").at("/state") == "connected");
    CHECK(
        school.gateway.call("PUT", "/v1/courses/5/archive", R"({"subscriptions_ending": 2})").at("/state") ==
        "paused");
}

TEST_CASE("days of inactivity count from when there was something to solve")
{
    running_course school;
    auto update = [](db::transaction& tx) { update_student_segments(tx, 5); };
    // The audiences that Anna is in, and "gone" if the analytics count her as inactive.
    const auto groups_after = [&](const std::string& change) {
        school.gateway.sql(change);
        school.gateway.run([&]() -> async::task<void> { co_await school.gateway.db().transact(update); });
        std::string out;
        for (const std::string kind : {"stuck", "away", "quiet"})
            if (school.gateway.count_rows(
                    "accounts.audience_members('" + kind + "', null, 14, '{5}', true, '')") > 0)
                out += kind + " ";
        return out +
               (school.gateway.count_rows("accounts.furthest_lessons(5) where is_gone") > 0 ? "gone" : "");
    };
    const std::string inactive = "away quiet gone";
    const std::string two_weeks_pass =
        "update accounts.student_waits set ended_at = ended_at - interval '14 days'";
    REQUIRE(
        groups_after(
            "update fixture.v_lesson_state set latest_passed_at = now() - interval '20 days' where passed;"
            "update fixture.v_enrollments set date_joined = now() - interval '21 days', last_viewed = now() - interval '20 days'") ==
        inactive);

    const std::string decide =
        "insert into fixture.v_lesson_decision select id, 5, 504, false, 'too_early' from accounts.users";
    const std::pair<std::string, std::string> waits[] = {
        {"update catalog.courses set state = 'paused'", "update catalog.courses set state = 'connected'"},
        {"update catalog.courses set access_until = now()", "update catalog.courses set access_until = null"},
        {"insert into accounts.course_closures select id, 5 from accounts.users",
            "delete from accounts.course_closures"},
        {"update fixture.v_structure set closes_at = now()",
            "update fixture.v_structure set closes_at = null"},
        {"insert into catalog.unlock_dates select distinct 5, 'module', module_id, now() + interval '1 day', 'UTC' from fixture.v_structure",
            "delete from catalog.unlock_dates"},
        {"update fixture.v_lesson_state set in_review_since = now() where not passed",
            "update fixture.v_lesson_state set in_review_since = null"},
        {"insert into fixture.v_disabled_lessons values (5, 504)", "delete from fixture.v_disabled_lessons"},
        {"insert into fixture.v_blocked_lessons values (5, 900, 504, 'no_attempts_left')",
            "delete from fixture.v_blocked_lessons"},
        {decide, "delete from fixture.v_lesson_decision"},
    };
    for (const auto& [begin, end] : waits) {
        INFO(begin);
        CHECK(groups_after(begin) == "");
        CHECK(school.gateway.count_rows("accounts.finishing_students(5)") == 0);
        CHECK(groups_after(end) == "");
        CHECK(groups_after(two_weeks_pass) == inactive);
    }

    // A module has opened without our seeing the wait. She visits, and is stuck only a week after the opening.
    CHECK(
        groups_after(
            "delete from accounts.student_waits; update fixture.v_structure set begins_at = now() - interval '6 days'") ==
        "");
    CHECK(groups_after("update fixture.v_enrollments set last_viewed = now()") == "");
    CHECK(
        groups_after(
            "delete from accounts.student_waits; update fixture.v_structure set begins_at = now() - interval '8 days'") ==
        "stuck ");
    CHECK(groups_after("update fixture.v_lesson_state set in_review_since = now() where lesson_id = 501") ==
          "");
    CHECK(groups_after("update fixture.v_lesson_state set in_review_since = null") == "stuck ");

    school.gateway.call("PUT", "/v1/courses/5/archive");
    groups_after("select 1");
    CHECK(school.gateway.count_rows("accounts.at_risk_students") == 0);
}

TEST_CASE("a student has one lesson left only if it can be solved now")
{
    running_course school;
    const auto finishing = [&] { return school.gateway.count_rows("accounts.finishing_students(5)"); };
    REQUIRE(finishing() == 1);
    school.gateway.sql(GENERATE(as<std::string>{},
        "update fixture.v_lesson_state set in_review_since = now() where not passed",
        "update fixture.v_structure set begins_at = now() + interval '1 day'",
        "insert into catalog.unlock_dates values (5, 'lesson', 504, now() + interval '1 day', 'UTC')",
        "update fixture.v_structure set closes_at = now()"));
    CHECK(finishing() == 0);
}

TEST_CASE("a paywalled course is copied only after a confirmation that the copy is free")
{
    running_course school;
    school.enter_keys();
    school.gateway.sql(
        "insert into fixture.v_reserved_courses values ('billing', 5, now(), '/shop?course=5')");
    CHECK_THAT(school.connect_copy(school.staff_browser).text,
        Catch::Contains("without paying") && Catch::Contains("name=\"copy_without_paywall\""));
    const std::string body = R"({"copy_from": 5, "stepik_client_id": "a", "stepik_client_secret": "b")";
    CHECK(school.gateway.call("PUT", "/v1/courses/8", body + "}").status == 400);
    CHECK(school.gateway.count_rows("catalog.courses where course_id in (7, 8)") == 0);
    school.gateway.call("PUT", "/v1/courses/8", body + R"(, "copy_without_paywall": true})");
    school.submit(school.staff_browser, "/admin/courses/connect",
        {{"course", "7"}, {"copy_from", "5"}, {"copy_without_paywall", "on"}, {"client_id", ""},
            {"client_secret", ""}, {"api_key", ""}, {"subscription", ""}});
    CHECK(school.gateway.count_rows("catalog.courses where original_course_id = 5") == 2);
}
