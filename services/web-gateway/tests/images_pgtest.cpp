// Posters, watch progress and school branding.
#include "classroom_fixture.hpp"

#include "handlers/operations/branding.hpp"

#include "coursegate/images/image_reencoding.hpp"
#include "coursegate/site/school_branding.hpp"

#include <nlohmann/json.hpp>

using namespace coursegate;
using namespace coursegate::web_gateway;
using namespace coursegate::web_gateway::tests;

namespace {

const std::string poster_of_501 = "11111111-1111-4111-8111-111111111111";
const std::string poster_of_504 = "22222222-2222-4222-8222-222222222222";

struct poster_fixture : classroom
{
    poster_fixture()
    {
        gateway.sql("insert into fixture.v_media values (5, 'AAAAAAAA', 760, '" + poster_of_501 +
                    "'), (5, 'DDDDDDDD', 300, '" + poster_of_504 +
                    "'); insert into fixture.v_posters values ('" + poster_of_501 +
                    "', 5, 'AAAAAAAA', 'one'), ('" + poster_of_504 + "', 5, 'DDDDDDDD', 'four')");
    }

    // Sends a heartbeat, in seconds. Returns the resume position that the player receives, or the status of an error.
    std::string report_playback(const std::string& frame, int played, int position, int length = 760)
    {
        json_document out;
        const auto response = browser.post(
            frame + "/watched", {{"played", std::to_string(played)}, {"position", std::to_string(position)},
                                    {"length", std::to_string(length)}});
        out.text = response.text;
        return response.status == 200 ? out.at("/go_on_at") : std::to_string(response.status);
    }

    std::string open_player()
    {
        browser.post("/lessons/501/watch", {{"csrf", browser.csrf()}, {"course", "5"}, {"part", "1"}});
        const auto page = browser.get("/lessons/501").text;
        const auto at = page.find("/play/");
        REQUIRE(at != std::string::npos);
        const auto frame = page.substr(at, 70);
        CHECK(browser.get(frame, {{"Sec-Fetch-Dest", "iframe"}}).status == 302);
        gateway.sql("update accounts.play_links set used_at = now() - interval '1 hour'");
        return frame;
    }
};

std::string red_square()
{
    images::bitmap out;
    out.width = out.height = 400;
    for (int i = 0; i < 400 * 400; ++i)
        out.rgba.insert(out.rgba.end(), {200, 0, 0, 255});
    return images::encode_png(out, {400, 400, 1'000'000});
}

std::string form_with_file(const std::string& csrf, const std::string& accent, const std::string& file)
{
    std::string out;
    const auto field = [&](const std::string& name, const std::string& value, const std::string& more = {}) {
        out += "--x\r\nContent-Disposition: form-data; name=\"" + name + "\"" + more + "\r\n\r\n" + value +
               "\r\n";
    };
    field("csrf", csrf);
    field("name", "Школа Анны");
    field("accent", accent);
    field("logo", file, "; filename=\"logo.png\"");
    return out + "--x--\r\n";
}

struct branding_reset
{
    ~branding_reset() { site::set_school({}); }
};

} // namespace

TEST_CASE("a poster is served only to users with access to the lesson")
{
    poster_fixture school;
    const auto address = "/posters/" + poster_of_501;
    CHECK(school.browser.get(address).status == 404); // an anonymous visitor
    school.sign_in();
    const auto shown = school.browser.get(address);
    CHECK(shown.status == 200);
    CHECK(shown.text == "one");
    CHECK(shown.header("Content-Type") == "image/jpeg");
    CHECK(shown.header("Cache-Control") == "private, max-age=31536000, immutable");
    CHECK(school.browser.get("/posters/" + poster_of_504).status == 404); // locked
    CHECK(school.browser.get("/posters/none").status == 404);
    CHECK_FALSE(school.dashboard().contains(poster_of_504));
    school.gateway.sql("update fixture.v_grants set state = 'revoked', revoked_at = now()");
    CHECK(school.browser.get(address).status == 404);
}

TEST_CASE("only the first poster is public, and only while the course has no cover on Stepik")
{
    poster_fixture school;
    CHECK(school.browser.get("/").contains("/covers/" + poster_of_501));
    CHECK(school.browser.get("/covers/" + poster_of_501).text == "one");
    CHECK(school.browser.get("/covers/" + poster_of_504).status == 404);

    const std::string cover = "33333333-3333-4333-8333-333333333333";
    school.gateway.sql("insert into fixture.v_covers values (5, '" + cover +
                       "', 'cover'); update fixture.v_course_health set structure_synced_at = now()");
    CHECK(school.browser.get("/").contains("/covers/" + cover));
    CHECK(school.browser.get("/covers/" + cover).text == "cover");
    CHECK(school.browser.get("/covers/" + poster_of_501).status == 404);
}

TEST_CASE("a video resumes at the student's position, and completion is recorded")
{
    poster_fixture school;
    school.sign_in();
    const auto frame = school.open_player();
    CHECK(school.report_playback(frame, 0, 0) == "0");
    CHECK(school.report_playback(frame, 15, 200) == "0");
    CHECK(school.report_playback(frame, 30, 215) == "200");
    CHECK(school.report_playback(frame, 15, 200) == "215"); // late, and once more
    CHECK(school.gateway.query_value(
              "select played_seconds || ' ' || position from accounts.playback_positions") == "30 215");
    CHECK(school.report_playback(frame, -1, 0) == "422");
    CHECK(school.report_playback("/play/" + std::string(64, 'a'), 15, 15) == "404");

    // Another player, on another device.
    const auto next = school.open_player();
    CHECK(school.report_playback(next, 0, 0) == "215");
    school.report_playback(next, 400, 750);
    CHECK(school.gateway.query_value(
              "select played_seconds || ' ' || (ended_at is not null) from accounts.playback_positions") ==
          "430 true");
    CHECK(school.report_playback(next, 400, 750) == "0");
    CHECK_FALSE(school.browser.get("/lessons/501").contains("Resume from"));

    // A second viewing resumes, too, unless the recording has been replaced.
    school.report_playback(next, 484, 84);
    school.gateway.sql(
        "delete from fixture.v_grants where lesson_id <> 501;"
        "update fixture.v_lesson_state set passed = false, steps_passed = 0 where lesson_id <> 501");
    for (const auto* path : {"/lessons/501", "/dashboard"})
        CHECK(school.browser.get(path).contains("Resume from 1:24"));
    CHECK(school.report_playback(school.open_player(), 0, 0) == "84");
    school.gateway.sql(
        "update fixture.v_media set seconds = 300; insert into fixture.v_media_versions values (5, 2)");
    CHECK_FALSE(school.browser.get("/lessons/501").contains("Resume from"));
    CHECK(school.report_playback(school.open_player(), 0, 0, 300) == "0");
    const auto numbers = school.gateway.call("GET", "/v1/courses/5/analytics");
    CHECK(numbers.at("/lessons/0/watched") == "1");
}

TEST_CASE("an author brands the school only while no course belongs to somebody else")
{
    const branding_reset at_the_end;
    classroom school;
    school.assign_role(school.anna, R"({"role": "author", "course_id": 5})");
    school.sign_in();
    const auto send = [&] {
        return school.browser.send("POST", "/admin/school",
            form_with_file(school.browser.csrf(), "#ffd166", ""),
            {{"Content-Type", "multipart/form-data; boundary=x"}});
    };
    school.gateway.add_course(6);
    CHECK_FALSE(school.browser.get("/admin/courses/5").contains("Set school name"));
    CHECK(school.browser.get("/admin/school").contains("ask the site administrator"));
    CHECK(send().status == 403);
    CHECK(school.gateway.count_rows("catalog.school") == 0);

    school.gateway.sql("insert into accounts.user_roles (user_id, role, course_id) select '" + school.anna +
                       "', 'author', course_id from catalog.courses where course_id <> 5");
    CHECK(school.browser.get("/admin/courses/5").contains("Set school name"));
    CHECK(send().status == 303);
    CHECK_FALSE(school.browser.get("/admin/courses/5").contains("Set school name"));
}

TEST_CASE("every page has the school's name, logo and color, with readable contrast")
{
    const branding_reset at_the_end;
    classroom school;
    school.sign_in();
    CHECK(school.browser.get("/admin/school").status == 403);
    school.gateway.sql(
        "insert into accounts.user_roles (user_id, role) values ('" + school.anna + "', 'admin')");
    test_browser admin(school.gateway);
    admin.sign_in_by_link(school.anna);
    const auto send = [&](const std::string& accent, const std::string& file) {
        return admin.send("POST", "/admin/school", form_with_file(admin.csrf(), accent, file),
            {{"Content-Type", "multipart/form-data; boundary=x"}});
    };
    const auto refused = send("#ffd166", "<svg>");
    CHECK(refused.status == 422);
    CHECK(refused.contains("SVG files are not supported"));
    CHECK(send("#ffd166", red_square()).status == 303);
    CHECK(school.gateway.last_audit().at("/action") == "school.change");

    const auto page = school.browser.get("/dashboard");
    CHECK(page.contains("Школа Анны"));
    CHECK(page.contains("href=\"/school/ffd166.css\""));
    const auto at = page.text.find("src=\"/school/");
    REQUIRE(at != std::string::npos);
    const auto logo = school.browser.get(page.text.substr(at + 5, 8 + 36 + 4));
    CHECK(logo.status == 200);
    CHECK(logo.header("Content-Type") == "image/png");
    CHECK(images::decode(logo.text, {400, 400, 0})->width == 256);
    const auto colours = school.browser.get("/school/ffd166.css");
    CHECK(colours.header("Content-Type").starts_with("text/css"));
    CHECK(colours.contains("--school:#ffd166"));
    CHECK_FALSE(colours.contains("--accent:#ffd166;--on-accent:#fff")); // white on yellow
    CHECK(school.browser.get("/school/red.css").status == 404);

    CHECK(school.gateway.call("GET", "/v1/school").at("/accent") == "#ffd166");
    CHECK(school.gateway.call("PUT", "/v1/school", R"({"accent": "yellow"})").error_summary() ==
          "400 invalid_value accent");
    CHECK(school.gateway.call("PUT", "/v1/school", R"({"name": "Python", "logo": null})").at("/logo") ==
          "null");
    second_gateway other(school.gateway);
    school.gateway.run([&]() -> async::task<void> { co_await refresh_branding(other.wiring()); });
    CHECK(school.browser.get("/dashboard").contains("Python"));
    CHECK_FALSE(school.browser.get("/dashboard").contains("/school/"));
}

TEST_CASE("the shop is recommended once something is on sale", "[with-all]")
{
    classroom school;
    const auto shows = [&] {
        school.gateway.run(
            [&]() -> async::task<void> { co_await refresh_branding(school.gateway.wiring()); });
        return site::current_school().sells_anything;
    };
    CHECK_FALSE(shows());
    school.gateway.sql(
        "insert into fixture.v_reserved_courses values ('billing', 5, now(), '/shop?course=5')");
    CHECK(shows());
    school.gateway.sql("delete from fixture.v_reserved_courses");
    CHECK_FALSE(shows());
}
