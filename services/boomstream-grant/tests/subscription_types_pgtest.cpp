// How a course changes from a group to a single subscription, and in which order videos unlock there.
#include "coursegate/events/device_reset_requested.hpp"
#include "fixture.hpp"
#include "handlers/timers.hpp"

using namespace coursegate;
using namespace coursegate::boomstream_grant;
using namespace coursegate::boomstream_grant::test;

namespace {

// Lessons 11 to 14 in one group. The videos' codes sort against the course's order.
struct grouped_course : world
{
    base::uuid ann, bob;

    grouped_course()
    {
        add_course();
        for (const int id : {11, 12, 13, 14}) {
            add_lesson(id);
            attach_video(id, "MEDIA0" + std::to_string(30 - id));
        }
        ann = add_user(101, "111111111");
        bob = add_user(102, "222222222");
        add_shop();
    }

    async::task<void> change_to_single()
    {
        sql(R"(
    update catalog.courses set default_subscription = 'SINGLE';
    insert into catalog.subscriptions (course_id, subscription_code, kind)
    values (247644, 'SINGLE', 'single');
    insert into access.duplicate_email_probes
        (course_id, subscription_code, videos, allows_duplicate_email, due_at)
    values (247644, 'SINGLE', '{MEDIA019}', true, null))");
        co_await deliver_media_changed();
        const std::function<bool()> looked_at = [this] {
            return query_number("select count(*) from access.reconcile_queue") == 0;
        };
        co_await until("everybody was looked at", looked_at);
    }

    std::string granted_subscriptions(const base::uuid& user)
    {
        return query_value(
            "select string_agg(subscription_code, ' ' order by requested_at, lesson_id) from access.v_grants"
            " where state = 'confirmed' and user_id = '" +
            base::to_string(user) + "'");
    }
    async::task<void> wait_until_granted_in(base::uuid user, std::string codes)
    {
        const std::function<bool()> reached = [this, user, codes] {
            return granted_subscriptions(user) == codes;
        };
        co_await until("open in " + codes, reached);
    }
};

} // namespace

TEST_CASE("a group's code goes once the student's codes in the single subscription are confirmed")
{
    grouped_course course;
    course.settings.budget.concurrency = 1;
    course.run_scenario([&]() -> async::task<void> {
        co_await course.record_and_deliver_pass(101, 11);
        co_await course.record_and_deliver_pass(101, 12);
        co_await course.wait_until_granted_in(course.ann, "SBXGROUP SBXGROUP");
        course.hold_retries();
        course.stub.next_faults = {failure_mode::none, failure_mode::refuse_failed};
        co_await course.change_to_single();
        co_await course.wait_for_grant_state(course.ann, 11, "confirmed");
        co_await course.wait_for_grant_state(course.ann, 12, "confirmed,failed");
        CHECK(course.query_value("select state from access.buyers where subscription_code = 'SBXGROUP'") ==
              "live");
        co_await course.check_videos_until("select count(*) = 4 from access.media");
        course.sql("update access.media set next_count_at = now()");
        co_await update_student_counts(course.daemons[0]->context);
        CHECK(course.query_number("select sum(earned_count) from access.v_video_statuses") == 2);

        course.release_retries();
        co_await course.until(
            "the old buyer is gone", [&] { return course.stub.count_buyers("SBXGROUP") == 0; });
    });
    CHECK(course.granted_subscriptions(course.ann) == "SINGLE SINGLE");
    CHECK(course.query_value("select string_agg(distinct priority, ' ') from access.buyers") == "backfill");
    CHECK(course.count_events("grant_revoked") == 0);
}

TEST_CASE("one part of a lesson plays with the group's code until its own code is confirmed")
{
    grouped_course course;
    course.attach_video(11, "MEDIA099", "SBXGROUP", 2);
    const auto playing = [&] {
        return course.query_value("select string_agg(subscription_code || '/' || video, ' ' order by video)"
                                  " from access.v_grants, unnest(videos) as video");
    };
    course.run_scenario([&]() -> async::task<void> {
        co_await course.record_and_deliver_pass(101, 11);
        co_await course.wait_until_granted_in(course.ann, "SBXGROUP");
        course.stub.next_faults = {failure_mode::late};
        co_await course.change_to_single();
        CHECK(playing() == "SBXGROUP/MEDIA019 SBXGROUP/MEDIA099");
        course.stub.release.set();
        co_await course.until(
            "it has moved", [&] { return playing() == "SINGLE/MEDIA019 SBXGROUP/MEDIA099"; });
    });
}

TEST_CASE("unlock order after a purchase: its first lesson, the lesson being viewed, other passes, then the "
          "rest")
{
    grouped_course course;
    course.settings.budget.concurrency = 1;
    course.run_scenario([&]() -> async::task<void> {
        co_await course.change_to_single();
        course.stub.next_faults = {failure_mode::late};
        co_await course.set_purchase(course.ann, /*has_bought=*/true);
        co_await course.wait_for_grant_state(course.ann, 11, "requested");
        co_await course.record_and_deliver_pass(102, 11);
        co_await course.wait_for_grant_state(course.bob, 11, "pending");
        events::device_reset_requested event;
        event.request_id = base::new_uuid();
        event.user_id = course.ann;
        event.course_id = course_id;
        event.lesson_id = 14;
        event.actor = "anna";
        co_await course.deliver(event, "boomstream-grant.requests");
        course.stub.release.set();
        co_await course.wait_until_granted_in(course.ann, "SINGLE SINGLE SINGLE SINGLE");
        CHECK(course.query_value(
                  "select string_agg(stepik_user_id || '/' || lesson_id, ' ' order by requested_at)"
                  " from access.grants") == "101/11 101/14 102/11 101/12 101/13");
    });
}

TEST_CASE("a buyer who starts without devices gets some, even if the device limit cannot be fetched")
{
    grouped_course course;
    course.stub.first_recovery = "0";
    course.stub.refuses_info = true;
    course.run_scenario([&]() -> async::task<void> {
        co_await course.record_and_deliver_pass(101, 11);
        const std::function<bool()> condition = [&] {
            return course.stub.has_buyer("SBXGROUP", "111111111") &&
                   course.stub.buyers["SBXGROUP"]["111111111"].recovery == "20";
        };
        co_await course.until("devices", condition);
    });
}

TEST_CASE("a failed request for the device limit is repeated within half a minute")
{
    grouped_course course;
    course.stub.first_recovery = "0";
    course.stub.next_faults = {failure_mode::none, failure_mode::bad_gateway_after};
    course.run_scenario([&]() -> async::task<void> {
        co_await course.record_and_deliver_pass(101, 11);
        co_await course.until("the request has failed", [&] { return course.stub.next_faults.empty(); });
        course.sql("update access.subscription_lists"
                   " set fetch_activations_at = fetch_activations_at - interval '30 s'");
        co_await course.until(
            "devices", [&] { return course.stub.buyers["SBXGROUP"].at("111111111").recovery != "0"; });
    });
    CHECK(course.stub.calls["info"] == 2);
}
