// The Lessons tab of a course, and its video preview. Against the sandbox: tests/integration/test_subscriptions.py.
#include "classroom_fixture.hpp"

using namespace coursegate;
using namespace coursegate::web_gateway;
using namespace coursegate::web_gateway::tests;

namespace {

struct lessons_tab_fixture : classroom
{
    std::string olga = add_member("olga@example.org", "323456789", R"({"role": "author", "course_id": 5})");
    test_browser author = signed_in_browser("olga@example.org", "323456789");

    std::string row_of(int lesson, const std::string& query = "")
    {
        const auto page = author.get("/admin/courses/5" + query).text;
        const auto at = page.find("<tr id=\"lesson-" + std::to_string(lesson) + "\"");
        return at == page.npos ? "" : page.substr(at, page.find("</tr>", at) - at);
    }
};

} // namespace

TEST_CASE("a lesson's row has its video's title and status, and the button that fixes it")
{
    lessons_tab_fixture school;
    CHECK(school.author.get("/admin/courses").contains("operational"));
    school.gateway.sql(R"(
        insert into fixture.v_media values (5, 'AAAAAAAA', 250, null, 'Take <2>');
        insert into access.media (course_id, boom_media, status, earned_count) values
          (5, 'AAAAAAAA', 'ready', 1), (5, 'BBBBBBBB', 'not_in_subscription', 7), (5, 'CCCCCCCC', 'missing', 0);
        insert into catalog.access_rules (course_id, scope, scope_id, rule) values (5, 'module', 51, 'manual'))");
    CHECK_THAT(school.row_of(501), Catch::Contains("Take &lt;2&gt; · 4:10") && Catch::Contains("badge open"));
    CHECK_THAT(school.row_of(502),
        Catch::Contains("badge bad") && Catch::Contains("\"BBBBBBBB\">Add to subscription"));
    // Nobody has earned it.
    CHECK_THAT(school.row_of(503), Catch::Contains("badge warning") && Catch::Contains("Missing"));
    CHECK_THAT(school.row_of(504), Catch::Contains("<td>Manually only</td>")); // inherited, so not bold
    const auto page = school.author.get("/admin/courses/5");
    CHECK(school.author.get("/admin/courses").contains("needs attention"));
    CHECK(page.contains("1 of 4 videos are ready"));
    CHECK(page.contains("2 lessons need attention"));
    CHECK(page.contains("it needs an access code wherever it is embedded"));

    // Without the permission `course`, a member sees the outline, but neither the videos nor the actions.
    school.gateway.sql("insert into accounts.team_members values (5, '" + school.anna + "', '{students}')");
    school.sign_in();
    const auto outline = school.browser.get("/admin/courses/5");
    CHECK(outline.contains("Manually only"));
    for (const auto* hidden : {"Take &lt;2", "BBBBBBBB", "/go/5/", "/5/lessons/", "/rules", "/media"}) {
        CAPTURE(hidden);
        CHECK(page.contains(hidden));
        CHECK_FALSE(outline.contains(hidden));
    }
}

TEST_CASE("earned lessons that never had a video are one problem, and one click says that they need none")
{
    lessons_tab_fixture school;
    school.gateway.sql("delete from catalog.lesson_media where lesson_id in (502, 503, 504)");
    const auto earn = [&](int lesson) {
        school.gateway.sql(
            "insert into access.lesson_decisions (user_id, course_id, lesson_id, open, reason, detail, is_undeliverable)"
            " values ('" +
            school.anna + "', 5, " + std::to_string(lesson) + ", false, 'no_video', '', true)");
    };
    const auto is_reported = [&] {
        return school.author.get("/admin/problems").contains("Not every lesson has a video");
    };
    CHECK_FALSE(is_reported());
    earn(502);
    earn(503);
    CHECK(is_reported());
    CHECK(school.author.get("/admin/problems/students?course=5&kind=lesson_without_video")
            .contains(school.anna));
    const auto page = school.author.get("/admin/courses/5");
    CHECK(page.contains("2 lessons have no video."));
    CHECK(page.contains("name=\"lesson_503\""));

    earn(504); // The author has not seen this one.
    CHECK(school.author
              .post("/admin/courses/5/media/remedy",
                  {{"csrf", page.hidden_field("csrf")}, {"action", "needs_no_video"}, {"lesson_502", "on"},
                      {"lesson_503", "on"}})
              .status == 303);
    CHECK(school.gateway.query_value(
              "select string_agg(lesson_id::text, ' ') from catalog.lesson_problems") == "504");
    school.gateway.sql(
        "insert into catalog.lesson_media values (5, 502, 1, 'BBBBBBBB'); delete from catalog.lesson_media where lesson_id = 502");
    CHECK(school.gateway.count_rows("catalog.lesson_problems where lesson_id = 502") == 1);
}

TEST_CASE("a long course has pages, and a link or the filter finds a lesson on any of them")
{
    lessons_tab_fixture school;
    school.gateway.sql(R"(
        insert into fixture.v_structure (course_id, module_id, module_position, module_title, lesson_id, lesson_position,
          lesson_title, gradable_steps) select 5, 59, 9, 'More', n, n, 'Lesson ' || n, 1 from generate_series(1005, 1600) n;
        insert into catalog.lesson_media (course_id, lesson_id, part, boom_media) select 5, n, 1, 'LONG' || n from generate_series(1005, 1600) n;
        insert into access.media (course_id, boom_media, status) values (5, 'LONG1555', 'missing'))");
    const auto first = school.author.get("/admin/courses/5");
    CHECK(first.text.size() < 256 * 1024);
    CHECK(first.contains("1 lesson needs attention"));
    CHECK(first.contains("?lesson=1501\">501–600<"));
    CHECK_FALSE(school.row_of(1100).empty());
    CHECK(school.row_of(1101).empty());
    CHECK_FALSE(school.row_of(1101, "?lesson=1200").empty());
    CHECK_FALSE(school.row_of(1555, "?show=problems").empty());
    CHECK(school.row_of(501, "?show=problems").empty());
}

TEST_CASE("moving a video asks first if more students would get it")
{
    lessons_tab_fixture school;
    school.gateway.sql(
        "delete from catalog.lesson_media where lesson_id = 502;"
        "insert into access.lesson_decisions (user_id, course_id, lesson_id, open, reason, detail, is_undeliverable)"
        " values ('" +
        school.anna + "', 5, 502, false, 'no_video', '', true)");
    const auto move = [&](const char* from, const char* to, const char* confirmed) {
        return school.author.post("/admin/courses/5/media/remedy",
            {{"csrf", school.author.csrf()}, {"action", "move"}, {"lesson", from}, {"to_lesson", to},
                {"students_losing_access", confirmed}});
    };
    CHECK(move("504", "502", "0").contains("1 more student will get this video"));
    CHECK(school.gateway.count_rows("catalog.video_moves") == 0);
    CHECK(move("504", "502", "1").status == 303);
    CHECK(move("502", "504", "0").status == 303);
    school.set_grant(501, "confirmed", "now()");
    CHECK(move("501", "502", "0").status == 303); // Anna has this video already
}

TEST_CASE("making one lesson free, or no longer free, leaves the others as they are")
{
    lessons_tab_fixture school;
    const auto set_free = [&](const std::string& lesson, const char* value, const char* confirmed = "0") {
        school.author.post("/admin/courses/5/lessons/" + lesson + "/free",
            {{"csrf", school.author.csrf()}, {"free", value}, {"students_losing_access", confirmed}});
        return school.gateway.query_value(
            "select array_agg(lesson_id order by lesson_id) from catalog.free_lessons");
    };
    CHECK(set_free("501", "on") == "{501}");
    CHECK(set_free("504", "on") == "{501,504}");
    CHECK(set_free("501", "off") == "{504}");
    CHECK(has(school.row_of(504), "<b>Free lesson</b>"));
    CHECK(set_free("501", "on") == "{501,504}");
    CHECK(set_free("504", "off") == "{501,504}"); // Anna has not unlocked it, so the page asks first
    CHECK(set_free("504", "off", "1") == "{501}");

    school.gateway.sql(
        "insert into catalog.access_rules (course_id, scope, scope_id, rule) values (5, 'lesson', 504, 'on_enrollment');"
        "insert into catalog.unlock_dates values (5, 'lesson', 504, '2090-01-01', 'UTC')");
    CHECK(set_free("504", "on") == "{501}"); // Anna waits only for the date, and would keep the video
    CHECK(set_free("504", "on", "1") == "{501,504}");
}

TEST_CASE("a preview shows its code only while it lasts, and only to those who may change the course")
{
    lessons_tab_fixture school;
    const std::string path = "/admin/courses/5/lessons/501/preview";
    const auto start = [&] {
        CHECK(school.author.post(path, {{"csrf", school.author.csrf()}}).header("Location") == path);
        return school.gateway.query_value(
            "select string_agg(preview_id::text, ' ') from catalog.v_video_previews");
    };
    CHECK(school.author.get(path).header("Refresh").empty());
    CHECK(school.gateway.count_rows("catalog.video_previews") == 0);
    const auto id = start();
    CHECK(school.gateway.last_audit().at("/action") == "course.preview");
    CHECK(start() == id);
    CHECK(school.author.get(path).header("Refresh") == "1");
    school.gateway.sql("update catalog.video_previews set requested_at = now() - interval '2 minutes'");
    CHECK(school.author.get(path).contains("The access code has not arrived."));

    const auto ciphertext = school.gateway.keys().encrypt(
        {"access.preview_buyers", "hash_ciphertext", id}, base::secret("987654321"));
    school.gateway.sql("insert into access.preview_buyers select *, '\\x" + base::to_hex(ciphertext) +
                       "' from catalog.v_video_previews;"
                       "update access.preview_buyers set error = 'Media not found'");
    CHECK(school.author.get(path).contains("Boomstream cannot find the video in the subscription."));
    school.gateway.sql("update access.preview_buyers set is_live = true, error = ''");
    const auto playing = school.author.get(path);
    CHECK(playing.contains("/AAAAAAAA?id_recovery=987654321"));
    CHECK(playing.header("Refresh").empty());
    CHECK(has(playing.header("Cache-Control"), "no-store"));

    school.add_member("support@example.org", "423456789", R"({"role": "support"})");
    const auto read_only = school.signed_in_browser("support@example.org", "423456789").get(path);
    CHECK(read_only.status == 200);
    CHECK_FALSE(read_only.contains("987654321"));

    school.gateway.sql("update catalog.video_previews set ends_at = now() - interval '1 minute'");
    CHECK_FALSE(school.author.get(path).contains("987654321"));
    CHECK(start() != id);
}
