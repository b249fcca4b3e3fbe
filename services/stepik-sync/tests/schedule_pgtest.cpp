// Leader election, scheduling and recovery.
#include "fixture.hpp"

#include "coursegate/metrics/metrics.hpp"

using namespace coursegate;
using namespace coursegate::stepik_sync;

TEST_CASE_METHOD(
    world, "one instance leads; another takes over with a higher term and the former leader writes nothing")
{
    auto* second_instance = add_instance("two");
    const auto first = run_on_loop([&]() { return first_instance->sweeps.run_schedule_tick(); });
    CHECK(first.is_leader);
    CHECK(first.structures_due == 1);
    const auto second = run_on_loop([&]() { return second_instance->sweeps.run_schedule_tick(); });
    CHECK_FALSE(second.is_leader);
    CHECK(second.structures_due == 0);

    sql("update leases set held_until = now() - interval '1 second'"); // the first one hangs
    const auto taken = run_on_loop([&]() { return second_instance->sweeps.run_schedule_tick(); });
    CHECK(taken.is_leader);
    CHECK(taken.term == first.term + 1);
    sql("update courses set structure_read_at = now(), sweep_due_at = now()");
    // And wakes up.
    const auto late = run_on_loop([&]() { return first_instance->sweeps.run_schedule_tick(); });
    CHECK_FALSE(late.is_leader);
    CHECK(query_value("select count(*) from sweeps") == "0");

    run_on_loop([&]() { return second_instance->sweeps.release_leadership(); });
    CHECK(run_on_loop([&]() {
        return first_instance->sweeps.run_schedule_tick();
    }).is_leader); // no waiting after a clean stop
}

TEST_CASE_METHOD(world, "a tick with nothing due changes nothing")
{
    stub.add_student(ann);
    initial_sync();
    take_events();
    const auto report = run_on_loop([&]() { return first_instance->sweeps.run_schedule_tick(); });
    CHECK(report.is_leader);
    CHECK(report.sweeps_begun + report.pages_retried + report.structures_due + report.requests_expired == 0);
    CHECK(take_events().empty());
}

TEST_CASE_METHOD(world, "a new course's first sweep waits for its structure, but not forever")
{
    run_schedule_tick();
    CHECK(take_events({"structure_sync_due"}).size() == 1);
    run_schedule_tick();
    CHECK(take_events({"sweep_page_due", "structure_sync_due"}).empty());
    sql("update courses set structure_requested_at = now() - interval '31 seconds'");
    run_schedule_tick();
    CHECK(take_events({"sweep_page_due"}).size() == 1);
    sql("update courses set structure_requested_at = now() - interval '3 minutes'"); // its message was lost
    run_schedule_tick();
    CHECK(take_events({"structure_sync_due"}).size() == 1);
}

TEST_CASE_METHOD(world, "pages whose messages were lost are scheduled again by the current leader")
{
    stub.page_size = 1;
    for (int i = 0; i < 3; ++i)
        stub.add_student(ann + i);
    initial_sync();
    sql("update courses set sweep_due_at = now()");
    run_schedule_tick();
    const auto lost = take_events({"sweep_page_due"});
    REQUIRE(lost.size() == 3);
    run_on_loop([&]() { return first_instance->deliver(lost[1].envelope); }); // one came through
    run_schedule_tick();
    CHECK(take_events({"sweep_page_due"}).empty()); // not yet
    sql("update sweeps set last_progress_at = now() - interval '2 minutes'; "
        "update leases set held_until = now() - interval '1 second'");
    auto* second_instance = add_instance("two");
    run_schedule_tick(second_instance);
    const auto again = take_events({"sweep_page_due"});
    CHECK(again.size() == 2);
    for (const auto& e : again)
        run_on_loop([&]() { return second_instance->deliver(e.envelope); });
    CHECK(query_value("select count(*) from sweeps where outcome = 'good'") == "2");

    // The lost ones turn up after all: their term is over, and so is the sweep.
    const int before = stub.grade_calls();
    for (const auto& e : lost)
        run_on_loop([&]() { return first_instance->deliver(e.envelope); });
    CHECK(stub.grade_calls() == before);
}

TEST_CASE_METHOD(world, "a message of an earlier term is void once another leader took the sweep over")
{
    stub.add_student(ann);
    run_schedule_tick();
    deliver_work();
    sql("update courses set sweep_due_at = now()");
    run_schedule_tick();
    const auto old = take_events({"sweep_page_due"});
    REQUIRE(old.size() == 1);
    sql("update sweeps set term = term + 1");
    const int before = stub.grade_calls();
    run_on_loop([&]() { return first_instance->deliver(old[0].envelope); });
    CHECK(stub.grade_calls() == before);
}

TEST_CASE_METHOD(world, "a page whose handler was killed goes on although another leader took the sweep over")
{
    stub.add_student(ann);
    run_schedule_tick();
    deliver_work();
    sql("update courses set sweep_due_at = now()");
    run_schedule_tick();
    const auto due = take_events({"sweep_page_due"});
    REQUIRE(due.size() == 1);
    const auto event = events::unwrap<events::sweep_page_due>(due[0].envelope).value();
    REQUIRE(run_on_loop([&]() {
        return first_instance->sweeps.claim_sweep_page(event, due[0].envelope.id);
    })); // and then it was killed
    sql("update sweeps set term = term + 1");
    run_on_loop([&]() { return first_instance->deliver(due[0].envelope); }); // the same message again
    CHECK(query_value("select outcome from sweeps") == "good");
}

TEST_CASE_METHOD(world, "a claim of a killed instance does not keep its page forever")
{
    stub.add_student(ann);
    run_schedule_tick();
    deliver_work();
    sql("update courses set sweep_due_at = now()");
    run_schedule_tick();
    const auto lost = take_events({"sweep_page_due"});
    REQUIRE(lost.size() == 1);
    const auto event = events::unwrap<events::sweep_page_due>(lost[0].envelope).value();
    REQUIRE(
        run_on_loop([&]() { return first_instance->sweeps.claim_sweep_page(event, lost[0].envelope.id); }));
    sql("update sweeps set last_progress_at = now() - interval '2 minutes'");
    run_schedule_tick();
    CHECK(take_events({"sweep_page_due"}).empty()); // still claimed
    sql("update sweeps set last_progress_at = now() - interval '2 minutes'; "
        "update sweep_pages set claimed_until = now() - interval '1 second'");
    run_schedule_tick();
    CHECK(deliver_work() == 1);
    CHECK(query_value("select outcome from sweeps") == "good");
}

TEST_CASE_METHOD(world, "a sweep that makes no progress is abandoned")
{
    const auto& failures =
        metrics::get_counter("coursegate_stepik_sweeps_total", "Sweeps, by outcome", {{"outcome", "failed"}});
    const auto failures_before = failures.value();
    stub.add_student(ann);
    run_schedule_tick();
    deliver_work();
    sql("update courses set sweep_due_at = now()");
    run_schedule_tick();
    for (int i = 0; i < 7; ++i) {
        take_events();
        sql("update sweeps set last_progress_at = now() - interval '2 minutes'");
        run_schedule_tick();
    }
    CHECK(query_value("select outcome from sweeps") == "failed");
    CHECK(failures.value() == failures_before + 1);
}

TEST_CASE_METHOD(world, "obsolete rows are purged")
{
    stub.add_student(ann);
    initial_sync();
    run_full_sweep();
    sql("update sweeps set started_at = started_at - interval '9 days', finished_at = finished_at - interval "
        "'9 days'");
    sql(R"(
    insert into sync_requests (request_id, course_id, stepik_user_id, requested_by, finished_at, outcome)
    values (gen_random_uuid(), 1, 1, 'x', now() - interval '91 days', 'checked'))");
    run_on_loop([&]() { return first_instance->sweeps.purge_old_records(); });
    CHECK(query_value("select count(*) from sweeps") == "1"); // the last one stays: it says when
    CHECK(query_value("select count(*) from sync_requests") == "0");
}
