// The buyers through which visitors watch free lessons.
#include "sandboxed_course.hpp"

#include "storage/videos/free_videos.hpp"

using namespace coursegate;
using namespace coursegate::boomstream_grant;
using namespace coursegate::boomstream_grant::test;

namespace {

// Lesson 11 has two videos and is free.
struct free_course : sandboxed_course
{
    free_course() : sandboxed_course("GROUP1", "replaced")
    {
        attach_video(11, video_code(1));
        attach_video(11, video_code(2), "", 2);
        sql("update catalog.courses set free_lessons_subscription_code = 'SINGLE2';"
            "insert into catalog.free_lessons (course_id, lesson_id) values (247644, 11)");
    }

    // Waits until `count` buyers are live and no work is left. Each claimed or due video subtracts 100, so that the
    // result cannot match before that.
    async::task<void> wait_for_buyers(int count)
    {
        return pass_time_until("the visitors' buyers", [this, count] {
            return query_number(R"(
    select count(*) filter (where is_live) - (select count(*) * 100 from access.free_videos
      where claimed_until is not null or due_at <= now()) from access.visitor_buyers)") == count;
        });
    }

    std::string free_video_access_code(int number)
    {
        return query_value(
            "select hash from access.v_free_videos where boom_media = '" + video_code(number) + "'");
    }
};

} // namespace

TEST_CASE(
    "each free video has its own visitors' code, which is deleted after two days or when the lesson is not free")
{
    free_course course;
    REQUIRE(course.boomstream_project().detach_media("SINGLE2", course.video_code(2)).has_value());
    course.run_with_sandbox([&]() -> async::task<void> {
        co_await course.wait_for_buyers(2);
        CHECK(course.query_number("select lesson_id from access.v_free_lessons") == 11);
        for (const int n : {1, 2})
            CHECK(course.videos_playing_with(course.free_video_access_code(n)) ==
                  std::vector{course.video_code(n)});
        co_await course.request_audit(/*dry_run=*/true, /*max_repairs=*/0);
        co_await course.until("the audit", [&] { return course.count_events("audit_completed") == 1; });
        CHECK(course.query_number("select extra from access.v_audits") == 0);

        const auto old_code = course.free_video_access_code(1);
        course.sql(
            "update access.visitor_buyers set day = day - 2; update access.free_videos set due_at = now()");
        co_await course.wait_for_buyers(2);
        CHECK(course.can_play(course.video_code(1), course.free_video_access_code(1)));
        CHECK_FALSE(course.can_play(course.video_code(1), old_code));

        course.sql("delete from catalog.free_lessons");
        co_await course.wait_for_buyers(0);
    });
    CHECK(course.live_buyers_in("SINGLE2").empty());
}

TEST_CASE("a lost response at any call makes no second visitors' buyer")
{
    free_course course;
    course.run_with_sandbox([&]() -> async::task<void> {
        co_await course.wait_for_buyers(2);
        for (int ordinal = 1; ordinal <= 6; ++ordinal) {
            course.inject = [left = ordinal](const std::string&) mutable {
                return --left == 0 ? injected_fault::lost_response : injected_fault::nothing;
            };
            course.sql(
                "update access.visitor_buyers set day = day - 2; update access.free_videos set due_at = now()");
            co_await course.wait_for_buyers(2);
            CHECK(course.live_buyers_in("SINGLE2").size() == 2);
            CHECK(course.calls["addbuyer"] == 2 + 2 * ordinal);
        }
    });
}

TEST_CASE("a change waits for a call of unknown outcome, but not for the delay of its retry")
{
    free_course course;
    course.settings.late_effect_window = 5min;
    const auto claim = [&] {
        return db::session(instance::pool_settings(course)).transact([&](db::transaction& tx) {
            sync_free_videos(tx);
            return claim_next_free_video(tx, course.keys, 1h).has_value();
        });
    };
    course.run_with_sandbox([&]() -> async::task<void> {
        co_await course.wait_for_buyers(2);
        course.inject = [](const std::string&) { return injected_fault::lost_request; };
        course.sql("update access.free_videos set failures = 20, due_at = now()");
        co_await course.daemons[0]->pool.transact(
            [](db::transaction& tx) { tx.wake_after_commit(free_videos_topic); });
        co_await course.until("both calls are lost",
            [&] { return course.query_number("select min(failures) from access.free_videos") == 21; });
    });
    course.sql(
        "update access.free_videos set claimed_until = claimed_until - interval '6 minutes' where part = 1");
    CHECK_FALSE(claim());
    course.sql("delete from catalog.free_lessons");
    CHECK(claim());
    CHECK_FALSE(claim()); // the call for the second video may still take effect
}

TEST_CASE("visitors get no buyer in a group or under a device ban, whatever the catalog says")
{
    const std::string problem = GENERATE("not_single", "device_ban");
    free_course course;
    course.run_with_sandbox([&]() -> async::task<void> {
        co_await course.wait_for_buyers(2);
        auto changed = *course.boomstream_project().find_subscription("SINGLE2");
        if (problem == "not_single")
            changed.kind = sandbox::subscription_kind::group;
        else
            changed.bans_devices = true;
        course.boomstream_project().add_subscription(changed);
        course.sql("update catalog.free_lessons set requested_at = now()");
        co_await course.wait_for_buyers(0);
    });
    CHECK(course.query_value("select distinct problem from access.v_free_video_problems") == problem);
    CHECK(course.query_number("select n from access.v_problems where kind = 'free_lessons'") == 2);
    CHECK(course.live_buyers_in("SINGLE2").empty());
    CHECK(course.calls["addbuyer"] == 2);
}
