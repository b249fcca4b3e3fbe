// A lock for each video, and lessons that play for strangers, as the pages show them.
#include "classroom.hpp"

using namespace coursegate;
using namespace coursegate::web_gateway::tests;

namespace {

// All four videos of the course stand in one group.
struct grouped_course : classroom
{
    std::string boris = member("boris@example.net", "222222222", R"({"role": "author", "course_id": 5})");
    browser author = signed_in("boris@example.net", "222222222");

    grouped_course()
    {
        g.sql("update catalog.lesson_media set subscription_code = 'GROUP'");
        grant(501, "confirmed", "now()");
    }

    void make_locks()
    {
        g.sql("insert into fixture.v_media (course_id, boom_media, lock_code, left_former)"
              " select 5, boom_media, 'L' || lesson_id, false from catalog.lesson_media;"
              "insert into fixture.v_media_versions values (5, 1)");
    }
};

} // namespace

TEST_CASE("the course says in red what one code opens, until each video has its lock")
{
    grouped_course c;
    const std::string red = "Locks: one code opens 4 videos";
    const fields nothing{{"csrf", c.author.csrf()}};
    CHECK(c.author.get("/admin/courses/5").says("class=\"exposed\""));
    CHECK(c.author.get("/admin").says(red));
    c.author.post("/admin/courses/5/first-steps", nothing);
    CHECK(c.author.get("/admin/courses/5").says(red));

    const auto told = c.g.events("lesson_media_changed");
    CHECK(c.author.post("/admin/courses/5/locks", nothing).status == 303);
    CHECK(c.g.events("lesson_media_changed") == told + 1);
    CHECK(c.g.count("catalog.v_lock_wishes") == 1);
    CHECK(c.author.get("/admin/courses/5/locks").header("Refresh") == "3");

    c.g.sql(
        "insert into fixture.v_locks values (5, 'AAAAAAAA', 'students', 501, 1, false, 'refused', 'Not today')");
    const auto refused = c.author.get("/admin/courses/5/locks");
    CHECK(refused.says("Boomstream refuses: Not today"));
    CHECK(refused.says("Try again"));
    CHECK(c.g.call("GET", "/v1/courses/5/locks").at("/locks/0/problem") == "refused");

    c.make_locks();
    CHECK_FALSE(c.author.get("/admin/courses/5").says(red));
    CHECK(c.g.call("POST", "/v1/courses/5/locks", "{}").at("/exposed_videos") == "0");
}

TEST_CASE("an older student watches in the group until the grant in the lock is confirmed")
{
    grouped_course c;
    c.sign_in();
    c.make_locks();
    c.g.sql("insert into fixture.v_grants (grant_id, user_id, course_id, lesson_id, subscription_code, state)"
            " values (gen_random_uuid(), '" +
            c.anna + "', 5, 501, 'L501', 'wanted')");
    c.know_code("555666777", "L501");
    CHECK(c.b.get("/lessons/501?course=5").says("652</strong>"));
    c.g.sql(
        "update fixture.v_grants set state = 'confirmed', confirmed_at = now() where subscription_code = 'L501'");
    CHECK(c.b.get("/lessons/501?course=5").says("777</strong>"));
}

TEST_CASE("opening a bought lesson that waits in line asks once for it to go first")
{
    classroom c;
    c.sign_in();
    c.g.sql(
        "insert into fixture.v_entitlements (slice, user_id, course_id, since, source, cause) values ('billing', '" +
        c.anna + "', 5, now() - interval '1 minute', 'order 1', '')");
    c.grant(504, "wanted");
    c.b.get("/lessons/501?course=5");
    CHECK(c.g.events("devices_requested") == 0);
    for (int times = 0; times < 2; ++times)
        CHECK(c.b.get("/lessons/504?course=5").says("Your videos open one after another"));
    CHECK(c.g.events("devices_requested") == 1);
    CHECK(c.g.last_event("devices_requested").at("/data/lesson_id") == "504");
}

TEST_CASE("a lesson plays for strangers only while it is ticked and has its visitors")
{
    grouped_course c;
    browser stranger(c.g);
    const fields ticked{{"csrf", c.author.csrf()}, {"lesson-504", "on"}};
    CHECK(c.author.post("/admin/courses/5/free-lessons", ticked).status == 303);
    CHECK(c.author.get("/admin/courses/5/free-lessons").says("It is being prepared"));
    CHECK(stranger.get("/free/5/504").status == 404);

    c.g.sql(R"(
    insert into fixture.v_free_lessons values (5, 504);
    insert into fixture.v_free_videos values (5, 504, 1, 'DDDDDDDD', '987654321');
    insert into fixture.v_posters values (gen_random_uuid(), 5, 'DDDDDDDD', 'jpeg');
    insert into fixture.v_media select 5, boom_media, 60, poster_id from fixture.v_posters)");
    const auto page = stranger.get("/free/5/504");
    CHECK(page.status == 200);
    CHECK(page.says("987654321"));
    CHECK(stranger.get("/free/5/504/poster").text == "jpeg");
    for (const auto* other : {"/free/5/501", "/free/6/504", "/free/x/504", "/free/5/501/poster"})
        CHECK(stranger.get(other).status == 404);
    c.sign_in();
    CHECK(c.b.get("/lessons/504?course=5").says("This lesson is free"));

    CHECK(c.g.call("PUT", "/v1/courses/5/free-lessons", R"({"lessons": [{"lesson_id": 9}]})").status == 404);
    CHECK(stranger.get("/free/5/504").status == 200);
    CHECK(c.g.call("PUT", "/v1/courses/5/free-lessons", R"({"lessons": []})").status == 200);
    CHECK(stranger.get("/free/5/504").status == 404); // before boomstream-grant has heard of it
    CHECK(stranger.get("/free/5/504/poster").status == 404);
}
