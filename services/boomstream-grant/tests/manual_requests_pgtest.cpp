// Manual grants and revokes, and concurrent code rotation.
#include "fixture.hpp"

using namespace coursegate;
using namespace coursegate::boomstream_grant;
using namespace coursegate::boomstream_grant::test;

TEST_CASE("rotation: the new code is granted and confirmed before the old buyer is deleted")
{
    world w;
    add_small_course(w);
    const auto anna = w.add_user(101, "111111111");
    w.run_scenario([&]() -> async::task<void> {
        co_await w.record_and_deliver_pass(101, 11);
        co_await w.record_and_deliver_pass(101, 13);
        co_await w.record_and_deliver_pass(101, 14);
        co_await w.until("open", [&] { return w.count_events("grant_issued") == 3; });
        w.set_code(anna, "222222222");
        events::boom_code_rotated e;
        e.user_id = anna;
        co_await w.deliver(e);
        co_await w.until("rotated", [&] {
            return w.stub.has_buyer("SUB11", "222222222") && !w.stub.has_buyer("SUB11", "111111111") &&
                   w.stub.has_buyer("SBXGROUP", "222222222") && !w.stub.has_buyer("SBXGROUP", "111111111") &&
                   w.is_idle();
        });
        CHECK(w.grant_states_of(anna, 11) == "confirmed");
        CHECK(w.query_number(R"(
    select count(*) from access.grants g join access.buyers b using (buyer_id) where b.state = 'live'
      and b.boom_code_version = 2)") == 3);
    });
    CHECK(w.stub.calls["addbuyer"] == 4);
    CHECK(w.stub.calls["deletebuyer"] == 2);
    CHECK(w.count_events("grant_issued") == 3); // nothing was issued again
    CHECK(w.count_events("grant_revoked") == 0);
}

TEST_CASE("a rotation requested while the old code is in flight happens after that call")
{
    world w;
    add_small_course(w);
    const auto anna = w.add_user(101, "111111111");
    w.stub.latency = 200ms;
    w.run_scenario([&]() -> async::task<void> {
        co_await w.record_and_deliver_pass(101, 11);
        co_await w.until("requested", [&] { return w.stub.calls["addbuyer"] >= 1; });
        w.set_code(anna, "222222222");
        events::boom_code_rotated e;
        e.user_id = anna;
        co_await w.deliver(e);
        co_await w.until("rotated", [&] {
            return w.stub.count_buyers("SUB11") == 1 && w.is_idle() &&
                   w.query_number(
                       "select count(*) from access.buyers where state = 'live' and boom_code_version = 2") ==
                       1;
        });
    });
    CHECK(w.count_events("grant_issued") == 1);
}

TEST_CASE("revoking one of two lessons keeps the buyer they share; revoking both deletes it")
{
    world w;
    add_small_course(w);
    const auto anna = w.add_user(101);
    w.run_scenario([&]() -> async::task<void> {
        co_await w.record_and_deliver_pass(101, 13);
        co_await w.record_and_deliver_pass(101, 14);
        co_await w.until("open", [&] { return w.count_events("grant_issued") == 2; });
        const auto first = co_await w.request_manual_change(anna, 13, false);
        co_await w.wait_for_grant_state(anna, 13, "revoked");
        co_await w.until("answer", [&] { return w.request_state(first) == "done"; });
        CHECK(w.grant_states_of(anna, 14) == "confirmed");
        CHECK(w.stub.calls["deletebuyer"] == 0);
        CHECK(w.decision_reason(anna, 13) == "locked_manually");
        CHECK(w.query_value("select detail from access.v_lesson_decision where lesson_id = 13") ==
              "revoked by anna: refund");
        CHECK(w.query_value("select closed_by || ': ' || close_reason || coalesce(granted_by, '') from"
                            " access.v_lesson_decision where lesson_id = 13") == "anna: refund");
        CHECK(w.query_value(
                  "select revoked_by || ': ' || revoke_reason from access.v_grants where lesson_id = 13") ==
              "anna: refund");

        const auto second = co_await w.request_manual_change(anna, 14, false);
        co_await w.until("answer", [&] { return w.request_state(second) == "done"; });
        CHECK(w.grant_states_of(anna, 14) == "revoked");
        CHECK(w.stub.count_buyers("SBXGROUP") == 0);
        CHECK(w.count_events("grant_revoked") == 2);

        // Sticky: passing again, sweeps and changed rules do not unlock it.
        w.set_rule("course", course_id, "always");
        events::access_rule_changed e;
        e.course_id = course_id;
        e.scope = "course";
        e.scope_id = course_id;
        co_await w.deliver(e);
        co_await w.until(
            "others open", [&] { return w.grant_states_of(anna, 11) == "confirmed" && w.is_idle(); });
        CHECK(w.grant_states_of(anna, 13) == "revoked");
        CHECK(w.decision_reason(anna, 13) == "locked_manually");

        // Only a new manual grant does.
        const auto third = co_await w.request_manual_change(anna, 13, true);
        co_await w.wait_for_grant_state(anna, 13, "confirmed");
        co_await w.until("answer", [&] { return w.request_state(third) == "done"; });
        CHECK(w.query_value("select cause from access.v_grants where lesson_id = 13") == "manual");
        CHECK(w.grant_states_of(anna, 14) == "revoked");
    });
    CHECK(w.stub.count_buyers("SBXGROUP") == 1);
}

TEST_CASE("a revoke is done when Boomstream has confirmed it, and says pending before")
{
    world w;
    add_small_course(w);
    const auto anna = w.add_user(101);
    w.run_scenario([&]() -> async::task<void> {
        co_await w.record_and_deliver_pass(101, 11);
        co_await w.wait_for_grant_state(anna, 11, "confirmed");
        w.stub.next = {failure_mode::refuse_failed};
        const auto request = co_await w.request_manual_change(anna, 11, false);
        co_await w.until(
            "closing", [&] { return w.query_value("select closing from access.grants") == "t"; });
        CHECK(w.count_events("grant_revoked") == 0);
        CHECK(w.request_state(request) == "pending");
        co_await w.until("done", [&] { return w.request_state(request) == "done"; });
        CHECK(w.count_events("grant_revoked") == 1);
    });
    CHECK(w.stub.calls["deletebuyer"] == 2);
}

TEST_CASE("granting again while the buyer is being deleted does not delete the new one")
{
    world w;
    add_small_course(w);
    const auto anna = w.add_user(101);
    w.run_scenario([&]() -> async::task<void> {
        co_await w.record_and_deliver_pass(101, 11);
        co_await w.wait_for_grant_state(anna, 11, "confirmed");
        w.stub.latency = 300ms;
        w.stub.next = {failure_mode::refuse_failed};
        (void)co_await w.request_manual_change(anna, 11, false);
        co_await w.until("asked to delete", [&] { return w.stub.calls["deletebuyer"] == 1; });
        const auto request = co_await w.request_manual_change(anna, 11, true);
        co_await w.until("granted again", [&] { return w.request_state(request) == "done" && w.is_idle(); });
        CHECK(w.grant_states_of(anna, 11) == "confirmed");
    });
    CHECK(w.stub.count_buyers("SUB11") == 1);
    CHECK(w.query_number("select count(*) from access.buyers where state <> 'gone'") == 1);
}

TEST_CASE("a lesson closed before it was passed stays closed")
{
    world w;
    add_small_course(w);
    const auto anna = w.add_user(101);
    w.run_scenario([&]() -> async::task<void> {
        const auto request = co_await w.request_manual_change(anna, 11, false);
        co_await w.until("answer", [&] { return w.request_state(request) == "done"; });
        co_await w.record_and_deliver_pass(101, 11);
        co_await w.until("quiet", [&] { return w.is_idle(); });
        CHECK(w.decision_reason(anna, 11) == "locked_manually");
        CHECK(w.grant_states_of(anna, 11) == "(none)");
    });
    CHECK(w.stub.count_changes() == 0);
}

TEST_CASE("the later of two requests wins, in any arrival order")
{
    world w;
    add_small_course(w);
    const auto anna = w.add_user(101);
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
    w.run_scenario([&]() -> async::task<void> {
        co_await w.deliver_envelope(second, "boomstream-grant.requests");
        co_await w.wait_for_grant_state(anna, 11, "confirmed");
        co_await w.deliver_envelope(first, "boomstream-grant.requests");
        co_await w.deliver_envelope(first, "boomstream-grant.requests");
        co_await w.until("answers", [&] {
            return w.request_state(close.request_id) == "refused" &&
                   w.request_state(open.request_id) == "done";
        });
        co_await w.until("quiet", [&] { return w.is_idle(); });
        CHECK(w.grant_states_of(anna, 11) == "confirmed");
    });
    CHECK(w.query_number("select count(*) from access.requests") == 2);
}

TEST_CASE("requests for an unknown user or course are rejected")
{
    world w;
    add_small_course(w);
    const auto anna = w.add_user(101);
    w.run_scenario([&]() -> async::task<void> {
        const auto unknown = co_await w.request_manual_change(base::new_uuid(), 11, true);
        events::grant_requested e;
        e.request_id = base::new_uuid();
        e.user_id = anna;
        e.course_id = 4711;
        e.lesson_id = 11;
        e.actor = "anna";
        e.reason = "x";
        co_await w.deliver(e, "boomstream-grant.requests");
        co_await w.until("answers", [&] {
            return w.request_state(unknown) == "refused" && w.request_state(e.request_id) == "refused";
        });
    });
    CHECK(w.stub.count_changes() == 0);
}

TEST_CASE("a request with a missing prerequisite has fresh priority for a minute, then backfill")
{
    world w;
    w.add_course();
    w.add_lesson(11);
    const auto anna = w.add_user(101);
    w.run_scenario([&]() -> async::task<void> {
        const auto request = co_await w.request_manual_change(anna, 11, true);
        co_await w.until(
            "looked at", [&] { return w.decision_reason(anna, 11) == "no_video" && w.is_idle(); });
        CHECK(w.request_state(request) == "pending");
        co_await w.daemons[0]->runner.stop(); // no worker takes the dirty mark
        w.sql("update access.requests set at = now() - interval '20 seconds'");
        co_await enqueue_unfinished_students(w.daemons[0]->context);
        CHECK(w.query_value("select priority from access.reconcile_queue") == "fresh");
        w.sql("delete from access.reconcile_queue;"
              " update access.requests set at = now() - interval '2 minutes'");
        co_await enqueue_unfinished_students(w.daemons[0]->context);
        CHECK(w.query_value("select priority from access.reconcile_queue") == "backfill");
    });
}
