#include "integrations/billing/handlers/star_invoices_and_refunds.hpp"
#include "sandbox_fixture.hpp"

#include "coursegate/slices/enabled_modules.hpp"

using namespace coursegate;
using namespace coursegate::telegram_bot;
using namespace coursegate::telegram_bot::test;

namespace {

constexpr const char* order = "0197a1b2-7088-7008-8033-5a0000000001";
constexpr const char* joes_order = "0197a1b2-7088-7008-8033-5a0000000002";

// Ann has ordered something for 250 Stars, and is to pay it. Joe, who has not linked Telegram, has ordered the same.
struct payment_fixture : sandbox_fixture
{
    payment_fixture()
    {
        sql(R"(
    insert into accounts.users (id, email, telegram_id, telegram_verified_at, locale) values
      ('0197a1b2-7088-7008-8033-000000000001', 'ann@example.org', 7000000001, now(), 'en'),
      ('0197a1b2-7088-7008-8033-000000000002', 'bob@example.org', 7000000002, now(), 'ru'),
      ('0197a1b2-7088-7008-8033-000000000003', 'joe@example.org', null, null, 'en');
    insert into billing.sellers (seller_id, name) values ('0197a1b2-7088-7008-8033-100000000000', 'School');
    insert into billing.products (product_id, seller_id, title, term)
      values ('0197a1b2-7088-7008-8033-200000000000', '0197a1b2-7088-7008-8033-100000000000', 'Drawing', 'forever');
    insert into billing.provider_accounts (account_id, seller_id, provider, settings, currencies, payment_window, webhook_token)
      values ('0197a1b2-7088-7008-8033-300000000000', '0197a1b2-7088-7008-8033-100000000000', 'stars', '{}', '{XTR}', '30 min', 'x');
    insert into billing.orders (order_id, seller_id, product_id, user_id, email, title, term, contents, currency, full_price, total,
        expires_at)
      select ('0197a1b2-7088-7008-8033-40000000000' || n)::uuid, seller_id, product_id,
        ('0197a1b2-7088-7008-8033-00000000000' || case n when 1 then 1 else 3 end)::uuid, '', title, term, '[]', 'XTR', 250, 250,
        now() + interval '30 min'
      from billing.products, generate_series(1, 2) n;
    insert into billing.payments (payment_id, order_id, account_id, currency, amount, state, provider_idempotency_key)
      select ('0197a1b2-7088-7008-8033-5a000000000' || right(order_id::text, 1))::uuid, order_id,
        '0197a1b2-7088-7008-8033-300000000000', 'XTR', 250, 'open', order_id
      from billing.orders)");
    }

    template <class On, class Event>
    async::task<events::verdict> deliver_event(instance& target, Event event)
    {
        events::message_context context;
        On handler{target.ctx, target.telegram};
        co_return co_await handler(event, context);
    }
    // The link, once the bot has made it.
    async::task<std::string> create_invoice(instance& by, const char* payment)
    {
        const events::stars_invoice_requested event{
            base::parse_uuid(payment).value(), "main", "Drawing", 250};
        const auto verdict = co_await deliver_event<on_stars_invoice_requested>(by, event);
        CHECK(verdict.what() == events::verdict::kind::ack);
        co_return query_value(
            "select link from telegram.v_star_invoices where payment_id = '" + std::string(payment) + "'");
    }
    // What the person reads: "paid", or why not.
    async::task<std::string> pay_invoice(std::int64_t telegram_id, std::string link)
    {
        const auto checkout =
            call_sandbox_control("POST", "telegram/pay", {{"user", telegram_id}, {"invoice", link}});
        json checkout_state;
        co_await wait_until([&] {
            checkout_state =
                call_sandbox_control("GET", "telegram/checkouts/" + checkout["checkout"].get<std::string>());
            return checkout_state["state"] != "pending";
        });
        co_return checkout_state["state"] == "paid" ? "paid" : checkout_state["error"].get<std::string>();
    }
};

} // namespace

TEST_CASE("a linked buyer's invoice is paid only by them, once, before expiry and at the right price",
    "[with-billing]")
{
    payment_fixture fixture;
    auto& bot = fixture.add_instance();
    fixture.run_scenario([&]() -> async::task<void> {
        const auto link = co_await fixture.create_invoice(bot, order);
        const auto invoice =
            fixture.call_sandbox_control("GET", "telegram/invoices/" + link.substr(link.find('$') + 1));
        CHECK(invoice["title"] == "Drawing");
        CHECK_THAT(invoice["description"].get<std::string>(),
            Catch::Contains("Seller: School") && !Catch::Contains("Drawing"));
        const auto bobs = co_await fixture.pay_invoice(bob, link);
        CHECK_THAT(bobs, Catch::Contains("чужой заказ"));
        const auto strangers = co_await fixture.pay_invoice(joe, link);
        CHECK_THAT(strangers, Catch::Contains("belongs to someone else"));

        fixture.sql("update billing.payments set amount = 300");
        const auto dearer = co_await fixture.pay_invoice(ann, link);
        CHECK_THAT(dearer, Catch::Contains("price has changed"));
        fixture.sql("update billing.payments set amount = 250; update billing.orders set expires_at = now()");
        const auto late = co_await fixture.pay_invoice(ann, link);
        CHECK_THAT(late, Catch::Contains("has expired"));
        fixture.sql("update billing.orders set expires_at = now() + interval '1 min'");
        CHECK(fixture.query_number("select count(*) from telegram.star_payments") == 0);

        const auto first = co_await fixture.pay_invoice(ann, link);
        CHECK(first == "paid");
        co_await fixture.wait_until(
            [&] { return fixture.query_number("select count(*) from telegram.star_payments") == 1; });
        fixture.sql("update billing.payments set state = 'succeeded'");
        const auto again = co_await fixture.pay_invoice(ann, link);
        CHECK_THAT(again, Catch::Contains("already paid"));

        const auto joes = co_await fixture.create_invoice(bot, joes_order);
        fixture.sql("update billing.payments set state = 'open'");
        // An order whose buyer has not linked Telegram can be paid by a Telegram user without an account.
        const auto unknown = co_await fixture.pay_invoice(joe, joes);
        CHECK(unknown == "paid");
    });
}

TEST_CASE("a missed payment is found in Telegram's transactions and refunded once", "[with-billing]")
{
    payment_fixture fixture;
    auto& bot = fixture.add_instance();
    fixture.run_scenario([&]() -> async::task<void> {
        const auto link = co_await fixture.create_invoice(bot, order);
        const auto paid = co_await fixture.pay_invoice(ann, link);
        CHECK(paid == "paid");
        co_await fixture.wait_until(
            [&] { return fixture.query_number("select count(*) from telegram.star_payments") == 1; });
        const auto charge = fixture.query_value("select charge_id from telegram.star_payments");
        fixture.sql("delete from telegram.star_payments");
        co_await reconcile_star_payments(bot.ctx, bot.telegram);
        CHECK(fixture.query_value("select charge_id from telegram.star_payments") == charge);
        CHECK(fixture.query_number("select star_transactions_offset from telegram.bots") == 1);

        const events::stars_refund_requested event{charge, base::new_uuid()};
        for (int i = 0; i < 2; ++i) {
            // As a crash before COMMIT leaves it.
            fixture.sql("update telegram.star_payments set returned_at = null");
            const auto verdict = co_await fixture.deliver_event<on_stars_refund_requested>(bot, event);
            CHECK(verdict.what() == events::verdict::kind::ack);
            CHECK(fixture.query_number(
                      "select count(returned_at) from telegram.star_payments where refusal = ''") == 1);
        }
        CHECK(fixture.call_sandbox_control("GET", "telegram/bots")["bots"][0]["stars"] == 0);
    });
}

TEST_CASE("an instance without billing rejects checkouts, and still records a payment and its refund",
    "[modules][with-billing]")
{
    payment_fixture fixture;
    auto& bot = fixture.add_instance();
    bot.ctx.hooks = {};
    fixture.run_scenario([&]() -> async::task<void> {
        const auto link = co_await fixture.create_invoice(bot, order);
        const auto refused = co_await fixture.pay_invoice(ann, link);
        CHECK(refused == "Order not found. You have not been charged.");
    });

    // Another instance has accepted a checkout, and this one gets the updates that follow.
    const slices::scoped_modules core_only({});
    db::session session(fixture.settings_as("telegram-bot"));
    received_update received;
    received.parsed.chat_id = received.parsed.from.id = ann;
    received.parsed.payment.payload = order;
    received.parsed.payment.charge_id = "charge";
    received.parsed.payment.amount = 250;
    received.parsed.id = 1;
    for (const auto kind : {update_kind::paid, update_kind::paid, update_kind::refunded}) {
        received.parsed.kind = kind;
        ++received.parsed.id;
        session.transact([&](db::transaction& tx) {
            store_updates(tx, "main", update_intake::updates_to_store("main", {received}), "");
        });
    }
    CHECK(fixture.query_number(
              "select sum(stars) from telegram.v_star_payments where returned_at is not null") == 250);
    CHECK(fixture.query_number("select count(*) from telegram.outbox where routing_key = 'stars_paid.v1'") ==
          1);
}
