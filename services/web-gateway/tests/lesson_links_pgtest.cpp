// The links that authors put into their lessons on Stepik.
#include "classroom_fixture.hpp"

using namespace coursegate;
using namespace coursegate::web_gateway;
using namespace coursegate::web_gateway::tests;

namespace {

void finish_sync_requests(classroom& school, const std::string& outcome)
{
    school.gateway.sql(
        "delete from fixture.v_sync_requests; insert into fixture.v_sync_requests (request_id, finished_at, outcome)"
        " select request_id, now(), '" +
        outcome + "' from accounts.requests");
}

} // namespace

TEST_CASE("a lesson's link requests the student's results, within limits, and leads to the lesson", "[links]")
{
    classroom school;
    const auto sign_in = school.browser.get("/go/5/504").header("Location");
    CHECK(sign_in == "/login?next=%2Fgo%2F5%2F504");
    CHECK(school.browser.get(sign_in).contains("Sign in to watch"));
    school.sign_in();
    CHECK(school.browser.get("/go/5/501").header("Location") == "/lessons/501?course=5");
    CHECK(school.browser.get("/go/5/999").status == 404);
    CHECK(school.browser.get("/go/6/504").status == 404);
    CHECK(school.gateway.count_events("sync_requested") == 0);

    CHECK(school.browser.get("/go/5/504?utm_source=stepik").header("Location") == "/lessons/504?course=5");
    CHECK(school.gateway.last_event("sync_requested").at("/data/stepik_user_id") == "900");
    CHECK(school.browser.get("/lessons/504?course=5").contains("Checking your progress"));
    // Holds the cooldown.
    school.gateway.sql("update accounts.requests set requested_at = now() + interval '1 hour'");
    school.browser.get("/go/5/504");
    CHECK(school.gateway.count_events("sync_requested") == 1);

    finish_sync_requests(school, "failed");
    CHECK(school.browser.get("/lessons/504?course=5").contains("Stepik did not respond"));
    school.browser.get("/go/5/504");
    CHECK(school.gateway.count_events("sync_requested") == 2);
    finish_sync_requests(school, "checked");
    const auto not_passed = school.browser.get("/lessons/504?course=5");
    CHECK(not_passed.contains("Solve on Stepik"));
    CHECK_FALSE(not_passed.contains("Checking your progress"));

    school.gateway.sql(R"(
    insert into accounts.requests (request_id, kind, course_id, stepik_user_id, actor, reason)
      select gen_random_uuid(), 'sync', 5, 900, 'anna', '' from generate_series(3, 59);
    update accounts.requests set requested_at = now() - interval '4 seconds')");
    school.browser.get("/go/5/504");
    CHECK(school.gateway.count_events("sync_requested") == 3);
    school.gateway.sql("update accounts.requests set requested_at = now() - interval '4 seconds'");
    CHECK(school.browser.get("/go/5/504").status == 303);
    CHECK(school.gateway.count_events("sync_requested") == 3);
}

TEST_CASE("a lesson's link tells a visitor outside the course how to join, and shows no titles", "[links]")
{
    classroom school;
    school.add_member("boris@example.org", "223456789");
    auto boris = school.signed_in_browser("boris@example.org", "223456789");
    school.gateway.sql(
        "insert into fixture.v_email_lookups select id, 5, now(), 'not_found' from accounts.users");
    CHECK(boris.get("/go/5/502").contains("Your Stepik account is not linked"));
    school.gateway.sql("update accounts.users set stepik_user_id = 901 where email = 'boris@example.org'");
    CHECK(boris.get("/go/5/502?update=1").status == 200);
    CHECK(school.gateway.count_events("sync_requested") == 0);
    CHECK(boris.get("/go/5/502").contains("Checking your progress"));

    finish_sync_requests(school, "not_enrolled");
    const auto outside = boris.get("/go/5/502?update=1");
    CHECK(outside.contains("https://stepik.org/course/5"));
    CHECK(outside.contains("/help/ask?course=5"));
    CHECK_FALSE(outside.contains("Loops"));
    CHECK_FALSE(outside.contains("requires a purchase"));
    school.gateway.sql(
        "insert into fixture.v_reserved_courses (course_id, since, path) values (5, 'epoch', '/shop?course=5')");
    CHECK(boris.get("/go/5/502?update=1").contains("requires a purchase. <a href=\"/shop?course=5\">"));

    school.gateway.sql("insert into fixture.v_enrollments values (5, 901, now(), null, now(), now(), false)");
    CHECK(boris.get(boris.get("/go/5/502?update=1").header("Location")).contains("Buy to unlock"));
}

TEST_CASE("the link of a deleted lesson follows its moved video", "[links]")
{
    classroom school;
    school.sign_in();
    school.gateway.sql("delete from catalog.lesson_media where lesson_id = 504;"
                       "update catalog.lesson_media set former_lesson_ids = '{504}' where lesson_id = 501");
    CHECK(school.browser.get("/go/5/504").header("Location") == "/lessons/504?course=5");
    school.gateway.sql(
        "update fixture.v_structure set is_removed = true where lesson_id = 504;"
        "update catalog.lesson_media set title = 'Moved' where lesson_id = 501"); // renews the cached syllabus
    CHECK(school.browser.get("/go/5/504").header("Location") == "/lessons/501?course=5");
    CHECK(school.browser.get("/lessons/504").contains("/lessons/501/watch"));
}

TEST_CASE("what a student has watched moves with the video")
{
    classroom school;
    school.gateway.sql(R"(
    delete from catalog.lesson_media where lesson_id = 504;
    insert into accounts.lesson_views select 5, 501, id from accounts.users where first_name = 'Anna';
    insert into accounts.playback_positions (user_id, course_id, lesson_id, part, ended_at)
    select user_id, 5, 501, part, now() from accounts.lesson_views join catalog.lesson_media using (lesson_id))");
    school.add_member("clara@example.net", "333333333", R"({"role": "author", "course_id": 5})");
    auto clara = school.signed_in_browser("clara@example.net", "333333333");
    const auto moved = clara.post("/admin/courses/5/media/remedy",
        {{"csrf", clara.csrf()}, {"action", "move"}, {"lesson", "501"}, {"to_lesson", "504"}});
    CHECK(moved.status == 303);
    CHECK(
        school.gateway.query_value(
            "select lesson_id from accounts.v_watched_lessons join accounts.lesson_views using (lesson_id)") ==
        "504");
}

TEST_CASE("the page of a passed lesson asks for its queued grant to go first", "[links]")
{
    classroom school;
    school.sign_in();
    school.set_grant(502, "pending");
    school.browser.get("/lessons/502?course=5");
    CHECK(school.gateway.query_value("select lesson_id from accounts.v_requests where is_waiting") == "502");
}

TEST_CASE("an author finds each lesson's link, and can try it", "[links]")
{
    classroom school;
    school.add_member("olga@example.org", "323456789", R"({"role": "author", "course_id": 5})");
    auto author = school.signed_in_browser("olga@example.org", "323456789");
    const auto page = author.get("/admin/courses/5");
    for (const std::string id : {"501", "502", "503", "504"})
        CHECK(page.contains("/go/5/" + id + "\""));
    CHECK(author.get(author.get("/go/5/501").header("Location"))
            .contains("You are the author of this course."));
}

TEST_CASE("a sign-in link without a destination returns to the lesson that this browser came for", "[links]")
{
    classroom school;
    school.browser.get(school.browser.get("/go/5/504").header("Location"));
    const auto link = school.gateway.call("POST", "/v1/sign-in-links", R"({"user": "anna@example.org"})");
    const auto page = school.browser.get(link.at("/path"));
    const auto signed_in = school.browser.post(
        "/login/link", {{"csrf", page.hidden_field("csrf")}, {"token", page.hidden_field("token")}});
    // A link works only once, so a permanent sign-in method is offered on the way.
    CHECK(signed_in.header("Location") == "/profile/sign-in-methods?next=%2Fgo%2F5%2F504");
}
