// The grant lifecycle: the daemon's own handlers and workers, PostgreSQL, and a Boomstream over HTTP.
#include "fixture.hpp"

#include "coursegate/events/lesson_sent_for_review.hpp"

using namespace coursegate;
using namespace coursegate::boomstream_grant;
using namespace coursegate::boomstream_grant::test;

TEST_CASE("a pass becomes one confirmed grant, with its timestamps and one event")
{
    world w;
    add_small_course(w);
    const auto anna = w.add_user(101);
    w.run_scenario([&]() -> async::task<void> {
        co_await w.record_and_deliver_pass(101, 11);
        co_await w.wait_for_grant_state(anna, 11, "confirmed");
        const auto e = world::pass_event(101, 11);
        co_await w.deliver(e, "boomstream-grant.passes"); // redelivered
        co_await w.until("quiet", [&] { return w.is_idle(); });
    });
    CHECK(w.stub.calls["addbuyer"] == 1);
    CHECK(w.stub.has_buyer("SUB11", "123456789"));
    CHECK(w.stub.buyers["SUB11"]["123456789"].end == "2100-12-12 23:59:59");
    CHECK(w.count_events("grant_issued") == 1);
    CHECK(w.query_number(R"(
    select count(*) from access.v_grants where priority = 'fresh' and cause = 'on_pass' and attempts = 1
      and seen_at <= queued_at and queued_at <= requested_at and requested_at <= confirmed_at
      and buyer_ref is not null
      and request_deadline is null and end_date = '2100-12-12 20:59:59+00')") == 1);
    CHECK(w.decision_reason(anna, 11) == "passed");
    CHECK(w.decision_reason(anna, 12) == "not_passed");
    CHECK(w.query_value("select open from access.v_lesson_decision where lesson_id = 11") == "t");
    CHECK(w.query_value("select body from access.outbox").find(w.stub.code_for_label("123456789")) ==
          std::string::npos);
}

TEST_CASE("lessons that share a subscription share one buyer and one call")
{
    world w;
    add_small_course(w);
    const auto anna = w.add_user(101);
    w.run_scenario([&]() -> async::task<void> {
        co_await w.record_and_deliver_pass(101, 13);
        co_await w.wait_for_grant_state(anna, 13, "confirmed");
        co_await w.record_and_deliver_pass(101, 14);
        co_await w.wait_for_grant_state(anna, 14, "confirmed");
    });
    CHECK(w.stub.calls["addbuyer"] == 1);
    CHECK(w.count_events("grant_issued") == 2);
    CHECK(w.query_number("select count(distinct buyer_ref) from access.v_grants") == 1);
    CHECK(w.query_value("select requested_at from access.v_grants where lesson_id = 14") ==
          "(none)"); // no call of its own
}

TEST_CASE("parts in two subscriptions are two grants")
{
    world w;
    w.add_course();
    w.add_lesson(11);
    w.attach_video(11, "PARTONE1", "SUBA");
    w.attach_video(11, "PARTTWO2", "SUBB", 2);
    w.attach_video(11, "PARTTHR3", "SUBA", 3);
    const auto anna = w.add_user(101);
    w.run_scenario([&]() -> async::task<void> {
        co_await w.record_and_deliver_pass(101, 11);
        co_await w.wait_for_grant_state(anna, 11, "confirmed,confirmed");
    });
    CHECK(w.stub.calls["addbuyer"] == 2);
}

TEST_CASE("a student without an account is granted as soon as there is one")
{
    world w;
    add_small_course(w);
    w.run_scenario([&]() -> async::task<void> {
        co_await w.record_and_deliver_pass(101, 11);
        CHECK(w.query_number("select count(*) from access.reconcile_queue") == 0); // no account yet
        const auto anna = w.add_user(101);
        w.sql("update accounts.users set created_at = now()");
        events::account_linked e;
        e.user_id = anna;
        co_await w.deliver(e);
        co_await w.wait_for_grant_state(anna, 11, "confirmed");
        CHECK(w.query_value("select cause || priority from access.v_grants") ==
              "backfillbackfill"); // the pass is older than the account
    });
}

TEST_CASE("an account that is linked later is granted what was passed before")
{
    world w;
    add_small_course(w);
    const auto anna = w.add_user(0);
    w.run_scenario([&]() -> async::task<void> {
        events::account_linked e;
        e.user_id = anna;
        co_await w.deliver(e);
        co_await w.until("looked at",
            [&] { return w.query_number("select count(*) from access.students") == 1 && w.is_idle(); });
        co_await w.record_and_deliver_pass(101, 11);
        w.sql("update accounts.users set stepik_user_id = 101");
        e.stepik_user_id = 101;
        co_await w.deliver(e);
        co_await w.wait_for_grant_state(anna, 11, "confirmed");
        CHECK(w.query_value("select priority from access.v_grants") == "backfill");
        co_await w.record_and_deliver_pass(101, 12);
        co_await w.wait_for_grant_state(anna, 12, "confirmed");
        CHECK(w.query_value("select priority from access.v_grants where lesson_id = 12") == "fresh");
    });
}

TEST_CASE("a lesson without a video has a reason and no grant until a video is attached")
{
    world w;
    w.add_course();
    w.add_lesson(11);
    const auto anna = w.add_user(101);
    w.run_scenario([&]() -> async::task<void> {
        co_await w.record_and_deliver_pass(101, 11);
        co_await w.until("no video", [&] { return w.decision_reason(anna, 11) == "no_video"; });
        CHECK(w.grant_states_of(anna, 11) == "(none)");
        w.sql("insert into catalog.lesson_media (course_id, lesson_id, part, boom_media) values (247644, 11, "
              "1, 'MEDIA011')");
        events::lesson_media_changed e;
        e.course_id = course_id;
        e.lesson_ids = {11};
        co_await w.deliver(e);
        co_await w.wait_for_grant_state(anna, 11, "confirmed");
        CHECK(w.query_value("select priority from access.v_grants") ==
              "backfill"); // passed before the video was there
    });
    CHECK(w.stub.count_buyers("SBXGROUP") == 1); // the course's default subscription
}

TEST_CASE("a lesson that moves to another subscription stays unlocked, and its former code closes")
{
    world w;
    w.add_course();
    for (const int id : {11, 12}) {
        w.add_lesson(id);
        w.attach_video(id, "MEDIA0" + std::to_string(id));
    }
    const auto anna = w.add_user(101);
    w.run_scenario([&]() -> async::task<void> {
        const auto move = [&](const std::string& lessons) -> async::task<void> {
            w.sql("update catalog.lesson_media set subscription_code = 'SUB' || lesson_id"
                  " where lesson_id in (" +
                  lessons + ")");
            events::lesson_media_changed e;
            e.course_id = course_id;
            co_await w.deliver(e);
        };
        co_await w.record_and_deliver_pass(101, 11);
        co_await w.record_and_deliver_pass(101, 12);
        co_await w.until("open", [&] { return w.count_events("grant_issued") == 2 && w.is_idle(); });
        co_await move("11");
        co_await w.until("moved", [&] { return w.stub.count_buyers("SUB11") == 1 && w.is_idle(); });
        CHECK(w.stub.count_buyers("SBXGROUP") == 1); // the other lesson needs it
        CHECK(w.grant_states_of(anna, 11) == "confirmed");
        co_await move("12");
        co_await w.until("closed", [&] { return w.stub.count_buyers("SBXGROUP") == 0 && w.is_idle(); });
        CHECK(w.grant_states_of(anna, 12) == "confirmed");
    });
    CHECK(w.stub.count_buyers("SUB12") == 1);
    CHECK(w.count_events("grant_revoked") == 0); // the student has lost no access
}

TEST_CASE("no subscription and a deleted account are reasons too")
{
    world w;
    w.add_course(course_id, "");
    w.add_lesson(11);
    w.add_lesson(12);
    w.attach_video(11, "MEDIA011");
    w.attach_video(12, "MEDIA012", "SUB12");
    w.attach_video(12, "MEDIA013", "", 2);
    const auto anna = w.add_user(101), deleted = w.add_user(102, "");
    w.run_scenario([&]() -> async::task<void> {
        co_await w.record_and_deliver_pass(101, 11);
        co_await w.record_and_deliver_pass(102, 12);
        co_await w.until("reasons", [&] {
            return w.decision_reason(anna, 11) == "no_subscription" &&
                   w.decision_reason(deleted, 12) == "no_code";
        });
        CHECK(w.query_number("select count(*) from access.grants") == 0);
        CHECK(w.stub.count_changes() == 0);

        co_await w.record_and_deliver_pass(101, 12);
        co_await w.wait_for_grant_state(anna, 12, "confirmed");
    });
    CHECK(w.query_value(
              "select string_agg(boom_media, ' ' order by boom_media) from catalog.waiting_students") ==
          "MEDIA011 MEDIA013");
}

TEST_CASE("two instances never make one call twice")
{
    world w;
    add_small_course(w);
    w.settings.call_deadline = 20s; // no call of it is unknown, however busy the machine is
    w.stub.latency = 5ms;
    constexpr int students = 40;
    for (int i = 0; i < students; ++i) {
        w.add_user(101 + i, std::to_string(100000000 + i));
        for (const std::int64_t lesson : {11, 12, 13, 14})
            w.write_pass(101 + i, lesson);
    }
    w.run_scenario(
        [&]() -> async::task<void> {
            for (int i = 0; i < students; ++i)
                for (const std::int64_t lesson : {11, 12, 13, 14}) {
                    auto e = world::pass_event(101 + i, lesson);
                    co_await w.deliver(e, "boomstream-grant.passes", 0);
                    co_await w.deliver(e, "boomstream-grant.passes", 1); // and each message twice
                }
            co_await w.until(
                "all confirmed",
                [&] {
                    return w.query_number("select count(*) from access.grants where state = 'confirmed'") ==
                           students * 4;
                },
                30s);
            co_await w.until("quiet", [&] { return w.is_idle(); });
        },
        2);
    CHECK(w.stub.calls["addbuyer"] == students * 3); // 13 and 14 share
    for (const auto& [location, times] : w.stub.added)
        CHECK(times == 1);
    CHECK(w.stub.calls["listbuyers"] == 0);
    CHECK(w.count_events("grant_issued") == students * 4);
}

TEST_CASE("a task sent for review unlocks the video only in a course that allows it")
{
    world w;
    add_small_course(w);
    const auto anna = w.add_user(101);
    w.write_pass(101, 11);
    w.sql("update learning.lesson_progress set passed = false, in_review_since = now()");
    w.run_scenario([&]() -> async::task<void> {
        const events::lesson_sent_for_review sent{course_id, 101, 11};
        co_await w.deliver(sent, "boomstream-grant.passes");
        co_await w.until("decided", [&] { return w.decision_reason(anna, 11) == "not_passed"; });
        w.sql("update catalog.courses set unlock_on_review = true;"
              "update learning.lesson_progress set in_review_since = now()");
        co_await w.deliver(sent, "boomstream-grant.passes");
        co_await w.wait_for_grant_state(anna, 11, "confirmed");
        CHECK(w.query_value("select cause || ' ' || priority from access.v_grants") == "on_review fresh");
    });
}

TEST_CASE("after_days unlocks on its day")
{
    world w;
    add_small_course(w);
    w.set_rule("lesson", 11, "after_days", "3");
    const auto anna = w.add_user(101);
    w.run_scenario([&]() -> async::task<void> {
        events::student_enrolled e;
        e.course_id = course_id;
        e.stepik_user_id = 101;
        e.seen_at = base::now();
        co_await w.deliver(e);
        co_await w.until("too early", [&] { return w.decision_reason(anna, 11) == "too_early"; });
        CHECK(
            w.query_number(
                "select count(*) from access.students where recheck_at > now() + interval '20 hours'") == 1);
        w.sql("update learning.enrollments set date_joined = now() - interval '3 days';"
              "update access.students set recheck_at = now()");
        co_await enqueue_due_students(w.daemons[0]->context);
        co_await w.wait_for_grant_state(anna, 11, "confirmed");
        CHECK(w.query_value("select cause || priority from access.v_grants") == "after_daysfresh");
        CHECK(w.query_number("select count(*) from access.students where recheck_at is null") == 1);
    });
}

TEST_CASE("what is unlocked stays unlocked when the rule changes, and a changed rule only adds")
{
    world w;
    add_small_course(w);
    const auto anna = w.add_user(101);
    w.run_scenario([&]() -> async::task<void> {
        co_await w.record_and_deliver_pass(101, 11);
        co_await w.wait_for_grant_state(anna, 11, "confirmed");
        w.set_rule("course", course_id, "manual");
        w.set_rule("lesson", 12, "on_enrollment");
        events::access_rule_changed e;
        e.course_id = course_id;
        e.scope = "course";
        e.scope_id = course_id;
        co_await w.deliver(e);
        co_await w.wait_for_grant_state(anna, 12, "confirmed");
        CHECK(w.grant_states_of(anna, 11) == "confirmed");
        CHECK(w.decision_reason(anna, 11) == "stays_open");
        CHECK(w.decision_reason(anna, 13) == "waits_for_author");
        CHECK(w.query_value("select priority from access.v_grants where lesson_id = 12") ==
              "backfill"); // unlocked for many students at once
    });
}

TEST_CASE("one subscription in two courses: each course's grant is confirmed, with one buyer for both")
{
    constexpr std::int64_t other = 4711;
    world w;
    w.add_course();
    w.add_course(other);
    w.add_lesson(11);
    w.add_lesson(21, 2, other);
    w.attach_video(11, "MEDIA011", "SHARED");
    w.attach_video(21, "MEDIA021", "SHARED", 1, other);
    w.stub.videos = {{"MEDIA011", {}}, {"MEDIA021", {}}};
    const auto anna = w.add_user(101);
    w.run_scenario([&]() -> async::task<void> {
        co_await w.record_and_deliver_pass(101, 11);
        co_await w.wait_for_grant_state(anna, 11, "confirmed");
        events::grant_requested e;
        e.request_id = base::new_uuid();
        e.user_id = anna;
        e.course_id = other;
        e.lesson_id = 21;
        e.actor = "anna";
        e.reason = "by hand";
        co_await w.deliver(e, "boomstream-grant.requests");
        co_await w.wait_for_grant_state(anna, 21, "pending");
        co_await w.wait_until_seen(other);
        co_await w.wait_for_grant_state(anna, 21, "confirmed");
        CHECK(w.query_number("select count(*) from access.buyers where state <> 'gone'") == 1);

        // Closing one of them keeps the buyer for the other, whose key is then used.
        const auto request = co_await w.request_manual_change(anna, 11, false);
        co_await w.until("answer", [&] { return w.request_state(request) == "done"; });
        CHECK(w.grant_states_of(anna, 21) == "confirmed");
        CHECK(w.query_number("select course_id from access.buyers") == other);
        CHECK(w.stub.calls["deletebuyer"] == 0);
    });
    CHECK(w.stub.calls["addbuyer"] == 1);
}

TEST_CASE("fresh passes go before a backlog", "[slow]")
{
    world w;
    w.add_course();
    w.add_lesson(11);
    w.attach_video(11, "MEDIA011", "SUB11");
    w.settings.budget.rate = 10; // the backlog takes ten seconds at least
    w.settings.budget.concurrency = 2;
    constexpr int backlog = 100;
    for (int i = 0; i < backlog; ++i) {
        w.add_user(1000 + i, std::to_string(200000000 + i));
        w.write_pass(1000 + i, 11, true);
    }
    const auto anna = w.add_user(101, "111111111");
    w.run_scenario([&]() -> async::task<void> {
        for (int i = 0; i < backlog; ++i) {
            auto e = world::pass_event(1000 + i, 11, true);
            co_await w.deliver(e, "boomstream-grant.passes");
        }
        co_await w.until("the backlog drains", [&] { return w.stub.calls["addbuyer"] >= 5; });
        co_await w.record_and_deliver_pass(101, 11);
        co_await w.wait_for_grant_state(anna, 11, "confirmed");
        co_await w.until("all are named and looked at",
            [&] { return w.query_number("select count(*) from access.grants") == backlog + 1; });
        // In one statement, since the backlog drains meanwhile.
        CHECK(w.query_number(
                  "select pending_backfill_grants + (select count(*) from access.grants where state = "
                  "'confirmed' and priority = 'backfill') from access.v_provider_health") == backlog);
        co_await w.until("all", [&] { return w.stub.count_buyers("SUB11") == backlog + 1; }, 60s);
    });
    CHECK(w.stub.calls["addbuyer"] == backlog + 1);
    // Checks the order of calls, so the test's timing does not matter.
    CHECK(w.query_number("select count(*) from access.grants"
                         " where priority = 'backfill' and requested_at > (select requested_at "
                         "from access.grants where user_id = '" +
                         base::to_string(anna) + "')") > 0);
}

TEST_CASE("the rate of calls is shared by all instances")
{
    world w;
    w.add_course();
    w.add_lesson(11);
    w.attach_video(11, "MEDIA011", "SUB11");
    w.settings.budget.rate = 20;
    for (int i = 0; i < 30; ++i) {
        w.add_user(1000 + i, std::to_string(200000000 + i));
        w.write_pass(1000 + i, 11);
    }
    w.run_scenario(
        [&]() -> async::task<void> {
            const auto began = std::chrono::steady_clock::now();
            w.sql("insert into access.reconcile_queue (user_id, rank)"
                  " select id, 'single_change' from accounts.users");
            co_await w.until("all", [&] { return w.stub.count_buyers("SUB11") == 30; }, 60s);
            const std::chrono::duration<double> took = std::chrono::steady_clock::now() - began;
            CHECK(took.count() > 1.2); // 30 calls at 20 a second, a few of them at once
        },
        2);
    CHECK(w.stub.calls["addbuyer"] == 30);
}

TEST_CASE("lost events are found by the sweep")
{
    world w;
    add_small_course(w);
    const auto anna = w.add_user(101);
    w.write_pass(101, 11); // without an event
    w.run_scenario([&]() -> async::task<void> {
        co_await enqueue_stale_students(w.daemons[0]->context);
        co_await w.wait_for_grant_state(anna, 11, "confirmed");
        w.write_pass(101, 12);
        co_await enqueue_stale_students(w.daemons[0]->context); // reconciled a moment ago
        CHECK(w.query_number("select count(*) from access.reconcile_queue") == 0);
        w.sql("update access.students set reconciled_at = now() - interval '2 hours'");
        co_await enqueue_stale_students(w.daemons[0]->context);
        co_await w.wait_for_grant_state(anna, 12, "confirmed");

        w.write_pass(101, 13); // during an outage of the broker that ended a minute ago
        w.sql("update access.students set reconciled_at = now() - interval '2 minutes'");
        co_await enqueue_stale_students(w.daemons[0]->context, base::now() - 1min);
        co_await w.wait_for_grant_state(anna, 13, "confirmed");
    });
}

TEST_CASE("a paused course unlocks nothing and loses nothing")
{
    world w;
    add_small_course(w);
    w.sql("update catalog.courses set state = 'paused'");
    const auto anna = w.add_user(101);
    w.run_scenario([&]() -> async::task<void> {
        co_await w.record_and_deliver_pass(101, 11);
        co_await w.until("paused", [&] { return w.decision_reason(anna, 11) == "course_paused"; });
        CHECK(w.grant_states_of(anna, 11) == "(none)");
        w.sql("update catalog.courses set state = 'connected'");
        events::course_connected e;
        e.course_id = course_id;
        e.source = "admin";
        co_await w.deliver(e);
        co_await w.wait_for_grant_state(anna, 11, "confirmed");
    });
}

TEST_CASE("no code or key is stored in plain text in the slice")
{
    world w;
    add_small_course(w);
    const auto anna = w.add_user(101);
    w.stub.next = {failure_mode::refuse_failed, failure_mode::bad_gateway_after};
    w.run_scenario([&]() -> async::task<void> {
        co_await w.record_and_deliver_pass(101, 11);
        co_await w.until("the second call", [&] { return w.stub.calls["addbuyer"] == 2; });
        w.expire_call_claims();
        co_await w.wait_for_grant_state(anna, 11, "confirmed");
        (void)co_await w.request_manual_change(anna, 11, false);
        co_await w.wait_for_grant_state(anna, 11, "revoked");
    });
    for (const auto* table :
        {"grants", "buyers", "outbox", "requests", "lesson_decisions", "provider_health"})
    {
        const auto all = w.dump_table(table);
        CAPTURE(table);
        CHECK(all.find(w.stub.code_for_label("123456789")) == std::string::npos);
        CHECK(all.find("stub-key") == std::string::npos);
    }
}
