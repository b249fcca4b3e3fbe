#include "classroom_fixture.hpp"

#include "coursegate/courses/student_snapshot.hpp"
#include "coursegate/metrics/metrics.hpp"
#include "coursegate/testkit/avoid_midnight.hpp"
#include "coursegate/testkit/openapi.hpp"

#include <regex>
#include <sstream>

using namespace coursegate;
using namespace coursegate::web_gateway;
using namespace coursegate::web_gateway::tests;

namespace {

// Boris, who has an account and no course, signed in.
struct unenrolled_user : test_browser
{
    std::string id;

    explicit unenrolled_user(classroom& school) : test_browser(school.gateway)
    {
        const auto created = school.gateway.call("POST", "/v1/users",
            R"({"email": "boris@example.org", "boom_code": "223456789", "stepik_user_id": 901, "locale": "en"})");
        REQUIRE(created.status == 201);
        id = created.at("/id");
        REQUIRE(sign_in("boris@example.org", "223456789").status == 303);
    }
};

// The dashboard API response, validated against the OpenAPI description.
nlohmann::json own_dashboard(test_browser& browser)
{
    const auto response = browser.get("/v1/me/dashboard");
    INFO(response.text);
    REQUIRE(response.status == 200);
    CHECK(response.header("Cache-Control") == "private, no-cache");
    const auto body = nlohmann::json::parse(response.text);
    CHECK(testkit::openapi::instance()
            .validate_response("GET", "/v1/me/dashboard", response.status, body)
            .empty());
    return body;
}

// The card with the next action.
std::string course_card_html(const page_response& page)
{
    const auto from = page.text.find("class=\"turn ");
    return from == std::string::npos ? "" : page.text.substr(from, page.text.find("class=\"check\"") - from);
}

} // namespace

TEST_CASE("the dashboard shows each lesson's state, the reason and the next step")
{
    classroom school;
    school.sign_in();
    const auto page = school.dashboard();
    CHECK(page.header("Cache-Control") == "no-store");
    CHECK(page.contains("<html lang=\"en\">"));
    CHECK(page.contains("aria-current=\"true\">Course 5</a>"));
    // "Theory" can't be passed
    CHECK(page.contains("aria-label=\"Passed 2 of 3 lessons with tasks · 1 video unlocked\""));
    CHECK(page.contains("<progress value=\"2\" max=\"3\""));
    CHECK(page.contains("Progress synced 3 minutes ago."));
    CHECK(page.contains("<small>2 of 2</small>"));            // of module "Basics"
    CHECK(page.contains("<small>0 of 1 with tasks</small>")); // the modules add up to the course

    const auto hello = lesson_html(page, 501);
    CHECK(has(hello, "data-state=\"open\""));
    CHECK(has(hello, "href=\"/lessons/501\""));
    CHECK_FALSE(has(hello, "<p")); // there is nothing more to say
    const auto loops = lesson_html(page, 502);
    CHECK(has(loops, "data-state=\"warning\""));
    CHECK(has(loops, "The video for “Loops” is unlocking now."));
    const auto theory = lesson_html(page, 503);
    CHECK(has(theory, "data-state=\"warning\""));
    CHECK(has(theory, "unlocks together with “Loops”"));
    CHECK_FALSE(has(theory, "Pass “Loops”")); // it is passed and in progress
    const auto tasks = lesson_html(page, 504);
    CHECK(has(tasks, "data-state=\"locked\""));
    CHECK(has(tasks, "Solve all tasks to unlock the video: 1 of 2 so far."));
    CHECK(has(tasks, "href=\"https://stepik.org/lesson/504/step/4\">Solve on Stepik</a>"));
    CHECK(page.contains("data-updating=\"true\""));
}

TEST_CASE("the next action is on top, and only the current module is expanded")
{
    classroom school;
    school.sign_in();
    school.set_grant(501, "confirmed", "now() - interval '2 days'");
    const auto busy = school.dashboard(); // "Loops" is in progress
    CHECK(has(course_card_html(busy), "Loops"));
    CHECK(has(course_card_html(busy), "Unlocking video…"));
    CHECK(busy.contains("<details class=\"fold\" id=\"module-5-50\">"));
    // What to do next is in it.
    CHECK(busy.contains("<details class=\"fold\" id=\"module-5-51\" data-current open>"));
    CHECK(has(lesson_html(busy, 504), "<small>1 of 2 tasks</small>")); // and says why

    school.gateway.sql("update fixture.v_lesson_state set steps_passed = 0 where lesson_id = 504");
    school.set_grant(501, "confirmed", "now() - interval '2 hours'");
    for (const auto* state : {"requested", "confirmed"}) { // of two new videos, the earlier one comes first
        school.set_grant(502, state, "now()");
        CHECK(has(course_card_html(school.dashboard()), "action=\"/lessons/501/watch\""));
    }
    school.set_grant(501, "confirmed", "now() - interval '2 days'");
    school.set_grant(502, "confirmed", "now() - interval '1 hour'");
    const auto opened = course_card_html(school.dashboard()); // a new video waits
    CHECK(has(opened, "action=\"/lessons/502/watch\""));
    CHECK(has(opened, "<small>Just unlocked</small>"));
    school.gateway.sql("update fixture.v_lesson_state set steps_passed = 1 where lesson_id = 504");
    const auto later = school.dashboard(); // the student has gone on
    CHECK(has(course_card_html(later), "Solved 1 of 2 tasks"));
    CHECK(has(course_card_html(later), "href=\"https://stepik.org/lesson/504/step/4\">Solve on Stepik</a>"));
    CHECK(later.contains("<details id=\"why-5-504\">")); // collapsed, because the card on top says it
    CHECK_FALSE(later.contains("Course completed!"));

    school.gateway.sql("update fixture.v_lesson_state set passed = true, steps_passed = 2");
    for (const int lesson : {502, 503, 504})
        school.set_grant(lesson, "confirmed", "now() - interval '2 days'");
    const auto done = school.dashboard();
    CHECK(done.contains("Course completed!"));
    CHECK(has(course_card_html(done), "action=\"/lessons/501/watch\"")); // nobody has seen it yet
    CHECK(done.contains("<details class=\"fold\" id=\"module-5-51\">"));
}

TEST_CASE("the switcher selects the one course whose outline is shown, and live updates keep it")
{
    classroom school;
    school.gateway.add_course(6);
    school.gateway.add_course(7); // the student is not in it
    school.gateway.sql("insert into fixture.v_enrollments values (6, 900, now(), null, now(), now(), false)");
    school.sign_in();
    const auto outlines = [&](const std::string& path) {
        const auto page = school.browser.get(path);
        CHECK(page.contains("href=\"/dashboard?course=5\""));
        CHECK(page.contains("href=\"/dashboard?course=6\""));
        std::string out;
        for (const std::string id : {"5", "6", "7"})
            if (page.contains("id=\"outline-" + id))
                out += id;
        return out;
    };
    CHECK(outlines("/dashboard") == "5");
    CHECK(outlines("/dashboard?course=6") == "6");
    CHECK(outlines("/dashboard?course=7") == "5");
    CHECK(outlines("/dashboard/courses?course=6") == "6");
    CHECK(outlines("/library").empty());
    CHECK(school.browser.get("/dashboard?course=6").contains("data-from=\"/dashboard/courses?course=6\""));
}

TEST_CASE("a course is named to visitors only if it has a video, and is public on Stepik or on sale")
{
    classroom school;
    unenrolled_user boris(school);
    const auto key = school.create_api_key(boris.id, {"me"});
    const auto response =
        school.call_with_key(key, "POST", "/v1/me/questions", R"({"course_id": 5, "text": "Hello?"})");
    const std::vector<std::string> paths{
        "/", "/help/ask", "/help/ask?course=5", "/help/questions/" + response.at("/question_id")};
    const auto pages_with_title = [&] {
        return std::ranges::count_if(
            paths, [&](const auto& path) { return boris.get(path).contains("Course 5"); });
    };
    CHECK(pages_with_title() == 4);
    school.gateway.sql("delete from fixture.v_public_courses");
    CHECK(pages_with_title() == 0);
    // The author still gets the question.
    CHECK(boris.get("/help/ask").contains("name=\"course\" value=\"5\""));
    school.gateway.sql(
        "create or replace view catalog.v_sales_pages as"
        " select 'shop'::text as slice, 5::bigint as course_id, '/shop?course=5'::text as path");
    CHECK(pages_with_title() == 4);
    CHECK(boris.get("/").contains("cover\" href=\"/shop?course=5"));
    school.gateway.sql("insert into fixture.v_public_courses values (5); delete from catalog.lesson_media");
    CHECK(pages_with_title() == 0);
}

TEST_CASE("the front page lists the courses that are not archived, and each leads to its best entrance")
{
    classroom school;
    const auto leads_to = [&](const std::string& url) {
        return school.browser.get("/").contains("cover\" href=\"" + url);
    };
    school.gateway.sql("insert into fixture.v_media values (5, 'AAAAAAAA', 3600), (5, 'DDDDDDDD', 300)");
    CHECK(school.browser.get("/").contains("4 lessons · 1 h 5 min"));
    CHECK(leads_to("https://stepik.org/course/5"));
    school.gateway.sql("insert into fixture.v_reserved_courses values ('shop', 5, now(), '/shop?course=5')");
    CHECK(leads_to("/shop?course=5"));
    school.gateway.sql(
        "update catalog.courses set free_lessons_subscription_code = 'FREEFREE';"
        "insert into catalog.subscriptions (course_id, subscription_code, kind) values (5, 'FREEFREE', 'single');"
        "insert into catalog.free_lessons (course_id, lesson_id) values (5, 502); insert into fixture.v_free_lessons values (5, 502)");
    CHECK(leads_to("/free/5/502"));
    school.sign_in();
    CHECK(leads_to("/dashboard?course=5"));
    school.gateway.sql("update catalog.courses set state = 'paused', archived_at = now()");
    CHECK_FALSE(school.browser.get("/").contains("Course 5"));
    for (const auto* path : {"/", "/help"})
        CHECK(school.browser.get(path).contains("Why is my video locked?"));
}

TEST_CASE("a pending match by email is shown as not checked yet")
{
    classroom school;
    const auto id = school.add_member("new@example.org", "323456789");
    auto newcomer = school.signed_in_browser("new@example.org", "323456789");
    const auto check_pages = [&](bool is_pending) {
        for (const auto* path : {"/dashboard", "/go/5/501"}) {
            const auto page = newcomer.get(path);
            CHECK(page.contains("Checking your progress on Stepik") == is_pending);
            CHECK((page.contains("is not linked") || page.contains("Connect Stepik")) == !is_pending);
        }
    };
    check_pages(true);
    school.gateway.sql("insert into fixture.v_email_lookups values ('" + id + "', 5, now(), 'found')");
    check_pages(true);
    school.gateway.sql(GENERATE("update fixture.v_email_lookups set outcome = 'not_found'",
        "update fixture.v_course_health set has_learners_group = false",
        "update accounts.users set updated_at = now() - interval '6 minutes'"));
    check_pages(false);
}

TEST_CASE("without an enrollment, progress counts the lessons that were watched to the end")
{
    classroom school;
    school.sign_in();
    for (const int lesson : {502, 503, 504})
        school.set_grant(lesson, "confirmed", "now()");
    school.gateway.sql(R"(
    delete from fixture.v_enrollments; delete from fixture.v_lesson_state;
    insert into fixture.v_entitlements select 'shop', id, 5, null, now(), null, 'order' from accounts.users where stepik_user_id = 900;
    insert into accounts.playback_positions (user_id, course_id, lesson_id, part, ended_at)
      select user_id, 5, n, 1, case when n <> 502 then now() end from fixture.v_entitlements, generate_series(501, 503) n)");
    const auto count_in_lists = [&] {
        return school.gateway.query_value(
            "select passed || ' of ' || lessons from accounts.course_progress(5, '" + school.anna +
            "', null)");
    };
    const auto page = school.dashboard();
    CHECK(page.contains("Watched 2 of 4 lessons"));
    CHECK(page.contains("<progress value=\"2\" max=\"4\""));
    CHECK(page.contains("<small>1 of 2</small>"));
    CHECK(page.contains("With Stepik, you can also solve tasks and have them checked."));
    CHECK(page.contains(">Enroll on Stepik</a>"));
    CHECK(count_in_lists() == "2 of 4");
    const auto numbers = school.gateway.call("GET", "/v1/courses/5/analytics");
    CHECK(numbers.at("/students") == "1");
    CHECK(numbers.at("/enrolled") == "0");

    school.gateway.sql(
        "insert into catalog.lesson_media (course_id, lesson_id, part, boom_media) values (5, 501, 2, 'EEEEEEEE')");
    CHECK(school.dashboard().contains("Watched 1 of 4 lessons"));
    CHECK(count_in_lists() == "1 of 4");
    CHECK(school.browser.get("/go/5/501").header("Location") == "/lessons/501?course=5#part-2");
}

TEST_CASE("the purchase prompt appears once with a shop button, and not for earlier students")
{
    classroom school;
    school.sign_in();
    school.set_grant(501, "confirmed", "now() - interval '2 days'");
    school.gateway.sql(
        "delete from fixture.v_grants where lesson_id <> 501; insert into accounts.playback_positions"
        " (user_id, course_id, lesson_id, part, ended_at) select id, 5, 501, 1, now() from accounts.users where"
        " email = 'anna@example.org';"
        "insert into fixture.v_reserved_courses values ('shop', 5, now() - interval '1 year', '/shop?course=5')");
    const auto page = school.dashboard();
    CHECK(has(lesson_html(page, 501), "data-state=\"open\"")); // unlocked lessons stay unlocked
    CHECK(page.contains("<a class=\"button\" href=\"/shop?course=5&amp;lesson=502\">Buy</a>"));
    CHECK(has(lesson_html(page, 504),
        "<p class=\"reason\">Buy to unlock the video.</p>")); // in the collapsed details
    CHECK(school.browser.get("/lessons/504")
            .contains("<a class=\"button\" href=\"/shop?course=5&amp;lesson=504\">Buy</a>"));

    school.gateway.sql("update fixture.v_reserved_courses set since = now() - interval '1 day'");
    CHECK_FALSE(school.dashboard().contains("/shop?course=5"));
}

TEST_CASE("a purchased course unlocks fully, and the student begins with its first video")
{
    classroom school;
    school.sign_in();
    school.gateway.sql(
        "insert into fixture.v_entitlements (slice, user_id, course_id, since) values ('shop', '" +
        school.anna + "', 5, now())");
    for (const int lesson : {501, 502, 503, 504})
        school.set_grant(lesson, "confirmed", "now()");
    // Not begun.
    school.gateway.sql("update fixture.v_lesson_state set steps_passed = 0 where lesson_id = 504");
    const auto page = school.dashboard();
    CHECK(has(course_card_html(page), "action=\"/lessons/501/watch\""));
    CHECK_FALSE(page.contains("is unlocked (")); // it would be repeated for each lesson
}

TEST_CASE("passed and watched have marks of their own, and a module counts the check marks that it shows")
{
    classroom school;
    school.sign_in();
    const auto watch = [&](int lesson) {
        school.gateway.sql(
            "insert into accounts.playback_positions (user_id, course_id, lesson_id, part, ended_at) values ('" +
            school.anna + "', 5, " + std::to_string(lesson) + ", 1, now())");
    };
    const auto marks = [&](int lesson) {
        const auto line = lesson_html(school.dashboard(), lesson);
        return std::string(has(line, "#check") ? "passed" : "-") + (has(line, "#eye") ? " watched" : " -");
    };
    school.set_grant(504, "confirmed", "now()");
    watch(504);
    CHECK(marks(501) == "passed -");
    CHECK(marks(502) == "passed -"); // its video is still in progress
    CHECK(marks(503) == "- -");
    CHECK(marks(504) == "- watched");
    CHECK(school.dashboard().contains("<small>2 of 2</small>"));
    CHECK(school.dashboard().contains("<small>0 of 1 with tasks</small>"));

    school.gateway.sql(
        "update fixture.v_lesson_state set passed = true, steps_passed = 2 where lesson_id = 504");
    CHECK(marks(503) == "- -"); // it has no tasks, so it does not count
    CHECK(school.dashboard().contains("<small>1 of 1 with tasks</small>"));
}

TEST_CASE("after a rule is taken back, no page says that access has ended")
{
    classroom school;
    school.sign_in();
    const std::string progress =
        GENERATE("state = 'confirmed'", "revoked_by = 'rules', revocation_kind = 'no_rule'",
            "state = 'revoked', revoked_by = 'rules', revocation_kind = 'no_rule', revoked_at = now()");
    school.gateway.sql("update fixture.v_grants set " + progress + "; delete from fixture.v_lesson_state");
    for (const auto* lesson : {"501", "502"})
        school.gateway.sql(
            "insert into accounts.requests (request_id, kind, user_id, course_id, lesson_id, actor, reason) values (gen_random_uuid(), 'reset', '" +
            school.anna + "', 5, " + lesson + ", 'olga', '')");
    for (const auto& page : {school.dashboard(), school.browser.get("/lessons/501")})
        CHECK((page.contains("Solve on Stepik") && !page.contains("Your access")));
}

TEST_CASE("after a refund the card says when the access ended, and offers to buy again", "[with-all]")
{
    classroom school;
    school.sign_in();
    const std::string button = "href=\"/shop?course=5\">Buy again</a>";
    school.gateway.sql(
        "update fixture.v_grants set state = 'revoked', revoked_at = '2026-01-05 12:00+00', entitled_by = 'billing',"
        " revoked_by = 'billing', revocation_kind = 'entitlement_ended'; delete from fixture.v_lesson_state");
    CHECK(school.dashboard().contains("Your access expired on 5 January 2026."));
    CHECK(school.dashboard().contains(button));
    // A student of the course can still earn the videos.
    CHECK(has(course_card_html(school.dashboard()), "Solve on Stepik"));

    school.gateway.sql("delete from fixture.v_enrollments");
    CHECK(course_card_html(school.dashboard()).empty());
    CHECK(school.dashboard().contains("class=\"button\" " + button));
    school.gateway.sql("update accounts.users set stepik_user_id = null");
    for (const auto& shown : {lesson_html(school.dashboard(), 504),
             school.browser.get("/lessons/504").text}) // it never had a grant
        CHECK(has(shown, "href=\"/shop?course=5&amp;lesson=504\">Buy again</a>"));

    // A guest has bought nothing.
    school.gateway.sql("update fixture.v_grants set entitled_by = 'guest-list'");
    CHECK(school.dashboard().contains("Your access expired on"));
    CHECK_FALSE(school.dashboard().contains("Buy again"));

    school.gateway.sql(
        "insert into fixture.v_entitlements (slice, user_id, course_id, since) values ('shop', '" +
        school.anna + "', 5, now())");
    CHECK_FALSE(school.dashboard().contains("Your access expired on"));
}

TEST_CASE("a finished course has a page of its own, with name, date and what comes next")
{
    classroom school;
    school.sign_in();
    CHECK(school.browser.get("/finished/5").contains("Your results will appear here"));
    CHECK_FALSE(school.dashboard().contains("/finished/5"));
    CHECK(school.browser.get("/finished/6").status == 404);

    school.gateway.sql(
        "update fixture.v_lesson_state set passed = true, latest_passed_at = '2026-01-05 12:00+00';"
        "update fixture.v_lesson_state set latest_passed_at = '2026-02-03 12:00+00' where lesson_id = 504");
    CHECK(school.dashboard().contains("href=\"/finished/5\""));
    CHECK(school.browser.get("/lessons/504").contains("href=\"/finished/5\""));
    const auto page = school.browser.get("/finished/5");
    CHECK(page.contains("<p class=\"student\">Anna</p>"));
    CHECK(page.contains("3 lessons passed · 3 February 2026"));
    CHECK(page.contains("data-share=\"I completed the course “Course 5”! "));
    CHECK(page.contains("href=\"/lessons/501\">Hello <span class=\"facts\">1 video left to watch"));
    // Stepik does not say when that was.
    school.gateway.sql("update fixture.v_lesson_state set backfill = true");
    CHECK(school.browser.get("/finished/5").contains("Completed on 3 February 2026"));
}

TEST_CASE("the dashboard speaks the student's language, whatever the browser prefers")
{
    const auto language = GENERATE(std::string("ru"), std::string("uk"));
    classroom school(language);
    school.sign_in();
    const auto page = school.dashboard();
    if (language == "ru") {
        CHECK(page.contains("<html lang=\"ru\">"));
        CHECK(page.contains("<title>Главная · Coursegate</title>"));
        CHECK(page.contains("Пройдено 2 из 3 уроков с заданиями · 1 видео открыто"));
        CHECK(page.contains("<small>0 из 1 с заданиями</small>"));
        CHECK(page.contains("Результаты обновлены 3 минуты назад."));
        CHECK(has(lesson_html(page, 504), "Пока решено 1 из 2."));
        CHECK(has(lesson_html(page, 501), "aria-label=\"открыто\""));
    }
    else {
        CHECK(page.contains("<html lang=\"uk\">"));
        CHECK(page.contains("<title>Головна · Coursegate</title>"));
        CHECK(page.contains("Пройдено 2 з 3 уроків із завданнями · 1 відео відкрито"));
        CHECK(page.contains("Результати оновлено 3 хвилини тому."));
        CHECK(has(lesson_html(page, 502), "aria-label=\"відкривається\""));
    }
    // While "Loops" is not passed, that is what "Theory" waits for.
    school.gateway.sql(
        "delete from fixture.v_grants where lesson_id = 502; delete from fixture.v_lesson_state where "
        "lesson_id = 502");
    const auto theory = lesson_html(school.dashboard(), 503);
    CHECK(has(theory, "data-state=\"locked\""));
    CHECK(has(
        theory, language == "ru" ? "Пройдите урок «Loops» на Stepik." : "Пройдіть урок «Loops» на Stepik."));
    // Nothing of it is in another language or left unfilled.
    CHECK_FALSE(page.contains("lesson on Stepik"));
    CHECK_FALSE(page.contains("{n}"));
    CHECK_FALSE(page.contains("{{"));
}

TEST_CASE("a day is written as the reader writes it")
{
    classroom school("ru");
    REQUIRE(school.gateway
                .call("PUT", "/v1/courses/5/rules",
                    R"({"scope": "lesson", "scope_id": 504, "rule": "after_days", "days": 30})")
                .status == 200);
    school.gateway.sql("update fixture.v_enrollments set date_joined = '2099-01-05 23:00+00'");
    school.sign_in();
    CHECK(has(lesson_html(school.dashboard(), 504), "откроется 4 февраля 2099"));
}

TEST_CASE("names of students, courses and lessons are text and not markup")
{
    classroom school;
    school.gateway.sql(R"(
    update accounts.users set first_name = '<script>alert(1)</script>';
    update catalog.courses set title = '<img src=x onerror=alert(2)>';
    update fixture.v_structure set lesson_title = '</p><script>alert(3)</script>'
    where lesson_id = 504;update fixture.v_structure set module_title = '"><b>' where module_id = 51)");
    school.sign_in();
    const auto page = school.dashboard();
    CHECK_FALSE(page.contains("<script>alert"));
    CHECK_FALSE(page.contains("<img src=x"));
    CHECK_FALSE(page.contains("<b>"));
    CHECK(page.contains("&lt;script&gt;alert(1)&lt;/script&gt;"));
    CHECK(page.contains("&lt;img src=x onerror=alert(2)&gt;"));
    CHECK(page.contains("&lt;/p&gt;&lt;script&gt;alert(3)&lt;/script&gt;"));
}

TEST_CASE("the live fragment is served separately, and resent only when it has changed")
{
    classroom school;
    testkit::avoid_midnight();
    school.gateway.sql("update fixture.v_enrollments set last_read_at = '2026-01-06'");
    school.set_grant(501, "confirmed", "'2026-01-06'");
    school.sign_in();
    const auto part = school.browser.get("/dashboard/courses");
    CHECK(part.status == 200);
    CHECK_FALSE(part.contains("<html"));
    CHECK(part.contains("data-updating=\"true\""));
    CHECK(part.header("ETag").starts_with("W/")); // it came in gzip, which this client reads
    const header_list known{{"If-None-Match", part.header("ETag")}};
    CHECK(school.browser.get("/dashboard/courses", known).status == 304);

    school.set_grant(502, "confirmed", "'2026-01-06'");
    school.gateway.sql("insert into fixture.v_lesson_decision values ('" + school.anna +
                       "', 5, 503, false, 'x', '', now())");
    school.gateway.call(
        "PUT", "/v1/courses/5/rules", R"({"scope": "lesson", "scope_id": 503, "rule": "manual"})");
    const auto later = school.browser.get("/dashboard/courses", known);
    CHECK(later.status == 200);
    CHECK(has(lesson_html(later, 502), "data-state=\"open\""));
    CHECK(later.contains("data-updating=\"false\"")); // nothing is in progress any more
}

TEST_CASE("a student refreshes progress, and sees a time estimate and the result")
{
    classroom school;
    school.sign_in();
    const auto csrf = school.dashboard().hidden_field("csrf");
    const fields ask{{"csrf", csrf}, {"course", "5"}};
    const auto response = school.browser.post("/dashboard/check", ask);
    CHECK(response.status == 303);
    CHECK(response.header("Location") == "/dashboard?course=5");
    REQUIRE(school.gateway.count_events("sync_requested") == 1);
    const auto event = school.gateway.last_event("sync_requested");
    CHECK(event.at("/data/stepik_user_id") == "900");
    CHECK(event.at("/data/requested_by") == "user/" + school.anna);
    const auto row = school.gateway.last_audit();
    CHECK(row.at("/action") == "sync.request");
    CHECK(row.at("/actor") == "user/" + school.anna);

    const auto waiting = school.dashboard();
    CHECK(waiting.contains("Refreshing your progress. About 2 seconds left."));
    CHECK(waiting.contains("data-updating=\"true\""));
    CHECK_FALSE(waiting.contains("action=\"/dashboard/check\""));
    CHECK(school.browser.post("/dashboard/check", ask).status == 303);
    CHECK(school.gateway.count_events("sync_requested") == 1); // asking twice is asking once

    const auto answered = [&](const std::string& outcome) {
        school.gateway.sql(R"(
    delete from fixture.v_sync_requests; insert into fixture.v_sync_requests select request_id, 5, 900,
      requested_at, now(), ')" +
                           outcome + "', null from accounts.requests");
        return school.dashboard();
    };
    CHECK(answered("checked").contains("Checked just now."));
    CHECK(answered("cooldown").contains("Your progress was just refreshed."));
    CHECK(answered("not_enrolled").contains("You are not enrolled in this course on Stepik."));
    const auto failed = answered("failed");
    CHECK(failed.contains("Stepik did not respond"));
    CHECK(failed.contains("action=\"/dashboard/check\""));
}

TEST_CASE("an API client refreshes progress and reads why a lesson is locked")
{
    classroom school;
    const auto key = school.create_api_key(school.anna, {"me"});
    const auto response = school.call_with_key(key, "POST", "/v1/me/checks", R"({"course": 5})");
    REQUIRE(response.status == 202);
    CHECK(response.at("/estimate_seconds") == "2");
    const auto again = school.call_with_key(key, "POST", "/v1/me/checks", R"({"course": 5})");
    CHECK(again.at("/request_id") == response.at("/request_id")); // asking twice is asking once
    CHECK(school.gateway.count_events("sync_requested") == 1);
    CHECK(school.call_with_key(key, "POST", "/v1/me/checks", R"({"course": 6})").error_summary() ==
          "404 course_not_found course");

    const auto locked = school.call_with_key(key, "GET", "/v1/me/lessons/504");
    REQUIRE(locked.status == 200);
    CHECK(locked.at("/state") == "locked");
    CHECK(locked.at("/sentence") == "The video unlocks when you solve all tasks in “Tasks”: 1 of 2 so far.");
    CHECK(locked.at("/progress/missing_steps/0/position") == "4");
    CHECK(locked.at("/before") == "503");
    CHECK(locked.size("/parts") == 0);
    CHECK_FALSE(has(locked.text, "DDDDDDDD")); // with the student's code it would play at Boomstream
    const auto open = school.call_with_key(key, "GET", "/v1/me/lessons/501?course=5");
    CHECK(open.at("/parts") == R"([{"part":1,"title":"Hello"}])");
    CHECK(school.call_with_key(key, "GET", "/v1/me/lessons/7").error_summary() == "404 lesson_not_found id");

    school.gateway.add_course(6);
    school.gateway.sql("insert into fixture.v_enrollments values (6, 900, now(), null, now(), now(), false)");
    CHECK(school.call_with_key(key, "GET", "/v1/me/lessons/501").error_summary() ==
          "409 course_ambiguous course");
    CHECK(school.call_with_key(key, "GET", "/v1/me/lessons/501?course=6").at("/course_title") == "Course 6");
    school.gateway.sql("update accounts.users set stepik_user_id = null");
    CHECK(school.call_with_key(key, "POST", "/v1/me/checks", R"({"course": 5})").error_summary() ==
          "409 no_stepik_account ");
}

TEST_CASE("no time estimate is shown while Stepik is unavailable")
{
    classroom school;
    school.gateway.sql(
        "update fixture.v_course_health set ok = false, problems = '{\"The Stepik secret is wrong.\"}'");
    school.sign_in();
    const auto page = school.dashboard();
    CHECK(page.contains("Stepik is currently unavailable. Your progress was last synced 3 minutes ago."));
    CHECK_FALSE(page.contains("secret is wrong")); // that is for the author
    school.browser.post("/dashboard/check", {{"csrf", page.hidden_field("csrf")}, {"course", "5"}});
    CHECK(school.dashboard().contains("as soon as Stepik is available again"));
}

TEST_CASE("a refresh requires the student's own form and one of their courses")
{
    classroom school;
    school.gateway.add_course(6); // the student is not in it
    school.sign_in();
    const auto csrf = school.dashboard().hidden_field("csrf");
    const auto before = school.gateway.database_snapshot();
    CHECK(school.browser.post("/dashboard/check", {{"csrf", "guessed"}, {"course", "5"}}).status == 403);
    CHECK(school.browser.post("/dashboard/check", {{"csrf", csrf}, {"course", "6"}}).status == 404);
    CHECK(school.browser.post("/dashboard/check", {{"csrf", csrf}, {"course", "5x"}}).status == 400);
    CHECK(
        school.browser.post("/dashboard/check", {{"csrf", csrf}, {"course", "5"}, {"user", "900"}}).status ==
        400);
    CHECK(school.gateway.database_snapshot() == before);
    test_browser anonymous(school.gateway);
    CHECK(anonymous.post("/dashboard/check", {{"csrf", csrf}, {"course", "5"}}).status == 303);
    CHECK(school.gateway.database_snapshot() == before);
}

TEST_CASE("students see their own courses and nobody else's")
{
    classroom school;
    unenrolled_user boris(school);
    const auto empty = boris.get("/dashboard");
    CHECK(empty.contains("You are not enrolled in any of our courses on Stepik yet."));
    CHECK_FALSE(empty.contains("Course 5"));
    CHECK(empty.contains("data-updating=\"false\""));

    REQUIRE(
        school.gateway.call("PATCH", "/v1/users/" + boris.id, R"({"stepik_user_id": null})").status == 200);
    const auto unknown = boris.get("/dashboard");
    CHECK(unknown.contains("Your Stepik account is not linked"));
    CHECK(unknown.contains("Ask a site admin to link your Stepik account."));
    CHECK(own_dashboard(boris)["link"].is_null());

    // A manually unlocked lesson makes its course appear, too.
    school.gateway.sql("update fixture.v_grants set user_id = '" + boris.id + "' where lesson_id = 501");
    const auto page = boris.get("/dashboard");
    CHECK(page.contains("Course 5"));
    CHECK(has(lesson_html(page, 501), "data-state=\"open\""));
    CHECK_FALSE(page.contains("action=\"/dashboard/check\"")); // there is nobody on Stepik to be read

    // So does a course that is bought, from the first moment, and it asks nobody to enrol.
    school.gateway.sql(
        "delete from fixture.v_grants; insert into fixture.v_entitlements (slice, user_id, course_id, since)"
        " values ('shop', '" +
        boris.id + "', 5, now())");
    const auto bought = boris.get("/dashboard");
    CHECK(has(lesson_html(bought, 504), "data-state=\"warning\""));
    CHECK_FALSE(bought.contains("You are not enrolled"));
}

TEST_CASE("the dashboard in JSON says what the page says")
{
    const auto language = GENERATE(std::string("en"), std::string("uk"));
    classroom school(language);
    school.set_grant(501, "confirmed", "now() - interval '2 days'");
    CHECK(school.browser.get("/v1/me/dashboard").status == 401);
    school.sign_in();
    const auto response = own_dashboard(school.browser);
    CHECK(response["language"] == language);
    CHECK(response["updating"] == true);
    REQUIRE(response["courses"].size() == 1);
    const auto& course = response["courses"][0];
    CHECK(course["passed"] == 2);
    CHECK(course["passable"] == 3); // "Theory" can't be passed
    CHECK(course["open"] == 1);
    CHECK(course["last_read_at"].is_string());
    REQUIRE(course["modules"].size() == 2);
    CHECK(course["modules"][0]["passed"] == 2);
    CHECK(course["modules"][1]["passable"] == 1);
    const auto& tasks = course["modules"][1]["lessons"].back();
    CHECK(tasks["lesson_id"] == 504);
    CHECK(tasks["state"] == "locked");
    CHECK(tasks["link"] == "https://stepik.org/lesson/504/step/4");
    CHECK(response["next"] == course["modules"][0]["lessons"][1]); // it is unlocking
    CHECK(course["modules"][0]["lessons"][0]["state"] == "open");
    CHECK(course["modules"][0]["lessons"][0]["link"].is_null());
    const auto page = school.dashboard();
    CHECK(page.contains(course["progress"].get<std::string>()));
    for (const auto& m : course["modules"])
        for (const auto& l : m["lessons"]) {
            const auto state = base::find_api_enum<courses::display_state>(l["state"].get<std::string>());
            CHECK(has(lesson_html(page, l["lesson_id"]),
                "data-state=\"" + std::string(style_of(state.value())) + "\""));
        }
    if (language == "uk")
        CHECK(course["last_synced_label"] == "Результати оновлено 3 хвилини тому.");
    const auto wrong = school.browser.get("/v1/me/dashboard?course=5");
    CHECK(wrong.status == 400);
    CHECK(wrong.contains("\"field\":\"course\""));
}

TEST_CASE("the JSON dashboard shows only the caller's data")
{
    classroom school;
    unenrolled_user boris(school);
    const auto empty = own_dashboard(boris);
    CHECK(empty["courses"].empty());
    CHECK(empty["next"].is_null());
    CHECK(empty["updating"] == false);
    CHECK(empty["sentence"] == "You are not enrolled in any of our courses on Stepik yet.");
}

TEST_CASE("the dashboard in JSON comes again only when it has changed")
{
    classroom school;
    testkit::avoid_midnight();
    school.gateway.sql("update fixture.v_enrollments set last_read_at = '2026-01-06'");
    school.set_grant(501, "confirmed", "'2026-01-06'");
    school.sign_in();
    const auto tag = school.browser.get("/v1/me/dashboard").header("ETag");
    REQUIRE(tag.size() == 34); // strong
    for (const auto& known : {tag, "\"other\", " + tag, "W/" + tag, std::string("*")}) {
        const header_list headers{{"If-None-Match", known}};
        const auto same = school.browser.get("/v1/me/dashboard", headers);
        CHECK(same.status == 304);
        CHECK(same.text.empty());
        CHECK(same.header("ETag") == tag);
        CHECK(same.header("Cache-Control") == "private, no-cache");
    }
    school.set_grant(502, "confirmed", "'2026-01-06'");
    const header_list headers{{"If-None-Match", tag}};
    const auto later = school.browser.get("/v1/me/dashboard", headers);
    CHECK(later.status == 200);
    CHECK(later.header("ETag") != tag);
}

TEST_CASE(
    "the dashboard keeps a removed lesson only if it is unlocked, and says when a course is not synced yet")
{
    classroom school;
    school.gateway.sql("update fixture.v_structure set is_removed = true where lesson_id in (501, 504)");
    school.sign_in();
    const auto page = school.dashboard();
    CHECK(has(lesson_html(page, 501), "data-state=\"open\"")); // opened stays opened
    CHECK_FALSE(page.contains("data-lesson=\"5-504\""));
    school.gateway.sql(
        "delete from fixture.v_structure; update fixture.v_enrollments set last_read_at = null");
    const auto unread = school.dashboard();
    CHECK(unread.contains("Lessons are still syncing from Stepik."));
    CHECK(unread.contains("Your progress has not synced from Stepik yet."));
}

TEST_CASE("the course cache is never stale, whichever process changed the course")
{
    classroom school;
    school.sign_in();
    // The syllabus is kept from here on.
    CHECK(has(lesson_html(school.dashboard(), 504), "data-state=\"locked\""));
    // As another gateway or stepik-sync writes it: this process hears nothing of it.
    school.gateway.sql("update fixture.v_structure set lesson_title = 'Exercises' where lesson_id = 504");
    CHECK(has(lesson_html(school.dashboard(), 504), "Exercises"));
    school.gateway.sql(
        "insert into catalog.access_rules (course_id, scope, scope_id, rule) values (5, 'lesson', 504, "
        "'manual')");
    CHECK(
        has(lesson_html(school.dashboard(), 504), "The author unlocks the video for “Exercises” manually."));
    school.gateway.sql("delete from catalog.access_rules");
    CHECK(has(lesson_html(school.dashboard(), 504), "Solve all tasks to unlock the video"));
    school.gateway.sql("delete from catalog.lesson_media where lesson_id = 504");
    CHECK(has(lesson_html(school.dashboard(), 504), "“Exercises” has no video yet."));
    CHECK(std::regex_search(school.browser.get("/lessons/504").text,
        std::regex("aria-label=\"no video yet\"><use [^>]*#no-video")));
}

TEST_CASE("a lesson revoked before it was unlocked says so, with the message for the student")
{
    classroom school;
    school.gateway.sql(
        "insert into accounts.requests (request_id, kind, user_id, course_id, lesson_id, actor, reason) values (gen_random_uuid(), 'revoke', '" +
        school.anna + "', 5, 504, 'olga', 'copied the answers')");
    school.sign_in();
    CHECK(has(lesson_html(school.dashboard(), 504), "The video for “Tasks” is locked."));
    CHECK_FALSE(school.dashboard().contains("copied the answers"));
    school.gateway.sql("update accounts.requests set message_to_student = 'write to me'");
    CHECK(has(lesson_html(school.dashboard(), 504), "was revoked: write to me"));
    CHECK_FALSE(school.dashboard().contains("copied the answers"));
}

TEST_CASE("the home page, assets and 404 pages are served")
{
    classroom school;
    const auto home = school.browser.get("/");
    CHECK(home.status == 200);
    CHECK(home.contains("href=\"/login\""));
    CHECK(home.header("Content-Security-Policy").starts_with("default-src 'self'"));

    std::smatch found;
    REQUIRE(std::regex_search(home.text, found, std::regex("href=\"(/assets/[0-9a-f]{16}\\.site\\.css)\"")));
    const auto css = school.browser.get(found[1]);
    CHECK(css.status == 200);
    CHECK(css.header("Content-Type") == "text/css; charset=utf-8");
    CHECK(css.header("Cache-Control") == "public, max-age=31536000, immutable");
    CHECK(css.header("Vary") == "Accept-Encoding"); // compressed, because this client accepts gzip
    CHECK(css.contains(":root {"));
    CHECK(school.browser.get("/assets/0000000000000000.site.css").status == 404);
    const auto api = school.browser.get(school.browser.get("/openapi.yaml").header("Location"));
    CHECK(api.header("Content-Type") == "application/yaml");
    CHECK(api.contains("  /v1/me/dashboard:"));

    const auto nowhere = school.browser.get("/nowhere", {{"Accept-Language", "uk"}});
    CHECK(nowhere.status == 404);
    CHECK(nowhere.header("Content-Type") == "text/html; charset=utf-8");
    CHECK(nowhere.contains("Сторінку не знайдено"));
    CHECK(school.browser.post("/dashboard", {}).status == 405);
    CHECK(school.browser.get("/v1/nowhere").header("Content-Type") == "application/json; charset=utf-8");

    CHECK(school.browser.get("/me").header("Location") == "/login?next=%2Fme");
    school.sign_in();
    CHECK(school.browser.get("/me").header("Location") == "/dashboard");
    CHECK(school.browser.get("/").contains("href=\"/dashboard\""));
    // The server has refused this without asking who it is: the page does not look like a sign-out.
    CHECK(school.browser.get("/nowhere").contains("href=\"/dashboard\">Go to my courses</a>"));
    CHECK_FALSE(school.browser.get("/nowhere").contains("href=\"/login\""));
}

TEST_CASE("anonymous visitors choose their language and stay on their page")
{
    classroom school;
    const auto done = school.browser.post("/language", {{"lang", "uk"}, {"back", "/login"}});
    CHECK(done.status == 303);
    CHECK(done.header("Location") == "/login");
    CHECK(school.browser.cookies["lang"] == "uk");
    CHECK(school.browser.get("/login").contains("<h1>Увійти</h1>")); // although the browser prefers English
    CHECK(school.browser.post("/language", {{"lang", "en"}, {"back", "//evil.example"}}).header("Location") ==
          "/");
    CHECK(school.browser.post("/language", {{"lang", "xx"}, {"back", "/"}}).status == 404);
    CHECK_FALSE(done.header("Set-Cookie").ends_with("; Secure"));
    school.gateway.wiring().urls.site = "https://watch.example.org";
    CHECK(school.browser.post("/language", {{"lang", "uk"}, {"back", "/"}})
            .header("Set-Cookie")
            .ends_with("; Secure"));
}

TEST_CASE("the dashboard takes the same number of statements for few lessons and for many")
{
    classroom school;
    school.sign_in();
    const auto statements = [&] {
        const auto count = [] {
            std::uint64_t out = 0;
            std::istringstream text(metrics::render_prometheus());
            for (std::string line; std::getline(text, line);)
                if (line.starts_with("coursegate_db_query_seconds_count"))
                    out += std::stoull(line.substr(line.rfind(' ') + 1));
            return out;
        };
        const auto before = count();
        school.dashboard();
        return count() - before;
    };
    const auto few = statements();
    REQUIRE(few > 0);
    school.gateway.sql(R"(
    insert into fixture.v_structure (course_id, module_id, module_position, module_title, lesson_id,
        lesson_position, lesson_title, gradable_steps)
    select 5, 60 + n / 10, 3 + n / 10, 'Module', 1000 + n, n, 'Lesson ' || n, 2
    from generate_series(1, 200) n;
    insert into fixture.v_lesson_state select 5, 900, 1000 + n, false, 1, 2, '{1}', null, null, null, false
    from generate_series(1, 200) n)");
    CHECK(statements() == few);
}

TEST_CASE("Home offers no task that cannot be solved now, and says why")
{
    classroom school;
    school.sign_in();
    school.set_grant(501, "confirmed", "now() - interval '2 days'");
    school.gateway.sql(R"(
    delete from fixture.v_grants where lesson_id = 502;
    insert into fixture.v_steps values (5, 502, 7004, 5, true, 3);
    update fixture.v_lesson_state set passed = false, steps_passed = 4, missing_steps = '{7004}', tried_steps = '{7004}',
      submission_counts = '{3}', steps_in_review = '{}' where lesson_id = 502)");
    const auto home = school.dashboard();
    CHECK(has(course_card_html(home), "https://stepik.org/lesson/504/step/4"));
    CHECK(has(lesson_html(home, 502), "You have no attempts left"));
    CHECK_FALSE(home.contains("stepik.org/lesson/502"));

    school.gateway.sql(R"(
    delete from fixture.v_grants; delete from fixture.v_lesson_state where lesson_id = 501;
    update fixture.v_structure set closes_at = now() where lesson_id = 501;
    update fixture.v_structure set begins_at = now() + interval '7 days' where module_id = 51;
    update fixture.v_lesson_state set steps_in_review = '{7004}', in_review_since = now() where lesson_id = 502)");
    const auto waiting = school.dashboard();
    CHECK(has(course_card_html(waiting), "Your work in “Loops” is waiting for review"));
    CHECK(has(lesson_html(waiting, 503), "“Theory” opens on Stepik on"));
    CHECK_FALSE(waiting.contains("Solve on Stepik"));
    const auto explained =
        school.gateway.call("GET", "/v1/access-explanation?user=anna@example.org&lesson=502");
    CHECK(explained.at("/stage") == "waiting_for_review");
    CHECK(explained.at("/trail/progress/missing_steps/0/state") == "waiting_for_review");

    REQUIRE(school.gateway.call("PUT", "/v1/courses/5", R"({"unlock_on_review": true})").status == 200);
    CHECK(has(course_card_html(school.dashboard()), "Unlocking video…"));
}
