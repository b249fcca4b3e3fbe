// Players that do not start: the student's way out, the silent repair, and what the author is told.
#include "classroom_fixture.hpp"

using namespace coursegate;
using namespace coursegate::web_gateway;
using namespace coursegate::web_gateway::tests;

namespace {

struct watching_class : classroom
{
    watching_class()
    {
        set_grant(502, "confirmed", "now()");
        sign_in();
        gateway.sql(
            "insert into accounts.users (id, email) select gen_random_uuid(), n || '@others.example' from generate_series(1, 4) n");
    }

    std::string request_link(int lesson, const std::string& window = "0")
    {
        const auto next =
            browser
                .post("/lessons/" + std::to_string(lesson) + "/watch",
                    {{"csrf", browser.csrf()}, {"course", "5"}, {"part", "1"}, {"window", window}})
                .header("Location");
        const auto text =
            next.starts_with("/play/") ? next : browser.get("/lessons/" + std::to_string(lesson)).text;
        const auto start = text.find("/play/");
        return start == std::string::npos ? "" : text.substr(start, 70);
    }

    page_response open_in(const std::string& link, const char* destination)
    {
        return browser.get(link, {{"Sec-Fetch-Dest", destination}});
    }

    std::string open_player(int lesson)
    {
        const auto link = request_link(lesson);
        REQUIRE(open_in(link, "iframe").status == 302);
        return link;
    }

    void report(const std::string& link, int played)
    {
        REQUIRE(browser
                    .post(link + "/watched",
                        {{"played", std::to_string(played)}, {"position", "2"}, {"length", "150"}})
                    .status == 200);
    }

    void four_others_try(const std::string& video)
    {
        gateway.sql("insert into accounts.playback_attempts (course_id, boom_media, user_id) select 5, '" +
                    video + "', id from accounts.users where email like '%@others.example'");
    }

    void let_a_minute_pass()
    {
        gateway.sql("update accounts.playback_attempts set started_at = started_at - interval '61 s',"
                    " course_started_at = course_started_at - interval '61 s'");
    }

    // Each problem as "<kind> <number of students> <lesson titles>".
    std::string problems()
    {
        return gateway.query_value(
            "select coalesce(string_agg(kind || ' ' || people || ' ' || detail, ', '), '')"
            " from catalog.v_problems where kind like 'playback%'");
    }

    // Each player status as "<course ID> <status>".
    std::string statuses()
    {
        return gateway.query_value(
            "select coalesce(string_agg(course_id || ' ' || status, ', ' order by course_id), '') from catalog.player_statuses");
    }

    void set_key(int course, const std::string& key)
    {
        REQUIRE(gateway
                    .call("PUT", "/v1/courses/" + std::to_string(course),
                        R"({"stepik_client_id": "c", "stepik_client_secret": "s", "boomstream_api_key": ")" +
                            key + "\"}")
                    .status < 300);
    }
};

} // namespace

TEST_CASE("the failed attempts of the last five students are one problem, which a student's playback ends")
{
    watching_class school;
    school.four_others_try("AAAAAAAA");
    school.let_a_minute_pass();
    CHECK(school.problems().empty());
    school.report(school.open_player(502), 0); // a player that has only loaded
    CHECK(school.problems().empty());
    school.let_a_minute_pass();
    CHECK(school.problems() == "playback_not_confirmed 5 Hello; Loops");
    school.open_player(502); // a student counts once, and trying again hides nothing
    CHECK(school.problems() == "playback_not_confirmed 5 Hello; Loops");

    school.report(school.open_player(502), 1);
    CHECK(school.problems().empty());
    CHECK(school.statuses() == "5 reporting");

    // The four are still the last who tried the first video, whatever else plays.
    const auto stalled = school.open_player(501);
    school.let_a_minute_pass();
    school.report(school.open_player(502), 1);
    CHECK(school.problems() == "playback_failing 5 Hello");
    school.browser.post(stalled, {});
    school.gateway.sql(
        "insert into fixture.v_buyer_requests select request_id, user_id, 5, 'done', '', now() from accounts.requests");
    CHECK(school.browser.post(stalled, {}).contains("Other students could not start the player either"));
    school.add_member("author@example.org", "223456789", R"({"role": "author", "course_id": 5})");
    auto author = school.signed_in_browser("author@example.org", "223456789");
    CHECK(author.get("/admin/problems").contains("href=\"/admin/courses/5/preview\""));
    CHECK(
        author.get("/admin/courses/5/preview").header("Location") == "/admin/courses/5/lessons/501/preview");
    CHECK(school.gateway.count_events("grant_revoke_requested") == 0);

    school.report(stalled, 1);
    CHECK(school.problems().empty());
}

TEST_CASE(
    "a link for a separate window works once, not in an iframe or after a revocation, and is no attempt")
{
    watching_class school;
    const auto link = school.request_link(501, "1");
    CHECK_FALSE(school.browser.get("/lessons/501").contains(link));
    CHECK(school.open_in(link, "iframe").status == 410);
    CHECK(school.open_in(link, "document").header("Location") ==
          "https://play.boomstream.com/AAAAAAAA?id_recovery=731904652");
    CHECK(school.open_in(link, "document").status == 410);
    CHECK(school.gateway.count_rows("accounts.playback_attempts") == 0);

    const auto late = school.request_link(501, "1");
    school.gateway.sql("update fixture.v_grants set state = 'revoked', revoked_at = now()");
    CHECK(school.open_in(late, "document").status == 403);
    CHECK(school.request_link(501, "1").empty());
}

TEST_CASE(
    "a page repairs its player silently, once an hour, and the student's own request is never held back by that")
{
    watching_class school;
    const fields automatic{{"automatic", "1"}};
    const auto link = school.open_player(501);
    CHECK(school.browser.post(link, automatic).status == 202);
    school.gateway.sql(
        "insert into fixture.v_buyer_requests select request_id, user_id, 5, 'refused', '', now() from accounts.requests;"
        "update accounts.requests set requested_at = now() - interval '59 minutes'");
    // No cause is known.
    CHECK(school.browser.post(school.open_player(501), automatic).contains("\"is_failure\":false"));
    CHECK(school.gateway.count_rows("accounts.v_requests where is_automatic") == 1);
    school.gateway.sql("update accounts.requests set requested_at = now()");
    CHECK(school.browser.post(link, {}).status == 202);
    CHECK(school.gateway.count_rows("accounts.v_requests where not is_automatic") == 1);
}

TEST_CASE(
    "the author's word turns off the alarm and the silent repair for a project, until her own preview reports")
{
    watching_class school;
    school.set_key(5, "one-key");
    school.set_key(6, "one-key");
    school.set_key(7, "other-key");
    school.add_member("author@example.org", "223456789", R"({"role": "author", "course_id": 5})");
    auto author = school.signed_in_browser("author@example.org", "223456789");
    const auto confirm = [&](test_browser& user_browser, const std::string& proof) {
        return user_browser
            .post("/admin/courses/5/lessons/501/playback",
                {{"csrf", user_browser.csrf()}, {"confirmed_by", proof}})
            .status;
    };
    school.four_others_try("AAAAAAAA");
    school.open_player(501);
    school.let_a_minute_pass();
    CHECK(confirm(school.browser, "author") == 403);
    CHECK(confirm(author, "nobody") == 400);
    CHECK_FALSE(school.problems().empty());

    CHECK(confirm(author, "author") == 303);
    CHECK(school.statuses() == "5 silent, 6 silent");
    const auto link = school.open_player(501);
    CHECK(school.browser.post(link, {{"automatic", "1"}}).status == 200);
    CHECK(school.gateway.count_rows("accounts.playback_attempts") +
              school.gateway.count_events("device_reset_requested") ==
          0);

    school.report(link, 1);
    CHECK(school.statuses() == "5 silent, 6 silent");
    confirm(author, "player");
    CHECK(school.statuses() == "5 reporting, 6 reporting");
    school.set_key(7, "one-key");
    school.set_key(6, "third-key");
    CHECK(school.statuses() == "5 reporting, 7 reporting");
}

TEST_CASE(
    "the author's confirmation in a separate window ends the problem only if all students use that window")
{
    watching_class school;
    school.report(school.open_player(501), 1);
    school.add_member("author@example.org", "223456789", R"({"role": "author", "course_id": 5})");
    auto author = school.signed_in_browser("author@example.org", "223456789");
    const auto confirm_window = [&] {
        author.post(
            "/admin/courses/5/lessons/501/playback", {{"csrf", author.csrf()}, {"confirmed_by", "window"}});
    };
    school.four_others_try("AAAAAAAA");
    school.open_player(501);
    school.let_a_minute_pass();
    REQUIRE(school.open_in(school.request_link(501, "1"), "document").status == 302);
    confirm_window();
    CHECK(school.problems() == "playback_failing 5 Hello");

    school.gateway.sql("update accounts.playback_attempts set left_for_window = true where user_id <> '" +
                       school.anna + "'");
    CHECK(school.problems() == "playback_not_confirmed 5 Hello");
    confirm_window();
    CHECK(school.problems().empty());
}

TEST_CASE("a report from a lesson that has been locked ends no alarm, and finishes no video")
{
    watching_class school;
    const auto played = school.open_player(501);
    school.report(played, 1);
    const auto stalled = school.open_player(501);
    school.four_others_try("AAAAAAAA");
    school.let_a_minute_pass();
    school.gateway.sql(
        "update catalog.courses set access_until = now() - interval '1 hour' where course_id = 5");
    school.report(stalled, 1);
    school.browser.post(played + "/watched", {{"played", "2"}, {"position", "150"}, {"length", "150"}});
    CHECK(school.gateway.count_rows("accounts.playback_attempts") == 5);
    CHECK(school.gateway.count_rows("accounts.playback_positions where ended_at is not null") == 0);
}

TEST_CASE("a link that was made before a replacement reports on the video that it plays")
{
    watching_class school;
    const auto link = school.request_link(501);
    school.gateway.sql("update accounts.play_links set boom_media = 'REPLACED'");
    CHECK_THAT(school.open_in(link, "iframe").header("Location"), Catch::Contains("AAAAAAAA"));
    CHECK(school.gateway.query_value("select boom_media from accounts.playback_attempts") == "AAAAAAAA");
    school.report(link, 1);
    CHECK(school.gateway.count_rows("accounts.playback_attempts") == 0);
}
