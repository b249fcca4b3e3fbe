// Refunds and disputes that begin at the provider.
#include "storage/disputes.hpp"
#include "storage/refunds.hpp"
#include "tests/till.hpp"

#include "coursegate/site/refused.hpp"

using namespace coursegate;
using namespace coursegate::billing;

namespace {

// Sells by YooKassa or by Stripe, where the seller also has a dashboard.
struct till_with_dashboard : tests::till
{
    struct sale
    {
        base::uuid order_id;
        std::string object;
    };

    explicit till_with_dashboard(std::string name) : by(std::move(name)) { sell_by_stripe(); }

    sale sells()
    {
        sale out{order(price().currency), ""};
        out.object = begin(out.order_id, by);
        if (by == "stripe")
            out.object = at_stripe.pay(out.object);
        else
            there.pay(out.object);
        look();
        return out;
    }
    billing::money price() const
    {
        return by == "stripe" ? billing::money{2000, currency::usd} : billing::money{150000, currency::rub};
    }
    billing::money halves(int n) const { return {price().parts / 2 * n, price().currency}; }

    void refunds_here(const sale& s, int n)
    {
        const refund_decision d{s.order_id, halves(n), false, "asked for"};
        write([&](db::transaction& tx) { return decide_refund(tx, clara, d); });
    }
    // The provider's notice of that refund.
    tests::played_providers::told refunds_there(const sale& s, int n)
    {
        if (by == "stripe")
            return at_stripe.notice_of(
                "refund.created", at_stripe.add("refund", s.object, halves(n).parts, "succeeded"));
        const auto id = base::to_string(base::new_uuid());
        there.refunds[id] = {{"id", id}, {"payment_id", s.object}, {"status", "succeeded"},
            {"amount", {{"value", decimal_of(halves(n))}, {"currency", "RUB"}}}};
        tests::played_providers::told out;
        out.body = nlohmann::json{{"type", "notification"}, {"event", "refund.succeeded"},
            {"object", there.refunds[id]}}
                       .dump();
        return out;
    }
    void catch_up()
    {
        until([&] {
            return one("select count(*) from billing.refunds where state in ('decided', 'sent')") == "0" &&
                   one("select count(*) from billing.payments where reversals_at is not null") == "0";
        });
    }
    std::string back_of(const sale& s, const std::string& in_state = "returned")
    {
        return one(
            "select coalesce(sum(r.amount), 0) from billing.refunds r join billing.payments p using (payment_id)"
            " where r.state = '" +
            in_state + "' and p.object_id = '" + s.object + "'");
    }

    const std::string by;
};

} // namespace

TEST_CASE("an order whose money went back at the provider is closed, in however many parts", "[reversals]")
{
    const std::string by = GENERATE("yookassa", "stripe");
    const bool is_heard = GENERATE(true, false);
    CAPTURE(by, is_heard);
    till_with_dashboard t(by);
    const auto whole = t.sells(), in_halves = t.sells(), here_first = t.sells(), there_first = t.sells();
    const auto hear = [&](const std::vector<tests::played_providers::told>& notices) {
        for (const auto& n : notices)
            for (int times = 0; is_heard && times < 2; ++times)
                CHECK(t.tell(by, n) == 200);
        if (!is_heard)
            t.compare_lists();
        t.catch_up();
    };
    t.refunds_here(here_first, 1);
    hear({t.refunds_there(whole, 2), t.refunds_there(in_halves, 1), t.refunds_there(there_first, 1)});
    CHECK(t.state(whole.order_id) == "refunded");
    for (const auto& s : {in_halves, here_first, there_first}) {
        CHECK(t.state(s.order_id) == "paid");
        CHECK(t.back_of(s) == std::to_string(t.halves(1).parts));
    }

    hear({t.refunds_there(in_halves, 1), t.refunds_there(here_first, 1)});
    t.refunds_here(there_first, 1);
    t.compare_lists(); // finds nothing new
    for (const auto& s : {whole, in_halves, here_first, there_first})
        CHECK(t.state(s.order_id) == "refunded");
    t.catch_up();
    for (const auto& s : {whole, in_halves, here_first, there_first})
        CHECK(t.back_of(s) == std::to_string(t.price().parts));
    CHECK(t.balance("sales", std::string(to_string(t.price().currency))) == "0");
    CHECK(t.one("select count(*) from billing.entitlements") == "0");
    CHECK(t.one("select count(*) from billing.differences") == "0");
}

TEST_CASE(
    "a seller who refunds all, not knowing that half went back there, owes only the rest", "[reversals]")
{
    till_with_dashboard t(GENERATE("yookassa", "stripe"));
    const auto s = t.sells();
    t.refunds_there(s, 1); // the notice is lost
    t.refunds_here(s, 2);
    t.catch_up();
    CHECK(t.back_of(s) == std::to_string(t.halves(1).parts));
    CHECK(t.back_of(s, "stuck") == std::to_string(t.halves(1).parts));

    CHECK(t.tell(t.by, t.refunds_there(s, 1)) == 200);
    t.catch_up();
    CHECK(t.back_of(s) == std::to_string(t.price().parts));
    CHECK(t.back_of(s, "stuck") == "0");
}

TEST_CASE("Stripe's disputes open and end by themselves, once", "[reversals]")
{
    till_with_dashboard t("stripe");
    const auto lost_one = t.sells(), won_one = t.sells();
    const auto paid = t.write([&](db::transaction& tx) { return payments_of(tx, lost_one.order_id); }).at(0);
    const auto by_hand = t.write([&](db::transaction& tx) {
        return open_dispute(tx, t.clara, paid.payment_id, paid.amount, "a letter");
    });
    const auto first = t.at_stripe.add("dispute", lost_one.object, 2000, "needs_response");
    const auto second = t.at_stripe.add("dispute", won_one.object, 2000, "needs_response");
    for (const auto& id : {first, second})
        CHECK(t.tell("stripe", t.at_stripe.notice_of("charge.dispute.created", id)) == 200);
    t.catch_up();
    CHECK(t.one("select string_agg(state, ' ') from billing.disputes") == "opened opened");
    CHECK_THROWS_AS(t.write([&](db::transaction& tx) {
        close_dispute(tx, t.clara, by_hand.dispute_id, dispute_news::won);
    }),
        site::refused);

    t.at_stripe.objects.at(first)["status"] = "lost";
    t.at_stripe.objects.at(second)["status"] = "won"; // this notice is lost
    CHECK(t.tell("stripe", t.at_stripe.notice_of("charge.dispute.closed", first)) == 200);
    t.catch_up();
    CHECK(t.state(lost_one.order_id) == "refunded");
    t.compare_lists();
    CHECK(t.one("select string_agg(state, ' ' order by state) from billing.disputes") == "lost won");
    CHECK(t.state(won_one.order_id) == "paid");
    CHECK(t.balance("disputes", "USD") == "2000");
}
