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
void forge_webhook(fake_providers::webhook& webhook)
{
    for (const auto& [from, to] :
        {std::pair<std::string, std::string>{"\"pending\"", "\"succeeded\""}, {"\"active\"", "\"paid\""}})
        if (const auto position = webhook.body.find(from); position != webhook.body.npos)
            webhook.body.replace(position, from.size(), to);
    webhook.body.insert(webhook.body.size() - 1, " ");
}

void deliver_random_webhooks(provider_kind provider, currency order_currency, int webhook_count)
{
    payments_fixture shop;
    std::vector<std::string> objects;
    for (int i = 0; i < webhook_count / 10; ++i)
        objects.push_back(shop.begin_payment(shop.add_order(order_currency), provider));
    // It polls payments while more webhooks arrive.
    testkit::run(shop.loop, [&] { return shop.shared_worker.start(); });

    std::mt19937 dice(20261221);
    const auto random_below = [&](std::size_t n) {
        return std::uniform_int_distribution<std::size_t>(0, n - 1)(dice);
    };
    std::set<std::string> paid;
    int refused = 0;
    for (int i = 0; i < webhook_count; ++i) {
        const auto& id = objects[random_below(objects.size())];
        auto webhook = shop.fake_api.webhook_for(id); // stale if the object is paid below
        const auto kind = static_cast<webhook_kind>(random_below(3));
        if (random_below(4) == 0 && paid.size() < objects.size() / 2 && paid.insert(id).second)
            shop.fake_api.simulate_payment(id);
        if (kind == webhook_kind::forged)
            forge_webhook(webhook);
        if (kind == webhook_kind::truncated)
            webhook.body.resize(random_below(webhook.body.size()));
        const auto status = shop.post_webhook(provider, webhook);
        refused += status == 403 ? 1 : 0;
        CHECK((status == 200 || kind != webhook_kind::authentic));
        CHECK((status == 403 || kind != webhook_kind::truncated));
        CHECK((status == 403 || kind != webhook_kind::forged || provider == provider_kind::yookassa));
    }
    CHECK(refused > webhook_count / 5);
    const auto expected = std::to_string(paid.size());
    shop.run_worker_until([&] {
        return shop.query_value("select count(*) from billing.orders where state = 'paid'") == expected;
    });
    shop.poll_payments();
    const auto code = std::string(to_string(order_currency));
    CHECK(shop.query_value("select count(*) from billing.orders where state = 'paid'") == expected);
    CHECK(
        shop.query_value(
            "select count(*) from billing.ledger where transaction_key like 'payment/%/received' and account = 'buyer'") ==
        expected);
    for (const auto& id : paid)
        CHECK(shop.query_value("select state from billing.payments where provider_object_id = '" + id +
                               "'") == "succeeded");
    CHECK(shop.ledger_balance("buyer", code) == "0");
    CHECK(shop.query_value("select coalesce(sum(amount), 0)::text from billing.ledger") == "0");
}

} // namespace

TEST_CASE("YooKassa's webhooks: one credit for each paid object, and none for others", "[notifications]")
{
    deliver_random_webhooks(provider_kind::yookassa, currency::rub, 500);
}

TEST_CASE("Crypto Pay's webhooks: one credit for each paid invoice, and an invalid signature is rejected",
    "[notifications]")
{
    deliver_random_webhooks(provider_kind::crypto_pay, currency::usdt, 500);
}

TEST_CASE("each payment is credited once among 10,000 random webhooks of each provider", "[.long]")
{
    deliver_random_webhooks(provider_kind::yookassa, currency::rub, 10'000);
    deliver_random_webhooks(provider_kind::crypto_pay, currency::usdt, 10'000);
}
