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
    homework_fixture w;
    testkit::avoid_midnight(std::chrono::hours(3));
    const auto anna = w.add_buyer("Europe/Moscow");
    w.sell_package(anna);
    boost::asio::io_context loop;
    auto settings = w.settings_as("fulfilment");
    settings.connections = 16;
    db::pool pool(loop.get_executor(), settings);
    int made = 0;
    int notified = 0;
    testkit::run(loop, [&]() -> async::task<void> {
        co_await pool.start();
        async::task_group attempts(loop.get_executor());
        for (int i = 0; i < 64; ++i)
            attempts.spawn("try", [&]() -> async::task<void> {
                const auto params = w.make_submission();
                const auto used = co_await pool.transact(
                    [&](db::transaction& tx) { return create_submission(tx, test_actor(), anna, params); });
                made += used.created ? 1 : 0;
                notified += !used.created && used.left.next_submission_at > base::now() ? 1 : 0;
            });
        co_await attempts.close(false);
        co_await pool.stop();
    });
    CHECK(made == 2);
    CHECK(notified == 62);
    CHECK(w.query_value("select count(*) from fulfilment.tasks") == "2");
    CHECK(w.count_outbox_events("homework_submitted") == "2");
}

TEST_CASE("a form that is sent twice uses one unit; a task_id of somebody else's is rejected")
{
    homework_fixture w;
    testkit::avoid_midnight();
    const auto anna = w.add_buyer();
    w.sell_package(anna);
    const auto params = w.make_submission();
    CHECK(w.submit_homework(anna, params).left.left == 1);
    CHECK(w.submit_homework(anna, params).left.left == 1);
    CHECK(w.submit_homework(anna).left.left == 0);
    CHECK(w.submit_homework(anna, params).created); // no unit is left, and the result is the same
    const auto boris = w.add_buyer();
    w.sell_package(boris);
    CHECK_THROWS_AS(w.submit_homework(boris, params), site::request_error);
    CHECK(w.count_outbox_events("homework_submitted") == "2");
}

TEST_CASE("withdrawing an unclaimed task restores its unit")
{
    homework_fixture w;
    testkit::avoid_midnight();
    const auto anna = w.add_buyer();
    w.sell_package(anna);
    const auto first = *w.submit_homework(anna).created;
    const auto second = *w.submit_homework(anna).created;
    CHECK_FALSE(w.submit_homework(anna).created);
    const auto cancel = [&](const buyer& who, const task& t) {
        w.transact([&](db::transaction& tx) { cancel_own_task(tx, test_actor(), who.user_id, t.task_id); });
    };
    CHECK_THROWS_AS(cancel(w.add_buyer(), second), site::request_error);
    cancel(anna, second);
    CHECK(w.submit_homework(anna).created);
    CHECK(w.lease_tasks_as(w.wanda).at(0).task_id == first.task_id);
    CHECK_THROWS_AS(cancel(anna, first), site::request_error);
}

TEST_CASE("a refund cancels the order's waiting tasks, unless the buyer has bought the package again")
{
    homework_fixture w;
    const auto anna = w.add_buyer();
    w.sell_package(anna);
    const auto t = *w.submit_homework(anna).created;
    const auto state_after_job = [&] {
        w.transact(cancel_refunded_tasks);
        return w.reload_task(t).state;
    };
    w.sql(
        "create table billing.test_sales as select * from billing.v_goods_sales;"
        "create or replace view billing.v_goods_sales as select * from billing.test_sales;"
        "insert into billing.test_sales (order_id, item_id, state) select order_id, item_id, 'paid' from billing.test_goods;"
        "update billing.test_goods set until = now()");
    CHECK(state_after_job() == task_state::waiting); // the term is over, but was paid for
    w.sql("update billing.test_sales set state = 'refunded'; delete from billing.test_goods");
    w.sell_package(anna);
    CHECK(state_after_job() == task_state::waiting);
    w.sql("delete from billing.test_goods");
    CHECK(state_after_job() == task_state::cancelled);
}

TEST_CASE("a package that was not bought or has expired can't be used")
{
    homework_fixture w;
    const auto anna = w.add_buyer();
    CHECK_THROWS_AS(w.submit_homework(anna), site::request_error);
    w.sell_package(anna, "now() - interval '3 days'", "now() - interval '1 day'");
    const auto late = w.submit_homework(anna);
    CHECK_FALSE(late.created);
    CHECK_FALSE(late.left.next_submission_at);
    w.sell_package(anna, "now() + interval '2 days'", "now() + interval '3 days'");
    CHECK(w.submit_homework(anna).left.next_submission_at > base::now() + std::chrono::hours(47));
    const auto held = w.transact([&](db::transaction& tx) { return list_owned_packages(tx, anna); });
    REQUIRE(held.size() == 1);
    CHECK(held[0].what.title == "Reviews");
}

TEST_CASE("a package that was sold keeps its units a day, and stays with its course")
{
    homework_fixture w;
    w.sell_package(w.add_buyer());
    const auto save = [&](const package& p) {
        w.transact([&](db::transaction& tx) { save_package(tx, test_actor(), test_admin(), p); });
    };
    auto p = w.reviews;
    p.submissions_per_day = 1;
    CHECK_THROWS_AS(save(p), site::request_error);
    p.submissions_per_day = 3;
    save(p);
    save(p); // the same again
    CHECK(w.count_outbox_events("audit_entry_created") == "2");
    p.course_id = 6;
    CHECK_THROWS_AS(save(p), site::request_error);
}

TEST_CASE("the data export has a buyer's submissions; account deletion erases them and cancels waiting tasks")
{
    homework_fixture w;
    const auto anna = w.add_buyer();
    w.sell_package(anna);
    const auto t = *w.submit_homework(anna).created;
    CHECK(
        w.query_value(
            "select data->>'comment' from accounts.v_personal_data where slice = 'fulfilment' and user_id = '" +
            w.uuid_text(anna.user_id) + "'") == "Please look at the second exercise.");
    const auto boris = w.add_buyer();
    const auto forget = [&](const buyer& who) {
        w.transact([&](db::transaction& tx) {
            runtime::apply_hooks(tx, {.erase = anonymize_user_tasks}, who.user_id);
        });
    };
    w.transact([&](db::transaction& tx) { merge_account_data(tx, anna.user_id, boris.user_id); });
    CHECK(w.reload_task(t).user_id == boris.user_id);
    forget(boris); // is still there
    CHECK(w.reload_task(t).state == task_state::waiting);
    w.sql("update accounts.users set deleted_at = now()");
    forget(boris);
    forget(boris);
    CHECK(w.reload_task(t).state == task_state::cancelled);
    CHECK(w.reload_task(t).comment == "");
    CHECK(w.reload_task(t).user_id != boris.user_id);
}
