#include "homework_fixture.hpp"

#include "storage/worker_monitoring.hpp"

#include "coursegate/site/request_error.hpp"

#include <catch2/catch.hpp>

using namespace coursegate;
using namespace coursegate::fulfilment;
using namespace coursegate::fulfilment::tests;

TEST_CASE("a late report after the task was reassigned changes nothing, and is audited")
{
    homework_fixture fixture;
    fixture.add_tasks(1);
    const auto first = fixture.lease_tasks_as(fixture.wanda).at(0);
    CHECK(fixture.lease_tasks_as(fixture.willi).empty());
    CHECK(fixture.expire_leases() == 0);
    fixture.advance_time("11 minutes");
    CHECK(fixture.expire_leases() == 1);
    const auto second = fixture.lease_tasks_as(fixture.willi).at(0);
    CHECK(second.token > first.token);
    const auto audited = fixture.count_outbox_events("audit_entry_created");
    CHECK(
        fixture.send_report(fixture.wanda, first, report_kind::done, "late").outcome == report_outcome::lost);
    CHECK(fixture.count_outbox_events("audit_entry_created") == std::to_string(std::stoi(audited) + 1));
    CHECK(fixture.send_report(fixture.wanda, second, report_kind::done, "stolen").outcome ==
          report_outcome::lost);

    CHECK(fixture.send_report(fixture.willi, second, report_kind::done, "good").outcome ==
          report_outcome::accepted);
    CHECK(fixture.send_report(fixture.willi, second, report_kind::done, "good").outcome ==
          report_outcome::repeated);
    CHECK(fixture.send_report(fixture.willi, second, report_kind::done, "better").outcome ==
          report_outcome::ended);
    CHECK(fixture.send_report(fixture.wanda, first, report_kind::done, "good").outcome ==
          report_outcome::ended);
    CHECK(fixture.send_report(fixture.willi, second, report_kind::failed, "good").outcome ==
          report_outcome::ended);
    CHECK(fixture.reload_task(first).result == "good");
    CHECK(fixture.count_outbox_events("task_completed") == "1");
    CHECK(fixture.count_outbox_events("notification_requested") == "1");
}

TEST_CASE("a result that arrives after its lease is accepted once if the task was not reassigned")
{
    homework_fixture fixture(/*max_attempts=*/GENERATE(1, 3)); // the task is a dead letter by then, or waits
    fixture.add_tasks(2);
    const auto both = fixture.lease_tasks_as(fixture.wanda, 2);
    const auto task = both.at(0);
    fixture.advance_time("11 minutes");
    CHECK(fixture.expire_leases() == 2);
    CHECK(fixture.send_report(fixture.willi, task, report_kind::done, "stolen").outcome !=
          report_outcome::accepted);
    CHECK(fixture.send_report(fixture.wanda, task, report_kind::failed, "no").outcome !=
          report_outcome::accepted);
    CHECK(fixture.send_report(fixture.wanda, task, report_kind::done, "late").outcome ==
          report_outcome::accepted);
    CHECK(fixture.send_report(fixture.wanda, task, report_kind::done, "late").outcome ==
          report_outcome::repeated);
    CHECK(fixture.send_report(fixture.wanda, task, report_kind::done, "later").outcome ==
          report_outcome::ended);
    CHECK(fixture.reload_task(task).state == task_state::done);
    CHECK(fixture.reload_task(task).result == "late");

    fixture.transact([&](db::transaction& tx) {
        cancel_task(tx, test_actor(), site::all_rights(), both.at(1).task_id, "no");
    });
    CHECK(fixture.send_report(fixture.wanda, both.at(1), report_kind::done, "late").outcome ==
          report_outcome::ended);
    CHECK(fixture.lease_tasks_as(fixture.willi).empty());
    CHECK(fixture.count_outbox_events("task_completed") == "1");
}

TEST_CASE("a lease that is extended does not run out")
{
    homework_fixture fixture;
    fixture.add_tasks(1);
    const auto task = fixture.lease_tasks_as(fixture.wanda).at(0);
    fixture.advance_time("9 minutes");
    const auto result = fixture.send_report(fixture.wanda, task, report_kind::extended);
    CHECK(result.leased_until > base::now() + std::chrono::minutes(9));
    fixture.advance_time("9 minutes");
    CHECK(fixture.expire_leases() == 0);
    CHECK(fixture.send_report(fixture.wanda, task, report_kind::done).outcome == report_outcome::accepted);
}

TEST_CASE("after its last attempt a task is a dead letter with its reason, until staff requeue it")
{
    homework_fixture fixture(/*max_attempts=*/3);
    fixture.add_tasks(1);
    auto task = fixture.lease_tasks_as(fixture.wanda).at(0);
    CHECK(fixture.send_report(fixture.wanda, task, report_kind::failed, "no access").state ==
          task_state::waiting);
    CHECK(fixture.send_report(fixture.wanda, task, report_kind::failed, "no access").outcome ==
          report_outcome::repeated);
    task = fixture.lease_tasks_as(fixture.wanda).at(0);
    fixture.advance_time("11 minutes");
    fixture.expire_leases();
    task = fixture.lease_tasks_as(fixture.willi).at(0);
    CHECK(fixture.send_report(fixture.willi, task, report_kind::failed, "still none").state ==
          task_state::failed);
    CHECK(fixture.lease_tasks_as(fixture.willi).empty());
    CHECK(fixture.reload_task(task).result == "still none");
    const auto requeue = [&] {
        fixture.transact(
            [&](db::transaction& tx) { requeue_task(tx, test_actor(), site::all_rights(), task.task_id); });
    };
    requeue();
    CHECK_THROWS_AS(requeue(), site::request_error);
    task = fixture.lease_tasks_as(fixture.willi).at(0);
    CHECK(task.failed_attempt_count == 0);
    CHECK(fixture.send_report(fixture.willi, task, report_kind::failed_permanently, "gone for good").state ==
          task_state::failed);
    const auto past = fixture.transact([&](db::transaction& tx) { return past_leases(tx, task.task_id); });
    REQUIRE(past.size() == 4);
    CHECK(past[1].outcome == lease_outcome::expired);
    CHECK(past[3].result == "gone for good");
}

TEST_CASE("a failed task is retried after a delay")
{
    homework_fixture fixture;
    fixture.reviews.retry_delay = std::chrono::minutes(5);
    fixture.transact(
        [&](db::transaction& tx) { save_package(tx, test_actor(), test_admin(), fixture.reviews); });
    fixture.add_tasks(1);
    fixture.send_report(
        fixture.wanda, fixture.lease_tasks_as(fixture.wanda).at(0), report_kind::failed, "busy");
    CHECK(fixture.lease_tasks_as(fixture.wanda).empty());
    CHECK(fixture.transact([](db::transaction& tx) { return next_retry_time(tx); }) >
          base::now() + std::chrono::minutes(4));
    fixture.advance_time("5 minutes");
    CHECK(fixture.lease_tasks_as(fixture.wanda).size() == 1);
}

TEST_CASE("a worker gets as many tasks as it asks for, and the oldest task is the first")
{
    homework_fixture fixture;
    fixture.add_tasks(5);
    const auto first = fixture.lease_tasks_as(fixture.wanda, 3),
               rest = fixture.lease_tasks_as(fixture.willi, 10);
    REQUIRE(first.size() == 3);
    REQUIRE(rest.size() == 2);
    CHECK(first[0].number == 1);
    CHECK(rest[0].number == 4);
    CHECK(rest[0].worker_id == fixture.willi.worker_id);
}

TEST_CASE("workers get tasks of their own courses, packages and categories alone")
{
    homework_fixture fixture;
    fixture.add_tasks(1);
    const auto found = [&](const lease_filter& filter) {
        return fixture.transact(
            [&](db::transaction& tx) { return lease_tasks(tx, filter, {fixture.wanda}).size(); });
    };
    lease_filter filter;
    filter.courses = std::vector<std::int64_t>{6};
    CHECK(found(filter) == 0);
    filter.courses = std::vector<std::int64_t>{5};
    filter.category = "placing links";
    CHECK(found(filter) == 0);
    filter.category = "";
    filter.package_id = base::new_uuid();
    CHECK(found(filter) == 0);
    filter.package_id = fixture.reviews.package_id;
    CHECK(found(filter) == 1);
}

TEST_CASE("a worker that lets a lease expire and is inactive for two lease periods alerts once, until it "
          "returns")
{
    homework_fixture fixture;
    const auto clara = fixture.add_buyer();
    fixture.sql("insert into accounts.user_roles (user_id, role, course_id) values ('" +
                fixture.uuid_text(clara.user_id) + "', 'author', 5)");
    fixture.add_tasks(2);
    fixture.lease_tasks_as(fixture.wanda);
    fixture.lease_tasks_as(fixture.willi);
    const auto count_unresponsive = [&] {
        return fixture.transact([](db::transaction& tx) { return flag_unresponsive_workers(tx); });
    };
    fixture.advance_time("15 minutes");
    fixture.expire_leases();
    CHECK(count_unresponsive() == 0); // one lease and a half
    fixture.lease_tasks_as(fixture.willi);
    fixture.advance_time("6 minutes");
    CHECK(count_unresponsive() == 1);
    CHECK(count_unresponsive() == 1);
    CHECK(fixture.count_outbox_events("notification_requested") == "1");
    fixture.lease_tasks_as(fixture.wanda);
    CHECK(count_unresponsive() == 0);
}
