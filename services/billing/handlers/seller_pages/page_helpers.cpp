#include "handlers/seller_pages/page_helpers.hpp"

#include "coursegate/site/request_error.hpp"
#include "coursegate/site/validation.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <array>
#include <utility>

namespace coursegate::billing {
namespace {

using texts::msg;

constexpr std::string_view owner_only_tab = "/payment-methods"; // keys and payouts

constexpr auto sales_tabs = std::to_array<std::pair<std::string_view, std::string_view>>({
    {"", msg("Overview")},
    {"/orders", msg("Orders")},
    {"/subscriptions", msg("Subscriptions")},
    {"/products", msg("Products")},
    {"/codes", msg("Promo codes")},
    {owner_only_tab, msg("Payments")},
});

} // namespace

std::string path_of_provider(provider_kind provider)
{
    return std::string(sales_path) + "/payment-methods/" + std::string(base::name_of(provider));
}

std::string path_of_order(const base::uuid& order_id)
{
    return std::string(sales_path) + "/orders/" + base::to_string(order_id);
}

std::string path_of_product_editor(const base::uuid& product_id)
{
    return std::string(sales_path) + "/products/" + base::to_string(product_id);
}

std::string shop_translator::format_plain_amount(const money& amount)
{
    auto out = to_decimal_string(amount);
    return out.ends_with(".00") ? out.substr(0, out.size() - 3) : out;
}

std::string shop_translator::provider_label(provider_kind provider) const
{
    switch (provider) {
    case provider_kind::yookassa:
        return text(msg("YooKassa"));
    case provider_kind::stripe:
        return "Stripe";
    case provider_kind::crypto_pay:
        return "Crypto Pay";
    case provider_kind::stars:
        return text(msg("Telegram Stars"));
    case provider_kind::unknown:
        return {};
    case provider_kind::transfer:
        break;
    }
    return text(msg("Bank transfer"));
}

std::string shop_translator::currency_name(currency currency) const
{
    switch (currency) {
    case currency::rub:
        return text(msg("rubles"));
    case currency::uah:
        return text(msg("hryvnias"));
    case currency::usd:
        return text(msg("dollars"));
    case currency::eur:
        return text(msg("euros"));
    case currency::stars:
        return text(msg("Telegram Stars"));
    default:
        return std::string(to_string(currency));
    }
}

std::string managed_shops::shop_page_path(std::string_view page) const
{
    const auto out = std::string(sales_path).append(page);
    return all.size() < 2 ? out : out + "?seller=" + base::to_string(current().seller_id);
}

managed_shops load_managed_shops(
    db::transaction& tx, const visitor& viewer, const std::optional<std::string>& seller_param)
{
    managed_shops out;
    out.all = list_sellers(tx, site::rights_of(viewer, right::sales));
    // Staff may see sellers that they may not change.
    std::erase_if(
        out.all, [&](const seller& shop) { return !has_shop_permission(viewer, shop, right::sales); });
    const auto others = std::stable_partition(out.all.begin(), out.all.end(),
        [&](const seller& shop) { return has_shop_permission(viewer, shop, right::owner); });
    out.owned = static_cast<std::size_t>(others - out.all.begin());
    out.can_open_own = out.owned == 0 && !out.empty() &&
                       !list_sellable_courses(tx, site::rights_of(viewer, right::owner)).empty();
    if (seller_param) {
        const auto id = site::validate_uuid(*seller_param, "seller");
        const auto found = std::ranges::find(out.all, id, &seller::seller_id);
        if (found == out.all.end())
            throw site::not_found("Seller not found.", "seller");
        out.current_index = static_cast<std::size_t>(found - out.all.begin());
    }
    if (!out.empty())
        require_route_permission(viewer, out.current());
    return out;
}

nlohmann::json with_navigation_tabs(
    nlohmann::json data, const shop_translator& tr, const managed_shops& shops, std::string_view page)
{
    for (const auto& [path, name] : sales_tabs)
        if (shops.is_owner() || path != owner_only_tab)
            data["tabs"].push_back(
                {{"path", shops.shop_page_path(path)}, {"name", tr.text(name)}, {"chosen", path == page}});
    auto other = shops;
    for (other.current_index = 0; other.current_index < shops.all.size(); ++other.current_index)
        data["shops"].push_back(
            {{"path", other.shop_page_path(other.is_owner() || page != owner_only_tab ? page : "")},
                {"name", other.current().name}, {"chosen", other.current_index == shops.current_index}});
    data["has_shops"] = shops.all.size() > 1 || shops.can_open_own;
    data["can_open_own"] = shops.can_open_own;
    data["is_owner"] = shops.is_owner();
    data["shop_name"] = shops.current().name;
    data["seller"] = base::to_string(shops.current().seller_id);
    return data;
}

void add_form_error(
    nlohmann::json& data, const site::form_error& error, std::initializer_list<std::string_view> fields)
{
    if (std::ranges::find(fields, error.field) == fields.end())
        data["error"] = error.sentence;
    else
        data["wrong"][error.field] = error.sentence;
}

http::response render_sales_page(
    const context& ctx, const visitor& viewer, std::string_view page, const nlohmann::json& data)
{
    auto part = ctx.pages.render_content(page, data, site::reader_of(viewer));
    part.is_wide = true;
    return site::to_response(part, data.contains("wrong") || !data.value("error", "").empty() ? 422 : 200);
}

async::task<void> apply_change_once(
    const context& ctx, site::idempotent_call call, std::function<void(db::transaction&)> change)
{
    co_await ctx.db.transact([&](db::transaction& tx) {
        auto work = [&] {
            change(tx);
            return site::stored_response{204, ""};
        };
        site::run_idempotent(tx, ctx.keys, call, work);
    });
}

} // namespace coursegate::billing
