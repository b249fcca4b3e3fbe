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

    explicit reversals_fixture(std::string name) : by(std::move(name)) { enable_stripe(); }

    sale complete_sale()
    {
        sale out{add_order(price().currency), ""};
        out.object = begin_payment(out.order_id, by);
        if (by == "stripe")
            out.object = stripe_api.simulate_payment(out.object);
        else
            fake_api.simulate_payment(out.object);
        poll_payments();
        return out;
    }
    billing::money price() const
    {
        return by == "stripe" ? billing::money{2000, currency::usd} : billing::money{150000, currency::rub};
    }
    billing::money half_price_times(int n) const { return {price().parts / 2 * n, price().currency}; }

    void refund_locally(const sale& s, int n)
    {
        const refund_decision d{s.order_id, half_price_times(n), false, "asked for"};
        transact([&](db::transaction& tx) { return issue_refund(tx, clara, d); });
    }
    // The provider's webhook of that refund.
    tests::fake_providers::webhook refund_at_provider(const sale& s, int n)
    {
        if (by == "stripe")
            return stripe_api.webhook_for("refund.created",
                stripe_api.add_refund_or_dispute("refund", s.object, half_price_times(n).parts, "succeeded"));
        const auto id = base::to_string(base::new_uuid());
        fake_api.refunds[id] = {{"id", id}, {"payment_id", s.object}, {"status", "succeeded"},
            {"amount", {{"value", to_decimal_string(half_price_times(n))}, {"currency", "RUB"}}}};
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
    std::string refunded_amount(const sale& s, const std::string& in_state = "returned")
    {
        return query_value(
            "select coalesce(sum(r.amount), 0) from billing.refunds r join billing.payments p using (payment_id)"
            " where r.state = '" +
            in_state + "' and p.provider_object_id = '" + s.object + "'");
    }

    const std::string by;
};

} // namespace

TEST_CASE("an order that is fully refunded at the provider is closed, in however many parts", "[reversals]")
{
    const std::string by = GENERATE("yookassa", "stripe");
    const bool is_delivered = GENERATE(true, false);
    CAPTURE(by, is_delivered);
    reversals_fixture t(by);
    const auto whole = t.complete_sale(), in_halves = t.complete_sale(), here_first = t.complete_sale(),
               there_first = t.complete_sale();
    const auto hear = [&](const std::vector<tests::fake_providers::webhook>& webhooks) {
        for (const auto& n : webhooks)
            for (int times = 0; is_delivered && times < 2; ++times)
                CHECK(t.post_webhook(by, n) == 200);
        if (!is_delivered)
            t.reconcile_payments();
        t.wait_for_pending_reversals();
    };
    t.refund_locally(here_first, 1);
    hear({t.refund_at_provider(whole, 2), t.refund_at_provider(in_halves, 1),
        t.refund_at_provider(there_first, 1)});
    CHECK(t.query_order_state(whole.order_id) == "refunded");
    for (const auto& s : {in_halves, here_first, there_first}) {
        CHECK(t.query_order_state(s.order_id) == "paid");
        CHECK(t.refunded_amount(s) == std::to_string(t.half_price_times(1).parts));
    }

    hear({t.refund_at_provider(in_halves, 1), t.refund_at_provider(here_first, 1)});
    t.refund_locally(there_first, 1);
    t.reconcile_payments(); // finds nothing new
    for (const auto& s : {whole, in_halves, here_first, there_first})
        CHECK(t.query_order_state(s.order_id) == "refunded");
    t.wait_for_pending_reversals();
    for (const auto& s : {whole, in_halves, here_first, there_first})
        CHECK(t.refunded_amount(s) == std::to_string(t.price().parts));
    CHECK(t.ledger_balance("sales", std::string(to_string(t.price().currency))) == "0");
    CHECK(t.query_value("select count(*) from billing.entitlements") == "0");
    CHECK(t.query_value("select count(*) from billing.discrepancies") == "0");
}

TEST_CASE(
    "a full refund after an unreported partial refund at the provider sends only the rest", "[reversals]")
{
    reversals_fixture t(GENERATE("yookassa", "stripe"));
    const auto s = t.complete_sale();
    t.refund_at_provider(s, 1); // the webhook is lost
    t.refund_locally(s, 2);
    t.wait_for_pending_reversals();
    CHECK(t.refunded_amount(s) == std::to_string(t.half_price_times(1).parts));
    CHECK(t.refunded_amount(s, "stuck") == std::to_string(t.half_price_times(1).parts));

    CHECK(t.post_webhook(t.by, t.refund_at_provider(s, 1)) == 200);
    t.wait_for_pending_reversals();
    CHECK(t.refunded_amount(s) == std::to_string(t.price().parts));
    CHECK(t.refunded_amount(s, "stuck") == "0");
}

TEST_CASE("Stripe's disputes open and close automatically, once", "[reversals]")
{
    reversals_fixture t("stripe");
    const auto lost_one = t.complete_sale(), won_one = t.complete_sale();
    const auto paid =
        t.transact([&](db::transaction& tx) { return list_order_payments(tx, lost_one.order_id); }).at(0);
    const auto by_hand = t.transact([&](db::transaction& tx) {
        return open_dispute(tx, t.clara, paid.payment_id, paid.amount, "a letter");
    });
    const auto first = t.stripe_api.add_refund_or_dispute("dispute", lost_one.object, 2000, "needs_response");
    const auto second = t.stripe_api.add_refund_or_dispute("dispute", won_one.object, 2000, "needs_response");
    for (const auto& id : {first, second})
        CHECK(t.post_webhook("stripe", t.stripe_api.webhook_for("charge.dispute.created", id)) == 200);
    t.wait_for_pending_reversals();
    CHECK(t.query_value("select string_agg(state, ' ') from billing.disputes") == "opened opened");
    CHECK_THROWS_AS(t.transact([&](db::transaction& tx) {
        close_dispute(tx, t.clara, by_hand.dispute_id, dispute_outcome::won);
    }),
        site::request_error);

    t.stripe_api.objects.at(first)["status"] = "lost";
    t.stripe_api.objects.at(second)["status"] = "won"; // this webhook is lost
    CHECK(t.post_webhook("stripe", t.stripe_api.webhook_for("charge.dispute.closed", first)) == 200);
    t.wait_for_pending_reversals();
    CHECK(t.query_order_state(lost_one.order_id) == "refunded");
    t.reconcile_payments();
    CHECK(t.query_value("select string_agg(state, ' ' order by state) from billing.disputes") == "lost won");
    CHECK(t.query_order_state(won_one.order_id) == "paid");
    CHECK(t.ledger_balance("disputes", "USD") == "2000");
}
