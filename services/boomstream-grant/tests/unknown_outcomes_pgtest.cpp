// Calls of unknown outcome are retried with the same code after their deadline, without a list of buyers.
#include "fixture.hpp"

using namespace coursegate;
using namespace coursegate::boomstream_grant;
using namespace coursegate::boomstream_grant::test;

TEST_CASE("a call of unknown outcome is retried with the same code, and makes one buyer")
{
    for (const auto fault : {failure_mode::bad_gateway_after, failure_mode::empty_after,
             failure_mode::silence_after, failure_mode::truncated_before, failure_mode::silence_before})
    {
        CAPTURE(static_cast<int>(fault));
        world world;
        add_small_course(world);
        const auto anna = world.add_user(101);
        if (fault == failure_mode::silence_after || fault == failure_mode::silence_before)
            world.settings.call_deadline = 1500ms;
        world.stub.next_faults = {fault};
        world.run_scenario([&]() -> async::task<void> {
            co_await world.record_and_deliver_pass(101, 11);
            co_await world.wait_for_unknown_outcome();
            CHECK(world.stub.calls["addbuyer"] == 1);
            world.expire_call_claims();
            co_await world.wait_for_grant_state(anna, 11, "confirmed");
        });
        CHECK(world.stub.calls["listbuyers"] == 0);
        CHECK(world.stub.calls["addbuyer"] == 2);
        CHECK(world.stub.count_buyers("SUB11") == 1);
        CHECK(world.count_events("grant_issued") == 1);
    }
}

TEST_CASE("an addbuyer that Boomstream carries out after our deadline is not retried while it may be running")
{
    world world;
    add_small_course(world);
    world.settings.call_deadline = 1500ms;
    const auto anna = world.add_user(101);
    world.stub.next_faults = {failure_mode::late};
    world.run_scenario([&]() -> async::task<void> {
        co_await world.record_and_deliver_pass(101, 11);
        co_await world.wait_for_unknown_outcome();
        CHECK(world.grant_states_of(anna, 11) == "requested");
        CHECK(world.stub.calls["addbuyer"] == 1);
        world.stub.release.set();
        co_await world.until("the buyer exists", [&] { return world.stub.count_buyers("SUB11") == 1; });
        world.expire_call_claims();
        co_await world.wait_for_grant_state(anna, 11, "confirmed");
    });
    CHECK(world.stub.calls["addbuyer"] == 2);
    CHECK(world.stub.count_buyers("SUB11") == 1);
    CHECK(world.count_events("grant_issued") == 1);
}

TEST_CASE("a revoke behind an addbuyer that lands late leaves no buyer at Boomstream")
{
    world world;
    add_small_course(world);
    world.settings.call_deadline = 1500ms;
    const auto anna = world.add_user(101);
    world.stub.next_faults = {failure_mode::late};
    world.run_scenario([&]() -> async::task<void> {
        co_await world.record_and_deliver_pass(101, 11);
        co_await world.wait_for_grant_state(anna, 11, "requested");
        const auto request = co_await world.request_manual_change(anna, 11, /*is_grant=*/false);
        co_await world.wait_for_unknown_outcome();
        co_await enqueue_stale_students(world.daemons[0]->context);
        co_await world.until("reconciled",
            [&] { return world.query_number("select count(*) from access.reconcile_queue") == 0; });
        CHECK(world.grant_states_of(anna, 11) == "requested");
        CHECK(world.request_state(request) == "pending");
        world.stub.release.set();
        co_await world.until("the buyer exists", [&] { return world.stub.count_buyers("SUB11") == 1; });
        world.expire_call_claims();
        co_await world.until(
            "revoked", [&] { return world.request_state(request) == "done" && world.is_idle(); });
        CHECK(world.grant_states_of(anna, 11) == "revoked");
    });
    CHECK(world.stub.count_buyers("SUB11") == 0);
    CHECK(world.count_events("grant_revoked") == 1);
}

TEST_CASE("a rejection of the repeated call ends the waiting with the reason")
{
    world world;
    add_small_course(world);
    const auto anna = world.add_user(101);
    world.stub.next_faults = {failure_mode::truncated_before, failure_mode::not_found};
    world.hold_retries();
    world.run_scenario([&]() -> async::task<void> {
        co_await world.record_and_deliver_pass(101, 11);
        co_await world.wait_for_unknown_outcome();
        world.expire_call_claims();
        co_await world.wait_for_grant_state(anna, 11, "failed");
        CHECK(world.query_value("select provider_reason from access.v_grants") == "Subscription not found");
        world.release_retries();
        co_await world.wait_for_grant_state(anna, 11, "confirmed");
    });
    CHECK(world.stub.calls["addbuyer"] == 3);
}

TEST_CASE("a call whose outcome has been unknown for long is retried less and less often")
{
    world world;
    add_small_course(world);
    const auto anna = world.add_user(101);
    world.stub.next_faults = {failure_mode::empty_after};
    world.run_scenario([&]() -> async::task<void> {
        co_await world.record_and_deliver_pass(101, 11);
        co_await world.wait_for_unknown_outcome();
        world.sql("update access.buyers set failing_since = now() - interval '22 minutes'");
        world.expire_call_claims();
        co_await world.wait_for_grant_state(anna, 11, "pending");
    });
    CHECK(world.query_number(
              "select round(extract(epoch from due_at - settled_at) / 60) from access.buyers") == 10);
}

TEST_CASE("after a long outage, one early retry resumes the calls of unknown outcome")
{
    world world;
    add_small_course(world);
    const auto anna = world.add_user(101);
    world.run_scenario([&]() -> async::task<void> {
        for (const int lesson : {11, 12}) {
            world.stub.next_faults = {failure_mode::truncated_before};
            co_await world.record_and_deliver_pass(101, lesson);
            co_await world.wait_for_unknown_outcome();
            world.sql("update access.buyers set call_number = 9, failing_since = now() - interval '2 hours'");
            world.expire_call_claims();
            co_await world.wait_for_grant_state(anna, lesson, "pending");
        }
        world.sql("update access.buyers set requested_at = requested_at - interval '1 minute'");
        co_await retry_rejected_calls(world.daemons[0]->context);
        co_await world.wait_for_grant_state(anna, 11, "confirmed");
        co_await world.wait_for_grant_state(anna, 12, "confirmed");
    });
    CHECK(world.stub.calls["addbuyer"] == 4);
}

TEST_CASE("a buyer that may exist is deleted, although its repeated call was rejected")
{
    world world;
    add_small_course(world);
    const auto anna = world.add_user(101);
    world.stub.next_faults = {failure_mode::bad_gateway_after, failure_mode::not_found};
    world.hold_retries();
    world.run_scenario([&]() -> async::task<void> {
        co_await world.record_and_deliver_pass(101, 11);
        co_await world.wait_for_unknown_outcome();
        world.expire_call_claims();
        co_await world.wait_for_grant_state(anna, 11, "failed");
        const auto request = co_await world.request_manual_change(anna, 11, /*is_grant=*/false);
        co_await world.until("revoked", [&] { return world.request_state(request) == "done"; });
        CHECK(world.stub.count_buyers("SUB11") == 0);
    });
}

TEST_CASE("a call interrupted by a crash is retried when its claim expires")
{
    for (const bool had_effect : {true, false}) {
        CAPTURE(had_effect);
        world world;
        add_small_course(world);
        const auto anna = world.add_user(101);
        world.write_pass(101, 11);
        world.stub.latency = 300ms;
        world.run_scenario([&]() -> async::task<void> {
            const auto e = world::pass_event(101, 11);
            co_await world.deliver(e, "boomstream-grant.passes");
            co_await world.wait_for_grant_state(anna, 11, "confirmed");
        });
        // Put the rows back to what they are between the claim and the response, as a process that was killed leaves
        // them.
        world.sql(R"(
    update access.buyers
    set state = 'requested', request_deadline = now() + interval '1 hour', end_date = null;
    update access.grants set state = 'requested', confirmed_at = null, buyer_id = null,
      request_deadline = now() + interval '1 hour';
    delete from access.outbox)");
        if (!had_effect)
            world.stub.buyers.clear();
        world.stub.latency = 0ms;
        const int before = world.stub.calls["addbuyer"];
        world.run_scenario([&]() -> async::task<void> {
            co_await world.deliver(world::pass_event(101, 11), "boomstream-grant.passes");
            co_await world.until("reconciled",
                [&] { return world.query_number("select count(*) from access.reconcile_queue") == 0; });
            // Nobody touches it while it may still be in progress.
            CHECK(world.grant_states_of(anna, 11) == "requested");
            CHECK(world.stub.calls["addbuyer"] == before);
            world.sql("update access.buyers set request_deadline = now() - interval '1 second'");
            co_await world.wait_for_grant_state(anna, 11, "confirmed");
        });
        CHECK(world.stub.calls["addbuyer"] == before + 1);
        CHECK(world.stub.count_buyers("SUB11") == 1);
        CHECK(world.stub.has_buyer("SUB11", "123456789"));
        CHECK(world.count_events("grant_issued") == 1);
    }
}

TEST_CASE("a revoke waits for a grant whose outcome is unknown")
{
    world world;
    add_small_course(world);
    const auto anna = world.add_user(101);
    world.stub.next_faults = {failure_mode::bad_gateway_after};
    world.run_scenario([&]() -> async::task<void> {
        co_await world.record_and_deliver_pass(101, 11);
        co_await world.wait_for_unknown_outcome();
        const auto request = co_await world.request_manual_change(anna, 11, /*is_grant=*/false);
        co_await world.until("reconciled",
            [&] { return world.query_number("select count(*) from access.reconcile_queue") == 0; });
        CHECK(world.grant_states_of(anna, 11) == "requested");
        CHECK(world.request_state(request) == "pending");
        CHECK(world.decision_reason(anna, 11) == "locked_manually"); // our own pages are closed at once
        world.expire_call_claims();
        co_await world.until("revoked", [&] { return world.request_state(request) == "done"; });
        CHECK(world.grant_states_of(anna, 11) == "revoked");
    });
    CHECK(world.stub.count_buyers("SUB11") == 0);
    CHECK(world.stub.calls["deletebuyer"] == 1);
    CHECK(world.count_events("grant_revoked") == 1);
}

TEST_CASE("a revoke whose outcome is unknown is retried when nothing can be in progress any more")
{
    world world;
    add_small_course(world);
    const auto anna = world.add_user(101);
    world.run_scenario([&]() -> async::task<void> {
        co_await world.record_and_deliver_pass(101, 11);
        co_await world.wait_for_grant_state(anna, 11, "confirmed");
        world.stub.next_faults = {failure_mode::bad_gateway_after};
        const auto request = co_await world.request_manual_change(anna, 11, /*is_grant=*/false);
        co_await world.until("deleted there", [&] { return world.stub.calls["deletebuyer"] == 1; });
        co_await world.until("answer read", [&] {
            return world.query_number(
                       "select count(*) from access.buyers where state = 'closing' and request_deadline is "
                       "not null") == 1;
        });
        world.sql("update access.buyers set request_deadline = now()");
        co_await world.until("done", [&] { return world.request_state(request) == "done"; });
    });
    CHECK(world.stub.calls["deletebuyer"] == 2);
    CHECK(world.stub.calls["listbuyers"] == 0);
    CHECK(world.grant_states_of(anna, 11) == "revoked");
}
