// Calls of unknown outcome are retried with the same code after their deadline, without a list of buyers.
#include "fixture.hpp"

using namespace coursegate;
using namespace coursegate::boomstream_grant;
using namespace coursegate::boomstream_grant::test;

TEST_CASE("a call of unknown outcome is retried with the same code, and makes one buyer")
{
    for (const auto how : {failure_mode::bad_gateway_after, failure_mode::empty_after,
             failure_mode::silence_after, failure_mode::cut_before, failure_mode::silence_before})
    {
        CAPTURE(static_cast<int>(how));
        world w;
        add_small_course(w);
        const auto anna = w.add_user(101);
        if (how == failure_mode::silence_after || how == failure_mode::silence_before)
            w.settings.call_deadline = 1500ms;
        w.stub.next = {how};
        w.run_scenario([&]() -> async::task<void> {
            co_await w.record_and_deliver_pass(101, 11);
            co_await w.wait_for_unknown_outcome();
            CHECK(w.stub.calls["addbuyer"] == 1);
            w.expire_call_claims();
            co_await w.wait_for_grant_state(anna, 11, "confirmed");
        });
        CHECK(w.stub.calls["listbuyers"] == 0);
        CHECK(w.stub.calls["addbuyer"] == 2);
        CHECK(w.stub.count_buyers("SUB11") == 1);
        CHECK(w.count_events("grant_issued") == 1);
    }
}

TEST_CASE("an addbuyer that Boomstream carries out after our deadline is not retried while it may be running")
{
    world w;
    add_small_course(w);
    w.settings.call_deadline = 1500ms;
    const auto anna = w.add_user(101);
    w.stub.next = {failure_mode::late};
    w.run_scenario([&]() -> async::task<void> {
        co_await w.record_and_deliver_pass(101, 11);
        co_await w.wait_for_unknown_outcome();
        CHECK(w.grant_states_of(anna, 11) == "requested");
        CHECK(w.stub.calls["addbuyer"] == 1);
        w.stub.release.set();
        co_await w.until("there", [&] { return w.stub.count_buyers("SUB11") == 1; });
        w.expire_call_claims();
        co_await w.wait_for_grant_state(anna, 11, "confirmed");
    });
    CHECK(w.stub.calls["addbuyer"] == 2);
    CHECK(w.stub.count_buyers("SUB11") == 1);
    CHECK(w.count_events("grant_issued") == 1);
}

TEST_CASE("a revoke behind an addbuyer that lands late leaves no buyer at Boomstream")
{
    world w;
    add_small_course(w);
    w.settings.call_deadline = 1500ms;
    const auto anna = w.add_user(101);
    w.stub.next = {failure_mode::late};
    w.run_scenario([&]() -> async::task<void> {
        co_await w.record_and_deliver_pass(101, 11);
        co_await w.wait_for_grant_state(anna, 11, "requested");
        const auto request = co_await w.request_manual_change(anna, 11, false);
        co_await w.wait_for_unknown_outcome();
        co_await enqueue_stale_students(w.daemons[0]->context);
        co_await w.until(
            "looked at", [&] { return w.query_number("select count(*) from access.reconcile_queue") == 0; });
        CHECK(w.grant_states_of(anna, 11) == "requested");
        CHECK(w.request_state(request) == "pending");
        w.stub.release.set();
        co_await w.until("there", [&] { return w.stub.count_buyers("SUB11") == 1; });
        w.expire_call_claims();
        co_await w.until("revoked", [&] { return w.request_state(request) == "done" && w.is_idle(); });
        CHECK(w.grant_states_of(anna, 11) == "revoked");
    });
    CHECK(w.stub.count_buyers("SUB11") == 0);
    CHECK(w.count_events("grant_revoked") == 1);
}

TEST_CASE("a rejection of the repeated call ends the waiting with the reason")
{
    world w;
    add_small_course(w);
    const auto anna = w.add_user(101);
    w.stub.next = {failure_mode::cut_before, failure_mode::not_found};
    w.hold_retries();
    w.run_scenario([&]() -> async::task<void> {
        co_await w.record_and_deliver_pass(101, 11);
        co_await w.wait_for_unknown_outcome();
        w.expire_call_claims();
        co_await w.wait_for_grant_state(anna, 11, "failed");
        CHECK(w.query_value("select provider_reason from access.v_grants") == "Subscription not found");
        w.release_retries();
        co_await w.wait_for_grant_state(anna, 11, "confirmed");
    });
    CHECK(w.stub.calls["addbuyer"] == 3);
}

TEST_CASE("a call whose outcome has been unknown for long is retried less and less often")
{
    world w;
    add_small_course(w);
    const auto anna = w.add_user(101);
    w.stub.next = {failure_mode::empty_after};
    w.run_scenario([&]() -> async::task<void> {
        co_await w.record_and_deliver_pass(101, 11);
        co_await w.wait_for_unknown_outcome();
        w.sql("update access.buyers set failing_since = now() - interval '22 minutes'");
        w.expire_call_claims();
        co_await w.wait_for_grant_state(anna, 11, "pending");
    });
    CHECK(w.query_number("select round(extract(epoch from due_at - settled_at) / 60) from access.buyers") ==
          10);
}

TEST_CASE("after a long outage, one early retry resumes the calls of unknown outcome")
{
    world w;
    add_small_course(w);
    const auto anna = w.add_user(101);
    w.run_scenario([&]() -> async::task<void> {
        for (const int lesson : {11, 12}) {
            w.stub.next = {failure_mode::cut_before};
            co_await w.record_and_deliver_pass(101, lesson);
            co_await w.wait_for_unknown_outcome();
            w.sql("update access.buyers set call_number = 9, failing_since = now() - interval '2 hours'");
            w.expire_call_claims();
            co_await w.wait_for_grant_state(anna, lesson, "pending");
        }
        w.sql("update access.buyers set requested_at = requested_at - interval '1 minute'");
        co_await retry_rejected_calls(w.daemons[0]->context);
        co_await w.wait_for_grant_state(anna, 11, "confirmed");
        co_await w.wait_for_grant_state(anna, 12, "confirmed");
    });
    CHECK(w.stub.calls["addbuyer"] == 4);
}

TEST_CASE("a buyer that may exist is deleted, although its repeated call was rejected")
{
    world w;
    add_small_course(w);
    const auto anna = w.add_user(101);
    w.stub.next = {failure_mode::bad_gateway_after, failure_mode::not_found};
    w.hold_retries();
    w.run_scenario([&]() -> async::task<void> {
        co_await w.record_and_deliver_pass(101, 11);
        co_await w.wait_for_unknown_outcome();
        w.expire_call_claims();
        co_await w.wait_for_grant_state(anna, 11, "failed");
        const auto request = co_await w.request_manual_change(anna, 11, false);
        co_await w.until("revoked", [&] { return w.request_state(request) == "done"; });
        CHECK(w.stub.count_buyers("SUB11") == 0);
    });
}

TEST_CASE("a call interrupted by a crash is retried when its claim expires")
{
    for (const bool had_effect : {true, false}) {
        CAPTURE(had_effect);
        world w;
        add_small_course(w);
        const auto anna = w.add_user(101);
        w.write_pass(101, 11);
        w.stub.latency = 300ms;
        w.run_scenario([&]() -> async::task<void> {
            const auto e = world::pass_event(101, 11);
            co_await w.deliver(e, "boomstream-grant.passes");
            co_await w.wait_for_grant_state(anna, 11, "confirmed");
        });
        // Put the rows back to what they are between the claim and the response, as a process that was killed leaves
        // them.
        w.sql(R"(
    update access.buyers
    set state = 'requested', request_deadline = now() + interval '1 hour', end_date = null;
    update access.grants set state = 'requested', confirmed_at = null, buyer_id = null,
      request_deadline = now() + interval '1 hour';
    delete from access.outbox)");
        if (!had_effect)
            w.stub.buyers.clear();
        w.stub.latency = 0ms;
        const int before = w.stub.calls["addbuyer"];
        w.run_scenario([&]() -> async::task<void> {
            co_await w.deliver(world::pass_event(101, 11), "boomstream-grant.passes");
            co_await w.until("looked at",
                [&] { return w.query_number("select count(*) from access.reconcile_queue") == 0; });
            CHECK(w.grant_states_of(anna, 11) ==
                  "requested"); // nobody touches it while it may still be in progress
            CHECK(w.stub.calls["addbuyer"] == before);
            w.sql("update access.buyers set request_deadline = now() - interval '1 second'");
            co_await w.wait_for_grant_state(anna, 11, "confirmed");
        });
        CHECK(w.stub.calls["addbuyer"] == before + 1);
        CHECK(w.stub.count_buyers("SUB11") == 1);
        CHECK(w.stub.has_buyer("SUB11", "123456789"));
        CHECK(w.count_events("grant_issued") == 1);
    }
}

TEST_CASE("a revoke waits for a grant whose outcome is unknown")
{
    world w;
    add_small_course(w);
    const auto anna = w.add_user(101);
    w.stub.next = {failure_mode::bad_gateway_after};
    w.run_scenario([&]() -> async::task<void> {
        co_await w.record_and_deliver_pass(101, 11);
        co_await w.wait_for_unknown_outcome();
        const auto request = co_await w.request_manual_change(anna, 11, false);
        co_await w.until(
            "looked at", [&] { return w.query_number("select count(*) from access.reconcile_queue") == 0; });
        CHECK(w.grant_states_of(anna, 11) == "requested");
        CHECK(w.request_state(request) == "pending");
        CHECK(w.decision_reason(anna, 11) == "locked_manually"); // our own pages are closed at once
        w.expire_call_claims();
        co_await w.until("revoked", [&] { return w.request_state(request) == "done"; });
        CHECK(w.grant_states_of(anna, 11) == "revoked");
    });
    CHECK(w.stub.count_buyers("SUB11") == 0);
    CHECK(w.stub.calls["deletebuyer"] == 1);
    CHECK(w.count_events("grant_revoked") == 1);
}

TEST_CASE("a revoke whose outcome is unknown is retried when nothing can be in progress any more")
{
    world w;
    add_small_course(w);
    const auto anna = w.add_user(101);
    w.run_scenario([&]() -> async::task<void> {
        co_await w.record_and_deliver_pass(101, 11);
        co_await w.wait_for_grant_state(anna, 11, "confirmed");
        w.stub.next = {failure_mode::bad_gateway_after};
        const auto request = co_await w.request_manual_change(anna, 11, false);
        co_await w.until("deleted there", [&] { return w.stub.calls["deletebuyer"] == 1; });
        co_await w.until("answer read", [&] {
            return w.query_number(
                       "select count(*) from access.buyers where state = 'closing' and request_deadline is "
                       "not null") == 1;
        });
        w.sql("update access.buyers set request_deadline = now()");
        co_await w.until("done", [&] { return w.request_state(request) == "done"; });
    });
    CHECK(w.stub.calls["deletebuyer"] == 2);
    CHECK(w.stub.calls["listbuyers"] == 0);
    CHECK(w.grant_states_of(anna, 11) == "revoked");
}
