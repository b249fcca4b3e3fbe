// The grant lifecycle: the daemon's own handlers and workers, PostgreSQL, and a Boomstream over HTTP.
#include "fixture.hpp"

#include "coursegate/events/lesson_sent_for_review.hpp"

using namespace coursegate;
using namespace coursegate::boomstream_grant;
using namespace coursegate::boomstream_grant::test;

TEST_CASE("a pass becomes one confirmed grant, with its timestamps and one event")
{
    world world;
    add_small_course(world);
    const auto anna = world.add_user(101);
    world.run_scenario([&]() -> async::task<void> {
        co_await world.record_and_deliver_pass(101, 11);
        co_await world.wait_for_grant_state(anna, 11, "confirmed");
        const auto e = world::pass_event(101, 11);
        co_await world.deliver(e, "boomstream-grant.passes"); // redelivered
        co_await world.until("no work is left", [&] { return world.is_idle(); });
    });
    CHECK(world.stub.calls["addbuyer"] == 1);
    CHECK(world.stub.has_buyer("SUB11", "123456789"));
    CHECK(world.stub.buyers["SUB11"]["123456789"].end == "2100-12-12 23:59:59");
    CHECK(world.count_events("grant_issued") == 1);
    CHECK(world.query_number(R"(
    select count(*) from access.v_grants where priority = 'fresh' and cause = 'on_pass' and attempts = 1
      and seen_at <= queued_at and queued_at <= requested_at and requested_at <= confirmed_at
      and buyer_ref is not null
      and request_deadline is null and end_date = '2100-12-12 20:59:59+00')") == 1);
    CHECK(world.decision_reason(anna, 11) == "passed");
    CHECK(world.decision_reason(anna, 12) == "not_passed");
    CHECK(world.query_value("select open from access.v_lesson_decision where lesson_id = 11") == "t");
    CHECK(world.query_value("select body from access.outbox").find(world.stub.code_for_label("123456789")) ==
          std::string::npos);
}

TEST_CASE("lessons that share a subscription share one buyer and one call")
{
    world world;
    add_small_course(world);
    const auto anna = world.add_user(101);
    world.run_scenario([&]() -> async::task<void> {
        co_await world.record_and_deliver_pass(101, 13);
        co_await world.wait_for_grant_state(anna, 13, "confirmed");
        co_await world.record_and_deliver_pass(101, 14);
        co_await world.wait_for_grant_state(anna, 14, "confirmed");
    });
    CHECK(world.stub.calls["addbuyer"] == 1);
    CHECK(world.count_events("grant_issued") == 2);
    CHECK(world.query_number("select count(distinct buyer_ref) from access.v_grants") == 1);
    // No call of its own.
    CHECK(world.query_value("select requested_at from access.v_grants where lesson_id = 14") == "(none)");
}

TEST_CASE("parts in two subscriptions are two grants")
{
    world world;
    world.add_course();
    world.add_lesson(11);
    world.attach_video(11, "PARTONE1", "SUBA");
    world.attach_video(11, "PARTTWO2", "SUBB", 2);
    world.attach_video(11, "PARTTHR3", "SUBA", 3);
    const auto anna = world.add_user(101);
    world.run_scenario([&]() -> async::task<void> {
        co_await world.record_and_deliver_pass(101, 11);
        co_await world.wait_for_grant_state(anna, 11, "confirmed,confirmed");
    });
    CHECK(world.stub.calls["addbuyer"] == 2);
}

TEST_CASE("a student without an account is granted as soon as there is one")
{
    world world;
    add_small_course(world);
    world.run_scenario([&]() -> async::task<void> {
        co_await world.record_and_deliver_pass(101, 11);
        CHECK(world.query_number("select count(*) from access.reconcile_queue") == 0); // no account yet
        const auto anna = world.add_user(101);
        world.sql("update accounts.users set created_at = now()");
        events::account_linked e;
        e.user_id = anna;
        co_await world.deliver(e);
        co_await world.wait_for_grant_state(anna, 11, "confirmed");
        // The pass is older than the account.
        CHECK(
            world.query_value("select cause || ' ' || priority from access.v_grants") == "backfill backfill");
    });
}

TEST_CASE("an account that is linked later is granted what was passed before")
{
    world world;
    add_small_course(world);
    const auto anna = world.add_user(no_stepik_id);
    world.run_scenario([&]() -> async::task<void> {
        events::account_linked event;
        event.user_id = anna;
        co_await world.deliver(event);
        co_await world.until("reconciled", [&] {
            return world.query_number("select count(*) from access.students") == 1 && world.is_idle();
        });
        co_await world.record_and_deliver_pass(101, 11);
        world.sql("update accounts.users set stepik_user_id = 101");
        event.stepik_user_id = 101;
        co_await world.deliver(event);
        co_await world.wait_for_grant_state(anna, 11, "confirmed");
        CHECK(world.query_value("select priority from access.v_grants") == "backfill");
        co_await world.record_and_deliver_pass(101, 12);
        co_await world.wait_for_grant_state(anna, 12, "confirmed");
        CHECK(world.query_value("select priority from access.v_grants where lesson_id = 12") == "fresh");
    });
}

TEST_CASE("a lesson without a video has a reason and no grant until a video is attached")
{
    world world;
    world.add_course();
    world.add_lesson(11);
    const auto anna = world.add_user(101);
    world.run_scenario([&]() -> async::task<void> {
        co_await world.record_and_deliver_pass(101, 11);
        co_await world.until("no video", [&] { return world.decision_reason(anna, 11) == "no_video"; });
        CHECK(world.grant_states_of(anna, 11) == "(none)");
        world.sql(
            "insert into catalog.lesson_media (course_id, lesson_id, part, boom_media) values (247644, 11, "
            "1, 'MEDIA011')");
        events::lesson_media_changed event;
        event.course_id = course_id;
        event.lesson_ids = {11};
        co_await world.deliver(event);
        co_await world.wait_for_grant_state(anna, 11, "confirmed");
        // Passed before the video was there.
        CHECK(world.query_value("select priority from access.v_grants") == "backfill");
    });
    CHECK(world.stub.count_buyers("SBXGROUP") == 1); // the course's default subscription
}

TEST_CASE("a lesson that moves to another subscription stays unlocked, and its former code closes")
{
    world world;
    world.add_course();
    for (const int id : {11, 12}) {
        world.add_lesson(id);
        world.attach_video(id, "MEDIA0" + std::to_string(id));
    }
    const auto anna = world.add_user(101);
    world.run_scenario([&]() -> async::task<void> {
        const auto move = [&](const std::string& lessons) -> async::task<void> {
            world.sql("update catalog.lesson_media set subscription_code = 'SUB' || lesson_id"
                      " where lesson_id in (" +
                      lessons + ")");
            events::lesson_media_changed e;
            e.course_id = course_id;
            co_await world.deliver(e);
        };
        co_await world.record_and_deliver_pass(101, 11);
        co_await world.record_and_deliver_pass(101, 12);
        co_await world.until(
            "open", [&] { return world.count_events("grant_issued") == 2 && world.is_idle(); });
        co_await move("11");
        co_await world.until(
            "moved", [&] { return world.stub.count_buyers("SUB11") == 1 && world.is_idle(); });
        CHECK(world.stub.count_buyers("SBXGROUP") == 1); // the other lesson needs it
        CHECK(world.grant_states_of(anna, 11) == "confirmed");
        co_await move("12");
        co_await world.until(
            "closed", [&] { return world.stub.count_buyers("SBXGROUP") == 0 && world.is_idle(); });
        CHECK(world.grant_states_of(anna, 12) == "confirmed");
    });
    CHECK(world.stub.count_buyers("SUB12") == 1);
    CHECK(world.count_events("grant_revoked") == 0); // the student has lost no access
}

TEST_CASE("a missing subscription or a deleted account is recorded as the reason for having no grant")
{
    world world;
    world.add_course(course_id, "");
    world.add_lesson(11);
    world.add_lesson(12);
    world.attach_video(11, "MEDIA011");
    world.attach_video(12, "MEDIA012", "SUB12");
    world.attach_video(12, "MEDIA013", "", 2);
    const auto anna = world.add_user(101), deleted = world.add_user(102, "");
    world.run_scenario([&]() -> async::task<void> {
        co_await world.record_and_deliver_pass(101, 11);
        co_await world.record_and_deliver_pass(102, 12);
        co_await world.until("reasons", [&] {
            return world.decision_reason(anna, 11) == "no_subscription" &&
                   world.decision_reason(deleted, 12) == "no_code";
        });
        CHECK(world.query_number("select count(*) from access.grants") == 0);
        CHECK(world.stub.count_changes() == 0);

        co_await world.record_and_deliver_pass(101, 12);
        co_await world.wait_for_grant_state(anna, 12, "confirmed");
    });
    CHECK(world.query_value(
              "select string_agg(boom_media, ' ' order by boom_media) from catalog.waiting_students") ==
          "MEDIA011 MEDIA013");
}

TEST_CASE("two instances never make one call twice")
{
    world world;
    add_small_course(world);
    world.settings.call_deadline = 20s; // no call of it is unknown, however busy the machine is
    world.stub.latency = 5ms;
    constexpr int students = 40;
    for (int i = 0; i < students; ++i) {
        world.add_user(101 + i, std::to_string(100000000 + i));
        for (const std::int64_t lesson : {11, 12, 13, 14})
            world.write_pass(101 + i, lesson);
    }
    world.run_scenario(
        [&]() -> async::task<void> {
            for (int i = 0; i < students; ++i)
                for (const std::int64_t lesson : {11, 12, 13, 14}) {
                    auto e = world::pass_event(101 + i, lesson);
                    co_await world.deliver(e, "boomstream-grant.passes", 0);
                    co_await world.deliver(e, "boomstream-grant.passes", 1); // and each message twice
                }
            co_await world.until(
                "all confirmed",
                [&] {
                    return world.query_number(
                               "select count(*) from access.grants where state = 'confirmed'") ==
                           students * 4;
                },
                30s);
            co_await world.until("no work is left", [&] { return world.is_idle(); });
        },
        /*instances=*/2);
    CHECK(world.stub.calls["addbuyer"] == students * 3); // 13 and 14 share
    for (const auto& [location, times] : world.stub.added)
        CHECK(times == 1);
    CHECK(world.stub.calls["listbuyers"] == 0);
    CHECK(world.count_events("grant_issued") == students * 4);
}

TEST_CASE("a task sent for review unlocks the video only in a course that allows it")
{
    world world;
    add_small_course(world);
    const auto anna = world.add_user(101);
    world.write_pass(101, 11);
    world.sql("update learning.lesson_progress set passed = false, in_review_since = now()");
    world.run_scenario([&]() -> async::task<void> {
        const events::lesson_sent_for_review sent{course_id, 101, 11};
        co_await world.deliver(sent, "boomstream-grant.passes");
        co_await world.until("decided", [&] { return world.decision_reason(anna, 11) == "not_passed"; });
        world.sql("update catalog.courses set unlock_on_review = true;"
                  "update learning.lesson_progress set in_review_since = now()");
        co_await world.deliver(sent, "boomstream-grant.passes");
        co_await world.wait_for_grant_state(anna, 11, "confirmed");
        CHECK(world.query_value("select cause || ' ' || priority from access.v_grants") == "on_review fresh");
    });
}

TEST_CASE("after_days unlocks on its day")
{
    world world;
    add_small_course(world);
    world.set_rule("lesson", 11, "after_days", "3");
    const auto anna = world.add_user(101);
    world.run_scenario([&]() -> async::task<void> {
        events::student_enrolled event;
        event.course_id = course_id;
        event.stepik_user_id = 101;
        event.seen_at = base::now();
        co_await world.deliver(event);
        co_await world.until("too early", [&] { return world.decision_reason(anna, 11) == "too_early"; });
        CHECK(
            world.query_number(
                "select count(*) from access.students where recheck_at > now() + interval '20 hours'") == 1);
        world.sql("update learning.enrollments set date_joined = now() - interval '3 days';"
                  "update access.students set recheck_at = now()");
        co_await enqueue_due_students(world.daemons[0]->context);
        co_await world.wait_for_grant_state(anna, 11, "confirmed");
        CHECK(
            world.query_value("select cause || ' ' || priority from access.v_grants") == "after_days fresh");
        CHECK(world.query_number("select count(*) from access.students where recheck_at is null") == 1);
    });
}

TEST_CASE("what is unlocked stays unlocked when the rule changes, and a changed rule only adds")
{
    world world;
    add_small_course(world);
    const auto anna = world.add_user(101);
    world.run_scenario([&]() -> async::task<void> {
        co_await world.record_and_deliver_pass(101, 11);
        co_await world.wait_for_grant_state(anna, 11, "confirmed");
        world.set_rule("course", course_id, "manual");
        world.set_rule("lesson", 12, "on_enrollment");
        events::access_rule_changed event;
        event.course_id = course_id;
        event.scope = events::rule_scope::course;
        event.scope_id = course_id;
        co_await world.deliver(event);
        co_await world.wait_for_grant_state(anna, 12, "confirmed");
        CHECK(world.grant_states_of(anna, 11) == "confirmed");
        CHECK(world.decision_reason(anna, 11) == "stays_open");
        CHECK(world.decision_reason(anna, 13) == "waits_for_author");
        // Unlocked for many students at once.
        CHECK(world.query_value("select priority from access.v_grants where lesson_id = 12") == "backfill");
    });
}

TEST_CASE("one subscription in two courses: each course's grant is confirmed, with one buyer for both")
{
    constexpr std::int64_t other = 4711;
    world world;
    world.add_course();
    world.add_course(other);
    world.add_lesson(11);
    world.add_lesson(21, /*tasks=*/2, other);
    world.attach_video(11, "MEDIA011", "SHARED");
    world.attach_video(21, "MEDIA021", "SHARED", 1, other);
    world.stub.videos = {{"MEDIA011", {}}, {"MEDIA021", {}}};
    const auto anna = world.add_user(101);
    world.run_scenario([&]() -> async::task<void> {
        co_await world.record_and_deliver_pass(101, 11);
        co_await world.wait_for_grant_state(anna, 11, "confirmed");
        events::grant_requested event;
        event.request_id = base::new_uuid();
        event.user_id = anna;
        event.course_id = other;
        event.lesson_id = 21;
        event.actor = "anna";
        event.reason = "by hand";
        co_await world.deliver(event, "boomstream-grant.requests");
        co_await world.wait_for_grant_state(anna, 21, "pending");
        co_await world.wait_until_seen(other);
        co_await world.wait_for_grant_state(anna, 21, "confirmed");
        CHECK(world.query_number("select count(*) from access.buyers where state <> 'gone'") == 1);

        // Closing one of them keeps the buyer for the other, whose key is then used.
        const auto request = co_await world.request_manual_change(anna, 11, /*is_grant=*/false);
        co_await world.until("answer", [&] { return world.request_state(request) == "done"; });
        CHECK(world.grant_states_of(anna, 21) == "confirmed");
        CHECK(world.query_number("select course_id from access.buyers") == other);
        CHECK(world.stub.calls["deletebuyer"] == 0);
    });
    CHECK(world.stub.calls["addbuyer"] == 1);
}

TEST_CASE("fresh passes go before a backlog", "[slow]")
{
    world world;
    world.add_course();
    world.add_lesson(11);
    world.attach_video(11, "MEDIA011", "SUB11");
    world.settings.budget.rate = 10; // the backlog takes ten seconds at least
    world.settings.budget.concurrency = 2;
    constexpr int backlog = 100;
    for (int i = 0; i < backlog; ++i) {
        world.add_user(1000 + i, std::to_string(200000000 + i));
        world.write_pass(1000 + i, 11, /*backfill=*/true);
    }
    const auto anna = world.add_user(101, "111111111");
    world.run_scenario([&]() -> async::task<void> {
        for (int i = 0; i < backlog; ++i) {
            auto e = world::pass_event(1000 + i, 11, /*backfill=*/true);
            co_await world.deliver(e, "boomstream-grant.passes");
        }
        co_await world.until("the backlog drains", [&] { return world.stub.calls["addbuyer"] >= 5; });
        co_await world.record_and_deliver_pass(101, 11);
        co_await world.wait_for_grant_state(anna, 11, "confirmed");
        co_await world.until("every student has a grant",
            [&] { return world.query_number("select count(*) from access.grants") == backlog + 1; });
        // In one statement, since the backlog drains meanwhile.
        CHECK(world.query_number(
                  "select pending_backfill_grants + (select count(*) from access.grants where state = "
                  "'confirmed' and priority = 'backfill') from access.v_provider_health") == backlog);
        co_await world.until("all", [&] { return world.stub.count_buyers("SUB11") == backlog + 1; }, 60s);
    });
    CHECK(world.stub.calls["addbuyer"] == backlog + 1);
    // Checks the order of calls, so the test's timing does not matter.
    CHECK(world.query_number("select count(*) from access.grants"
                             " where priority = 'backfill' and requested_at > (select requested_at "
                             "from access.grants where user_id = '" +
                             base::to_string(anna) + "')") > 0);
}

TEST_CASE("the rate of calls is shared by all instances")
{
    world world;
    world.add_course();
    world.add_lesson(11);
    world.attach_video(11, "MEDIA011", "SUB11");
    world.settings.budget.rate = 20;
    for (int i = 0; i < 30; ++i) {
        world.add_user(1000 + i, std::to_string(200000000 + i));
        world.write_pass(1000 + i, 11);
    }
    world.run_scenario(
        [&]() -> async::task<void> {
            const auto began = std::chrono::steady_clock::now();
            world.sql("insert into access.reconcile_queue (user_id, rank)"
                      " select id, 'single_change' from accounts.users");
            co_await world.until("all", [&] { return world.stub.count_buyers("SUB11") == 30; }, 60s);
            const std::chrono::duration<double> took = std::chrono::steady_clock::now() - began;
            CHECK(took.count() > 1.2); // 30 calls at 20 a second, a few of them at once
        },
        /*instances=*/2);
    CHECK(world.stub.calls["addbuyer"] == 30);
}

TEST_CASE("lost events are found by the sweep")
{
    world world;
    add_small_course(world);
    const auto anna = world.add_user(101);
    world.write_pass(101, 11); // without an event
    world.run_scenario([&]() -> async::task<void> {
        co_await enqueue_stale_students(world.daemons[0]->context);
        co_await world.wait_for_grant_state(anna, 11, "confirmed");
        world.write_pass(101, 12);
        co_await enqueue_stale_students(world.daemons[0]->context); // reconciled a moment ago
        CHECK(world.query_number("select count(*) from access.reconcile_queue") == 0);
        world.sql("update access.students set reconciled_at = now() - interval '2 hours'");
        co_await enqueue_stale_students(world.daemons[0]->context);
        co_await world.wait_for_grant_state(anna, 12, "confirmed");

        world.write_pass(101, 13); // during an outage of the broker that ended a minute ago
        world.sql("update access.students set reconciled_at = now() - interval '2 minutes'");
        co_await enqueue_stale_students(world.daemons[0]->context, base::now() - 1min);
        co_await world.wait_for_grant_state(anna, 13, "confirmed");
    });
}

TEST_CASE("a paused course unlocks nothing and loses nothing")
{
    world world;
    add_small_course(world);
    world.sql("update catalog.courses set state = 'paused'");
    const auto anna = world.add_user(101);
    world.run_scenario([&]() -> async::task<void> {
        co_await world.record_and_deliver_pass(101, 11);
        co_await world.until("paused", [&] { return world.decision_reason(anna, 11) == "course_paused"; });
        CHECK(world.grant_states_of(anna, 11) == "(none)");
        world.sql("update catalog.courses set state = 'connected'");
        events::course_connected event;
        event.course_id = course_id;
        event.source = events::course_source::admin;
        co_await world.deliver(event);
        co_await world.wait_for_grant_state(anna, 11, "confirmed");
    });
}

TEST_CASE("no code or key is stored in plain text in the slice")
{
    world world;
    add_small_course(world);
    const auto anna = world.add_user(101);
    world.stub.next_faults = {failure_mode::refuse_failed, failure_mode::bad_gateway_after};
    world.run_scenario([&]() -> async::task<void> {
        co_await world.record_and_deliver_pass(101, 11);
        co_await world.until("the second call", [&] { return world.stub.calls["addbuyer"] == 2; });
        world.expire_call_claims();
        co_await world.wait_for_grant_state(anna, 11, "confirmed");
        (void)co_await world.request_manual_change(anna, 11, /*is_grant=*/false);
        co_await world.wait_for_grant_state(anna, 11, "revoked");
    });
    for (const auto* table :
        {"grants", "buyers", "outbox", "requests", "lesson_decisions", "provider_health"})
    {
        const auto all = world.dump_table(table);
        CAPTURE(table);
        CHECK(!all.contains(world.stub.code_for_label("123456789")));
        CHECK(!all.contains("stub-key"));
    }
}
