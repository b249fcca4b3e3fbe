// Races with transaction boundaries and clock changes. Each test freezes the critical moment, so it is deterministic.
#include "coursegate/events/device_reset_requested.hpp"
#include "coursegate/slices/extension_views.hpp"
#include "fixture.hpp"

#include <future>

using namespace coursegate;
using namespace coursegate::boomstream_grant;
using namespace coursegate::boomstream_grant::test;

TEST_CASE("a purchase that is committed after a worker's transaction has begun unlocks in that transaction")
{
    world world;
    add_small_course(world);
    world.add_user(no_stepik_id);
    world.sql(R"(
    create schema shop;
    create table shop.v_entitlements (user_id uuid, course_id bigint, lesson_id bigint,
      since timestamptz default now(), until timestamptz, source text, cause text,
      follows_unlock_rules boolean))");
    slices::rebuild_extension_view(world.owner(), "access.v_entitlements", {{"shop", "shop.v_entitlements"}});

    db::session worker(instance::pool_settings(world));
    settings_cache known_courses;
    const auto calls = worker.transact([&](db::transaction& tx) {
        tx.exec_script("select"); // from here on now() stands still
        world.sql(R"(
    insert into shop.v_entitlements (user_id, course_id, lesson_id, source, follows_unlock_rules)
      select id, 247644, 11, 'order 7', false from accounts.users;
    insert into access.reconcile_queue (user_id, rank) select id, 'single_change' from accounts.users)");
        return reconcile_round(tx, known_courses, world.keys, 1, {.max_calls = 1, .duration = 1h})
            .claimed.calls.size();
    });
    CHECK(calls == 1);
}

TEST_CASE("a key that is rejected after a worker has read the courses gets no further call")
{
    world world;
    add_small_course(world);
    world.add_user(101);
    world.write_pass(101, 11);
    world.sql(
        "insert into access.reconcile_queue (user_id, rank) select id, 'single_change' from accounts.users");
    db::session worker(instance::pool_settings(world));
    settings_cache known_courses;
    worker.transact([&](db::transaction& tx) { reconcile_round(tx, known_courses, world.keys, 1, {}); });
    REQUIRE(world.query_number("select count(*) from access.buyers where due_at <= now()") == 1);

    const auto calls = worker.transact([&](db::transaction& tx) {
        const auto courses = read_courses(tx);
        world.sql(
            "insert into access.provider_health (course_id, ok, problem) values (247644, false, 'refused')");
        return claim_calls(tx, world.keys, courses, {.max_calls = 1, .duration = 1h}).calls.size();
    });
    CHECK(calls == 0);
}

TEST_CASE("a clock that is set forward does not make a call unknown while its response is still awaited")
{
    world world;
    add_small_course(world);
    const auto anna = world.add_user(101);
    const auto boris = world.add_user(102, "222222222");
    world.stub.next_faults = {failure_mode::late, failure_mode::truncated_before};
    world.run_scenario([&]() -> async::task<void> {
        co_await world.record_and_deliver_pass(101, 11);
        co_await world.until("under way", [&] { return world.stub.calls["addbuyer"] == 1; });
        co_await world.record_and_deliver_pass(102, 12);
        co_await world.wait_for_unknown_outcome();
        world.expire_call_claims(); // by the database's clock, of both calls
        co_await world.wait_for_grant_state(boris, 12, "confirmed");
        CHECK(world.stub.calls["addbuyer"] == 3);
        world.stub.release.set();
        co_await world.wait_for_grant_state(anna, 11, "confirmed");
    });
    CHECK(world.stub.added["SUB11/123456789"] == 1);
}

TEST_CASE("a call is not repeated while its response waits for the database")
{
    world world;
    add_small_course(world);
    const auto anna = world.add_user(101);
    world.add_user(102, "222222222");
    world.sql(R"(
    create sequence access.attempts;
    create function access.time_out() returns trigger language plpgsql security definer as $$ begin
      perform nextval('access.attempts');
      raise query_canceled;
    end $$;
    create trigger time_out before update on access.buyers for each row when (new.state = 'live')
      execute function access.time_out())");
    world.stub.next_faults = {failure_mode::truncated_before};
    world.run_scenario([&]() -> async::task<void> {
        co_await world.record_and_deliver_pass(102, 12);
        co_await world.wait_for_unknown_outcome();
        co_await world.record_and_deliver_pass(101, 11);
        co_await world.until("a failed attempt to save",
            [&] { return world.query_number("select is_called::int from access.attempts") == 1; });
        world.expire_call_claims();
        co_await world.until(
            "the other call is repeated", [&] { return world.stub.added["SUB12/222222222"] == 1; });
        world.sql("create or replace function access.time_out() returns trigger language plpgsql"
                  " as 'begin return new; end'");
        co_await world.wait_for_grant_state(anna, 11, "confirmed");
    });
    CHECK(world.stub.added["SUB11/123456789"] == 1);
}

TEST_CASE("is_idle() is false while work moves from a call to a dirty student")
{
    world world;
    add_small_course(world);
    const auto anna = world.add_user(101);
    world.run_scenario([&]() -> async::task<void> {
        co_await world.record_and_deliver_pass(101, 11);
        co_await world.wait_for_grant_state(anna, 11, "confirmed");
    });
    world.sql("update access.buyers set request_deadline = now() + interval '1 hour'");

    // As save_call_results does, and just when is_idle() is about to read the buyers.
    std::promise<void> is_locked;
    auto other_transaction = std::async(std::launch::async, [&] {
        db::session worker(instance::pool_settings(world));
        worker.transact([&](db::transaction& tx) {
            tx.exec_script("lock table buyers");
            is_locked.set_value();
            tx.exec_script(R"(
    do $$ begin
      while not exists (select from pg_locks where relation = 'buyers'::regclass and not granted) loop
        perform pg_sleep(0.01);
      end loop;
    end $$;
    update buyers set request_deadline = null;
    insert into reconcile_queue (user_id, rank) select user_id, 'single_change' from buyers)");
        });
    });
    REQUIRE(is_locked.get_future().wait_for(30s) == std::future_status::ready);
    CHECK_FALSE(world.is_idle());
    other_transaction.get();
}

TEST_CASE("no handler waits for a student's row while it holds their place in the queue")
{
    world world;
    add_small_course(world);
    const auto anna = world.add_user(101);
    const std::string request = GENERATE("grant", "revoke", "devices");
    CAPTURE(request);
    world.run_scenario([&]() -> async::task<void> {
        co_await world.record_and_deliver_pass(101, 11);
        co_await world.until(
            "confirmed", [&] { return world.grant_states_of(anna, 11) == "confirmed" && world.is_idle(); });

        // Like a worker that saves a call's result, this locks the student and then marks them dirty. In between, it
        // waits until the handler has finished or is blocked.
        std::promise<void> is_locked;
        auto other_transaction = std::async(std::launch::async, [&] {
            db::session worker(instance::pool_settings(world));
            worker.transact([&](db::transaction& tx) {
                tx.exec_script("select from students for update");
                is_locked.set_value();
                tx.exec_script(R"(
    do $$ begin
      while not exists (select from requests)
          and not exists (select from pg_locks where pg_backend_pid() = any (pg_blocking_pids(pid))) loop
        perform pg_sleep(0.01);
      end loop;
    end $$;
    set local lock_timeout = '900ms'; -- before PostgreSQL looks for deadlocks
    insert into reconcile_queue (user_id, rank) select user_id, 'new_pass' from students
    on conflict (user_id) do update set rank = excluded.rank)");
            });
        });
        is_locked.get_future().wait();
        events::device_reset_requested stalled;
        stalled.request_id = base::new_uuid();
        stalled.user_id = anna;
        stalled.course_id = course_id;
        stalled.lesson_id = 11;
        stalled.actor = "anna";
        if (request == "devices")
            co_await world.deliver(stalled, "boomstream-grant.requests");
        else
            co_await world.request_manual_change(anna, 11, request == "grant");
        CHECK_NOTHROW(other_transaction.get());
    });
}
