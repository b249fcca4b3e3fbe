// Several items in one order, their return one by one, and free orders. tests/e2e/shows/test_orders.py has the pages.
#include "shop_fixture.hpp"

#include "storage/ledger.hpp"
#include "storage/payments.hpp"
#include "storage/products.hpp"
#include "storage/refunds/disputes.hpp"
#include "storage/refunds/refunds.hpp"
#include "storage/refunds/returned_item_refunds.hpp"
#include "storage/reports/sales_reports.hpp"

#include <catch2/catch.hpp>

#include <future>

using namespace coursegate;
using namespace coursegate::billing;

namespace {

// Sells the product "seat" for 1,000 ₽. The table billing.test_returns simulates a slice's `v_returned_goods`.
struct seat_shop : tests::shop_fixture
{
    const std::string item = "uuid '01890a5d-ac96-774b-bcce-b302099a8057'";

    seat_shop()
    {
        sql("create or replace view billing.v_goods as select text 'hall' as slice, " + item +
            " as item_id, 5::bigint as course_id, text 'Seat' as title, text '/seats' as path;"
            "create or replace view billing.v_goods_terms as select slice, item_id, false as is_once,"
            " false as is_paused, text '' as description, text '' as on_refund from billing.v_goods;"
            "create table billing.test_returns as select * from billing.v_returned_goods;"
            "create or replace view billing.v_returned_goods as select * from billing.test_returns");
        add_product("seat", "'forever', null", 100000, "5, null, null, " + item);
    }
    placed_order order_seats(
        const base::uuid& buyer, int quantity, const std::string& code = "", const char* product = "seat")
    {
        auto input = make_order_input(buyer, product, code);
        input.quantity = quantity;
        return try_place_order(input);
    }
    void return_seats(const order& order, int quantity, const std::string& slice = "hall")
    {
        sql("delete from billing.test_returns; insert into billing.test_returns values ('" + slice + "', '" +
            uuid_text(order.order_id) + "', " + item + ", " + std::to_string(quantity) + ", 'user/anna')");
        const auto follow = [&](db::transaction& tx) {
            for (const auto& order_id : orders_with_due_returns(tx))
                refund_returned_items(tx, order_id);
        };
        auto second_instance = std::async(std::launch::async, [&] { other_.transact(follow); });
        transact(follow);
        second_instance.get();
    }
    // "<state> <items returned> <amount refunded> <refund state, if any>"
    std::string sales_summary(const order& order)
    {
        return query_value(
            "select concat_ws(' ', state, returned, refunded, refund_state) from billing.v_goods_sales"
            " where order_id = '" +
            uuid_text(order.order_id) + "'");
    }

private:
    db::session other_{settings_as("billing")};
};

} // namespace

TEST_CASE("an order has one confirmation with its amount, unless its slice confirms it", "[unit_count]")
{
    seat_shop shop;
    const auto confirmations = [&] {
        const auto order = shop.order_seats(shop.add_buyer(), 3, "LESS").order;
        shop.pay_in_full(order);
        return shop.query_value(
            "select coalesce(string_agg(body::json->'data'->>'details', '|'), '') from billing.outbox"
            " where body::json->'data'->>'deduplication_key' = 'order/" +
            seat_shop::uuid_text(order.order_id) + "/paid'");
    };
    CHECK(confirmations() == "Заказ 1. Итого: 2\u00a0975\u00a0₽");
    shop.sql(
        "create or replace view billing.v_self_confirmed_goods as select 'test' as slice, item_id from billing.order_goods");
    CHECK(confirmations().empty());
}

TEST_CASE("each item is refunded once, and the prorated shares add up", "[unit_count]")
{
    seat_shop shop;
    shop.sql("update billing.products set capacity = 5 where title = 'seat'");
    const std::string seats_left = "select seats_left from billing.v_seats_left";
    const auto three = shop.order_seats(shop.add_buyer(), 3, "LESS").order;
    CHECK(three.total.parts == 297500);
    shop.return_seats(three, 1);
    CHECK(shop.sales_summary(three) == "open 0 0");
    shop.pay_in_full(three);
    shop.return_seats(three, 1, "another-slice");
    CHECK(shop.sales_summary(three) == "paid 0 0");
    shop.return_seats(three, 1);
    shop.return_seats(three, 1);
    CHECK(shop.sales_summary(three) == "paid 1 99166 in_progress");
    CHECK(shop.query_value(seats_left) == "3");
    CHECK(shop.query_value("select quantity - returned from billing.v_bought_goods") == "2");
    CHECK(shop.query_value("select count(*) from billing.outbox where type like '%entitlement_changed%'") ==
          "2");

    const refund_decision goodwill{three.order_id, {33, currency::rub}, /*revokes_access=*/false, "goodwill"};
    shop.transact([&](db::transaction& tx) { issue_refund(tx, tests::staff_actor(), goodwill); });
    shop.return_seats(three, 2);
    shop.return_seats(three, 7);
    CHECK(shop.query_value("select string_agg(amount::text, ' ' order by decided_at) from billing.refunds") ==
          "99166 33 99150 99151");
    CHECK(shop.sales_summary(three) == "refunded 3 297500 in_progress");
    const auto entries = shop.transact([&](db::transaction& tx) {
        return list_ledger_entries(
            tx, {.seller_id = three.seller_id, .account = "sales", .order_id = three.order_id}, {}, 10);
    });
    std::string quantities; // a character for each entry, the newest first; "-": it has no quantity
    for (const auto& entry : entries)
        quantities += entry.quantity ? std::to_string(*entry.quantity) : "-";
    CHECK(quantities == "11-13");
    CHECK(shop.query_value(seats_left) == "5");
    CHECK_THROWS_WITH(shop.transact([&](db::transaction& tx) {
        refund_items(tx, tests::staff_actor(), three.order_id, 1, "");
    }),
        Catch::Contains("can still be refunded: 0"));

    const auto disputed = shop.order_seats(shop.add_buyer(), 1).order;
    shop.pay_in_full(disputed);
    const auto claim = shop.transact([&](db::transaction& tx) {
        const auto paid = list_order_payments(tx, disputed.order_id).at(0);
        return open_dispute(tx, tests::staff_actor(), paid.payment_id, paid.amount, "");
    });
    shop.return_seats(disputed, 1);
    CHECK(shop.sales_summary(disputed) == "paid 0 0");
    shop.transact([&](db::transaction& tx) {
        close_dispute(tx, tests::staff_actor(), claim.dispute_id, dispute_outcome::won);
    });
    shop.return_seats(disputed, 1);
    CHECK(shop.sales_summary(disputed) == "refunded 1 100000 in_progress");

    // A seat that was sold with the course has no price of its own.
    shop.add_product("both", "'forever', null", 150000, "5, null, null");
    shop.sql("insert into billing.product_contents select product_id, 5, null, null, " + shop.item +
             " from billing.products where title = 'both'");
    CHECK(shop.order_seats(shop.add_buyer(), 2, "", "both").refusal == order_error::quantity_too_large);
    const auto both = shop.place_order_or_throw(shop.add_buyer(), "both");
    shop.pay_in_full(both);
    shop.return_seats(both, 1);
    CHECK(shop.sales_summary(both) == "paid 0 0");
    CHECK(shop.query_value("select state || ' ' || reason from billing.refund_requests") == "requested Seat");
    CHECK(shop.transact(orders_with_due_returns).empty());
    CHECK(shop.transact(check_ledger_balances) == 0);
}

TEST_CASE("quantities are limited per order and per person, also with promo codes and for free items",
    "[unit_count]")
{
    seat_shop shop;
    const auto anna = shop.add_buyer();
    CHECK(shop.order_seats(anna, 2, "", "course").refusal == order_error::quantity_too_large);
    CHECK(shop.order_seats(anna, 10, "TEN").order.total.parts == 900000);
    const auto late = shop.order_seats(anna, 3, "FREE").order;
    CHECK(late.total.parts == 200000); // the code is for one guest

    shop.sql("update billing.products set max_per_order = 3, max_per_person = 4 where title = 'seat'");
    CHECK(shop.order_seats(anna, 4).refusal == order_error::quantity_too_large);
    const auto three = shop.order_seats(anna, 3).order;
    shop.pay_in_full(three);
    CHECK(shop.order_seats(anna, 2).refusal == order_error::quantity_too_large);
    shop.pay_in_full(late);
    CHECK(shop.current_order_state(late) == order_state::expired);
    CHECK(shop.query_value("select amount || ' ' || decided_by from billing.refunds") == "200000 billing");
    shop.return_seats(three, 1);
    shop.pay_in_full(shop.order_seats(anna, 2).order);
    CHECK(shop.order_seats(anna, 1).refusal == order_error::bought_already);

    shop.sql("update billing.prices set amount = 0; update billing.provider_accounts set is_enabled = false");
    shop.sql("update billing.sellers set needs_terms = true");
    const auto save_course = [&](std::int64_t price) {
        shop.transact([&](db::transaction& tx) {
            auto course = find_product(tx, shop.products.at("course")).value();
            course.prices.front().parts = price;
            save_product(tx, tests::staff_actor(), course);
        });
    };
    CHECK_THROWS_WITH(save_course(100), Catch::Contains("details and terms"));
    save_course(0);
    CHECK_FALSE(shop.order_seats(anna, 1, "", "month").refusal);
    CHECK_FALSE(shop.order_seats(anna, 1, "", "month").refusal);
    CHECK(shop.order_seats(anna, 1, "", "month").refusal == order_error::bought_already);
    const auto two = shop.order_seats(shop.add_buyer(), 2).order;
    shop.return_seats(two, 1);
    CHECK(shop.sales_summary(two) == "paid 1 0");
    CHECK(shop.query_value("select stars from billing.v_star_products where title = 'course'") == "0");
    shop.sql("update billing.products set capacity = 50 where title = 'seat'");
    const auto boris = shop.add_buyer();
    CHECK(shop.order_seats(boris, 2).refusal == order_error::quantity_too_large);
    auto in_stars = shop.make_order_input(boris, "seat");
    in_stars.currency = currency::stars;
    const auto seat_order = shop.try_place_order(in_stars).order;
    CHECK(seat_order.state == order_state::paid);
    CHECK(shop.order_seats(boris, 1).refusal == order_error::bought_already);
    shop.return_seats(seat_order, 1);
    CHECK_FALSE(shop.order_seats(boris, 1).refusal);
    CHECK(shop.transact(check_ledger_balances) == 0);
}
