#include "homework_fixture.hpp"

#include "storage/worker_monitoring.hpp"

#include "coursegate/site/request_error.hpp"

#include <catch2/catch.hpp>

using namespace coursegate;
using namespace coursegate::fulfilment;
using namespace coursegate::fulfilment::tests;

TEST_CASE("a late report after the task was reassigned changes nothing, and is audited")
{
    homework_fixture w;
    w.add_tasks(1);
    const auto first = w.lease_tasks_as(w.wanda).at(0);
    CHECK(w.lease_tasks_as(w.willi).empty());
    CHECK(w.expire_leases() == 0);
    w.advance_time("11 minutes");
    CHECK(w.expire_leases() == 1);
    const auto second = w.lease_tasks_as(w.willi).at(0);
    CHECK(second.token > first.token);
    const auto audited = w.count_outbox_events("audit_entry_created");
    CHECK(w.send_report(w.wanda, first, report_kind::done, "late").outcome == report_outcome::lost);
    CHECK(w.count_outbox_events("audit_entry_created") == std::to_string(std::stoi(audited) + 1));
    CHECK(w.send_report(w.wanda, second, report_kind::done, "stolen").outcome == report_outcome::lost);

    CHECK(w.send_report(w.willi, second, report_kind::done, "good").outcome == report_outcome::accepted);
    CHECK(w.send_report(w.willi, second, report_kind::done, "good").outcome == report_outcome::repeated);
    CHECK(w.send_report(w.willi, second, report_kind::done, "better").outcome == report_outcome::ended);
    CHECK(w.send_report(w.wanda, first, report_kind::done, "good").outcome == report_outcome::ended);
    CHECK(w.send_report(w.willi, second, report_kind::failed, "good").outcome == report_outcome::ended);
    CHECK(w.reload_task(first).result == "good");
    CHECK(w.count_outbox_events("task_completed") == "1");
    CHECK(w.count_outbox_events("notification_requested") == "1");
}

TEST_CASE("a result that arrives after its lease is accepted once if the task was not reassigned")
{
    homework_fixture w(GENERATE(1, 3)); // the task is a dead letter by then, or waits
    w.add_tasks(2);
    const auto both = w.lease_tasks_as(w.wanda, 2);
    const auto t = both.at(0);
    w.advance_time("11 minutes");
    CHECK(w.expire_leases() == 2);
    CHECK(w.send_report(w.willi, t, report_kind::done, "stolen").outcome != report_outcome::accepted);
    CHECK(w.send_report(w.wanda, t, report_kind::failed, "no").outcome != report_outcome::accepted);
    CHECK(w.send_report(w.wanda, t, report_kind::done, "late").outcome == report_outcome::accepted);
    CHECK(w.send_report(w.wanda, t, report_kind::done, "late").outcome == report_outcome::repeated);
    CHECK(w.send_report(w.wanda, t, report_kind::done, "later").outcome == report_outcome::ended);
    CHECK(w.reload_task(t).state == task_state::done);
    CHECK(w.reload_task(t).result == "late");

    w.transact([&](db::transaction& tx) {
        cancel_task(tx, test_actor(), site::all_rights(), both.at(1).task_id, "no");
    });
    CHECK(w.send_report(w.wanda, both.at(1), report_kind::done, "late").outcome == report_outcome::ended);
    CHECK(w.lease_tasks_as(w.willi).empty());
    CHECK(w.count_outbox_events("task_completed") == "1");
}

TEST_CASE("a lease that is extended does not run out")
{
    homework_fixture w;
    w.add_tasks(1);
    const auto t = w.lease_tasks_as(w.wanda).at(0);
    w.advance_time("9 minutes");
    const auto result = w.send_report(w.wanda, t, report_kind::extended);
    CHECK(result.leased_until > base::now() + std::chrono::minutes(9));
    w.advance_time("9 minutes");
    CHECK(w.expire_leases() == 0);
    CHECK(w.send_report(w.wanda, t, report_kind::done).outcome == report_outcome::accepted);
}

TEST_CASE("after its last attempt a task is a dead letter with its reason, until staff requeue it")
{
    homework_fixture w(3);
    w.add_tasks(1);
    auto t = w.lease_tasks_as(w.wanda).at(0);
    CHECK(w.send_report(w.wanda, t, report_kind::failed, "no access").state == task_state::waiting);
    CHECK(w.send_report(w.wanda, t, report_kind::failed, "no access").outcome == report_outcome::repeated);
    t = w.lease_tasks_as(w.wanda).at(0);
    w.advance_time("11 minutes");
    w.expire_leases();
    t = w.lease_tasks_as(w.willi).at(0);
    CHECK(w.send_report(w.willi, t, report_kind::failed, "still none").state == task_state::failed);
    CHECK(w.lease_tasks_as(w.willi).empty());
    CHECK(w.reload_task(t).result == "still none");
    const auto send = [&] {
        w.transact(
            [&](db::transaction& tx) { requeue_task(tx, test_actor(), site::all_rights(), t.task_id); });
    };
    send();
    CHECK_THROWS_AS(send(), site::request_error);
    t = w.lease_tasks_as(w.willi).at(0);
    CHECK(t.failed_attempt_count == 0);
    CHECK(w.send_report(w.willi, t, report_kind::failed_permanently, "gone for good").state ==
          task_state::failed);
    const auto past = w.transact([&](db::transaction& tx) { return past_leases(tx, t.task_id); });
    REQUIRE(past.size() == 4);
    CHECK(past[1].outcome == "expired");
    CHECK(past[3].result == "gone for good");
}

TEST_CASE("a failed task is retried after a delay")
{
    homework_fixture w;
    w.reviews.retry_delay = std::chrono::minutes(5);
    w.transact([&](db::transaction& tx) { save_package(tx, test_actor(), test_admin(), w.reviews); });
    w.add_tasks(1);
    w.send_report(w.wanda, w.lease_tasks_as(w.wanda).at(0), report_kind::failed, "busy");
    CHECK(w.lease_tasks_as(w.wanda).empty());
    CHECK(w.transact([](db::transaction& tx) { return next_retry_time(tx); }) >
          base::now() + std::chrono::minutes(4));
    w.advance_time("5 minutes");
    CHECK(w.lease_tasks_as(w.wanda).size() == 1);
}

TEST_CASE("a worker gets as many tasks as it asks for, and the oldest task is the first")
{
    homework_fixture w;
    w.add_tasks(5);
    const auto first = w.lease_tasks_as(w.wanda, 3), rest = w.lease_tasks_as(w.willi, 10);
    REQUIRE(first.size() == 3);
    REQUIRE(rest.size() == 2);
    CHECK(first[0].number == 1);
    CHECK(rest[0].number == 4);
    CHECK(rest[0].worker_id == w.willi.worker_id);
}

TEST_CASE("workers get tasks of their own courses, packages and categories alone")
{
    homework_fixture w;
    w.add_tasks(1);
    const auto found = [&](const lease_filter& what) {
        return w.transact([&](db::transaction& tx) { return lease_tasks(tx, what, {w.wanda}).size(); });
    };
    lease_filter what;
    what.courses = std::vector<std::int64_t>{6};
    CHECK(found(what) == 0);
    what.courses = std::vector<std::int64_t>{5};
    what.category = "placing links";
    CHECK(found(what) == 0);
    what.category = "";
    what.package_id = base::new_uuid();
    CHECK(found(what) == 0);
    what.package_id = w.reviews.package_id;
    CHECK(found(what) == 1);
}

TEST_CASE("a worker that lets a lease expire and is inactive for two lease periods alerts once, until it "
          "returns")
{
    homework_fixture w;
    const auto clara = w.add_buyer();
    w.sql("insert into accounts.user_roles (user_id, role, course_id) values ('" +
          w.uuid_text(clara.user_id) + "', 'author', 5)");
    w.add_tasks(2);
    w.lease_tasks_as(w.wanda);
    w.lease_tasks_as(w.willi);
    const auto silent = [&] {
        return w.transact([](db::transaction& tx) { return flag_unresponsive_workers(tx); });
    };
    w.advance_time("15 minutes");
    w.expire_leases();
    CHECK(silent() == 0); // one lease and a half
    w.lease_tasks_as(w.willi);
    w.advance_time("6 minutes");
    CHECK(silent() == 1);
    CHECK(silent() == 1);
    CHECK(w.count_outbox_events("notification_requested") == "1");
    w.lease_tasks_as(w.wanda);
    CHECK(silent() == 0);
}
