#include "shop_fixture.hpp"

#include "storage/catalog/unlock_modes.hpp"
#include "storage/checkout/order_maintenance.hpp"
#include "storage/ledger.hpp"
#include "storage/orders/entitlements.hpp"
#include "storage/promo_codes/promo_code_attempts.hpp"
#include "storage/refunds/refunds.hpp"

#include "coursegate/async/task_group.hpp"
#include "coursegate/runtime/account_hooks.hpp"
#include "coursegate/site/request_error.hpp"
#include "coursegate/testkit/run.hpp"

#include <catch2/catch.hpp>

#include <algorithm>
#include <array>
#include <atomic>
#include <map>

using namespace coursegate;
using namespace coursegate::billing;
using namespace coursegate::billing::tests;

namespace {

// The newest notification's heading.
const std::string last_heading_query =
    "select body::json->'data'->>'heading' from billing.outbox where type = 'notification_requested'"
    " order by id desc limit 1";
const std::string lessons = "select string_agg(coalesce(lesson_id::text, 'all'), ' ' order by lesson_id)"
                            " from billing.v_entitlements";
const std::string refunds_query =
    "select string_agg(reason || ' ' || amount, ', ' order by decided_at) from billing.refunds";

void expire_due_orders(shop_fixture& shop)
{
    shop.advance_time("1 hour");
    shop.transact([](db::transaction& tx) { return expire_orders(tx, 100); });
}

} // namespace

TEST_CASE("a paid order grants access once, and placing it again is idempotent")
{
    shop_fixture shop;
    const auto anna = shop.add_buyer();
    const auto params = shop.make_order_input(anna, "course", "ten");
    const auto order = shop.try_place_order(params).order;
    CHECK(order.total == money{90000, currency::rub});
    CHECK(shop.try_place_order(params).order.number == order.number);
    CHECK(shop.query_value("select redemption_count from billing.promo_codes where code = 'TEN'") == "1");
    CHECK(shop.query_value(lessons) == "(none)");

    shop.pay_in_full(order);
    shop.pay_in_full(order); // the provider reports it twice
    CHECK(shop.current_order_state(order) == order_state::paid);
    CHECK(shop.query_value(lessons) == "all");
    CHECK(shop.query_value("select count(*) from billing.outbox where type = 'order_paid'") == "1");
    CHECK(shop.query_value("select count(*) from billing.outbox where type = 'entitlement_changed'") == "1");
    CHECK(shop.try_place_order(shop.make_order_input(anna, "lesson")).refusal == order_error::bought_already);
    CHECK(shop.transact(check_ledger_balances) == 0);

    const auto free = shop.place_order_or_throw(shop.add_buyer(), "course", "FREE");
    CHECK(free.state == order_state::paid); // a free order needs no payment
}

TEST_CASE("partial, excess, duplicate and late payments are all accounted for")
{
    shop_fixture shop;
    const auto order = shop.place_order_or_throw(shop.add_buyer(), "course");
    shop.credit_test_payment(order.order_id, 40000, "a");
    CHECK(shop.transact([&](db::transaction& tx) { return amount_due(tx, order); }).parts == 60000);
    CHECK(shop.query_value(last_heading_query) == "Partial payment received");
    shop.credit_test_payment(order.order_id, 60100, "b");
    CHECK(shop.current_order_state(order) == order_state::paid);
    CHECK(shop.query_value(refunds_query) == "Overpayment 100");
    shop.credit_test_payment(order.order_id, 500, "c");
    CHECK(shop.query_value(refunds_query) == "Overpayment 100, Duplicate payment 500");

    const auto late = shop.place_order_or_throw(shop.add_buyer(), "course");
    const auto half = shop.place_order_or_throw(shop.add_buyer(), "course");
    shop.credit_test_payment(half.order_id, 700, "d");
    expire_due_orders(shop);
    CHECK(shop.query_value(refunds_query) ==
          "Overpayment 100, Duplicate payment 500, Not paid in full by the deadline 700");
    CHECK(shop.current_order_state(late) == order_state::expired);
    shop.pay_in_full(late);
    CHECK(shop.current_order_state(late) == order_state::paid);
    CHECK(shop.transact(check_ledger_balances) == 0);
}

TEST_CASE("a late payment is refunded if the buyer owns the product by then or the code is exhausted")
{
    shop_fixture shop;
    shop.add_promo_code("LAST", "50, null, null", "1", 1);
    const auto anna = shop.add_buyer();
    const auto boris = shop.add_buyer();
    const auto first = shop.place_order_or_throw(anna, "lesson", "LAST");
    CHECK(shop.try_place_order(shop.make_order_input(boris, "lesson", "LAST")).refusal ==
          order_error::code_sold_out);
    expire_due_orders(shop);
    const auto second = shop.place_order_or_throw(boris, "lesson", "LAST");
    shop.pay_in_full(first);
    CHECK(shop.current_order_state(first) == order_state::expired);
    CHECK(shop.query_value(refunds_query) == "The promo code reached its usage limit 5000");
    shop.pay_in_full(second);
    CHECK(shop.current_order_state(second) == order_state::paid);

    const auto old = shop.place_order_or_throw(anna, "course");
    const auto replacement = shop.place_order_or_throw(anna, "course"); // in another tab
    CHECK(shop.current_order_state(old) == order_state::expired);
    shop.pay_in_full(old);
    CHECK(shop.current_order_state(old) == order_state::paid);
    CHECK(shop.current_order_state(replacement) == order_state::expired); // nobody is asked for more
    shop.pay_in_full(replacement);
    CHECK(shop.current_order_state(replacement) == order_state::expired);
    CHECK(shop.query_value(refunds_query) ==
          "The promo code reached its usage limit 5000, The buyer already owned the product 100000");
    CHECK(shop.query_value(last_heading_query) == "Your refund of {amount} is on its way");
    CHECK(shop.transact(check_ledger_balances) == 0);
}

TEST_CASE("a purchase expires the buyer's other orders for it, and nobody else's")
{
    shop_fixture shop;
    shop.add_promo_code("LAST", "50, null, null", "1", 1);
    const auto anna = shop.add_buyer();
    const auto lesson = shop.place_order_or_throw(anna, "lesson", "LAST");
    const auto others = shop.place_order_or_throw(shop.add_buyer(), "lesson");
    const auto week = shop.place_order_or_throw(anna, "week");
    const auto module = shop.place_order_or_throw(anna, "module");
    const auto started = shop.place_order_or_throw(anna, "month");
    shop.credit_test_payment(started.order_id, 100, "a part");
    shop.pay_in_full(module);
    CHECK(shop.current_order_state(lesson) == order_state::expired);
    CHECK(shop.query_value("select redemption_count from billing.promo_codes where code = 'LAST'") == "0");
    CHECK(shop.current_order_state(others) == order_state::open);
    CHECK(shop.current_order_state(week) == order_state::open); // of another module
    shop.pay_in_full(shop.place_order_or_throw(anna, "course"));
    CHECK(shop.current_order_state(started) == order_state::open); // its money is refunded in time
    CHECK(shop.transact(check_ledger_balances) == 0);
}

TEST_CASE("new orders are rate limited per buyer")
{
    shop_fixture shop;
    const auto anna = shop.add_buyer();
    const auto count_refusals = [&](int quantity) {
        int count = 0;
        for (int i = 0; i < quantity; ++i)
            count += shop.try_place_order(shop.make_order_input(anna, "course")).refusal ==
                     order_error::too_many_orders;
        return count;
    };
    CHECK(count_refusals(12) == 0);
    CHECK(count_refusals(12) == 4);
    CHECK(!shop.try_place_order(shop.make_order_input(shop.add_buyer(), "course")).refusal);
    shop.advance_time("61 minutes");
    CHECK(count_refusals(1) == 0);
}

TEST_CASE("a monthly renewal starts at the end of the term, and the buyer is reminded once")
{
    shop_fixture shop;
    const auto remind = [&] {
        return shop.transact([](db::transaction& tx) { return send_renewal_reminders(tx, 100); });
    };
    const auto anna = shop.add_buyer();
    const auto first = shop.place_order_or_throw(anna, "month");
    shop.pay_in_full(first);
    CHECK(remind() == 0);
    shop.advance_time(shop.query_value("select ends_at - now() - interval '2 days' from billing.orders"));
    CHECK(remind() == 1);
    CHECK(remind() == 0);
    CHECK(shop.query_value(last_heading_query) == "Your access to “{title}” expires soon");
    shop.sql("insert into accounts.course_closures select id, 5 from accounts.users;"
             "update billing.orders set is_expiry_reminder_sent = false; delete from billing.outbox");
    remind();
    CHECK(shop.query_number("select count(*) from billing.outbox") == 0); // the renewal would be refused
    shop.sql("delete from accounts.course_closures");
    shop.sql("insert into billing.product_contents values ('" +
             shop_fixture::uuid_text(shop.products["month"]) +
             "', 5, 52, null)"); // the seller has added something to it
    const auto second = shop.place_order_or_throw(anna, "month");
    shop.pay_in_full(second);
    CHECK(shop.reload_order(second).begins_at == shop.reload_order(first).ends_at);
    shop.advance_time("5 days"); // the first one has ended
    CHECK(shop.query_value("select count(distinct source) from billing.v_entitlements where until > now()") ==
          "1");
}

TEST_CASE("months count from the first day, in the buyer's calendar")
{
    shop_fixture shop;
    const auto anna = shop.add_buyer();
    shop.sql("update accounts.users set time_zone = 'Europe/Moscow'");
    shop.pay_in_full(shop.place_order_or_throw(anna, "month"));
    // 31 December, one o'clock at night in Moscow.
    shop.sql(
        "update billing.orders set billing_cycle_anchor = '2098-12-30 22:00Z', ends_at = '2099-01-30 22:00Z'");
    for (const auto* end : {"2099-02-27T22:00:00Z", "2099-03-30T22:00:00Z", "2099-04-29T22:00:00Z"}) {
        const auto next = shop.place_order_or_throw(anna, "month");
        shop.pay_in_full(next);
        CHECK(shop.reload_order(next).ends_at == *base::parse_iso8601(end));
    }
}

TEST_CASE("an order keeps its unlock mode, whatever changes afterwards")
{
    shop_fixture shop;
    const auto anna = shop.add_buyer();
    const auto early = shop.place_order_or_throw(shop.add_buyer(), "course");
    shop.sql("update billing.seller_courses set purchase_required_since = now()");
    shop.pay_in_full(early);
    const auto late = shop.place_order_or_throw(anna, "course");
    shop.sql("update billing.products set on_progress = false");
    shop.pay_in_full(late);
    const auto follows_unlock_rules = [&](const order& order) {
        return shop.query_value(
            "select follows_unlock_rules::text from billing.v_entitlements where source = '" +
            shop_fixture::uuid_text(order.order_id) + "'");
    };
    const auto has_to_enrol = [&](const order& order) {
        return shop.transact(
            [&](db::transaction& tx) { return find_missing_enrollment(tx, order.order_id).has_value(); });
    };
    CHECK(shop.reload_order(early).unlock_mode == unlock_mode::immediate);
    CHECK(follows_unlock_rules(early) == "false");
    CHECK(!has_to_enrol(early));
    CHECK(shop.reload_order(late).unlock_mode == unlock_mode::on_progress);
    CHECK(follows_unlock_rules(late) == "true");
    CHECK(has_to_enrol(late));
    // A lesson that unlocks immediately adds to her course, which unlocks on progress.
    CHECK(shop.place_order_or_throw(anna, "lesson").unlock_mode == unlock_mode::immediate);
}

TEST_CASE("order numbers start at 1 for each seller, and orders are found by every identifier")
{
    shop_fixture shop;
    shop.sql(
        "insert into billing.sellers (seller_id, name) values (gen_random_uuid(), 'Other');"
        "update billing.products set seller_id = (select seller_id from billing.sellers where name = 'Other')"
        " where title = 'week'");
    CHECK(shop.place_order_or_throw(shop.add_buyer(), "week").number == 1);
    CHECK(shop.place_order_or_throw(shop.add_buyer(), "course").number == 1);
    const auto order = shop.place_order_or_throw(shop.add_buyer(), "course", "TEN");
    shop.credit_test_payment(order.order_id, order.total.parts, "2f5a-their-id");
    for (const auto& name : std::vector<std::string>{"2", "№ 2 · course", "#2", "2f5a-their-id", "ten",
             shop_fixture::uuid_text(order.order_id),
             shop.query_value("select payment_id from billing.payments")})
    {
        order_search search;
        search.seller_id = shop.seller;
        search.text = name;
        const auto found = shop.transact([&](db::transaction& tx) { return search_orders(tx, search); });
        CAPTURE(name);
        REQUIRE(found.size() == 1);
        CHECK(found[0].order_id == order.order_id);
    }
}

TEST_CASE("a purchased module includes lessons that are added later")
{
    shop_fixture shop;
    shop.pay_in_full(shop.place_order_or_throw(shop.add_buyer(), "module"));
    CHECK(shop.query_value(lessons) == "501 502");
    shop.add_lesson("504, 51");
    shop.add_lesson("505, 52");
    for (int attempt = 0; attempt < 2; ++attempt)
        shop.transact([](db::transaction& tx) { sync_module_entitlements(tx, 5); });
    CHECK(shop.query_value(lessons) == "501 502 504");
    CHECK(shop.query_value("select count(*) from billing.outbox where type = 'entitlement_changed'") == "2");
}

TEST_CASE("a refund revokes access immediately, whenever the money arrives")
{
    shop_fixture shop;
    const auto order = shop.place_order_or_throw(shop.add_buyer(), "course", "TEN");
    shop.pay_in_full(order);
    const refund_decision half{order.order_id, {45000, currency::rub}, /*revokes_access=*/false, "unhappy"};
    shop.transact([&](db::transaction& tx) { return issue_refund(tx, staff_actor(), half).size(); });
    CHECK(shop.query_value(lessons) == "all");
    const refund_decision rest{
        order.order_id, {45000, currency::rub}, /*revokes_access=*/true, "still unhappy"};
    shop.transact([&](db::transaction& tx) { return issue_refund(tx, staff_actor(), rest).size(); });
    CHECK(shop.query_value(lessons) == "(none)");
    CHECK(shop.current_order_state(order) == order_state::refunded);
    CHECK(shop.query_value("select redemption_count from billing.promo_codes where code = 'TEN'") == "0");
    CHECK(shop.transact(check_ledger_balances) == 0);
}

TEST_CASE("a promo code stays used for a year after its buyer's erasure")
{
    shop_fixture shop;
    shop.add_promo_code("ONCE", "50, null, null", "10", 1);
    const auto first = shop.add_buyer(), second = shop.add_buyer();
    const auto change = [&](const base::uuid& user_id, const std::string& to) {
        shop.sql(
            "update accounts.users set " + to + " where id = '" + shop_fixture::uuid_text(user_id) + "'");
    };
    const auto is_refused = [&] {
        return shop.try_place_order(shop.make_order_input(second, "lesson", "ONCE")).refusal.has_value();
    };
    change(first, "google_sub = 'g'");
    shop.pay_in_full(shop.place_order_or_throw(first, "lesson", "ONCE"));
    change(first, "google_sub = null, deleted_at = now()");
    change(second, "google_sub = 'g'");
    CHECK(is_refused()); // billing has not heard of the erasure yet
    shop.transact([&](db::transaction& tx) { anonymize_buyer(tx, first); });
    shop.transact(purge_retained_orders);
    CHECK(is_refused());
    change(first, "deleted_at = now() - interval '367 days'");
    shop.transact(purge_retained_orders);
    CHECK_FALSE(is_refused());
}

TEST_CASE("deleting an account anonymizes its orders, and merging accounts moves them")
{
    shop_fixture shop;
    const auto anna = shop.add_buyer();
    const auto other = shop.add_buyer();
    const auto order = shop.place_order_or_throw(anna, "lesson");
    shop.pay_in_full(order);
    shop.sql("update accounts.users set deleted_at = now(), merged_into = '" +
             shop_fixture::uuid_text(other) + "' where id = '" + shop_fixture::uuid_text(anna) + "'");
    const runtime::account_hooks hooks{.merge = reassign_orders, .erase = anonymize_buyer};
    // An earlier event comes late.
    shop.transact([&](db::transaction& tx) { runtime::apply_hooks(tx, hooks, anna); });
    CHECK(shop.reload_order(order).user_id == other);
    CHECK(shop.query_value("select user_id from billing.v_entitlements") == shop_fixture::uuid_text(other));

    shop.pay_in_full(shop.place_order_or_throw(other, "module"));
    const auto open = shop.place_order_or_throw(other, "course");
    const auto deliver_account_event = [&] {
        shop.transact([&](db::transaction& tx) { runtime::apply_hooks(tx, hooks, other); });
    };
    shop.transact([&](db::transaction& tx) { record_promo_attempt(tx, other); });
    const std::string attempt_count = "select count(*) from billing.promo_code_attempts";
    deliver_account_event(); // the account has only changed, so nothing is erased
    CHECK(shop.reload_order(order).user_id == other);
    CHECK(shop.query_value(attempt_count) == "1");
    shop.sql("update accounts.users set deleted_at = now()");
    deliver_account_event();
    CHECK(shop.query_value(attempt_count) == "0");
    shop.transact([](db::transaction& tx) {
        sync_module_entitlements(tx, 5);
    }); // the deleted buyer gets no new lessons
    CHECK(shop.query_value(lessons) == "(none)");
    CHECK(shop.current_order_state(open) == order_state::cancelled);
    CHECK(shop.query_value(
              "select count(distinct user_id) || ' ' || string_agg(email, '') from billing.orders") == "1 ");
    CHECK(shop.query_value("select count(*) from billing.v_personal_data where user_id = '" +
                           shop_fixture::uuid_text(other) + "'") == "0");

    const auto purge = [&] {
        return shop.transact([](db::transaction& tx) { return purge_deleted_buyer_orders(tx, 5, 100); });
    };
    shop.advance_time("4 years");
    CHECK(purge() == 0);
    shop.advance_time("2 years");
    CHECK(purge() == 3);
    CHECK(shop.transact(check_ledger_balances) == 0);
}

TEST_CASE("staff grant a product for free, once")
{
    shop_fixture shop;
    const auto anna = shop.add_buyer();
    auto gift = shop.make_order_input({}, "course");
    gift.email = shop_fixture::uuid_text(anna) + "@EXAMPLE.org";
    CHECK(shop.transact([&](db::transaction& tx) { return gift_product(tx, staff_actor(), gift); }).state ==
          order_state::paid);
    CHECK(shop.query_value(lessons) == "all");
    CHECK(shop.query_value("select count(*) from billing.outbox where type = 'order_paid'") == "0");
    gift.order_id = base::new_uuid();
    CHECK_THROWS_AS(shop.transact([&](db::transaction& tx) { return gift_product(tx, staff_actor(), gift); }),
        site::request_error);
    CHECK(shop.transact(check_ledger_balances) == 0);
}

TEST_CASE("the ledger check reports a payment without entries, and clears the report once it is fixed")
{
    shop_fixture shop;
    const auto order = shop.place_order_or_throw(shop.add_buyer(), "course");
    shop.sql(
        "insert into billing.payments (payment_id, order_id, account_id, currency, amount, state, provider_idempotency_key) values"
        " (gen_random_uuid(), '" +
        shop_fixture::uuid_text(order.order_id) + "', '" + shop_fixture::uuid_text(shop.account) +
        "', 'RUB', 500, 'succeeded', gen_random_uuid())");
    CHECK(shop.transact(check_ledger_balances) == 1);
    CHECK(shop.query_value("select description from billing.ledger_errors") ==
          "order " + std::to_string(order.number) + ", payments: 0.00 RUB in the ledger, 5.00 RUB recorded");
    shop.sql("delete from billing.payments");
    CHECK(shop.transact(check_ledger_balances) == 0);
}

namespace {

// Places the orders at the same moment, through two instances. Counts the results by error.
std::map<std::optional<order_error>, int> place_orders_concurrently(
    shop_fixture& shop, const std::vector<order_input>& inputs)
{
    boost::asio::io_context loop;
    db::pool first_pool{loop.get_executor(), shop.settings_as("billing")};
    db::pool second_pool{loop.get_executor(), shop.settings_as("billing")};
    std::map<std::optional<order_error>, int> outcomes;
    std::atomic<std::size_t> transactions = 0;
    testkit::run(loop, [&]() -> async::task<void> {
        co_await first_pool.start();
        co_await second_pool.start();
        async::task_group buyers(loop.get_executor());
        for (std::size_t i = 0; i < inputs.size(); ++i) {
            auto buy = [&, i]() -> async::task<void> {
                auto place = [&](db::transaction& tx) {
                    ++transactions;
                    return place_order(tx, inputs[i]);
                };
                const auto placed = co_await (i % 2 == 0 ? first_pool : second_pool).transact(place);
                ++outcomes[placed.refusal];
            };
            buyers.spawn("buyer", buy);
        }
        co_await buyers.close(/*cancel=*/false);
        co_await first_pool.stop();
        co_await second_pool.stop();
    });
    CHECK(transactions == inputs.size()); // a deadlock would have run a transaction again
    return outcomes;
}

// "<uses counted by the promo codes> <orders that hold a use>", which must be equal.
const std::string code_uses_query =
    "select sum(redemption_count) || ' ' || (select count(*) from billing.orders where reserves_promo_code) from billing.promo_codes";

} // namespace

TEST_CASE("64 concurrent orders for the last 10 uses of a code use exactly 10")
{
    shop_fixture shop;
    std::vector<order_input> inputs;
    for (int i = 0; i < 64; ++i)
        inputs.push_back(shop.make_order_input(shop.add_buyer(), "course", "TEN"));
    auto outcomes = place_orders_concurrently(shop, inputs);
    CHECK(outcomes[std::nullopt] == 10);
    CHECK(outcomes[order_error::code_sold_out] == 54);
    CHECK(shop.query_value(code_uses_query) == "10 10");
}

TEST_CASE("unpaid orders do not keep a code sold out, and its limit holds")
{
    shop_fixture shop;
    shop.add_promo_code("LAST", "50, null, null", "1", 1);
    const auto hoarder = shop.add_buyer();
    const auto anna = shop.add_buyer();
    const auto wait = [&] {
        shop.sql("update billing.orders set created_at = created_at - interval '11 minutes'");
    };
    shop.place_order_or_throw(hoarder, "lesson", "LAST");
    CHECK(shop.try_place_order(shop.make_order_input(anna, "lesson", "LAST")).refusal ==
          order_error::code_sold_out);
    wait();
    const auto renewed = shop.place_order_or_throw(hoarder, "lesson", "LAST");
    const auto annas = shop.place_order_or_throw(anna, "lesson", "LAST");
    wait();
    CHECK(shop.try_place_order(shop.make_order_input(hoarder, "course", "LAST")).refusal ==
          order_error::code_sold_out);
    shop.pay_in_full(renewed);
    CHECK(shop.query_value(refunds_query) == "The promo code reached its usage limit 5000");
    shop.pay_in_full(annas);
    CHECK(shop.current_order_state(annas) == order_state::paid);
    CHECK(shop.try_place_order(shop.make_order_input(shop.add_buyer(), "lesson", "LAST")).refusal ==
          order_error::code_sold_out);
    CHECK(shop.query_value(code_uses_query) == "1 1");
}

TEST_CASE("a buyer who presses the button 30 times at once in two tabs has one open order")
{
    shop_fixture shop;
    const auto anna = shop.add_buyer();
    const auto tabs =
        std::array{shop.make_order_input(anna, "course", "TEN"), shop.make_order_input(anna, "course")};
    std::vector<order_input> inputs;
    for (std::size_t i = 0; i < 30; ++i)
        inputs.push_back(tabs[i / 2 % 2]);
    CHECK(place_orders_concurrently(shop, inputs)[std::nullopt] == 30);
    CHECK(shop.query_value("select string_agg(state, ' ' order by state) from billing.orders") ==
          "expired open");
    const auto uses = shop.query_value("select count(code_id) from billing.orders where state = 'open'");
    CHECK(shop.query_value(code_uses_query) == uses + " " + uses);
}

TEST_CASE("concurrent orders of one buyer do not exceed the hourly limit")
{
    shop_fixture shop;
    const auto anna = shop.add_buyer();
    std::vector<order_input> inputs;
    for (int i = 0; i < 30; ++i)
        inputs.push_back(shop.make_order_input(anna, "course"));
    CHECK(place_orders_concurrently(shop, inputs)[order_error::too_many_orders] == 10);
}

TEST_CASE("buyers who swap their codes concurrently do not deadlock")
{
    shop_fixture shop;
    shop.add_promo_code("ONE", "10, null, null", "null", 1);
    shop.add_promo_code("TWO", "20, null, null", "null", 1);
    std::vector<order_input> inputs;
    for (int i = 0; i < 30; ++i) {
        const auto buyer = shop.add_buyer();
        REQUIRE(!shop.try_place_order(shop.make_order_input(buyer, "course", i % 2 == 0 ? "ONE" : "TWO"))
                .refusal);
        inputs.push_back(shop.make_order_input(buyer, "course", i % 2 == 0 ? "TWO" : "ONE"));
    }
    CHECK(place_orders_concurrently(shop, inputs)[std::nullopt] == 30);
    CHECK(shop.query_value(code_uses_query) == "30 30");
}

TEST_CASE("another daemon's item can be bought repeatedly, with consecutive terms")
{
    shop_fixture shop;
    shop.add_product("reviews", "'days', 30", 20000, "5, null, null, '01890a5d-ac96-774b-bcce-b302099a8057'");
    const auto anna = shop.add_buyer();
    // No daemon has the item yet.
    CHECK_THROWS_WITH(shop.place_order_or_throw(anna, "reviews"), Catch::Contains("was refused"));
    shop.sql(
        "create or replace view billing.v_goods as select text 'fulfilment' as slice,"
        " uuid '01890a5d-ac96-774b-bcce-b302099a8057' as item_id, 5::bigint as course_id, text 'Reviews' as title,"
        " text '/homework' as path");
    const auto first = shop.place_order_or_throw(anna, "reviews");
    shop.pay_in_full(first);
    shop.pay_in_full(shop.place_order_or_throw(anna, "reviews"));
    const std::string days =
        "select string_agg(round(extract(epoch from until - now()) / 86400)::text, ' ' order by since)"
        " from billing.v_bought_goods where course_id = 5";
    CHECK(shop.query_value(days) == "30 60");
    CHECK(shop.query_value(lessons) == "(none)"); // it unlocks no lesson
    CHECK(shop.place_order_or_throw(anna, "course").state == order_state::open);

    shop.transact([&](db::transaction& tx) { revoke_order_access(tx, first.order_id, {}); });
    CHECK(shop.query_value(days) == "60");
    CHECK(shop.query_value("select count(*) from billing.outbox where type like '%entitlement_changed%'") ==
          "3");
}

namespace {

struct shop_with_courses : shop_fixture
{
    shop_with_courses()
    {
        sql("insert into catalog.courses (course_id, source, stepik_client_id, stepik_client_secret_ciphertext)"
            " values (5, 'admin', 'x', 'x'), (6, 'admin', 'x', 'x')");
    }
};

} // namespace

TEST_CASE("nothing of an archived course is sold until it is restored", "[lifecycle]")
{
    shop_with_courses shop;
    shop.sql("update catalog.courses set state = 'paused', archived_at = now()");
    CHECK(shop.query_value("select count(*) from billing.v_storefront") == "0");
    CHECK(shop.try_place_order(shop.make_order_input(shop.add_buyer(), "course")).refusal.has_value());
    shop.sql("update catalog.courses set archived_at = null");
    CHECK(shop.query_value("select count(*) from billing.v_storefront") != "0");
    shop.place_order_or_throw(shop.add_buyer(), "course");
}

TEST_CASE("a product that went on sale during the transfer of its course is not sold", "[lifecycle]")
{
    shop_with_courses shop;
    shop.sql("update catalog.courses set transferred_at = now() where course_id = 5");
    CHECK(shop.try_place_order(shop.make_order_input(shop.add_buyer(), "course")).refusal ==
          order_error::not_on_sale);
    CHECK(shop.query_value("select count(*) from billing.v_storefront") == "0");
    CHECK(shop.query_value("select count(*) from catalog.v_transfer_obstacles") == "0");
}
