#include "homework_fixture.hpp"

#include "coursegate/async/task_group.hpp"
#include "coursegate/runtime/account_hooks.hpp"
#include "coursegate/site/request_error.hpp"
#include "coursegate/testkit/avoid_midnight.hpp"
#include "coursegate/testkit/run.hpp"

#include <catch2/catch.hpp>

using namespace coursegate;
using namespace coursegate::fulfilment;
using namespace coursegate::fulfilment::tests;

TEST_CASE(
    "of 64 concurrent submissions exactly two get a unit, and the others see when the next is available")
{
    homework_fixture fixture;
    testkit::avoid_midnight(std::chrono::hours(3));
    const auto anna = fixture.add_buyer("Europe/Moscow");
    fixture.sell_package(anna);
    boost::asio::io_context loop;
    auto settings = fixture.settings_as("fulfilment");
    settings.connections = 16;
    db::pool pool(loop.get_executor(), settings);
    int created_count = 0;
    int refused_with_next_time = 0;
    testkit::run(loop, [&]() -> async::task<void> {
        co_await pool.start();
        async::task_group attempts(loop.get_executor());
        for (int i = 0; i < 64; ++i)
            attempts.spawn("try", [&]() -> async::task<void> {
                const auto params = fixture.make_submission();
                const auto used = co_await pool.transact(
                    [&](db::transaction& tx) { return create_submission(tx, test_actor(), anna, params); });
                created_count += used.created ? 1 : 0;
                refused_with_next_time +=
                    !used.created && used.quota.next_submission_at > base::now() ? 1 : 0;
            });
        co_await attempts.close(/*cancel=*/false);
        co_await pool.stop();
    });
    CHECK(created_count == 2);
    CHECK(refused_with_next_time == 62);
    CHECK(fixture.query_value("select count(*) from fulfilment.tasks") == "2");
    CHECK(fixture.count_outbox_events("homework_submitted") == "2");
}

TEST_CASE("a form that is sent twice uses one unit; a task_id of somebody else's is rejected")
{
    homework_fixture fixture;
    testkit::avoid_midnight();
    const auto anna = fixture.add_buyer();
    fixture.sell_package(anna);
    const auto params = fixture.make_submission();
    CHECK(fixture.submit_homework(anna, params).quota.left == 1);
    CHECK(fixture.submit_homework(anna, params).quota.left == 1);
    CHECK(fixture.submit_homework(anna).quota.left == 0);
    CHECK(fixture.submit_homework(anna, params).created); // no unit is left, and the result is the same
    const auto boris = fixture.add_buyer();
    fixture.sell_package(boris);
    CHECK_THROWS_AS(fixture.submit_homework(boris, params), site::request_error);
    CHECK(fixture.count_outbox_events("homework_submitted") == "2");
}

TEST_CASE("withdrawing an unclaimed task restores its unit")
{
    homework_fixture fixture;
    testkit::avoid_midnight();
    const auto anna = fixture.add_buyer();
    fixture.sell_package(anna);
    const auto first = *fixture.submit_homework(anna).created;
    const auto second = *fixture.submit_homework(anna).created;
    CHECK_FALSE(fixture.submit_homework(anna).created);
    const auto cancel = [&](const buyer& buyer, const task& task) {
        fixture.transact(
            [&](db::transaction& tx) { cancel_own_task(tx, test_actor(), buyer.user_id, task.task_id); });
    };
    CHECK_THROWS_AS(cancel(fixture.add_buyer(), second), site::request_error);
    cancel(anna, second);
    CHECK(fixture.submit_homework(anna).created);
    CHECK(fixture.lease_tasks_as(fixture.wanda).at(0).task_id == first.task_id);
    CHECK_THROWS_AS(cancel(anna, first), site::request_error);
}

TEST_CASE("a refund cancels the order's waiting tasks, unless the buyer has bought the package again")
{
    homework_fixture fixture;
    const auto anna = fixture.add_buyer();
    fixture.sell_package(anna);
    const auto task = *fixture.submit_homework(anna).created;
    const auto state_after_job = [&] {
        fixture.transact(cancel_refunded_tasks);
        return fixture.reload_task(task).state;
    };
    fixture.sql(
        "create table billing.test_sales as select * from billing.v_goods_sales;"
        "create or replace view billing.v_goods_sales as select * from billing.test_sales;"
        "insert into billing.test_sales (order_id, item_id, state) select order_id, item_id, 'paid' from billing.test_goods;"
        "update billing.test_goods set until = now()");
    CHECK(state_after_job() == task_state::waiting); // the term is over, but was paid for
    fixture.sql("update billing.test_sales set state = 'refunded'; delete from billing.test_goods");
    fixture.sell_package(anna);
    CHECK(state_after_job() == task_state::waiting);
    fixture.sql("delete from billing.test_goods");
    CHECK(state_after_job() == task_state::cancelled);
}

TEST_CASE("a package that was not bought or has expired can't be used")
{
    homework_fixture fixture;
    const auto anna = fixture.add_buyer();
    CHECK_THROWS_AS(fixture.submit_homework(anna), site::request_error);
    fixture.sell_package(anna, "now() - interval '3 days'", "now() - interval '1 day'");
    const auto late = fixture.submit_homework(anna);
    CHECK_FALSE(late.created);
    CHECK_FALSE(late.quota.next_submission_at);
    fixture.sell_package(anna, "now() + interval '2 days'", "now() + interval '3 days'");
    CHECK(fixture.submit_homework(anna).quota.next_submission_at > base::now() + std::chrono::hours(47));
    const auto held = fixture.transact([&](db::transaction& tx) { return list_owned_packages(tx, anna); });
    REQUIRE(held.size() == 1);
    CHECK(held[0].package.title == "Reviews");
}

TEST_CASE("a package that was sold keeps its units a day, and stays with its course")
{
    homework_fixture fixture;
    fixture.sell_package(fixture.add_buyer());
    const auto save = [&](const package& p) {
        fixture.transact([&](db::transaction& tx) { save_package(tx, test_actor(), test_admin(), p); });
    };
    auto package = fixture.reviews;
    package.submissions_per_day = 1;
    CHECK_THROWS_AS(save(package), site::request_error);
    package.submissions_per_day = 3;
    save(package);
    save(package); // the same again
    CHECK(fixture.count_outbox_events("audit_entry_created") == "2");
    package.course_id = 6;
    CHECK_THROWS_AS(save(package), site::request_error);
}

TEST_CASE("the data export has a buyer's submissions; account deletion erases them and cancels waiting tasks")
{
    homework_fixture fixture;
    const auto anna = fixture.add_buyer();
    fixture.sell_package(anna);
    const auto task = *fixture.submit_homework(anna).created;
    CHECK(
        fixture.query_value(
            "select data->>'comment' from accounts.v_personal_data where slice = 'fulfilment' and user_id = '" +
            fixture.uuid_text(anna.user_id) + "'") == "Please look at the second exercise.");
    const auto boris = fixture.add_buyer();
    const auto deliver_account_event = [&](const buyer& buyer) {
        fixture.transact([&](db::transaction& tx) {
            runtime::apply_hooks(tx, {.erase = anonymize_user_tasks}, buyer.user_id);
        });
    };
    fixture.transact([&](db::transaction& tx) { merge_account_data(tx, anna.user_id, boris.user_id); });
    CHECK(fixture.reload_task(task).user_id == boris.user_id);
    deliver_account_event(boris); // the account still exists, so nothing is erased
    CHECK(fixture.reload_task(task).state == task_state::waiting);
    fixture.sql("update accounts.users set deleted_at = now()");
    deliver_account_event(boris);
    deliver_account_event(boris);
    CHECK(fixture.reload_task(task).state == task_state::cancelled);
    CHECK(fixture.reload_task(task).comment == "");
    CHECK(fixture.reload_task(task).user_id != boris.user_id);
}
