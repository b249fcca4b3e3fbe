// Refunds and disputes that begin at the provider.
#include "storage/refunds/disputes.hpp"
#include "storage/refunds/refunds.hpp"
#include "tests/payments_fixture.hpp"

#include "coursegate/site/request_error.hpp"

using namespace coursegate;
using namespace coursegate::billing;

namespace {

// Sells by YooKassa or by Stripe, where the seller also has a dashboard.
struct reversals_fixture : tests::payments_fixture
{
    struct sale
    {
        base::uuid order_id;
        std::string object;
    };

    explicit reversals_fixture(provider_kind provider) : by(provider) { enable_stripe(); }

    sale complete_sale()
    {
        sale out{add_order(price().currency), ""};
        out.object = begin_payment(out.order_id, by);
        if (by == provider_kind::stripe)
            out.object = stripe_api.simulate_payment(out.object);
        else
            fake_api.simulate_payment(out.object);
        poll_payments();
        return out;
    }
    billing::money price() const
    {
        return by == provider_kind::stripe ? billing::money{2000, currency::usd}
                                           : billing::money{150000, currency::rub};
    }
    billing::money half_price_times(int halves) const
    {
        return {price().parts / 2 * halves, price().currency};
    }

    void refund_locally(const sale& sale, int halves)
    {
        const refund_decision decision{
            sale.order_id, half_price_times(halves), /*revokes_access=*/false, "asked for"};
        transact([&](db::transaction& tx) { return issue_refund(tx, clara, decision); });
    }
    // The provider's webhook of that refund.
    tests::fake_providers::webhook refund_at_provider(const sale& sale, int halves)
    {
        if (by == provider_kind::stripe)
            return stripe_api.webhook_for(
                "refund.created", stripe_api.add_refund_or_dispute(
                                      "refund", sale.object, half_price_times(halves).parts, "succeeded"));
        const auto id = base::to_string(base::new_uuid());
        fake_api.refunds[id] = {{"id", id}, {"payment_id", sale.object}, {"status", "succeeded"},
            {"amount", {{"value", to_decimal_string(half_price_times(halves))}, {"currency", "RUB"}}}};
        tests::fake_providers::webhook out;
        out.body = nlohmann::json{{"type", "notification"}, {"event", "refund.succeeded"},
            {"object", fake_api.refunds[id]}}
                       .dump();
        return out;
    }
    void wait_for_pending_reversals()
    {
        run_worker_until([&] {
            return query_value("select count(*) from billing.refunds where state in ('decided', 'sent')") ==
                       "0" &&
                   query_value(
                       "select count(*) from billing.payments where next_reversal_check_at is not null") ==
                       "0";
        });
    }
    std::string refunded_amount(const sale& sale, const std::string& in_state = "returned")
    {
        return query_value(
            "select coalesce(sum(r.amount), 0) from billing.refunds r join billing.payments p using (payment_id)"
            " where r.state = '" +
            in_state + "' and p.provider_object_id = '" + sale.object + "'");
    }

    const provider_kind by;
};

} // namespace

TEST_CASE("an order that is fully refunded at the provider is closed, in however many parts", "[reversals]")
{
    const provider_kind by = GENERATE(provider_kind::yookassa, provider_kind::stripe);
    const bool is_delivered = GENERATE(true, false);
    CAPTURE(by, is_delivered);
    reversals_fixture shop(by);
    const auto whole = shop.complete_sale(), in_halves = shop.complete_sale(),
               here_first = shop.complete_sale(), there_first = shop.complete_sale();
    const auto report_to_billing = [&](const std::vector<tests::fake_providers::webhook>& webhooks) {
        for (const auto& n : webhooks)
            for (int times = 0; is_delivered && times < 2; ++times)
                CHECK(shop.post_webhook(by, n) == 200);
        if (!is_delivered)
            shop.reconcile_payments();
        shop.wait_for_pending_reversals();
    };
    shop.refund_locally(here_first, 1);
    report_to_billing({shop.refund_at_provider(whole, 2), shop.refund_at_provider(in_halves, 1),
        shop.refund_at_provider(there_first, 1)});
    CHECK(shop.query_order_state(whole.order_id) == "refunded");
    for (const auto& s : {in_halves, here_first, there_first}) {
        CHECK(shop.query_order_state(s.order_id) == "paid");
        CHECK(shop.refunded_amount(s) == std::to_string(shop.half_price_times(1).parts));
    }

    report_to_billing({shop.refund_at_provider(in_halves, 1), shop.refund_at_provider(here_first, 1)});
    shop.refund_locally(there_first, 1);
    shop.reconcile_payments(); // finds nothing new
    for (const auto& s : {whole, in_halves, here_first, there_first})
        CHECK(shop.query_order_state(s.order_id) == "refunded");
    shop.wait_for_pending_reversals();
    for (const auto& s : {whole, in_halves, here_first, there_first})
        CHECK(shop.refunded_amount(s) == std::to_string(shop.price().parts));
    CHECK(shop.ledger_balance("sales", std::string(to_string(shop.price().currency))) == "0");
    CHECK(shop.query_value("select count(*) from billing.entitlements") == "0");
    CHECK(shop.query_value("select count(*) from billing.discrepancies") == "0");
}

TEST_CASE(
    "a full refund after an unreported partial refund at the provider sends only the rest", "[reversals]")
{
    reversals_fixture shop(GENERATE(provider_kind::yookassa, provider_kind::stripe));
    const auto sale = shop.complete_sale();
    shop.refund_at_provider(sale, 1); // the webhook is lost
    shop.refund_locally(sale, 2);
    shop.wait_for_pending_reversals();
    CHECK(shop.refunded_amount(sale) == std::to_string(shop.half_price_times(1).parts));
    CHECK(shop.refunded_amount(sale, "stuck") == std::to_string(shop.half_price_times(1).parts));

    CHECK(shop.post_webhook(shop.by, shop.refund_at_provider(sale, 1)) == 200);
    shop.wait_for_pending_reversals();
    CHECK(shop.refunded_amount(sale) == std::to_string(shop.price().parts));
    CHECK(shop.refunded_amount(sale, "stuck") == "0");
}

TEST_CASE("Stripe's disputes open and close automatically, once", "[reversals]")
{
    reversals_fixture shop(provider_kind::stripe);
    const auto lost_one = shop.complete_sale(), won_one = shop.complete_sale();
    const auto paid =
        shop.transact([&](db::transaction& tx) { return list_order_payments(tx, lost_one.order_id); }).at(0);
    const auto manual = shop.transact([&](db::transaction& tx) {
        return open_dispute(tx, shop.clara, paid.payment_id, paid.amount, "a letter");
    });
    const auto first =
        shop.stripe_api.add_refund_or_dispute("dispute", lost_one.object, 2000, "needs_response");
    const auto second =
        shop.stripe_api.add_refund_or_dispute("dispute", won_one.object, 2000, "needs_response");
    for (const auto& id : {first, second})
        CHECK(shop.post_webhook(
                  provider_kind::stripe, shop.stripe_api.webhook_for("charge.dispute.created", id)) == 200);
    shop.wait_for_pending_reversals();
    CHECK(shop.query_value("select string_agg(state, ' ') from billing.disputes") == "opened opened");
    CHECK_THROWS_AS(shop.transact([&](db::transaction& tx) {
        close_dispute(tx, shop.clara, manual.dispute_id, dispute_outcome::won);
    }),
        site::request_error);

    shop.stripe_api.objects.at(first)["status"] = "lost";
    shop.stripe_api.objects.at(second)["status"] = "won"; // this webhook is lost
    CHECK(shop.post_webhook(
              provider_kind::stripe, shop.stripe_api.webhook_for("charge.dispute.closed", first)) == 200);
    shop.wait_for_pending_reversals();
    CHECK(shop.query_order_state(lost_one.order_id) == "refunded");
    shop.reconcile_payments();
    CHECK(
        shop.query_value("select string_agg(state, ' ' order by state) from billing.disputes") == "lost won");
    CHECK(shop.query_order_state(won_one.order_id) == "paid");
    CHECK(shop.ledger_balance("disputes", "USD") == "2000");
}
