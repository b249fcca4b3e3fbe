#include "storage/refunds/discrepancies.hpp"
#include "storage/refunds/refunds.hpp"
#include "storage/stars/star_charges.hpp"
#include "tests/payments_fixture.hpp"
#include "tests/shop_fixture.hpp"

#include <catch2/catch.hpp>

#include <random>

using namespace coursegate;
using namespace coursegate::billing;
using namespace coursegate::billing::tests;

namespace {

// Adds the school's bot, and stores Telegram's updates as telegram-bot does.
struct stars_fixture : payments_fixture
{
    stars_fixture()
    {
        sql("insert into telegram.bots (name, bot_id, username) values ('main', 1, 'school_bot');"
            "insert into billing.prices (product_id, currency, amount) select product_id, 'XTR', 250 from billing.products");
    }
    // Places an order for a new buyer, with the bot's invoice.
    payment create_invoice()
    {
        const auto out = add_payment(add_order(currency::stars), provider_kind::stars);
        sql("insert into telegram.star_invoices (payment_id, link, refusal) values ('" +
            base::to_string(out.payment_id) + "', 'https://t.me/$x', '')");
        return out;
    }
    void deliver_paid_event(const payment& invoice, const std::string& charge)
    {
        const events::stars_paid event{invoice.payment_id, charge, 250};
        transact([&](db::transaction& tx) { record_star_charge(tx, event, {}); });
    }
    void pay_invoice(const payment& invoice, const std::string& charge)
    {
        sql("insert into telegram.star_payments (charge_id, bot, telegram_id, payment_id, stars, paid_at) values ('" +
            charge + "', 'main', 7, '" + base::to_string(invoice.payment_id) + "', 250, clock_timestamp())");
        deliver_paid_event(invoice, charge);
    }
};

// The bot's events arrive late, twice, in any order, and for unpaid charges.
void deliver_random_star_events(int event_count)
{
    stars_fixture shop;
    shop.connect_provider(provider_kind::stars, {{"receipts", "nobody"}}, "");
    std::vector<payment> invoices;
    for (int i = 0; i < event_count / 10; ++i)
        invoices.push_back(shop.create_invoice());
    testkit::run(shop.loop, [&] { return shop.shared_worker.start(); });
    std::mt19937 dice(20261221);
    std::size_t paid = 0; // how many invoices are paid, counted from the first
    for (int i = 0; i < event_count; ++i) {
        const auto index = dice() % invoices.size();
        if (dice() % 4 == 0 && paid < invoices.size() / 2) {
            shop.pay_invoice(invoices[paid], std::to_string(paid));
            ++paid;
        }
        shop.deliver_paid_event(invoices[index], std::to_string(index));
    }
    const auto expected = std::to_string(paid);
    shop.run_worker_until([&] {
        return shop.query_value("select count(*) from billing.orders where state = 'paid'") == expected;
    });
    shop.poll_payments();
    CHECK(shop.query_value("select count(*) from billing.orders where state = 'paid'") == expected);
    CHECK(shop.ledger_balance("provider", "XTR") == std::to_string(250 * paid));
    CHECK(shop.ledger_balance("buyer", "XTR") == "0");
}

} // namespace

TEST_CASE("a Stars invoice that is paid twice grants access, and the second payment is refunded")
{
    stars_fixture shop;
    shop.connect_provider(provider_kind::stars, {{"receipts", "nobody"}}, "");
    const auto invoice = shop.create_invoice();
    shop.poll_payment_once(invoice);
    CHECK(shop.query_value("select pay_url from billing.payments") == "https://t.me/$x");

    shop.pay_invoice(invoice, "first");
    shop.pay_invoice(invoice, "second");
    shop.run_worker_until([&] {
        return shop.query_order_state(invoice.order_id) == "paid" &&
               shop.query_value(
                   "select count(*) from billing.outbox where type = 'stars_refund_requested'") == "1";
    });
    CHECK(shop.ledger_balance("provider", "XTR") == "500");

    shop.sql(
        "update telegram.star_payments set returned_at = now() where charge_id = (select p.provider_object_id from billing.payments p"
        " join billing.refunds using (payment_id))");
    shop.transact([&](db::transaction& tx) { schedule_stars_poll(tx, invoice.payment_id); });
    shop.run_worker_until(
        [&] { return shop.query_value("select state from billing.refunds") == "returned"; });
    CHECK(shop.query_order_state(invoice.order_id) == "paid");
    CHECK(shop.ledger_balance("provider", "XTR") == "250");
}

TEST_CASE("Stars are refunded only in full, and retrying one stuck part of a refund sends all its parts")
{
    stars_fixture shop;
    shop.connect_provider(provider_kind::stars, {{"receipts", "nobody"}}, "");
    const auto paid = shop.create_invoice();
    shop.pay_invoice(paid, "first");
    shop.run_worker_until([&] { return shop.query_order_state(paid.order_id) == "paid"; });
    const auto refund_stars = [&](std::int64_t amount) {
        return shop.transact([&](db::transaction& tx) {
            return issue_refund(tx, shop.clara,
                {paid.order_id, {amount, currency::stars}, /*revokes_access=*/false, "asked"});
        });
    };
    CHECK_THROWS_WITH(refund_stars(100), Catch::Contains("only in full"));

    const auto whole = refund_stars(250).at(0);
    shop.sql(
        "update billing.refunds set amount = 100, state = 'stuck', next_check_at = null;"
        "insert into billing.refunds (refund_id, payment_id, amount, state, decided_by, reason, provider_idempotency_key)"
        " select gen_random_uuid(), payment_id, 150, state, decided_by, reason, gen_random_uuid() from billing.refunds");
    shop.transact([&](db::transaction& tx) { retry_refund(tx, shop.clara, whole.refund_id); });
    shop.run_worker_until([&] {
        return shop.query_number(
                   "select count(*) from billing.outbox where type = 'stars_refund_requested'") > 0;
    });
    shop.sql("update telegram.star_payments set returned_at = now()");
    shop.transact([&](db::transaction& tx) { schedule_stars_poll(tx, paid.payment_id); });
    shop.run_worker_until([&] {
        return shop.query_number("select count(*) from billing.refunds where state = 'returned'") == 2;
    });
    CHECK(shop.ledger_balance("provider", "XTR") == "0");
    CHECK(shop.ledger_balance("buyer", "XTR") == "0");
}

TEST_CASE("an external refund of Stars closes the order")
{
    stars_fixture shop;
    shop.connect_provider(provider_kind::stars, {{"receipts", "nobody"}}, "");
    const auto received = shop.create_invoice(), unrouted = shop.create_invoice();
    shop.pay_invoice(received, "first");
    shop.pay_invoice(unrouted, "second");
    shop.poll_payments();
    shop.sql("update telegram.star_payments set returned_at = now()");
    shop.transact([&](db::transaction& tx) { schedule_stars_poll(tx, received.payment_id); });
    shop.run_worker_until([&] { return shop.query_order_state(received.order_id) == "refunded"; });
    CHECK(shop.query_order_state(unrouted.order_id) == "paid");
    shop.sql("update telegram.star_payments set paid_at = now() - interval '10 days'");
    shop.reconcile_payments();
    CHECK(shop.query_order_state(unrouted.order_id) == "refunded");
    CHECK(shop.ledger_balance("provider", "XTR") == "0");
}

TEST_CASE("Stars require a bot that serves only one seller's courses")
{
    stars_fixture shop;
    shop.sql(
        "insert into billing.sellers (seller_id, name) values ('0197a1b2-7088-7008-8033-100000000000', 'Other');"
        "insert into billing.seller_courses (course_id, seller_id) values (6, '0197a1b2-7088-7008-8033-100000000000')");
    const nlohmann::json settings{{"receipts", "nobody"}};
    CHECK_THROWS_WITH(
        shop.connect_provider(provider_kind::stars, settings, ""), Catch::Contains("your own bot"));
    shop.sql("update telegram.bots set courses = '{5}'");
    shop.connect_provider(provider_kind::stars, settings, "");
    CHECK(shop.query_value(
              "select is_enabled::text from billing.provider_accounts where provider = 'stars'") == "true");
}

TEST_CASE("Stars: one credit for each charge, and none for others", "[notifications]")
{
    deliver_random_star_events(200);
}

TEST_CASE("Stars: each charge is credited once among 10,000 random events", "[.long]")
{
    deliver_random_star_events(10'000);
}

TEST_CASE("a charge for an unknown invoice is a discrepancy until it is refunded")
{
    stars_fixture shop;
    shop.connect_provider(provider_kind::stars, {{"receipts", "nobody"}}, "");
    shop.pay_invoice(shop.create_invoice(), "known");
    shop.pay_invoice({}, "lost in a restore");
    due_reconciliation due;
    due.account.provider = provider_kind::stars;
    due.account.seller_id = shop.seller;
    due.account.account_id = base::parse_uuid(
        shop.query_value("select account_id from billing.provider_accounts where provider = 'stars'"))
                                 .value();
    const auto reconcile = [&](db::transaction& tx) {
        finish_reconciliation(tx, due, std::nullopt);
        return list_discrepancies(tx, shop.seller);
    };
    const auto found = shop.transact(reconcile);
    REQUIRE(found.size() == 1);
    CHECK(found[0].provider_object_id == "lost in a restore");
    shop.transact([&](db::transaction& tx) {
        resolve_discrepancy(tx, staff_actor(), found[0].discrepancy_id, resolution::refund);
    });
    CHECK(
        shop.query_number(
            "select count(*) from billing.outbox o where o::text ~ 'stars_(refund|cancellation)_requested'") ==
        2);
    CHECK(shop.transact(reconcile).empty());
    // Telegram has not refunded it.
    shop.sql("update billing.discrepancies set settled_at = now() - interval '2 hours'");
    CHECK(shop.transact(reconcile).size() == 1);
}
