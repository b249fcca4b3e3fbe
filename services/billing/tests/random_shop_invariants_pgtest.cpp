// Randomized tests of a shop's invariants: all money is accounted for, no promo code exceeds its limit, and
// entitlements match orders.
#include "shop_fixture.hpp"

#include "storage/checkout/order_maintenance.hpp"
#include "storage/ledger.hpp"
#include "storage/orders/entitlements.hpp"
#include "storage/refunds/disputes.hpp"
#include "storage/refunds/refunds.hpp"
#include "storage/seat_inventory.hpp"

#include "coursegate/base/encoding.hpp"
#include "coursegate/base/keyring.hpp"
#include "coursegate/site/request_error.hpp"

#include <catch2/catch.hpp>

#include <cstdlib>
#include <iostream>
#include <random>
#include <utility>

using namespace coursegate;
using namespace coursegate::billing;
using namespace coursegate::billing::tests;

namespace {

class random_shop
{
public:
    explicit random_shop(std::uint64_t seed) : random_(seed)
    {
        for (int i = 0; i < 6; ++i)
            buyers_.push_back(shop_.add_buyer());
    }

    // An action's number of cases is its weight.
    void run_random_action()
    {
        switch (random_below(20)) {
        case 0:
        case 1:
        case 2:
        case 3:
        case 4:
        case 5:
            return place_random_order();
        case 6:
        case 7:
        case 8:
        case 9:
        case 10:
        case 11:
            return pay_random_order();
        case 12:
            return cancel_random_order();
        case 13:
        case 14:
            return refund_random_order();
        case 15:
            return simulate_refund_responses();
        case 16:
            return dispute_random_payment();
        case 17:
            return gift_random_product();
        case 18:
            return add_random_lesson();
        default:
            return advance_random_time();
        }
    }

    void check_invariants()
    {
        shop_.transact(check_ledger_balances);
        CHECK(
            shop_.query_value("select string_agg(description, '; ') from billing.ledger_errors") == "(none)");
        // The provider's balance equals the test's own count of payments, refunds and lost disputes.
        CHECK(query_number("select sum(amount) from billing.ledger where account = 'provider'") ==
              arrived_ - returned_ - lost_);
        CHECK(query_number("select sum(amount) from billing.ledger") == 0);
        CHECK(has_no_rows(
            "select from billing.promo_codes c where redemption_count > max_redemptions or redemption_count <>"
            " (select count(*) from billing.orders o where o.code_id = c.code_id and reserves_promo_code)"));
        CHECK(has_no_rows(
            "select from billing.orders o join billing.promo_codes c using (code_id) where reserves_promo_code"
            " group by c.code_id, user_id having count(*) > max(max_per_person)"));
        CHECK(has_no_rows(
            "select from billing.orders where reserves_promo_code and state not in ('open', 'paid')"));
        // Entitlements match paid orders exactly.
        const std::string due =
            "select o.order_id, o.user_id, s.lesson_id, o.ends_at from billing.orders o"
            " join billing.product_contents c using (product_id) join learning.v_structure s on s.course_id = c.course_id"
            " and coalesce(c.module_id = s.module_id, true) and coalesce(c.lesson_id = s.lesson_id, true)"
            " where o.state = 'paid'";
        const std::string granted_lessons =
            "select e.order_id, e.user_id, s.lesson_id, e.until from billing.entitlements e join learning.v_structure s"
            " on s.course_id = e.course_id and coalesce(e.lesson_id = s.lesson_id, true)";
        const std::string current = ") x where ends_at is null or ends_at > now()";
        CHECK(has_no_rows("select from (" + due + " except " + granted_lessons + current));
        CHECK(has_no_rows("select from (select order_id, user_id, lesson_id, until as ends_at from (" +
                          granted_lessons + ") g except " + due + current));
        // Nobody paid for the same time twice.
        CHECK(has_no_rows(
            "select from billing.orders a join billing.orders b on a.user_id = b.user_id and a.contents = b.contents"
            " and a.number < b.number where a.state = 'paid' and b.state = 'paid'"
            " and (a.begins_at, coalesce(a.ends_at, 'infinity')) overlaps (b.begins_at, coalesce(b.ends_at, 'infinity'))"
            " and a.ends_at is not null = (b.ends_at is not null)"));
    }

    // Two pricing plans share the course's seats. Another daemon sells seats and boxes, which share a hall.
    void set_up_limited_seats()
    {
        shop_.sql(R"(
            create table hall as select gen_random_uuid() as item_id, title, 5 as max_count from unnest('{seat,box,hall}'::text[]) title;
            create or replace view billing.v_goods as select 'hall'::text as slice, item_id, 5::bigint as course_id, title,
              '/hall'::text as path from hall where title <> 'hall';
            create or replace view billing.v_goods_stocks as select 'hall'::text as slice, i.item_id, s.item_id as stock_id, s.max_count
              from hall i join hall s on s.title in (i.title, 'hall') where i.title <> 'hall';
            create table taken_before (stock_id uuid, taken int))");
        for (const std::string kind : {"seat", "box"}) {
            shop_.add_product(kind, "'forever', null", 2000,
                "5, null, null, (select item_id from hall where title = '" + kind + "')");
            products_.insert(products_.end(), 2, kind);
        }
    }

    // Replaces one buyer, places an order, and then runs four random actions on the recent orders.
    void run_random_order_history()
    {
        buyers_[random_below(buyers_.size())] = shop_.add_buyer();
        if (orders_.size() > 8)
            orders_.erase(orders_.begin(), orders_.end() - 8);
        for (int step = 0; step < 5; ++step) {
            const auto action = step == 0 ? 0 : random_below(16);
            if (action < 3)
                place_random_order();
            else if (action == 3)
                randomize_seat_limits();
            else if (action == 4)
                delete_or_merge_random_buyer();
            else if (action == 5) {
                shop_.sql(
                    "update billing.orders set returned = returned + 1 where state = 'paid' and returned < quantity - 1");
                shop_.transact([](db::transaction& tx) { release_expired_seats(tx, 1000); });
            }
            else
                run_random_action();
            if (action != 3)
                CHECK(has_no_rows("select from billing.stock_levels l join taken_before b using (stock_id)"
                                  " where l.taken > greatest(l.max_count, b.taken)"));
            shop_.sql(
                "delete from taken_before; insert into taken_before select stock_id, taken from billing.stock_levels");
        }
        check_seat_counts();
    }

    int sold_out = 0; // rejections

private:
    // Recounts the taken seats from the orders, without billing's functions.
    void check_seat_counts()
    {
        shop_.transact(check_ledger_balances);
        CHECK(
            shop_.query_value("select string_agg(description, '; ') from billing.ledger_errors") == "(none)");
        CHECK(has_no_rows(R"(
            with live as (select * from billing.orders where state in ('open', 'paid') and not has_released_seat)
            select from billing.v_stocks s where taken is distinct from coalesce(
              (select (select coalesce(sum(quantity - returned), 0) from live o
                  where o.title = h.title or h.title = 'hall' and o.title in ('seat', 'box'))
                from hall h where h.item_id = s.stock_id),
              (select count(distinct user_id) from live join billing.products q using (product_id)
                join billing.products p on p.product_id in (q.product_id, q.shares_capacity_with) where p.stock_id = s.stock_id)))"));
    }

    void randomize_seat_limits()
    {
        const auto maybe_null = [&](const std::string& value) {
            return random_below(4) == 0 ? "null" : value;
        };
        shop_.sql("update hall set max_count = " + maybe_null(std::to_string(random_below(12))) +
                  " where title = '" + (random_below(2) == 0 ? "hall" : "seat") +
                  "'; update billing.products set capacity = " + maybe_null(std::to_string(random_below(8))) +
                  " where title in ('course', 'week');"
                  " update billing.products set shares_capacity_with = " +
                  maybe_null("'" + shop_.uuid_text(shop_.products.at("course")) + "'") +
                  " where title in ('month', 'module')");
    }

    // The account is deleted, or merged into another.
    void delete_or_merge_random_buyer()
    {
        const auto gone = std::exchange(buyers_[random_below(buyers_.size())], shop_.add_buyer());
        if (random_below(2) == 0)
            shop_.transact([&](db::transaction& tx) { anonymize_buyer(tx, gone); });
        else
            shop_.transact([&](db::transaction& tx) { reassign_orders(tx, gone, pick_random(buyers_)); });
    }

    std::size_t random_below(std::size_t limit) { return random_() % limit; }
    template <class T>
    const T& pick_random(const std::vector<T>& all)
    {
        return all[random_below(all.size())];
    }
    std::int64_t query_number(const std::string& query)
    {
        const auto found = shop_.query_value(query);
        return found == "(none)" ? 0 : std::stoll(found);
    }
    bool has_no_rows(const std::string& query)
    {
        return query_number("select count(*) from (" + query + ") x") == 0;
    }
    // Ignores expected rejections; any other error fails the test.
    template <class F>
    void ignore_rejection(F body)
    {
        try {
            shop_.transact(body);
        }
        catch (const site::request_error&) {
        }
    }

    void place_random_order()
    {
        const auto& product = pick_random(products_);
        auto input = shop_.make_order_input(pick_random(buyers_), product, pick_random(codes_));
        if (product == "seat")
            input.quantity = static_cast<int>(1 + random_below(3));
        const auto out = shop_.try_place_order(input);
        if (!out.refusal)
            orders_.push_back(out.order);
        sold_out += out.refusal == order_error::sold_out;
    }

    void pay_random_order()
    {
        if (orders_.empty())
            return;
        const auto& order = pick_random(orders_);
        const auto total = order.total.parts;
        const std::vector<std::int64_t> amounts{total, total, total, total / 3, total + 1, 1};
        const auto parts = pick_random(amounts);
        if (parts == 0)
            return;
        const auto object = std::to_string(++objects_);
        shop_.credit_test_payment(order.order_id, parts, object);
        arrived_ += parts;
        if (random_below(2) == 0)
            shop_.credit_test_payment(order.order_id, parts, object);
    }

    void cancel_random_order()
    {
        if (!orders_.empty())
            ignore_rejection(
                [&](db::transaction& tx) { cancel_order(tx, staff_actor(), pick_random(orders_).order_id); });
    }

    void refund_random_order()
    {
        if (orders_.empty())
            return;
        const auto& order = pick_random(orders_);
        const refund_decision decision{order.order_id,
            {order.total.parts / static_cast<std::int64_t>(1 + random_below(2)), currency::rub},
            random_below(2) == 0, "because"};
        if (shop_.current_order_state(order) == order_state::paid)
            ignore_rejection([&](db::transaction& tx) { issue_refund(tx, staff_actor(), decision); });
    }

    void simulate_refund_responses()
    {
        shop_.transact([&](db::transaction& tx) {
            for (const auto& refund : claim_due_refunds(tx, keys_, 10)) {
                refund_response response;
                response.transition =
                    random_below(4) == 0 ? refund_trigger::refused : refund_trigger::returned;
                record_provider_response(tx, refund, response);
                if (response.transition == refund_trigger::returned)
                    returned_ += refund.request.amount.parts;
                else
                    stuck_.push_back(refund.request);
            }
        });
        for (const auto& refund : std::exchange(stuck_, {}))
            if (random_below(2) == 0)
                shop_.transact(
                    [&](db::transaction& tx) { retry_refund(tx, staff_actor(), refund.refund_id); });
            else {
                shop_.transact([&](db::transaction& tx) {
                    mark_refunded_manually(tx, staff_actor(), refund.refund_id, "by post");
                });
                returned_ += refund.amount.parts;
            }
    }

    void dispute_random_payment()
    {
        if (orders_.empty())
            return;
        const auto& order = pick_random(orders_);
        const auto payments =
            shop_.transact([&](db::transaction& tx) { return list_order_payments(tx, order.order_id); });
        if (payments.empty() || shop_.current_order_state(order) != order_state::paid)
            return;
        ignore_rejection([&](db::transaction& tx) {
            const auto dispute =
                open_dispute(tx, staff_actor(), payments[0].payment_id, payments[0].amount, "");
            const auto outcome = random_below(2) == 0 ? dispute_outcome::won : dispute_outcome::lost;
            close_dispute(tx, staff_actor(), dispute.dispute_id, outcome);
            if (outcome == dispute_outcome::lost)
                lost_ += dispute.amount.parts;
        });
    }

    void gift_random_product()
    {
        const auto w = shop_.make_order_input(pick_random(buyers_), pick_random(products_));
        ignore_rejection([&](db::transaction& tx) { gift_product(tx, staff_actor(), w); });
    }

    void add_random_lesson()
    {
        shop_.add_lesson(std::to_string(++lessons_) + (random_below(2) == 0 ? ", 51" : ", 52"));
        shop_.transact([](db::transaction& tx) { sync_module_entitlements(tx, 5); });
    }

    void advance_random_time()
    {
        static const std::vector<std::string> times{
            "10 minutes", "31 minutes", "3 days", "30 days", "400 days"};
        shop_.advance_time(pick_random(times));
        shop_.transact([](db::transaction& tx) { expire_orders(tx, 1000); });
        shop_.transact([](db::transaction& tx) { send_renewal_reminders(tx, 1000); });
    }

    shop_fixture shop_;
    std::mt19937_64 random_;
    const base::keyring keys_{base::secret(base::to_base64(std::string(32, 'k')))};
    std::vector<std::string> products_{"course", "module", "lesson", "month", "week"};
    const std::vector<std::string> codes_{"", "", "TEN", "FREE", "LESS", "NONE"};
    std::vector<base::uuid> buyers_;
    std::vector<order> orders_;
    std::vector<refund_request> stuck_;
    std::int64_t arrived_ = 0; // at the provider
    std::int64_t returned_ = 0;
    std::int64_t lost_ = 0;
    int objects_ = 0;
    int lessons_ = 600;
};

std::uint64_t seed_from_env_or_random()
{
    const char* seed_text = std::getenv("TEST_SEED");
    return seed_text ? std::strtoull(seed_text, nullptr, 10) : std::random_device{}();
}

// Returns how many orders were rejected as sold out.
int run_random_histories(int shops, int histories_each)
{
    int sold_out = 0;
    for (auto seed = seed_from_env_or_random(); shops > 0; --shops, ++seed) {
        INFO("TEST_SEED=" << seed << " runs it again");
        random_shop shop(seed);
        shop.set_up_limited_seats();
        for (int history = 0; history < histories_each; ++history) {
            CAPTURE(history);
            shop.run_random_order_history();
        }
        sold_out += shop.sold_out;
    }
    return sold_out;
}

} // namespace

// BILLING_HISTORIES: how many, each 250 steps long; 2 without it.
TEST_CASE("in random histories, all money is accounted for and entitlements match paid orders")
{
    const char* history_count = std::getenv("BILLING_HISTORIES");
    auto seed = seed_from_env_or_random();
    for (int left = history_count ? std::atoi(history_count) : 2; left > 0; --left, ++seed) {
        std::cout << "a shop at random: seed " << seed << " (TEST_SEED=<seed> runs it again)\n";
        CAPTURE(seed);
        random_shop shop(seed);
        for (int step = 0; step < 250; ++step) {
            CAPTURE(step);
            shop.run_random_action();
            if (step % 5 == 4)
                shop.check_invariants();
        }
    }
}

TEST_CASE("in random histories, the taken seats match the orders", "[stocks]")
{
    run_random_histories(1, 40);
}

TEST_CASE("the taken seats match the orders after 10,000 histories", "[.long][many_stocks]")
{
    CHECK(run_random_histories(100, 100) > 1000);
}
