// Provider webhooks: duplicated, reordered, forged, truncated and late.
#include "tests/payments_fixture.hpp"

#include <random>
#include <set>

using namespace coursegate;
using namespace coursegate::billing;
using tests::fake_providers;
using tests::payments_fixture;

namespace {

enum class webhook_kind
{
    authentic,
    forged, // the object says that it is paid; at the provider it is not
    truncated,
};

// As written by an attacker who knows the URL but not the provider's key.
void forge_webhook(fake_providers::webhook& n)
{
    for (const auto& [from, to] :
        {std::pair<std::string, std::string>{"\"pending\"", "\"succeeded\""}, {"\"active\"", "\"paid\""}})
        if (const auto at = n.body.find(from); at != n.body.npos)
            n.body.replace(at, from.size(), to);
    n.body.insert(n.body.size() - 1, " ");
}

void deliver_random_webhooks(const std::string& provider, currency c, int webhook_count)
{
    payments_fixture t;
    std::vector<std::string> objects;
    for (int i = 0; i < webhook_count / 10; ++i)
        objects.push_back(t.begin_payment(t.add_order(c), provider));
    testkit::run(t.loop, [&] { return t.money.start(); }); // it polls payments while more webhooks arrive

    std::mt19937 dice(20261221);
    const auto any = [&](std::size_t n) {
        return std::uniform_int_distribution<std::size_t>(0, n - 1)(dice);
    };
    std::set<std::string> paid;
    int refused = 0;
    for (int i = 0; i < webhook_count; ++i) {
        const auto& id = objects[any(objects.size())];
        auto n = t.fake_api.webhook_for(id); // before it is paid, sometimes: it comes late
        const auto what = static_cast<webhook_kind>(any(3));
        if (any(4) == 0 && paid.size() < objects.size() / 2 && paid.insert(id).second)
            t.fake_api.simulate_payment(id);
        if (what == webhook_kind::forged)
            forge_webhook(n);
        if (what == webhook_kind::truncated)
            n.body.resize(any(n.body.size()));
        const auto status = t.post_webhook(provider, n);
        refused += status == 403 ? 1 : 0;
        CHECK((status == 200 || what != webhook_kind::authentic));
        CHECK((status == 403 || what != webhook_kind::truncated));
        CHECK((status == 403 || what != webhook_kind::forged || provider == "yookassa"));
    }
    CHECK(refused > webhook_count / 5);
    const auto expected = std::to_string(paid.size());
    t.run_worker_until([&] {
        return t.query_value("select count(*) from billing.orders where state = 'paid'") == expected;
    });
    t.poll_payments();
    const auto code = std::string(to_string(c));
    CHECK(t.query_value("select count(*) from billing.orders where state = 'paid'") == expected);
    CHECK(
        t.query_value(
            "select count(*) from billing.ledger where transaction_key like 'payment/%/received' and account = 'buyer'") ==
        expected);
    for (const auto& id : paid)
        CHECK(t.query_value("select state from billing.payments where provider_object_id = '" + id + "'") ==
              "succeeded");
    CHECK(t.ledger_balance("buyer", code) == "0");
    CHECK(t.query_value("select coalesce(sum(amount), 0)::text from billing.ledger") == "0");
}

} // namespace

TEST_CASE("YooKassa's webhooks: one credit for each paid object, and none for others", "[notifications]")
{
    deliver_random_webhooks("yookassa", currency::rub, 500);
}

TEST_CASE("Crypto Pay's webhooks: the same, and an invalid signature is always rejected", "[notifications]")
{
    deliver_random_webhooks("crypto_pay", currency::usdt, 500);
}

TEST_CASE("10,000 webhooks of each provider", "[.long]")
{
    deliver_random_webhooks("yookassa", currency::rub, 10'000);
    deliver_random_webhooks("crypto_pay", currency::usdt, 10'000);
}
