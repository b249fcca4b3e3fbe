#include "classroom_fixture.hpp"

#include "purge.hpp"

#include "coursegate/testkit/captured_log.hpp"

#include <regex>

using namespace coursegate;
using namespace coursegate::web_gateway;
using namespace coursegate::web_gateway::tests;

namespace {

const header_list iframe_headers{{"Sec-Fetch-Dest", "iframe"}};

// "/play/<id>" of the frame on a page; empty where it shows none.
std::string iframe_url(const page_response& page)
{
    std::smatch found;
    return std::regex_search(page.text, found, std::regex("<iframe[^>]* src=\"(/play/[0-9a-f]{64})\""))
               ? found[1].str()
               : std::string();
}

fields watch_fields(test_browser& browser, int part = 1, int course = 5)
{
    return {{"csrf", browser.csrf()}, {"course", std::to_string(course)}, {"part", std::to_string(part)}};
}

// Presses "Watch" and looks at the page that follows; the frame's address.
std::string click_watch(test_browser& browser, int lesson = 501)
{
    const auto path = "/lessons/" + std::to_string(lesson);
    const auto response = browser.post(path + "/watch", watch_fields(browser));
    CHECK(response.status == 303);
    REQUIRE(response.header("Location") == path + "?course=5#part-1");
    const auto frame = iframe_url(browser.get(path + "?course=5"));
    REQUIRE_FALSE(frame.empty());
    return frame;
}

} // namespace

TEST_CASE("an unlocked lesson offers its parts in order, the lesson on Stepik and its neighbours")
{
    classroom school;
    REQUIRE(school.gateway
                .call("PUT", "/v1/courses/5/lessons/502/media",
                    R"({"parts": [{"part": 2, "boom_media": "BBBBBBB2", "subscription_code": "SBBBBBBBB"},
                        {"part": 1, "boom_media": "BBBBBBBB", "title": "Begin", "subscription_code": "SBBBBBBBB"}]})")
                .status == 200);
    school.gateway.sql(
        "update fixture.v_grants set state = 'confirmed', confirmed_at = now() where lesson_id = 502");
    school.sign_in();
    const auto page = school.browser.get("/lessons/502");
    CHECK(page.status == 200);
    CHECK(page.header("Cache-Control") == "no-store");
    CHECK(page.contains("<title>Loops · Coursegate</title>"));
    CHECK(page.contains("data-state=\"open\""));
    CHECK(page.contains("href=\"https://stepik.org/lesson/502\">"));
    CHECK(page.contains("rel=\"prev\" href=\"/lessons/501?course=5\""));
    CHECK(page.contains("rel=\"next\" href=\"/lessons/503?course=5\""));
    const auto first = page.text.find("<b>Begin</b>");
    const auto second = page.text.find("<b>Part 2</b>");
    CHECK(first < second);
    CHECK(second != std::string::npos);
    CHECK(iframe_url(page).empty()); // no link before somebody asks for it
    CHECK_FALSE(school.browser.get("/lessons/501").contains("rel=\"prev\""));

    // Boomstream may be framed here, and on no other page.
    CHECK(
        page.header("Content-Security-Policy") ==
        "default-src 'self'; object-src 'none'; base-uri 'none'; frame-ancestors 'none'; "
        "frame-src 'self' https://play.boomstream.com https://play.boomstream.net https://play.boomstream.dev "
        "https://play.boomstream.org");
    CHECK(page.header("Referrer-Policy") == "strict-origin");
    CHECK(school.dashboard().header("Content-Security-Policy").find("boomstream") == std::string::npos);

    CHECK(school.browser.post("/lessons/502/watch", watch_fields(school.browser, 2)).header("Location") ==
          "/lessons/502?course=5#part-2");
    CHECK(school.browser.get(iframe_url(school.browser.get("/lessons/502")), iframe_headers)
              .header("Location") == "https://play.boomstream.com/BBBBBBB2?id_recovery=731904652");
}

TEST_CASE("the main action is the next lesson, unless the lesson itself is locked or unwatched")
{
    classroom school;
    school.sign_in();
    const std::string solve_next = "<a class=\"button\" href=\"https://stepik.org/lesson/504/step/4\">";
    CHECK_FALSE(school.browser.get("/lessons/503").contains(solve_next));
    school.set_grant(503, "confirmed", "now()");
    CHECK_FALSE(school.browser.get("/lessons/503").contains("<a class=\"button\""));
    school.gateway.sql(
        "insert into accounts.playback_positions (user_id, course_id, lesson_id, part, ended_at) values ('" +
        school.anna + "', 5, 503, 1, now())");
    const auto page = school.browser.get("/lessons/503");
    CHECK((page.contains("<small>Lesson 3") && !page.contains("Lesson 3 of")));
    REQUIRE(page.contains(solve_next));
    CHECK(page.text.find("<a class=\"button\"") == page.text.rfind("<a class=\"button\""));
    // "Next" skips the lessons without a video.
    school.gateway.sql("delete from catalog.lesson_media where lesson_id in (502, 503)");
    CHECK(school.browser.get("/lessons/501").contains("rel=\"next\" href=\"/lessons/504?course=5\""));
}

TEST_CASE("the lesson page has the lesson list, the next video and the homework", "[with-fulfilment]")
{
    classroom school;
    school.set_grant(502, "confirmed", "now()");
    school.sign_in();
    const auto page = school.browser.get("/lessons/501");
    CHECK(page.contains("href=\"/lessons/501?course=5\" aria-current=\"page\">"));
    CHECK(page.contains("id=\"listed-module-5-50\" open>"));
    CHECK(page.contains("id=\"listed-module-5-51\">"));
    CHECK(page.contains("href=\"/lessons/504?course=5\">"));
    CHECK(page.contains("action=\"/lessons/502/watch\" data-view="));
    CHECK_FALSE(page.contains("id=\"homework\""));

    school.gateway.sql(R"(
    insert into fulfilment.packages (package_id, course_id, title, submissions_per_day, lease_seconds, max_attempts, retry_seconds)
      values ('00000000-0000-7000-8000-000000000001', 5, 'Reviews', 1, 60, 1, 0);
    create table fixture.v_bought_goods (like billing.v_bought_goods);
    create or replace view billing.v_bought_goods as table fixture.v_bought_goods;
    insert into fixture.v_bought_goods select gen_random_uuid(), id, package_id, 5, now()
      from accounts.users, fulfilment.packages where first_name = 'Anna';
    create table fixture.tasks (like accounts.v_homework_tasks);
    create or replace view accounts.v_homework_tasks as table fixture.tasks;
    insert into fixture.tasks select 'fulfilment', who, 5, 501, 7, 'loops.py', 'done', said, now(), '/homework?task=t',
      '/homework?package=' || item_id || '&reply_to=t' from fixture.v_bought_goods,
      lateral (values (user_id, 'Use <b>for</b>.'), (gen_random_uuid(), 'Of another student')) v (who, said))");
    const auto sent = school.browser.get("/lessons/501");
    CHECK(sent.contains(
        "href=\"/homework?package=00000000-0000-7000-8000-000000000001&amp;lesson=501\">Submit homework</a>"));
    CHECK(sent.contains(">Use &lt;b&gt;for&lt;/b&gt;.</p>"));
    CHECK(sent.contains(
        "href=\"/homework?package=00000000-0000-7000-8000-000000000001&amp;reply_to=t\">Reply</a>"));
    CHECK_FALSE(sent.contains("Of another student"));
    CHECK_FALSE(school.browser.get("/lessons/502").contains("loops.py"));
    school.gateway.sql(
        "update fixture.tasks set lesson_id = 504; delete from catalog.lesson_media where lesson_id = 504;"
        "update fixture.v_structure set is_removed = true where lesson_id = 504;"
        "update catalog.lesson_media set former_lesson_ids = '{504}' where lesson_id = 501");
    // It follows the video of a deleted lesson.
    CHECK(school.browser.get("/lessons/501").contains("loops.py"));

    school.gateway.sql(
        "insert into fulfilment.quota_days select user_id, item_id, current_date, now() + interval '1 hour' from fixture.v_bought_goods;"
        "insert into fulfilment.tasks (task_id, package_id, order_id, user_id, day)"
        " select gen_random_uuid(), item_id, order_id, user_id, current_date from fixture.v_bought_goods");
    CHECK(school.browser.get("/lessons/501").contains("You have reached the daily limit."));
    CHECK_FALSE(school.browser.get("/lessons/501").contains("href=\"/homework?package="));
    school.gateway.sql("update fulfilment.quota_days set ends_at = now()");
    CHECK(school.browser.get("/lessons/501").contains("Submit homework"));

    // The end of a package is not the end of access to its course.
    school.gateway.sql("update fixture.v_bought_goods set until = now() + interval '1 day'");
    school.add_member("clara@example.net", "333333333", R"({"role": "author", "course_id": 5})");
    CHECK_FALSE(
        school.signed_in_browser("clara@example.net", "333333333").get("/admin").contains("Access expires"));

    school.gateway.sql("update fixture.v_bought_goods set until = now()"); // the answer stays
    const auto later = school.browser.get("/lessons/501");
    CHECK(later.contains("loops.py"));
    CHECK_FALSE(later.contains("/homework?package="));
}

TEST_CASE("a video is played through a link that works once and is kept nowhere")
{
    classroom school;
    school.sign_in();
    const auto link = click_watch(school.browser);
    CHECK(school.gateway.last_audit().at("/action") == "video.watch");
    CHECK(school.gateway.last_audit().at("/actor") == "user/" + school.anna);
    CHECK(!school.gateway.database_snapshot().contains(link.substr(6)));
    CHECK_FALSE(school.browser.get("/lessons/501").contains("123456789"));

    const auto playback = school.browser.get(link, iframe_headers);
    CHECK(playback.status == 302);
    CHECK(playback.header("Location") == "https://play.boomstream.com/AAAAAAAA?id_recovery=731904652");
    CHECK(playback.header("Cache-Control") == "no-store");
    CHECK(playback.header("Referrer-Policy") == "strict-origin");
    CHECK(has(playback.header("Content-Security-Policy"), "frame-ancestors 'self'"));
    CHECK(playback.text.empty());

    const auto again = school.browser.get(link, iframe_headers);
    CHECK(again.status == 410);
    CHECK(again.header("Cache-Control") == "no-store");
    CHECK(again.contains("This video link has expired"));
    CHECK(again.contains("action=\"/lessons/501/watch\" target=\"_top\""));
    CHECK(has(again.header("Content-Security-Policy"), "frame-ancestors 'self'"));
    CHECK(iframe_url(school.browser.get("/lessons/501")).empty()); // a reload offers the button again
    CHECK(school.browser
              .post("/lessons/501/watch",
                  {{"csrf", again.hidden_field("csrf")}, {"course", again.hidden_field("course")},
                      {"part", again.hidden_field("part")}})
              .status == 303);
    CHECK(iframe_url(school.browser.get("/lessons/501")) != link);
}

TEST_CASE("a form that is posted into the frame leads to the player at once, with the guarantees of a link")
{
    classroom school;
    school.sign_in();
    const auto post = [&](char digit, const header_list& headers, const std::string& csrf) {
        return school.browser.post("/lessons/501/watch",
            {{"csrf", csrf}, {"course", "5"}, {"part", "1"}, {"link", std::string(64, digit)}}, headers);
    };
    CHECK(post('a', iframe_headers, "guessed").status == 403);
    CHECK(post('a', {{"Sec-Fetch-Dest", "document"}}, school.browser.csrf()).status == 403);
    CHECK(post('a', {{"Sec-Fetch-Dest", "empty"}}, school.browser.csrf()).status == 403);

    const auto playback = post('a', iframe_headers, school.browser.csrf());
    CHECK(playback.header("Location") == "https://play.boomstream.com/AAAAAAAA?id_recovery=731904652");
    CHECK(playback.header("Cache-Control") == "no-store");
    CHECK(playback.header("Referrer-Policy") == "strict-origin");
    CHECK(school.gateway.last_audit().at("/action") == "video.watch");
    CHECK(school.gateway.count_rows("accounts.lesson_views, accounts.playback_attempts") == 1);
    const std::string secret(64, 'a');
    CHECK(!school.gateway.database_snapshot().contains(secret));
    CHECK(school.browser.post("/play/" + secret, {}).status == 202);

    CHECK(post('a', iframe_headers, school.browser.csrf()).status == 410);
    CHECK(school.browser.get("/play/" + secret, iframe_headers).status == 410);
    school.gateway.sql("update fixture.v_grants set state = 'revoked', revoked_at = now()");
    CHECK(post('b', iframe_headers, school.browser.csrf()).contains("no longer have access to this video"));
}

TEST_CASE("a play link works only in an iframe, for a minute, and in the session that requested it")
{
    classroom school;
    school.sign_in();
    const auto link = click_watch(school.browser);
    CHECK(school.browser.get(link, {{"Sec-Fetch-Dest", "document"}}).status == 403);
    CHECK(school.browser.send("HEAD", link, "", iframe_headers).status == 403);

    test_browser other(school.gateway); // her phone
    REQUIRE(other.sign_in("anna@example.org", "123456789").status == 303);
    const auto elsewhere = other.get(link, iframe_headers);
    CHECK(elsewhere.status == 410);
    CHECK_FALSE(elsewhere.contains("/watch\"")); // it is not told which lesson that was
    test_browser anonymous(school.gateway);
    CHECK(anonymous.get(link, iframe_headers).status == 410);
    CHECK(anonymous.get("/play/short").status == 410);
    CHECK(school.gateway.count_rows("accounts.play_links where used_at is null") == 1);

    SECTION("an older browser does not say where it shows a page")
    {
        CHECK(school.browser.get(link).status == 302);
    }
    SECTION("after its minute")
    {
        CHECK(school.gateway.query_value(
                  "select round(extract(epoch from expires_at - created_at)) from accounts.play_links") ==
              "60");
        school.gateway.sql("update accounts.play_links set expires_at = now()");
        CHECK(iframe_url(school.browser.get("/lessons/501")).empty());
        const auto old = school.browser.get(link, iframe_headers);
        CHECK(old.status == 410);
        CHECK(old.contains("action=\"/lessons/501/watch\""));
    }
    SECTION("after signing out")
    {
        school.browser.post("/logout", {{"csrf", school.browser.csrf()}});
        CHECK(school.gateway.count_rows("accounts.play_links") == 0);
    }
    SECTION("pressed twice, the second link counts")
    {
        const auto second = click_watch(school.browser);
        CHECK(second != link);
        CHECK(school.browser.get(link, iframe_headers).status == 410);
        CHECK(school.browser.get(second, iframe_headers).status == 302);
    }
}

TEST_CASE("a locked video never plays")
{
    classroom school;
    school.sign_in();
    const auto csrf = school.browser.csrf();
    const auto before = school.gateway.database_snapshot();
    const auto refused =
        school.browser.post("/lessons/504/watch", {{"csrf", csrf}, {"course", "5"}, {"part", "1"}});
    CHECK(refused.status == 303);
    CHECK(refused.header("Location") == "/lessons/504?course=5"); // where it says why
    // The grant of 502 is requested, but not confirmed.
    school.browser.post("/lessons/502/watch", {{"csrf", csrf}, {"course", "5"}, {"part", "1"}});
    school.browser.post("/lessons/501/watch", {{"csrf", csrf}, {"course", "5"}, {"part", "7"}});
    CHECK(school.browser.post("/lessons/501/watch", {{"csrf", "guessed"}, {"course", "5"}, {"part", "1"}})
              .status == 403);
    CHECK(
        school.browser.post("/lessons/999/watch", {{"csrf", csrf}, {"course", "5"}, {"part", "1"}}).status ==
        404);
    CHECK(
        school.browser.post("/lessons/501/watch", {{"csrf", csrf}, {"course", "6"}, {"part", "1"}}).status ==
        404);
    CHECK(school.gateway.database_snapshot() == before);

    // A grant in another subscription does not play the video.
    school.gateway.sql("update fixture.v_grants set subscription_code = 'OTHER' where lesson_id = 501");
    school.browser.post("/lessons/501/watch", {{"csrf", csrf}, {"course", "5"}, {"part", "1"}});
    CHECK(school.gateway.database_snapshot() == before);
    school.gateway.sql("update fixture.v_grants set subscription_code = 'SAAAAAAAA' where lesson_id = 501");

    // The grant is revoked between the issue of a link and its use.
    const auto link = click_watch(school.browser);
    school.gateway.sql(
        "update fixture.v_grants set state = 'revoked', revoked_at = now(), revoked_by = 'author',"
        " revoke_reason = 'refund' where lesson_id = 501");
    const auto closed = school.browser.get(link, iframe_headers);
    CHECK(closed.status == 403);
    CHECK(closed.contains("no longer have access to this video"));
    CHECK_FALSE(closed.headers.has("Location"));

    // Somebody else's lesson leads to the page that says how to join its course.
    REQUIRE(school.gateway
                .call("POST", "/v1/users", R"({"email": "boris@example.org", "boom_code": "223456789"})")
                .status == 201);
    test_browser boris(school.gateway);
    REQUIRE(boris.sign_in("boris@example.org", "223456789").status == 303);
    school.gateway.sql(
        "insert into fixture.v_email_lookups select id, 5, now(), 'not_found' from accounts.users");
    CHECK(boris.get("/lessons/501").header("Location") == "/go/5/501");
    CHECK(boris.get("/lessons/x").status == 404);
}

TEST_CASE("a stalled player is diagnosed once, and the page shows the result")
{
    classroom school;
    school.sign_in();
    const auto frame = click_watch(school.browser);
    CHECK(school.browser.post(frame, {}).status == 404); // nothing has been sent on to the player yet
    REQUIRE(school.browser.get(frame, iframe_headers).status == 302);
    CHECK(school.browser.post(frame, {}).status == 202);
    CHECK(school.browser.post(frame, {}).status == 202);
    CHECK(school.gateway.count_events("device_reset_requested") == 1);
    const auto event = school.gateway.last_event("device_reset_requested");
    CHECK(event.at("/data/lesson_id") == "501");
    CHECK(test_browser(school.gateway).post(frame, {}).status == 404); // it is this session's

    school.gateway.sql("insert into fixture.v_buyer_requests values ('" + event.at("/data/request_id") +
                       "', '" + school.anna + "', 5, 'done', '', now())");
    CHECK(school.browser.post(frame, {}).contains("so try again if it does not start"));
    const auto use_up = [&] {
        school.gateway.sql("insert into fixture.v_exhausted_activations values ('" + school.anna +
                           "', 5, 'SAAAAAAAA', now(), false)");
    };
    use_up();
    const auto reported = school.browser.post(frame, {});
    CHECK(reported.status == 200);
    CHECK(reported.contains("reached the device limit"));
    CHECK(reported.contains("\"remedy\":\"contact\""));
    CHECK(reported.contains("\"lacks_devices\":true"));
    school.gateway.sql("delete from fixture.v_exhausted_activations");
    // The page offers the video again.
    CHECK(school.browser.post(frame, {}).contains("\"lacks_devices\":false"));
    const auto retried = click_watch(school.browser);
    REQUIRE(school.browser.get(retried, iframe_headers).status == 302);
    CHECK(school.browser.post(retried, {{"automatic", "1"}}).contains("\"remedy\":\"window\""));
    use_up();

    // The next link to the same video finds what is known.
    const auto second = click_watch(school.browser);
    REQUIRE(school.browser.get(second, iframe_headers).status == 302);
    CHECK(school.browser.post(second, {}).status == 200);
    CHECK(school.gateway.count_events("device_reset_requested") == 1);

    // Boomstream may have lost the buyer since then.
    school.gateway.sql("update accounts.requests set requested_at = requested_at - interval '2 minutes'");
    const auto third = click_watch(school.browser);
    REQUIRE(school.browser.get(third, iframe_headers).status == 302);
    CHECK(school.browser.post(third, {}).status == 202);
    CHECK(school.gateway.count_events("device_reset_requested") == 2);
}

TEST_CASE("the student finds the code for the player on the lesson's page, and nobody else does")
{
    classroom school;
    school.sign_in();
    const auto page = school.browser.get("/lessons/501");
    CHECK(page.contains("<strong>731-904-652</strong>"));
    CHECK_FALSE(school.browser.get("/lessons/502").contains("731-904-652")); // not open yet
    CHECK_FALSE(school.dashboard().contains("731-904-652"));
    const auto key = school.create_api_key(school.anna, {"me", "read"});
    const auto reported = school.call_with_key(key, "GET", "/v1/me/lessons/501?course=5");
    CHECK(reported.at("/state") == "open");
    CHECK_FALSE((has(reported.text, "731904652") || has(reported.text, "731-904-652")));

    // A new code applies at once, even to a link that was issued before.
    const auto link = click_watch(school.browser);
    school.set_boomstream_code("845120367", "SAAAAAAAA");
    CHECK(school.browser.get(link, iframe_headers).header("Location") ==
          "https://play.boomstream.com/AAAAAAAA?id_recovery=845120367");

    // Boomstream has lost the student for a moment.
    const auto next = click_watch(school.browser);
    school.gateway.sql("delete from fixture.v_buyer_hashes");
    CHECK(school.browser.get(next, iframe_headers).status == 503);
}

TEST_CASE("a locked lesson gives the same explanation as GET /v1/access-explanation")
{
    classroom school;
    school.sign_in();
    // The page updates itself only while the lesson is being unlocked.
    CHECK(school.browser.get("/lessons/502").contains("data-updating=\"true\""));
    CHECK(school.browser.get("/lessons/504").contains("data-updating=\"false\""));
    for (const int lesson : {502, 504}) {
        const auto id = std::to_string(lesson);
        const auto explanation = school.gateway.call(
            "GET", "/v1/access-explanation?user=" + school.anna + "&course=5&lang=en&lesson=" + id);
        const auto page = school.browser.get("/lessons/" + id);
        CHECK(page.contains(explanation.at("/student/sentence")));
        CHECK_FALSE(page.contains("/watch\""));
    }
    const auto tasks = school.browser.get("/lessons/504");
    CHECK(tasks.contains("href=\"https://stepik.org/lesson/504/step/4\">Solve on Stepik</a>"));
    CHECK(tasks.contains("<progress value=\"1\" max=\"2\"")); // one of two tasks
    CHECK(tasks.contains("<dt>Progress synced from Stepik</dt><dd>3 minutes ago</dd>"));
}

TEST_CASE("a revoked lesson does not show when its video was requested")
{
    classroom school;
    school.sign_in();
    school.gateway.sql("update fixture.v_grants set requested_at = now()");
    CHECK(school.browser.get("/lessons/502").contains("Video access requested"));
    school.gateway.sql(
        "insert into accounts.requests (request_id, kind, user_id, course_id, lesson_id, actor, reason) values (gen_random_uuid(), 'revoke', '" +
        school.anna + "', 5, 502, 'olga', '')");
    const auto closed = school.browser.get("/lessons/502");
    CHECK(closed.contains("The video for “Loops” is locked."));
    CHECK_FALSE(closed.contains("Video access requested"));
}

TEST_CASE("a student viewing a removed lesson is informed, and finds it in its new location")
{
    classroom school;
    school.sign_in();
    school.gateway.sql("update fixture.v_structure set is_removed = true where lesson_id = 504");
    const auto gone = school.browser.get("/lessons/504");
    CHECK(gone.status == 200);
    CHECK(gone.contains("“Tasks” is no longer part of “Course 5” on Stepik."));
    school.gateway.add_course(6);
    school.gateway.sql("insert into fixture.v_enrollments values (6, 900, now(), null, now(), now(), false)");
    CHECK(school.browser.get("/lessons/504").contains("href=\"/dashboard?course=6\">"));
}

TEST_CASE(
    "staff who open a student's link are led to the course, and to where they see the site as a student")
{
    classroom school;
    school.add_member("author@example.org", "223456789", R"({"role": "author", "course_id": 5})");
    auto author = school.signed_in_browser("author@example.org", "223456789");
    const auto page = author.get("/lessons/501");
    CHECK(page.status == 200);
    CHECK(page.contains("You are the author of this course."));
    CHECK(page.contains("href=\"/admin/courses/5\""));
    CHECK(page.contains("href=\"/admin/students\""));
    CHECK(author.get("/lessons/501?course=6").status == 404);
    CHECK(author.get("/lessons/999").status == 404);
    const auto own = author.get("/dashboard");
    CHECK(own.contains("You are not enrolled in any courses yet."));
    CHECK_FALSE(own.contains("different Stepik account"));
    school.add_member("support@example.org", "323456789", R"({"role": "support"})");
    CHECK(school.signed_in_browser("support@example.org", "323456789")
            .get("/lessons/501")
            .contains("You are not a student in this course."));
}

TEST_CASE("a lesson of several courses asks which one is meant")
{
    classroom school;
    school.gateway.add_course(6);
    school.gateway.sql("insert into fixture.v_enrollments values (6, 900, now(), null, now(), now(), false)");
    school.sign_in();
    const auto response = school.browser.get("/lessons/501");
    CHECK(response.status == 200);
    CHECK(response.contains("Select a course to continue."));
    CHECK(response.contains("<a href=\"/lessons/501?course=5\">Course 5</a>"));
    CHECK(response.contains("<a href=\"/lessons/501?course=6\">Course 6</a>"));
    CHECK(school.browser.get("/lessons/501?course=5").contains("/lessons/501/watch"));
    CHECK_FALSE(school.browser.get("/lessons/501?course=6").contains("/lessons/501/watch"));
    CHECK(school.browser.get("/lessons/501?course=7").status == 404);
    CHECK(school.browser.get("/lessons/501?course=x").status == 404);
    CHECK(school.browser.get("/dashboard?course=6").contains("href=\"/lessons/501?course=6\""));
}

TEST_CASE("no log has a link to a video or a code")
{
    classroom school;
    second_gateway logged(school.gateway); // with an access log
    const testkit::captured_log log;
    test_browser browser(school.gateway, logged.port());
    CHECK(browser.sign_in("anna@example.org", "123456789").status == 303);
    const auto link = click_watch(browser);
    const auto played = browser.get(link, iframe_headers).status;
    CHECK(played == 302);
    CHECK(log.has("/play/{secret_id}"));
    for (const auto& secret : {link.substr(6), std::string("123456789"), std::string("731904652")})
        CHECK_FALSE(log.has(secret));
}

TEST_CASE("play links are purged an hour after they expire")
{
    classroom school;
    school.sign_in();
    click_watch(school.browser);
    school.gateway.run([&]() -> async::task<void> { co_await purge_expired_rows(school.gateway.db()); });
    CHECK(school.gateway.count_rows("accounts.play_links") == 1);
    school.gateway.sql("update accounts.play_links set expires_at = now() - interval '61 minutes'");
    school.gateway.run([&]() -> async::task<void> { co_await purge_expired_rows(school.gateway.db()); });
    CHECK(school.gateway.count_rows("accounts.play_links") == 0);
}

TEST_CASE("the lesson search lists the matching lessons of one's own courses")
{
    classroom school;
    school.sign_in();
    for (const auto* path : {"/dashboard", "/lessons/501"})
        CHECK(school.browser.get(path).contains("action=\"/lessons\""));
    const auto found = school.browser.get("/lessons?q=LOOP");
    CHECK((found.contains("/lessons/502?course=5") && !found.contains("/lessons/501")));
    const auto none = school.browser.get("/lessons?q=%22%3E");
    CHECK((none.contains("No lessons found") && none.contains("value=\"&quot;&gt;\"")));
    school.add_member("dora@example.net", "444444444");
    CHECK(school.signed_in_browser("dora@example.net", "444444444")
            .get("/lessons?q=loop")
            .contains("No lessons found"));
}

TEST_CASE("only an unlocked lesson shows its description")
{
    classroom school;
    school.sign_in();
    const auto put = [&](const std::string& lesson, const std::string& text) {
        return school.gateway.call(
            "PUT", "/v1/courses/5/lessons/" + lesson + "/description", R"({"description": ")" + text + "\"}");
    };
    for (const auto* lesson : {"501", "504"})
        REQUIRE(put(lesson, "[Slides](https://example.org/s) <u> [x](javascript:y)").status == 200);
    CHECK(put("999", "Slides").at("/field") == "lesson_id");
    CHECK(put("501", std::string(2001, 'x')).at("/field") == "description");
    const auto page = school.browser.get("/lessons/501");
    CHECK((page.contains("<a href=\"https://example.org/s\"") && page.contains("Slides</a> &lt;u&gt;")));
    CHECK_FALSE(page.contains("href=\"javascript"));
    CHECK(school.browser.get("/v1/me/lessons/501").contains("[Slides]"));
    for (const auto* path : {"/lessons/504", "/v1/me/lessons/504"}) {
        const auto locked = school.browser.get(path);
        CHECK((locked.status == 200 && !locked.contains("Slides")));
    }
    REQUIRE(put("501", "").status == 200);
    CHECK_FALSE(school.browser.get("/lessons/501").contains("lesson-description"));
}
