#include "handlers/buyer_pages/product_display.hpp"
#include "handlers/seller_pages/page_handlers.hpp"
#include "handlers/seller_pages/page_helpers.hpp"
#include "storage/refunds/discrepancies.hpp"
#include "storage/sellers/provider_accounts.hpp"

#include "coursegate/site/page_form.hpp"
#include "coursegate/site/request_reader.hpp"
#include "coursegate/site/validation.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>

namespace coursegate::billing {
namespace {

using texts::msg;

std::string discrepancy_text(const shop_translator& tr, const discrepancy& mismatch)
{
    const texts::values values{
        {"number", mismatch.order_number ? std::to_string(*mismatch.order_number) : "–"},
        {"provider", tr.provider_label(mismatch.provider)},
        {"ours", mismatch.our_amount ? tr.money_text(*mismatch.our_amount) : "–"},
        {"theirs", mismatch.provider_amount ? tr.money_text(*mismatch.provider_amount) : "–"}};
    switch (mismatch.kind) {
    case discrepancy_kind::amount_mismatch:
        return tr.text(msg("Order {number}: {ours} was billed, but {theirs} was paid"), values);
    case discrepancy_kind::order_mismatch:
        return tr.text(msg("A payment of {theirs} belongs to a different order, not order {number}"), values);
    case discrepancy_kind::unknown:
        if (!mismatch.order_id)
            return tr.text(
                msg("A payment of {theirs} belongs to no order, so the payer got nothing. A refund also stops its subscription"),
                values);
        return tr.text(msg("A payment of {theirs} for order {number} is not recorded here"), values);
    case discrepancy_kind::not_paid:
        return tr.text(msg("Order {number} is marked as paid here, but not in {provider}"), values);
    case discrepancy_kind::refunded_at_provider:
        return tr.text(msg("{theirs} for order {number} was refunded directly in {provider}"), values);
    }
    return {};
}

std::string_view resolution_label(resolution action)
{
    switch (action) {
    case resolution::credit:
        return msg("Accept payment");
    case resolution::refund:
        return msg("Issue refund");
    case resolution::fine:
        return msg("Leave as is");
    }
    return {};
}

std::string_view account_status_tone(const seller_account* account)
{
    if (account == nullptr || !account->is_enabled)
        return "";
    if (!account->last_error.empty())
        return "bad";
    return account->mode.is_test ? "warning" : "open";
}

std::string account_status_label(const shop_translator& tr, const seller_account* account)
{
    if (account == nullptr)
        return tr.text(msg("not set up"));
    if (!account->is_enabled)
        return with_test_suffix(tr, tr.text(msg("turned off")), account->mode.is_test);
    if (!account->last_error.empty())
        return tr.text(msg("API keys rejected"));
    return tr.text(account->mode.is_test ? msg("test mode: staff only") : msg("operational"));
}

} // namespace

async::task<http::response> payment_methods_page(
    const context& ctx, http::request& request, const visitor& viewer)
{
    site::query_reader query(request);
    const auto seller_param = query.text("seller");
    query.reject_unread_fields();
    managed_shops shops;
    std::vector<discrepancy> discrepancies;
    const auto accounts = co_await ctx.db.snapshot([&](db::transaction& tx) {
        shops = load_managed_shops(tx, viewer, seller_param);
        if (shops.empty())
            return std::vector<seller_account>();
        discrepancies = list_discrepancies(tx, shops.current().seller_id);
        return list_provider_accounts(tx, shops.current().seller_id);
    });
    if (shops.empty())
        co_return http::response::redirect(std::string(sales_path));

    const shop_translator tr(ctx.pages, viewer);
    nlohmann::json data{{"none", accounts.empty()}, {"any_differences", !discrepancies.empty()}};
    data = with_navigation_tabs(std::move(data), tr, shops, "/payment-methods");
    std::optional<base::time_point> compared_at;
    for (const auto& provider : ctx.payments.all_providers()) {
        const auto found = std::ranges::find(accounts, provider->kind(), &seller_account::provider);
        const auto* account = found == accounts.end() ? nullptr : &*found;
        if (account != nullptr && account->compared_at)
            compared_at = std::max(compared_at.value_or(*account->compared_at), *account->compared_at);
        data["providers"].push_back({{"name", tr.provider_label(provider->kind())},
            {"state_label", account_status_label(tr, account)}, {"tone", account_status_tone(account)},
            {"has_account", account != nullptr}, {"is_first", accounts.empty() && data["providers"].empty()},
            {"path", path_of_provider(provider->kind()) + "?seller=" + data["seller"].get<std::string>()}});
    }
    if (compared_at)
        data["compared"] = tr.time_ago(*compared_at);
    for (const auto& mismatch : discrepancies) {
        nlohmann::json item{{"sentence", discrepancy_text(tr, mismatch)},
            {"when", tr.format_time(mismatch.found_at)},
            {"path", std::string(sales_path) + "/discrepancies/" + base::to_string(mismatch.discrepancy_id)}};
        if (mismatch.order_id)
            item["order_path"] = path_of_order(*mismatch.order_id);
        item["remedies"] = nlohmann::json::array();
        for (const auto r : mismatch.resolutions)
            item["remedies"].push_back(
                {{"resolution", base::name_of(r)}, {"label", tr.text(resolution_label(r))}});
        data["differences"].push_back(std::move(item));
    }
    co_return render_sales_page(ctx, viewer, "sales_payment_methods", data);
}

// A discrepancy is resolved only once: a second request finds it resolved.
async::task<http::response> handle_resolve_discrepancy(
    const context& ctx, http::request& request, const visitor& viewer)
{
    const auto id = site::path_uuid(request, "id");
    auto form = site::submitted_form(request);
    const auto seller = form.text("seller");
    const auto action = form.choice<resolution>("intent");
    form.reject_unread_fields();
    const auto by = viewer.as_actor(request);
    const auto path = co_await ctx.db.transact([&](db::transaction& tx) {
        const auto shops = load_managed_shops(tx, viewer, seller);
        const auto all = list_discrepancies(tx, shops.current().seller_id);
        if (std::ranges::find(all, id, &discrepancy::discrepancy_id) != all.end())
            resolve_discrepancy(tx, by, id, action);
        return shops.shop_page_path("/payment-methods");
    });
    co_return http::response::redirect(path + "#differences");
}

async::task<http::response> handle_reconcile_now(
    const context& ctx, http::request& request, const visitor& viewer)
{
    auto form = site::submitted_form(request);
    const auto seller = form.text("seller");
    form.reject_unread_fields();
    const auto by = viewer.as_actor(request);
    const auto path = co_await ctx.db.transact([&](db::transaction& tx) {
        const auto shops = load_managed_shops(tx, viewer, seller);
        request_reconciliation(tx, by, shops.current().seller_id);
        return shops.shop_page_path("/payment-methods");
    });
    co_return http::response::redirect(path + "#differences");
}

} // namespace coursegate::billing
