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

    async::task<void> wait_for_buyers(int n)
    {
        return pass_time_until("the visitors' buyers", [this, n] {
            return query_number(R"(
    select count(*) filter (where is_live) - (select count(*) * 100 from access.free_videos
      where claimed_until is not null or due_at <= now()) from access.visitor_buyers)") == n;
        });
    }

    std::string free_video_access_code(int n)
    {
        return query_value(
            "select hash from access.v_free_videos where boom_media = '" + video_code(n) + "'");
    }
};

} // namespace

TEST_CASE(
    "each free video has its own visitors' code, which is deleted after two days or when the lesson is not free")
{
    free_course c;
    REQUIRE(c.boomstream_project().detach_media("SINGLE2", c.video_code(2)).has_value());
    c.run_with_sandbox([&]() -> async::task<void> {
        co_await c.wait_for_buyers(2);
        CHECK(c.query_number("select lesson_id from access.v_free_lessons") == 11);
        for (const int n : {1, 2})
            CHECK(c.videos_playing_with(c.free_video_access_code(n)) == std::vector{c.video_code(n)});
        co_await c.request_audit(true, 0);
        co_await c.until("the audit", [&] { return c.count_events("audit_completed") == 1; });
        CHECK(c.query_number("select extra from access.v_audits") == 0);

        const auto old_code = c.free_video_access_code(1);
        c.sql("update access.visitor_buyers set day = day - 2; update access.free_videos set due_at = now()");
        co_await c.wait_for_buyers(2);
        CHECK(c.can_play(c.video_code(1), c.free_video_access_code(1)));
        CHECK_FALSE(c.can_play(c.video_code(1), old_code));

        c.sql("delete from catalog.free_lessons");
        co_await c.wait_for_buyers(0);
    });
    CHECK(c.live_buyers_in("SINGLE2").empty());
}

TEST_CASE("a lost response at any call makes no second visitors' buyer")
{
    free_course c;
    c.run_with_sandbox([&]() -> async::task<void> {
        co_await c.wait_for_buyers(2);
        for (int ordinal = 1; ordinal <= 6; ++ordinal) {
            c.inject = [left = ordinal](const std::string&) mutable {
                return --left == 0 ? injected_fault::lost_response : injected_fault::nothing;
            };
            c.sql(
                "update access.visitor_buyers set day = day - 2; update access.free_videos set due_at = now()");
            co_await c.wait_for_buyers(2);
            CHECK(c.live_buyers_in("SINGLE2").size() == 2);
            CHECK(c.calls["addbuyer"] == 2 + 2 * ordinal);
        }
    });
}

TEST_CASE("a change waits for a call of unknown outcome, but not for the delay of its retry")
{
    free_course c;
    c.settings.late_effect_window = 5min;
    const auto claim = [&] {
        return db::session(instance::pool_settings(c)).transact([&](db::transaction& tx) {
            sync_free_videos(tx);
            return claim_next_free_video(tx, c.keys, 1h).has_value();
        });
    };
    c.run_with_sandbox([&]() -> async::task<void> {
        co_await c.wait_for_buyers(2);
        c.inject = [](const std::string&) { return injected_fault::lost_request; };
        c.sql("update access.free_videos set failures = 20, due_at = now()");
        co_await c.daemons[0]->pool.transact(
            [](db::transaction& tx) { tx.wake_after_commit(free_videos_topic); });
        co_await c.until("both calls are lost",
            [&] { return c.query_number("select min(failures) from access.free_videos") == 21; });
    });
    c.sql(
        "update access.free_videos set claimed_until = claimed_until - interval '6 minutes' where part = 1");
    CHECK_FALSE(claim());
    c.sql("delete from catalog.free_lessons");
    CHECK(claim());
    CHECK_FALSE(claim()); // the call for the second video may still take effect
}

TEST_CASE("visitors get no buyer in a group or under a device ban, whatever the catalog says")
{
    const std::string problem = GENERATE("not_single", "device_ban");
    free_course c;
    c.run_with_sandbox([&]() -> async::task<void> {
        co_await c.wait_for_buyers(2);
        auto changed = *c.boomstream_project().find_subscription("SINGLE2");
        if (problem == "not_single")
            changed.kind = sandbox::subscription_kind::group;
        else
            changed.bans_devices = true;
        c.boomstream_project().add_subscription(changed);
        c.sql("update catalog.free_lessons set requested_at = now()");
        co_await c.wait_for_buyers(0);
    });
    CHECK(c.query_value("select distinct problem from access.v_free_video_problems") == problem);
    CHECK(c.query_number("select n from access.v_problems where kind = 'free_lessons'") == 2);
    CHECK(c.live_buyers_in("SINGLE2").empty());
    CHECK(c.calls["addbuyer"] == 2);
}
