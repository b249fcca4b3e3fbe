#include "workshop.hpp"

#include "coursegate/async/gate.hpp"
#include "coursegate/runtime/accounts.hpp"
#include "coursegate/site/refused.hpp"
#include "coursegate/testkit/midnight.hpp"
#include "coursegate/testkit/run.hpp"

#include <catch2/catch.hpp>

using namespace coursegate;
using namespace coursegate::fulfilment;
using namespace coursegate::fulfilment::tests;

TEST_CASE(
    "of 64 tries at the same moment exactly two get a unit, and the others read when there is one again")
{
    workshop w;
    testkit::avoid_midnight(std::chrono::hours(3));
    const auto anna = w.add_buyer("Europe/Moscow");
    w.sell(anna);
    boost::asio::io_context loop;
    auto settings = w.settings_as("fulfilment");
    settings.connections = 16;
    db::pool pool(loop.get_executor(), settings);
    int made = 0;
    int told = 0;
    testkit::run(loop, [&]() -> async::task<void> {
        co_await pool.start();
        async::gate tries(loop.get_executor());
        for (int i = 0; i < 64; ++i)
            tries.spawn("try", [&]() -> async::task<void> {
                const auto wish = w.wish();
                auto body = [&](db::transaction& tx) { return use_unit(tx, somebody(), anna, wish); };
                const auto used = co_await pool.transact(body);
                made += used.made ? 1 : 0;
                told += !used.made && used.left.next_at > base::now() ? 1 : 0;
            });
        co_await tries.close(false);
        co_await pool.stop();
    });
    CHECK(made == 2);
    CHECK(told == 62);
    CHECK(w.one("select count(*) from fulfilment.tasks") == "2");
    CHECK(w.events("unit_used") == "2");
}

TEST_CASE("a form that is sent twice uses one unit; a task_id of somebody else's is refused")
{
    workshop w;
    testkit::avoid_midnight();
    const auto anna = w.add_buyer();
    w.sell(anna);
    const auto wish = w.wish();
    CHECK(w.use(anna, wish).left.left == 1);
    CHECK(w.use(anna, wish).left.left == 1);
    CHECK(w.use(anna).left.left == 0);
    CHECK(w.use(anna, wish).made); // no unit is left, and the answer is the same
    const auto boris = w.add_buyer();
    w.sell(boris);
    CHECK_THROWS_AS(w.use(boris, wish), site::refused);
    CHECK(w.events("unit_used") == "2");
}

TEST_CASE("who takes a task back has the unit again, as long as nobody is at it")
{
    workshop w;
    testkit::avoid_midnight();
    const auto anna = w.add_buyer();
    w.sell(anna);
    const auto first = *w.use(anna).made;
    const auto second = *w.use(anna).made;
    CHECK_FALSE(w.use(anna).made);
    const auto cancel = [&](const buyer& who, const task& t) {
        w.in([&](db::transaction& tx) { cancel_own(tx, somebody(), who.user_id, t.task_id); });
    };
    CHECK_THROWS_AS(cancel(w.add_buyer(), second), site::refused);
    cancel(anna, second);
    CHECK(w.use(anna).made);
    CHECK(w.lease(w.wanda).at(0).task_id == first.task_id);
    CHECK_THROWS_AS(cancel(anna, first), site::refused);
}

TEST_CASE("nobody uses what they have not bought, or not any more")
{
    workshop w;
    const auto anna = w.add_buyer();
    CHECK_THROWS_AS(w.use(anna), site::refused);
    w.sell(anna, "now() - interval '3 days'", "now() - interval '1 day'");
    const auto late = w.use(anna);
    CHECK_FALSE(late.made);
    CHECK_FALSE(late.left.next_at);
    w.sell(anna, "now() + interval '2 days'", "now() + interval '3 days'");
    CHECK(w.use(anna).left.next_at > base::now() + std::chrono::hours(47));
    const auto held = w.in([&](db::transaction& tx) { return holdings_of(tx, anna); });
    REQUIRE(held.size() == 1);
    CHECK(held[0].what.title == "Reviews");
}

TEST_CASE("a package that was sold keeps its units a day, and stays with its course")
{
    workshop w;
    w.sell(w.add_buyer());
    const auto save = [&](const package& p) {
        w.in([&](db::transaction& tx) { save_package(tx, somebody(), site::all_rights(), p); });
    };
    auto p = w.reviews;
    p.units_a_day = 1;
    CHECK_THROWS_AS(save(p), site::refused);
    p.units_a_day = 3;
    save(p);
    save(p); // the same again
    CHECK(w.events("audit_noted") == "2");
    p.course_id = 6;
    CHECK_THROWS_AS(save(p), site::refused);
}

TEST_CASE(
    "buyers find in their own data what they said; who leaves is forgotten, and what waits is cancelled")
{
    workshop w;
    const auto anna = w.add_buyer();
    w.sell(anna);
    const auto t = *w.use(anna).made;
    CHECK(
        w.one(
            "select data->>'words' from accounts.v_personal_data where slice = 'fulfilment' and user_id = '" +
            w.text(anna.user_id) + "'") == "Please look at the second exercise.");
    const auto boris = w.add_buyer();
    const auto forget = [&](const buyer& who) {
        w.in([&](db::transaction& tx) { runtime::apply_hooks(tx, {.forget = forget_person}, who.user_id); });
    };
    w.in([&](db::transaction& tx) { follow_account(tx, anna.user_id, boris.user_id); });
    CHECK(w.again(t).user_id == boris.user_id);
    forget(boris); // is still there
    CHECK(w.again(t).state == task_state::waiting);
    w.sql("update accounts.users set deleted_at = now()");
    forget(boris);
    forget(boris);
    CHECK(w.again(t).state == task_state::cancelled);
    CHECK(w.again(t).words == "");
    CHECK(w.again(t).user_id != boris.user_id);
}
