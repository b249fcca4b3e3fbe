// Measures the cost of a purchase, without rendering any page. Usage: bench_purchases PORT PRODUCT CODE
//
// Each GET /buy places an order for PRODUCT with the promo code CODE as a new buyer, and pays it through a fake
// provider. DATABASE_URL must name billing's database login.
#include "clients/payment_provider.hpp"
#include "handlers/payment_worker.hpp"
#include "storage/orders/orders.hpp"

#include "coursegate/base/encoding.hpp"
#include "coursegate/http/server.hpp"

#include <boost/asio/co_spawn.hpp>
#include <boost/asio/detached.hpp>
#include <boost/asio/io_context.hpp>
#include <nlohmann/json.hpp>

#include <cstdlib>
#include <memory>
#include <string>

using namespace coursegate;
using namespace coursegate::billing;

namespace {

// Reports every payment as succeeded at once, so that only billing's own work is measured.
class instant_payment_provider final : public provider
{
public:
    provider_kind kind() const override { return provider_kind::transfer; }
    bool supports_currency(currency) const override { return true; }
    std::chrono::minutes payment_window() const override { return std::chrono::minutes(30); }

    async::task<account_mode> verify_account(const provider_account&) override { co_return account_mode{}; }
    async::task<payment_response> create_payment(
        const provider_account& account, const payment_request& request) override
    {
        return fetch_payment(account, request);
    }
    async::task<payment_response> fetch_payment(
        const provider_account&, const payment_request& request) override
    {
        payment_response out;
        out.transition = payment_trigger::succeeded;
        out.provider_object_id = base::to_string(request.payment_id);
        out.amount = request.amount;
        out.reference = request.reference();
        co_return out;
    }
    async::task<refund_response> refund(const provider_account&, const refund_request&) override
    {
        co_return refund_response{};
    }
    std::optional<webhook_event> parse_webhook(const provider_account&, const webhook_request&) const override
    {
        return std::nullopt;
    }
    async::task<transaction_page> list_transactions(
        const provider_account&, base::time_point, const std::string&) override
    {
        co_return transaction_page{};
    }
};

struct purchase_handler
{
    db::pool& database;
    payment_worker& worker;
    const base::uuid product_id;
    const std::string code;

    async::task<http::response> operator()(http::request&) const
    {
        order_input input;
        input.order_id = base::new_uuid();
        input.product_id = product_id;
        input.user_id = base::new_uuid();
        input.email = "buyer@example.org";
        input.code = code;
        input.payment_method = provider_kind::transfer;
        const auto placed =
            co_await database.transact([&](db::transaction& tx) { return place_order(tx, input); });
        if (!placed.payment_id)
            co_return http::response::error(409, "refused", "The order was rejected, or needs no payment.");
        co_await worker.poll_payment_now(*placed.payment_id);
        co_return http::response::json(200, {{"order", placed.order.number}});
    }
};

} // namespace

int main(int argc, char** argv)
{
    if (argc != 4)
        return 2;
    boost::asio::io_context loop{1};
    db::settings db_settings;
    db_settings.url = base::secret(std::getenv("DATABASE_URL"));
    db_settings.search_path = "billing";
    db::pool db(loop.get_executor(), db_settings);
    const base::keyring keys(base::secret(base::to_base64(std::string(32, 'k'))));
    providers fake_providers;
    fake_providers.push_back(std::make_unique<instant_payment_provider>());
    payment_worker worker(loop.get_executor(), db, keys, std::move(fake_providers), /*site_url=*/"");

    http::server_settings settings;
    settings.port = std::atoi(argv[1]);
    settings.access_log = false;
    http::route buy;
    buy.method = "GET";
    buy.pattern = "/buy";
    buy.handler = purchase_handler{db, worker, base::parse_uuid(argv[2]).value(), argv[3]};
    http::server server(loop.get_executor(), settings, {buy});
    boost::asio::co_spawn(loop, db.start(), boost::asio::detached);
    boost::asio::co_spawn(loop, server.start(), boost::asio::detached);
    loop.run();
}
