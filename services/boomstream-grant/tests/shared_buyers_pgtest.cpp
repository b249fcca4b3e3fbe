// A course shares another course's buyer only if its key has seen the subscription.
#include "fixture.hpp"

using namespace coursegate;
using namespace coursegate::boomstream_grant;
using namespace coursegate::boomstream_grant::test;

namespace {

constexpr std::int64_t second_course = 4711;

// Lesson 21 of the second course names the video and the subscription of lesson 11.
struct two_courses : world
{
    base::uuid anna{};

    two_courses()
    {
        add_course();
        add_course(second_course, "", "foreign-key");
        add_lesson(11);
        add_lesson(21, /*tasks=*/2, second_course);
        attach_video(11, "MEDIA011", "SHARED");
        attach_video(21, "MEDIA011", "SHARED", 1, second_course);
        stub.videos = {{"MEDIA011", {}}};
        stub.foreign_keys = {"foreign-key"};
        anna = add_user(101);
    }

    async::task<void> grant_second_lesson()
    {
        events::grant_requested event;
        event.request_id = base::new_uuid();
        event.user_id = anna;
        event.course_id = second_course;
        event.lesson_id = 21;
        event.actor = "boris";
        event.reason = "by hand";
        co_await deliver(event, "boomstream-grant.requests");
    }

    async::task<void> change_second_key(std::string key)
    {
        set_api_key(key, second_course);
        events::course_connected event;
        event.course_id = second_course;
        event.source = events::course_source::admin;
        co_await deliver(event);
        co_await until("an empty queue", [this] { return is_idle(); });
    }

    std::string videos_of_second_lesson()
    {
        return query_value("select videos::text from access.v_grants where lesson_id = 21");
    }
};

} // namespace

TEST_CASE_METHOD(two_courses, "a course of another project neither plays nor keeps a buyer", "[sharing]")
{
    // An author can carry a status over from another subscription.
    sql("insert into access.media (course_id, boom_media, subscription_code, status)"
        " values (4711, 'MEDIA011', 'SHARED', 'ready')");
    run_scenario([&]() -> async::task<void> {
        co_await record_and_deliver_pass(101, 11);
        co_await wait_for_grant_state(anna, 11, "confirmed");
        co_await grant_second_lesson();
        co_await wait_for_grant_state(anna, 21, "pending");
        co_await request_manual_change(anna, 11, /*is_grant=*/false);
        co_await wait_for_grant_state(anna, 11, "revoked");
        CHECK(stub.count_buyers("SHARED") == 0);
        co_await wait_for_grant_state(anna, 21, "failed"); // with its own key
    });
    CHECK(count_events("grant_issued") == 1);
}

TEST_CASE_METHOD(two_courses, "a failing buyer of another project does not hold up a student", "[sharing]")
{
    hold_retries();
    run_scenario([&]() -> async::task<void> {
        co_await grant_second_lesson();
        co_await wait_for_grant_state(anna, 21, "failed");
        co_await record_and_deliver_pass(101, 11);
        co_await wait_until_seen(course_id);
        co_await wait_for_grant_state(anna, 11, "confirmed");
        // Its own buyer has given way, and it may not use the other.
        CHECK(grant_states_of(anna, 21) == "pending");
    });
    CHECK(
        query_value("select string_agg(course_id || ' ' || state, ',') from access.buyers") == "247644 live");
}

TEST_CASE_METHOD(two_courses, "a new key keeps shared buyers unless it is of another project", "[sharing]")
{
    set_api_key("stub-key", second_course);
    stub.other_keys = {"new-key"};
    run_scenario([&]() -> async::task<void> {
        co_await record_and_deliver_pass(101, 11);
        co_await wait_for_grant_state(anna, 11, "confirmed");
        CHECK(query_number("select count(*) from access.seen_subscriptions where course_id = 247644") == 1);
        co_await wait_until_seen(second_course);
        co_await grant_second_lesson();
        co_await wait_for_grant_state(anna, 21, "confirmed");

        co_await change_second_key("new-key");
        CHECK(videos_of_second_lesson() == "{MEDIA011}");

        co_await change_second_key("foreign-key");
        co_await check_videos_until(
            "not exists (select from access.seen_subscriptions where course_id = 4711)");
        co_await until("the end of sharing", [&] { return videos_of_second_lesson() == "{}"; });
        CHECK(stub.count_buyers("SHARED") == 1);

        co_await change_second_key("stub-key");
        co_await wait_until_seen(second_course);
        co_await until("sharing again", [&] { return videos_of_second_lesson() == "{MEDIA011}"; });
    });
    CHECK(stub.calls["addbuyer"] == 1);
}

TEST_CASE_METHOD(two_courses, "a course keeps its own buyers when its key sees nothing", "[sharing]")
{
    set_api_key("stub-key", second_course);
    run_scenario([&]() -> async::task<void> {
        co_await grant_second_lesson();
        co_await wait_for_grant_state(anna, 21, "confirmed");
        co_await change_second_key("foreign-key");
        co_await check_videos_until(
            "not exists (select from access.seen_subscriptions where course_id = 4711)");
        co_await until("an empty queue", [&] { return is_idle(); });
    });
    CHECK(videos_of_second_lesson() == "{MEDIA011}");
    CHECK(query_value("select state from access.buyers") == "live");
}

TEST_CASE_METHOD(two_courses, "a group code does not follow its course to another project", "[sharing]")
{
    const bool is_same_project = GENERATE(false, true);
    add_lesson(12);
    attach_video(12, "MEDIA012", "NEXT");
    stub.other_keys = {"new-key"};
    run_scenario([&]() -> async::task<void> {
        co_await record_and_deliver_pass(101, 11);
        co_await wait_for_grant_state(anna, 11, "confirmed");
        set_api_key("new-key");
        if (is_same_project)
            co_await check_videos_until(
                "exists (select from access.seen_subscriptions join catalog.courses using (course_id)"
                " where subscription_code = 'SHARED'"
                " and key_digest = encode(sha256(boomstream_api_key_ciphertext), 'hex'))");
        co_await record_and_deliver_pass(101, 12);
        co_await wait_for_grant_state(anna, 12, "confirmed");
    });
    CHECK(query_number("select count(distinct hash_hmac) from access.buyers") == (is_same_project ? 1 : 2));
}

TEST_CASE_METHOD(two_courses, "a delayed call is a problem of each course that shares its buyer", "[sharing]")
{
    sql("insert into accounts.boomstream_pause (paused_by, reason) values ('ops', 'a test')");
    run_scenario([&]() -> async::task<void> {
        co_await record_and_deliver_pass(101, 11);
        co_await wait_for_grant_state(anna, 11, "pending");
        co_await grant_second_lesson();
        co_await wait_for_grant_state(anna, 21, "pending");
    });
    const auto courses_with = [&](const std::string& kind) {
        return query_number(
            "select count(distinct course_id) from catalog.waiting_students where kind = '" + kind + "'");
    };
    CHECK(courses_with("writes_paused") == 2);
    sql("delete from accounts.boomstream_pause;"
        "update access.grants set queued_at = now() - interval '6 minutes'");
    CHECK(courses_with("videos_waiting") == 2); // although the second grant lacks the buyer's scope
    sql("update access.grants set scopes = array(select scope from access.buyers);"
        "update access.buyers set failures = 3, reason = 'Media not found';"
        "insert into access.media (course_id, boom_media, status) select course_id, boom_media, 'missing' from access.buyers"
        " on conflict (course_id, boom_media) do update set status = 'missing'");
    CHECK(courses_with("video_missing") == 1);
    // The state of the caller's video hides nothing from the other course.
    CHECK(courses_with("videos_waiting") == 1);
}
