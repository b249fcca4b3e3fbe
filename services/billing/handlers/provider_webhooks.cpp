// Providers' webhooks about payments, at POST /billing/webhooks/{provider}/{token}. A webhook is only a hint, from
// any sender: the payment worker reads the payment from the provider before it credits anything.
#include "handlers/context.hpp"
#include "storage/payments.hpp"
#include "storage/sellers/provider_accounts.hpp"

#include "coursegate/site/request_error.hpp"

#include <nlohmann/json.hpp>

namespace coursegate::billing {
namespace {

// Responds after the hint is stored; after a crash before that, the provider resends the webhook. A duplicate webhook
// only causes a second read of the payment.
async::task<http::response> handle_provider_webhook(const context& ctx, http::request& request)
{
    const auto name = request.path_parameters.at("provider");
    const auto token = request.path_parameters.at("secret_token");
    const auto account = co_await ctx.db.transact(
        [&](db::transaction& tx) { return find_account_by_webhook(tx, ctx.keys, name, token); });
    const auto* client = account ? ctx.payments.find_provider(account->provider) : nullptr;
    if (!client)
        throw site::not_found("Payment webhook endpoint not found.");
    const webhook_request received{request.headers, request.body, request.remote_address};
    const auto hint = client->parse_webhook(*account, received);
    if (!hint) {
        request.log.warning("payment webhook failed verification", {{"provider", name}});
        throw site::request_error(
            site::error_kind::forbidden, site::slug::forbidden, "Webhook verification failed.");
    }
    co_await ctx.db.transact(
        [&](db::transaction& tx) { schedule_payment_poll(tx, account->account_id, *hint); });
    co_return http::response::json(200, {{"ok", true}});
}

async::task<bool> is_known_webhook_url(const context& ctx, http::request& request)
{
    const auto& in_path = request.path_parameters;
    co_return co_await ctx.db.transact([&](db::transaction& tx) {
        return find_account_by_webhook(tx, ctx.keys, in_path.at("provider"), in_path.at("secret_token"))
            .has_value();
    });
}

} // namespace

std::vector<site::inner_route> provider_webhook_routes(const context& ctx)
{
    return {{"POST", "/billing/webhooks/{provider}/{secret_token}",
        [&ctx](http::request& request, const visitor&) { return handle_provider_webhook(ctx, request); },
        [&ctx](http::request& request) { return is_known_webhook_url(ctx, request); }}};
}

} // namespace coursegate::billing
