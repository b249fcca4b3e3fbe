// A shop that sells one product for rubles and USDT, with its payment worker and fake providers. It has its own
// database and uses the daemon's role.
#pragma once

#include "clients/bank_transfer.hpp"
#include "clients/crypto_pay.hpp"
#include "clients/stripe.hpp"
#include "clients/telegram_stars.hpp"
#include "clients/yookassa.hpp"
#include "handlers/context.hpp"
#include "handlers/payment_worker.hpp"
#include "storage/ledger.hpp"
#include "storage/orders/orders.hpp"
#include "tests/fake_providers.hpp"
#include "tests/fake_stripe.hpp"

#include "coursegate/db/transaction.hpp"
#include "coursegate/slices/slices.hpp"
#include "coursegate/testkit/database.hpp"
#include "coursegate/testkit/fake_gateway.hpp"

#include <algorithm>
#include <map>
#include <memory>
#include <string>
#include <vector>

namespace coursegate::billing::tests {

using namespace std::chrono_literals;

class payments_fixture : public testkit::database
{
public:
    payments_fixture()
    {
        seller = base::new_uuid();
        product = base::new_uuid();
        const auto seller_text = base::to_string(seller);
        const auto product_text = base::to_string(product);
        sql("insert into catalog.courses (course_id, title, source, stepik_client_id, stepik_client_secret_ciphertext)"
            " values (5, 'Course 5', 'admin', 'x', 'x');"
            "insert into billing.sellers (seller_id, name) values ('" +
            seller_text +
            "', 'School');"
            "insert into billing.seller_courses (course_id, seller_id) values (5, '" +
            seller_text +
            "');"
            "insert into billing.products (product_id, seller_id, title, term, state) values ('" +
            product_text + "', '" + seller_text +
            "', 'Algebra', 'forever', 'on_sale');"
            "insert into billing.product_contents (product_id, course_id) values ('" +
            product_text +
            "', 5);"
            "insert into billing.prices (product_id, currency, amount) values ('" +
            product_text + "', 'RUB', 150000), ('" + product_text + "', 'USDT', 20000000)");
        clara.principal = "user/" + base::to_string(base::new_uuid());
        testkit::run(loop, [this]() -> async::task<void> {
            co_await pool.start();
            co_await server.start();
        });
        gateway.forward_to(server);
        connect_provider(provider_kind::yookassa,
            {{"shop_id", "100500"}, {"tax_system", "2"}, {"vat_code", "1"}}, "live_key");
        connect_provider(provider_kind::crypto_pay, {{"receipts", "nobody"}}, fake_providers::crypto_token);
        connect_provider(
            provider_kind::transfer, {{"details", "Card 2200 0000 0000 0000"}, {"receipts", "seller"}}, "");
    }
    ~payments_fixture()
    {
        testkit::run(loop, [this] { return pool.transact(check_ledger_balances); });
        // The ledger must balance, whatever the test has done.
        CHECK(query_value("select string_agg(description, '; ') from billing.ledger_errors") == "(none)");
        testkit::run(loop, [this]() -> async::task<void> {
            co_await server.stop();
            co_await shared_worker.stop();
            co_await pool.stop();
        });
    }

    void connect_provider(provider_kind provider, nlohmann::json settings, const std::string& secret)
    {
        account_input input;
        input.seller_id = seller;
        input.provider = provider;
        input.settings = std::move(settings);
        input.secret = base::secret(secret);
        testkit::run(loop,
            [&]() -> async::task<void> { co_await shared_worker.verify_and_save_account(clara, input); });
    }

    // The product also costs $20, at Stripe.
    void enable_stripe()
    {
        sql("insert into billing.prices select product_id, 'USD', 2000 from billing.products");
        account_input input;
        input.seller_id = seller;
        input.provider = provider_kind::stripe;
        input.settings["receipts"] = "nobody";
        input.secret = base::secret(fake_stripe::key);
        input.webhook_secret = base::secret(fake_stripe::signing_secret);
        testkit::run(loop,
            [&]() -> async::task<void> { co_await shared_worker.verify_and_save_account(clara, input); });
    }

    template <class F>
    auto transact(F body)
    {
        return testkit::run(loop, [&]() { return pool.transact(body); });
    }

    // Places an order for a new buyer; returns its id.
    base::uuid add_order(currency currency = currency::rub)
    {
        order_input input;
        input.order_id = base::new_uuid();
        input.product_id = product;
        input.user_id = base::new_uuid();
        input.email = "buyer@example.org";
        input.currency = currency;
        sql("insert into accounts.users (id, email) values ('" + base::to_string(input.user_id) + "', '" +
            base::to_string(input.user_id) + "@example.org')");
        const auto placed = transact([&](db::transaction& tx) { return place_order(tx, input); });
        REQUIRE(!placed.refusal);
        return input.order_id;
    }

    payment add_payment(const base::uuid& order_id, provider_kind method)
    {
        return transact([&](db::transaction& tx) { return find_or_create_payment(tx, order_id, method); });
    }
    void poll_payment_once(const payment& payment)
    {
        testkit::run(loop,
            [&]() -> async::task<void> { co_await shared_worker.poll_payment_now(payment.payment_id); });
    }
    // Creates a payment and calls the provider; returns the provider's id.
    std::string begin_payment(const base::uuid& order_id, provider_kind method)
    {
        const auto started = add_payment(order_id, method);
        poll_payment_once(started);
        return query_value("select provider_object_id from billing.payments where payment_id = '" +
                           base::to_string(started.payment_id) + "'");
    }

    // Polls all pending payments once, whether or not they are due.
    void poll_payments()
    {
        sql("update billing.payments set next_check_at = now(), claimed_until = null where next_check_at is not null;"
            "update billing.refunds set next_check_at = now(), claimed_until = null where next_check_at is not null");
        run_worker_until([&] {
            return query_value(
                       "select count(*) from (select next_check_at from billing.payments union all select next_check_at from"
                       " billing.refunds) d where next_check_at <= now()") == "0";
        });
    }
    // The hourly reconciliation, and the payments that it has read again.
    void reconcile_payments()
    {
        const auto started_at = query_value("select now()::text");
        transact([&](db::transaction& tx) { request_reconciliation(tx, clara, seller); });
        run_worker_until([&] {
            return query_value(
                       "select count(*) from billing.provider_accounts where reconciled_until is null or reconciled_until < '" +
                       started_at + "'") == "0" &&
                   query_value("select count(*) from billing.payments where next_check_at is not null") ==
                       "0";
        });
        CHECK(
            query_value(
                "select count(*) from billing.provider_accounts where next_reconciliation_at > now() + interval '1 hour'") ==
            "0");
    }
    // Runs a second worker, with its loops, until `is_done` returns true.
    void run_worker_until(const std::function<bool()>& is_done)
    {
        testkit::run(
            loop,
            [&]() -> async::task<void> {
                payment_worker worker{loop.get_executor(), pool, keys, make_providers(), "https://site.test"};
                co_await worker.start();
                const bool is_finished = co_await testkit::eventually_async(60s, is_done);
                co_await worker.stop();
                CHECK(is_finished);
            },
            120s);
    }

    std::string query_order_state(const base::uuid& order_id)
    {
        return query_value(
            "select state from billing.orders where order_id = '" + base::to_string(order_id) + "'");
    }
    // The balance of a ledger account, in minor units.
    std::string ledger_balance(const std::string& account, const std::string& code = "RUB")
    {
        return query_value("select coalesce(sum(amount), 0)::text from billing.ledger where account = '" +
                           account + "' and currency = '" + code + "'");
    }
    // The response's status.
    int post_webhook(provider_kind provider, const fake_providers::webhook& webhook)
    {
        const std::string name(base::name_of(provider));
        auto& path = webhook_paths_[name];
        if (path.empty())
            path = "/billing/webhooks/" + name + "/" +
                   query_value(
                       "select webhook_token from billing.provider_accounts where provider = '" + name + "'");
        return gateway.call({}, "POST", path, webhook.body, webhook.headers).status;
    }

    boost::asio::io_context loop;
    fake_providers fake_api{loop};
    fake_stripe stripe_api{loop};
    db::pool pool{loop.get_executor(), settings_as("billing")};
    base::keyring keys{base::secret(base::to_base64(std::string(32, 'k')))};
    http::client web{loop.get_executor()};
    // The pages call this worker. Its loops run only if a test starts them.
    payment_worker shared_worker{loop.get_executor(), pool, keys, make_providers(), "https://site.test"};
    site::pages pages;
    context shared{pool, keys, pages, shared_worker, "https://site.test"};
    testkit::fake_gateway gateway{loop};
    site::inner_server server{
        loop.get_executor(), webhook_slice(), gateway.settings(), pages, provider_webhook_routes(shared)};
    base::uuid seller{}, product{};
    site::actor clara;

private:
    providers make_providers()
    {
        providers out;
        out.push_back(std::make_unique<yookassa>(web, fake_api.url() + "/v3"));
        out.push_back(std::make_unique<stripe>(web, stripe_api.url()));
        out.push_back(std::make_unique<crypto_pay>(web, fake_api.url() + "/api"));
        out.push_back(std::make_unique<bank_transfer>());
        out.push_back(std::make_unique<stars>(pool));
        return out;
    }
    std::map<std::string, std::string> webhook_paths_; // by provider

    static const slices::slice& webhook_slice()
    {
        static const slices::slice out = [] {
            auto s = slices::find("billing");
            std::erase_if(s.routes, [](const auto& r) { return r.open_to != slices::audience::providers; });
            return s;
        }();
        return out;
    }
};

} // namespace coursegate::billing::tests
