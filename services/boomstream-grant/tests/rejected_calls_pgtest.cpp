// Boomstream rejects calls, is unreachable, or applies its rate limit.
#include "fixture.hpp"

#include "coursegate/testkit/captured_log.hpp"
#include "storage/calls/rejected_calls.hpp"

using namespace coursegate;
using namespace coursegate::boomstream_grant;
using namespace coursegate::boomstream_grant::test;

TEST_CASE("a rejected grant fails with the provider's message and is retried")
{
    world world;
    add_small_course(world);
    const auto anna = world.add_user(101);
    world.stub.next_faults = {failure_mode::refuse_failed};
    world.hold_retries();
    world.run_scenario([&]() -> async::task<void> {
        co_await world.record_and_deliver_pass(101, 11);
        co_await world.wait_for_grant_state(anna, 11, "failed");
        CHECK(world.query_value("select provider_reason from access.v_grants") == "Something is wrong today");
        CHECK(world.query_value("select next_attempt_at from access.v_grants") != "(none)");
        CHECK(world.count_events("grant_failed") == 1);
        world.release_retries();
        co_await world.wait_for_grant_state(anna, 11, "confirmed");
    });
    CHECK(world.stub.calls["addbuyer"] == 2);
    CHECK(world.query_value("select attempts from access.v_grants") == "2");
    CHECK(world.count_events("grant_issued") == 1);
}

TEST_CASE("a not-found error is retried like any other rejection")
{
    world world;
    add_small_course(world);
    const auto anna = world.add_user(101);
    world.stub.next_faults = {failure_mode::not_found};
    world.hold_retries();
    world.run_scenario([&]() -> async::task<void> {
        co_await world.record_and_deliver_pass(101, 11);
        co_await world.wait_for_grant_state(anna, 11, "failed");
        world.release_retries();
        co_await world.wait_for_grant_state(anna, 11, "confirmed");
    });
    CHECK(world.stub.calls["addbuyer"] == 2);
}

TEST_CASE("a corrected video is tried at once")
{
    world world;
    add_small_course(world);
    const auto anna = world.add_user(101);
    world.stub.next_faults = {failure_mode::not_found};
    world.hold_retries();
    world.run_scenario([&]() -> async::task<void> {
        co_await world.record_and_deliver_pass(101, 11);
        co_await world.wait_for_grant_state(anna, 11, "failed");
        world.sql("update catalog.lesson_media set boom_media = 'RIGHT011' where lesson_id = 11");
        events::lesson_media_changed event;
        event.course_id = course_id;
        event.lesson_ids = {11};
        co_await world.deliver(event);
        co_await world.wait_for_grant_state(anna, 11, "confirmed");
        CHECK(world.query_value("select boom_media from access.v_grants") == "RIGHT011");
    });
}

TEST_CASE("a corrected subscription replaces the rejected one")
{
    world world;
    add_small_course(world);
    const auto anna = world.add_user(101);
    world.stub.next_faults = {failure_mode::not_found};
    world.hold_retries();
    world.run_scenario([&]() -> async::task<void> {
        co_await world.record_and_deliver_pass(101, 11);
        co_await world.wait_for_grant_state(anna, 11, "failed");
        world.sql("update catalog.lesson_media set subscription_code = 'RIGHT' where lesson_id = 11");
        events::lesson_media_changed event;
        event.course_id = course_id;
        event.lesson_ids = {11};
        co_await world.deliver(event);
        co_await world.wait_for_grant_state(anna, 11, "confirmed");
    });
    CHECK(world.query_number("select count(*) from access.grants") == 1);
    CHECK(world.query_number("select count(*) from access.buyers where state <> 'gone'") == 1);
}

TEST_CASE("a call whose code cannot be decrypted does not stay in flight forever")
{
    world world;
    add_small_course(world);
    const auto anna = world.add_user(101);
    world.stub.next_faults = {failure_mode::truncated_before};
    world.run_scenario([&]() -> async::task<void> {
        co_await world.record_and_deliver_pass(101, 11);
        co_await world.wait_for_unknown_outcome();
        world.sql("update access.buyers set hash_ciphertext = '\\x00'");
        world.expire_call_claims();
        co_await world.wait_for_grant_state(anna, 11, "failed");
        CHECK(
            world.query_value("select provider_reason from access.v_grants").contains("cannot be decrypted"));
        CHECK(world.query_value("select next_attempt_at from access.v_grants") == "(none)");
        CHECK(world.count_events("grant_failed") == 1);
        co_await world.until("no work is left", [&] { return world.is_idle(); });
    });
}

TEST_CASE("a student whose code cannot be decrypted gets a new one")
{
    world world;
    add_small_course(world);
    world.sql("insert into accounts.boomstream_pause (paused_by, reason) values ('ops', 'their resolution')");
    const auto anna = world.add_user(101);
    world.run_scenario([&]() -> async::task<void> {
        co_await world.record_and_deliver_pass(101, 11);
        co_await world.wait_for_grant_state(anna, 11, "pending");
        world.sql(
            "update access.buyers set hash_ciphertext = '\\x00'; delete from accounts.boomstream_pause");
        co_await world.wait_for_grant_state(anna, 11, "confirmed");
    });
    CHECK(world.stub.count_changes() == 1);
}

TEST_CASE("a rejected grant is retried even if its queue is never idle")
{
    world world;
    add_small_course(world);
    world.settings.poll = 300ms;
    const auto anna = world.add_user(101);
    const auto boris = world.add_user(102, "222222222");
    world.stub.next_faults = {failure_mode::refuse_failed};
    world.hold_retries();
    world.run_scenario([&]() -> async::task<void> {
        co_await world.record_and_deliver_pass(101, 11);
        co_await world.wait_for_grant_state(anna, 11, "failed");
        world.release_retries();
        const auto limit = std::chrono::steady_clock::now() + 30s;
        bool done = false;
        while (!done && std::chrono::steady_clock::now() < limit) {
            events::boom_code_rotated e; // repeatedly marks the student dirty with fresh priority
            e.user_id = boris;
            co_await world.deliver(e);
            done = world.grant_states_of(anna, 11) == "confirmed";
        }
        CHECK(done);
    });
}

TEST_CASE("an invalid key pauses the course and is reported, and the course recovers once it is fixed")
{
    world world;
    add_small_course(world);
    world.set_api_key("wrong-key");
    const auto anna = world.add_user(101);
    const auto boris = world.add_user(102, "222222222");
    world.run_scenario([&]() -> async::task<void> {
        co_await world.record_and_deliver_pass(101, 11);
        co_await world.until("the key is reported as invalid",
            [&] { return world.query_value("select ok from access.v_provider_health") == "f"; });
        CHECK(world.query_value("select problem from access.v_provider_health").contains("Invalid API key"));
        CHECK(world.query_value("select problem from access.v_provider_health").find("wrong-key") ==
              std::string::npos);
        CHECK(world.grant_states_of(anna, 11) == "pending");
        CHECK(world.count_events("grant_failed") == 0);
        const int calls_before = world.stub.count_changes();
        co_await world.record_and_deliver_pass(102, 11); // no more calls are made for this course
        co_await world.wait_for_grant_state(boris, 11, "pending");
        co_await world.until("probed", [&] { return world.stub.calls["list"] >= 1; });
        CHECK(world.stub.count_changes() == calls_before);
        CHECK(world.query_value("select ok from access.v_provider_health") == "f");
        world.sql("update access.provider_health set next_probe_at = now() + interval '30 seconds'");

        world.set_api_key("stub-key");
        events::course_connected event;
        event.course_id = course_id;
        event.source = events::course_source::admin;
        co_await world.deliver(event); // probes at once
        co_await world.wait_for_grant_state(anna, 11, "confirmed");
        co_await world.wait_for_grant_state(boris, 11, "confirmed");
        CHECK(world.query_value("select ok from access.v_provider_health") == "t");
        CHECK(world.query_value("select problem from access.v_provider_health") == "(none)");

        world.sql("update access.provider_health"
                  " set last_ok_at = now() - interval '61 seconds', next_probe_at = now()");
        co_await world.until("tried while nobody passes anything", [&] {
            return world.query_value(
                       "select last_ok_at > now() - interval '1 minute' from access.v_provider_health") ==
                   "t";
        });
    });
    CHECK(world.stub.count_buyers("SUB11") == 2);
}

TEST_CASE("a paused course sends its revocations once its key is fixed")
{
    world world;
    add_small_course(world);
    const auto anna = world.add_user(101);
    world.run_scenario([&]() -> async::task<void> {
        co_await world.record_and_deliver_pass(101, 11);
        co_await world.wait_for_grant_state(anna, 11, "confirmed");
        world.sql("update catalog.courses set state = 'paused'");
        world.stub.key = "new-key";
        co_await world.request_manual_change(anna, 11, /*is_grant=*/false);
        co_await world.until("the key is reported as invalid",
            [&] { return world.query_value("select ok from access.v_provider_health") == "f"; });
        world.set_api_key("new-key");
        co_await world.wait_for_grant_state(anna, 11, "revoked");
    });
    CHECK(world.stub.count_buyers("SUB11") == 0);
}

TEST_CASE("a course without a key waits, with an explanation")
{
    world world;
    add_small_course(world);
    world.sql("update catalog.courses set boomstream_api_key_ciphertext = null");
    const auto anna = world.add_user(101);
    world.run_scenario([&]() -> async::task<void> {
        co_await report_health(world.daemons[0]->context);
        CHECK(world.query_value("select problem from access.v_provider_health") ==
              "No Boomstream API key is set for this course.");
        co_await world.record_and_deliver_pass(101, 11);
        co_await world.wait_for_grant_state(anna, 11, "pending");
        CHECK(world.query_value("select pending_new_grants from access.v_provider_health") == "1");
        world.set_api_key("stub-key");
        events::course_connected event;
        event.course_id = course_id;
        event.source = events::course_source::admin;
        co_await world.deliver(event);
        co_await world.wait_for_grant_state(anna, 11, "confirmed");
    });
}

TEST_CASE("a 429 pauses the calls and does not count as a failure")
{
    world world;
    add_small_course(world);
    world.settings.budget.rate = 1000;
    const auto anna = world.add_user(101);
    world.stub.next_faults = {failure_mode::too_many};
    world.run_scenario([&]() -> async::task<void> {
        const auto began =
            std::chrono::system_clock::now(); // the pause is timed by the database's wall clock
        co_await world.record_and_deliver_pass(101, 11);
        co_await world.wait_for_grant_state(anna, 11, "confirmed");
        CHECK(std::chrono::system_clock::now() - began > 900ms); // it asked for a second
    });
    CHECK(world.stub.calls["addbuyer"] == 2);
    CHECK(world.count_events("grant_failed") == 0);
    CHECK(world.query_value("select attempts from access.v_grants") == "1");
}

TEST_CASE("a Boomstream that can't be reached costs time, not attempts")
{
    world world;
    add_small_course(world);
    const auto anna = world.add_user(101);
    world.run_scenario([&]() -> async::task<void> {
        co_await world.stub.stop();
        co_await world.record_and_deliver_pass(101, 11);
        co_await world.until(
            "tried", [&] { return world.query_number("select unsent_count from access.buyers") > 0; });
        CHECK(world.query_value("select attempts from access.v_grants") == "0");
        CHECK(world.count_events("grant_failed") == 0);
        CHECK(world.stub.calls["addbuyer"] == 0);
        CHECK(world.grant_states_of(anna, 11) != "failed");
        co_await world.stub.start(); // run_scenario() expects a running stub to stop
    });
}

TEST_CASE("a Boomstream that fails call after call shows an open circuit")
{
    world world;
    add_small_course(world);
    world.circuit_after = 1;
    const auto anna = world.add_user(101);
    world.stub.next_faults = {failure_mode::bad_gateway_after};
    world.run_scenario([&]() -> async::task<void> {
        co_await world.record_and_deliver_pass(101, 11);
        co_await world.until("called", [&] {
            return world.query_number("select count(*) from access.buyers where reason = 'HTTP 502'") == 1;
        });
        co_await report_health(world.daemons[0]->context);
        CHECK(world.query_value("select circuit from access.v_provider_health") == "open");
        CHECK(world.grant_states_of(anna, 11) == "requested");
    });
}

TEST_CASE("no log line has a code or a key, whatever Boomstream writes back")
{
    world world;
    add_small_course(world);
    world.stub.key = "stub-key-0123456789";
    world.set_api_key(world.stub.key);
    const auto anna = world.add_user(101, "741852963");
    world.stub.next_faults = {failure_mode::leaks_secrets};
    const testkit::captured_log log(log::level::debug);
    world.hold_retries();
    world.run_scenario([&]() -> async::task<void> {
        co_await world.record_and_deliver_pass(101, 11);
        co_await world.wait_for_grant_state(anna, 11, "failed");
        CHECK(
            world.query_value("select provider_reason from access.v_grants") == "refused: key=***&hash=***");
        world.release_retries();
        co_await world.wait_for_grant_state(anna, 11, "confirmed");
    });
    // The key is redacted even when other code logs it.
    log::debug("an answer", {{"body", "apikey=" + world.stub.key}});
    CHECK_FALSE(log.lines().empty());
    CHECK_FALSE(log.has(world.stub.key));
    CHECK_FALSE(log.has(world.stub.code_for_label("741852963")));
}

TEST_CASE_METHOD(world, "each course retries its oldest rejected call early", "[rejected]")
{
    // Course 3 was rejected too recently, and the call of course 4 was never sent.
    sql(R"(
    insert into access.buyers (buyer_id, user_id, course_id, subscription_code, boom_media, state,
        priority, ends_at, due_at, requested_at, failures, unsent_count)
    select gen_random_uuid(), gen_random_uuid(), course_id, name, 'MEDIA011', 'pending', 'fresh',
        '2100-01-01', now() + interval '1 hour', now() - minutes * interval '1 minute', failures, 1 - failures
    from (values (1, 'newer', 5, 1), (1, 'older', 9, 1), (2, 'only', 5, 1), (3, 'recent', 0, 1),
        (4, 'unsent', 5, 0))
      as calls (course_id, name, minutes, failures))");
    db::session(instance::pool_settings(*this)).transact(retry_sample_calls);
    CHECK(query_value("select string_agg(subscription_code, ' ' order by course_id)"
                      " from access.buyers where due_at <= now()") == "older only");
}
