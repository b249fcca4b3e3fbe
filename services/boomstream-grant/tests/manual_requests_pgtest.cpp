// Manual grants and revokes, and concurrent code rotation.
#include "fixture.hpp"

using namespace coursegate;
using namespace coursegate::boomstream_grant;
using namespace coursegate::boomstream_grant::test;

TEST_CASE("rotation: the new code is granted and confirmed before the old buyer is deleted")
{
    world world;
    add_small_course(world);
    const auto anna = world.add_user(101, "111111111");
    world.run_scenario([&]() -> async::task<void> {
        co_await world.record_and_deliver_pass(101, 11);
        co_await world.record_and_deliver_pass(101, 13);
        co_await world.record_and_deliver_pass(101, 14);
        co_await world.until("open", [&] { return world.count_events("grant_issued") == 3; });
        world.set_code(anna, "222222222");
        events::boom_code_rotated e;
        e.user_id = anna;
        co_await world.deliver(e);
        co_await world.until("rotated", [&] {
            return world.stub.has_buyer("SUB11", "222222222") &&
                   !world.stub.has_buyer("SUB11", "111111111") &&
                   world.stub.has_buyer("SBXGROUP", "222222222") &&
                   !world.stub.has_buyer("SBXGROUP", "111111111") && world.is_idle();
        });
        CHECK(world.grant_states_of(anna, 11) == "confirmed");
        CHECK(world.query_number(R"(
    select count(*) from access.grants g join access.buyers b using (buyer_id) where b.state = 'live'
      and b.boom_code_version = 2)") == 3);
    });
    CHECK(world.stub.calls["addbuyer"] == 4);
    CHECK(world.stub.calls["deletebuyer"] == 2);
    CHECK(world.count_events("grant_issued") == 3); // nothing was issued again
    CHECK(world.count_events("grant_revoked") == 0);
}

TEST_CASE("a rotation requested while the old code is in flight happens after that call")
{
    world world;
    add_small_course(world);
    const auto anna = world.add_user(101, "111111111");
    world.stub.latency = 200ms;
    world.run_scenario([&]() -> async::task<void> {
        co_await world.record_and_deliver_pass(101, 11);
        co_await world.until("requested", [&] { return world.stub.calls["addbuyer"] >= 1; });
        world.set_code(anna, "222222222");
        events::boom_code_rotated e;
        e.user_id = anna;
        co_await world.deliver(e);
        co_await world.until("rotated", [&] {
            return world.stub.count_buyers("SUB11") == 1 && world.is_idle() &&
                   world.query_number(
                       "select count(*) from access.buyers where state = 'live' and boom_code_version = 2") ==
                       1;
        });
    });
    CHECK(world.count_events("grant_issued") == 1);
}

TEST_CASE("revoking one of two lessons keeps the buyer they share; revoking both deletes it")
{
    world world;
    add_small_course(world);
    const auto anna = world.add_user(101);
    world.run_scenario([&]() -> async::task<void> {
        co_await world.record_and_deliver_pass(101, 13);
        co_await world.record_and_deliver_pass(101, 14);
        co_await world.until("open", [&] { return world.count_events("grant_issued") == 2; });
        const auto first = co_await world.request_manual_change(anna, 13, /*is_grant=*/false);
        co_await world.wait_for_grant_state(anna, 13, "revoked");
        co_await world.until("answer", [&] { return world.request_state(first) == "done"; });
        CHECK(world.grant_states_of(anna, 14) == "confirmed");
        CHECK(world.stub.calls["deletebuyer"] == 0);
        CHECK(world.decision_reason(anna, 13) == "locked_manually");
        CHECK(world.query_value("select detail from access.v_lesson_decision where lesson_id = 13") ==
              "revoked by anna: refund");
        CHECK(world.query_value("select closed_by || ': ' || close_reason || coalesce(granted_by, '') from"
                                " access.v_lesson_decision where lesson_id = 13") == "anna: refund");
        CHECK(world.query_value(
                  "select revoked_by || ': ' || revoke_reason from access.v_grants where lesson_id = 13") ==
              "anna: refund");

        const auto second = co_await world.request_manual_change(anna, 14, /*is_grant=*/false);
        co_await world.until("answer", [&] { return world.request_state(second) == "done"; });
        CHECK(world.grant_states_of(anna, 14) == "revoked");
        CHECK(world.stub.count_buyers("SBXGROUP") == 0);
        CHECK(world.count_events("grant_revoked") == 2);

        // Sticky: passing again, sweeps and changed rules do not unlock it.
        world.set_rule("course", course_id, "always");
        events::access_rule_changed event;
        event.course_id = course_id;
        event.scope = events::rule_scope::course;
        event.scope_id = course_id;
        co_await world.deliver(event);
        co_await world.until(
            "others open", [&] { return world.grant_states_of(anna, 11) == "confirmed" && world.is_idle(); });
        CHECK(world.grant_states_of(anna, 13) == "revoked");
        CHECK(world.decision_reason(anna, 13) == "locked_manually");

        // Only a new manual grant does.
        const auto third = co_await world.request_manual_change(anna, 13, /*is_grant=*/true);
        co_await world.wait_for_grant_state(anna, 13, "confirmed");
        co_await world.until("answer", [&] { return world.request_state(third) == "done"; });
        CHECK(world.query_value("select cause from access.v_grants where lesson_id = 13") == "manual");
        CHECK(world.grant_states_of(anna, 14) == "revoked");
    });
    CHECK(world.stub.count_buyers("SBXGROUP") == 1);
}

TEST_CASE("a revoke is done when Boomstream has confirmed it, and says pending before")
{
    world world;
    add_small_course(world);
    const auto anna = world.add_user(101);
    world.run_scenario([&]() -> async::task<void> {
        co_await world.record_and_deliver_pass(101, 11);
        co_await world.wait_for_grant_state(anna, 11, "confirmed");
        world.stub.next_faults = {failure_mode::refuse_failed};
        const auto request = co_await world.request_manual_change(anna, 11, /*is_grant=*/false);
        co_await world.until(
            "closing", [&] { return world.query_value("select closing from access.grants") == "t"; });
        CHECK(world.count_events("grant_revoked") == 0);
        CHECK(world.request_state(request) == "pending");
        co_await world.until("done", [&] { return world.request_state(request) == "done"; });
        CHECK(world.count_events("grant_revoked") == 1);
    });
    CHECK(world.stub.calls["deletebuyer"] == 2);
}

TEST_CASE("granting again while the buyer is being deleted does not delete the new one")
{
    world world;
    add_small_course(world);
    const auto anna = world.add_user(101);
    world.run_scenario([&]() -> async::task<void> {
        co_await world.record_and_deliver_pass(101, 11);
        co_await world.wait_for_grant_state(anna, 11, "confirmed");
        world.stub.latency = 300ms;
        world.stub.next_faults = {failure_mode::refuse_failed};
        (void)co_await world.request_manual_change(anna, 11, /*is_grant=*/false);
        co_await world.until("asked to delete", [&] { return world.stub.calls["deletebuyer"] == 1; });
        const auto request = co_await world.request_manual_change(anna, 11, /*is_grant=*/true);
        co_await world.until(
            "granted again", [&] { return world.request_state(request) == "done" && world.is_idle(); });
        CHECK(world.grant_states_of(anna, 11) == "confirmed");
    });
    CHECK(world.stub.count_buyers("SUB11") == 1);
    CHECK(world.query_number("select count(*) from access.buyers where state <> 'gone'") == 1);
}

TEST_CASE("a lesson closed before it was passed stays closed")
{
    world world;
    add_small_course(world);
    const auto anna = world.add_user(101);
    world.run_scenario([&]() -> async::task<void> {
        const auto request = co_await world.request_manual_change(anna, 11, /*is_grant=*/false);
        co_await world.until("answer", [&] { return world.request_state(request) == "done"; });
        co_await world.record_and_deliver_pass(101, 11);
        co_await world.until("no work is left", [&] { return world.is_idle(); });
        CHECK(world.decision_reason(anna, 11) == "locked_manually");
        CHECK(world.grant_states_of(anna, 11) == "(none)");
    });
    CHECK(world.stub.count_changes() == 0);
}

TEST_CASE("the later of two requests wins, in any arrival order")
{
    world world;
    add_small_course(world);
    const auto anna = world.add_user(101);
    events::grant_revoke_requested close;
    close.request_id = base::new_uuid();
    close.user_id = anna;
    close.course_id = course_id;
    close.lesson_id = 11;
    close.actor = "anna";
    close.reason = "first";
    auto first = events::wrap("test", close);
    first.time = base::now() - 10s;
    events::grant_requested open;
    open.request_id = base::new_uuid();
    open.user_id = anna;
    open.course_id = course_id;
    open.lesson_id = 11;
    open.actor = "anna";
    open.reason = "second";
    auto second = events::wrap("test", open);
    second.time = base::now() - 5s;
    world.run_scenario([&]() -> async::task<void> {
        co_await world.deliver_envelope(second, "boomstream-grant.requests");
        co_await world.wait_for_grant_state(anna, 11, "confirmed");
        co_await world.deliver_envelope(first, "boomstream-grant.requests");
        co_await world.deliver_envelope(first, "boomstream-grant.requests");
        co_await world.until("answers", [&] {
            return world.request_state(close.request_id) == "refused" &&
                   world.request_state(open.request_id) == "done";
        });
        co_await world.until("no work is left", [&] { return world.is_idle(); });
        CHECK(world.grant_states_of(anna, 11) == "confirmed");
    });
    CHECK(world.query_number("select count(*) from access.requests") == 2);
}

TEST_CASE("requests for an unknown user or course are rejected")
{
    world world;
    add_small_course(world);
    const auto anna = world.add_user(101);
    world.run_scenario([&]() -> async::task<void> {
        const auto unknown = co_await world.request_manual_change(base::new_uuid(), 11, true);
        events::grant_requested event;
        event.request_id = base::new_uuid();
        event.user_id = anna;
        event.course_id = 4711;
        event.lesson_id = 11;
        event.actor = "anna";
        event.reason = "x";
        co_await world.deliver(event, "boomstream-grant.requests");
        co_await world.until("answers", [&] {
            return world.request_state(unknown) == "refused" &&
                   world.request_state(event.request_id) == "refused";
        });
    });
    CHECK(world.stub.count_changes() == 0);
}

TEST_CASE("a request with a missing prerequisite has fresh priority for a minute, then backfill")
{
    world world;
    world.add_course();
    world.add_lesson(11);
    const auto anna = world.add_user(101);
    world.run_scenario([&]() -> async::task<void> {
        const auto request = co_await world.request_manual_change(anna, 11, /*is_grant=*/true);
        co_await world.until(
            "reconciled", [&] { return world.decision_reason(anna, 11) == "no_video" && world.is_idle(); });
        CHECK(world.request_state(request) == "pending");
        co_await world.daemons[0]->runner.stop(); // no worker takes the dirty mark
        world.sql("update access.requests set at = now() - interval '20 seconds'");
        co_await enqueue_unfinished_students(world.daemons[0]->context);
        CHECK(world.query_value("select priority from access.reconcile_queue") == "fresh");
        world.sql("delete from access.reconcile_queue;"
                  " update access.requests set at = now() - interval '2 minutes'");
        co_await enqueue_unfinished_students(world.daemons[0]->context);
        CHECK(world.query_value("select priority from access.reconcile_queue") == "backfill");
    });
}
