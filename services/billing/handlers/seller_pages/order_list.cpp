#include "domain/input_checks.hpp"
#include "domain/quantity_proration.hpp"
#include "handlers/buyer_pages/product_display.hpp"
#include "handlers/seller_pages/order_details.hpp"
#include "handlers/seller_pages/page_handlers.hpp"
#include "handlers/seller_pages/page_helpers.hpp"
#include "storage/orders/orders.hpp"
#include "storage/permissions/cross_author_privacy_checks.hpp"
#include "storage/products.hpp"

#include "coursegate/site/audience.hpp"
#include "coursegate/site/contact_links.hpp"
#include "coursegate/site/page_form.hpp"
#include "coursegate/site/pagination.hpp"
#include "coursegate/site/request_reader.hpp"
#include "coursegate/site/validation.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <array>
#include <utility>

namespace coursegate::billing {
namespace {

using texts::msg;

constexpr int orders_per_page = 50;

using order_filter = std::pair<std::optional<order_state>, std::string_view>;
constexpr auto order_filters = std::to_array<order_filter>({
    {std::nullopt, msg("All")},
    {order_state::paid, msg("Paid orders")},
    {order_state::open, msg("Awaiting payment")},
    {order_state::refunded, msg("Refunds")},
    {order_state::expired, msg("Expired orders")},
});

struct orders_query
{
    std::optional<std::string> seller{};
    std::optional<base::uuid> product_id{};
    std::optional<order_state> state{};
    std::int64_t before_number = 0;
    std::string gift_email{}, gift_product_id{}; // entered into the form
    site::form_error form_error{};
};

std::string state_parameter(std::optional<order_state> state)
{
    return state ? "&state=" + std::string(base::name_of(*state)) : std::string();
}

async::task<http::response> render_order_list(const context& ctx, const visitor& viewer, orders_query params)
{
    managed_shops shops;
    std::vector<product> products;
    const bool are_unpaid = params.state == order_state::open || params.state == order_state::expired;
    nlohmann::json actions;
    site::contact_links links;
    auto found = co_await ctx.db.snapshot([&](db::transaction& tx) {
        shops = load_managed_shops(tx, viewer, params.seller);
        if (shops.empty())
            return std::vector<order>();
        products = list_seller_products(tx, shops.current().seller_id);
        if (params.state != order_state::refunded && !params.product_id)
            actions = site::audience_actions(tx, viewer,
                (are_unpaid ? "unpaid:" : "buyers:") + base::to_string(shops.current().seller_id));
        order_search search;
        search.seller_id = shops.current().seller_id;
        search.product_id = params.product_id;
        search.state = params.state;
        search.before_number = params.before_number;
        search.limit = orders_per_page + 1;
        auto out = search_orders(tx, search);
        links = {tx, viewer, out, &order::user_id, right::sales};
        return out;
    });
    if (shops.empty())
        co_return http::response::redirect(std::string(sales_path));
    const bool has_more = site::drop_extra_row(found, orders_per_page);

    const shop_translator tr(ctx.pages, viewer);
    auto data = with_navigation_tabs({{"none", found.empty()}, {"given_to", params.gift_email},
                                         {"nonce", base::to_string(base::new_uuid())}},
        tr, shops, "/orders");
    add_form_error(data, params.form_error, {"email", "product"});
    data["is_search"] = params.product_id || params.state;
    const auto seller = "?seller=" + data["seller"].get<std::string>();
    const auto product_filter =
        params.product_id ? "&product=" + base::to_string(*params.product_id) : std::string();
    for (const auto& p : products)
        if (p.product_id == params.product_id)
            data["only_product"] = p.title;
    for (const auto& [key, name] : order_filters)
        data["chips"].push_back({{"name", tr.text(name)}, {"chosen", key == params.state},
            {"path", std::string(sales_path) + "/orders" + seller + product_filter + state_parameter(key)}});
    data["audience_actions"] = actions;
    data["are_unpaid"] = are_unpaid;
    for (const auto& order : found) {
        data["orders"].push_back({{"number", order.number}, {"path", path_of_order(order.order_id)},
            {"title", title_with_quantity(order.title, order.quantity)},
            {"total", order.full_price.parts == 0 ? std::string() : tr.money_text(order.total)},
            {"state_label", with_test_suffix(tr, tr.text(order_state_label(order)), order.is_test)},
            {"is_paid", order.state == order_state::paid}, {"is_pending", order.state == order_state::open},
            {"when", tr.format_time(order.created_at)},
            {"when_exactly", base::to_iso8601(order.created_at)}});
        links.add_to(data["orders"].back(), order.user_id, order.email);
    }
    if (has_more)
        data["older"] = std::string(sales_path) + "/orders" + seller + product_filter +
                        state_parameter(params.state) + "&before=" + std::to_string(found.back().number);
    const auto has_ended = [&](const product& product) { // gift_product() refuses these
        return (product.until && *product.until <= tr.now()) ||
               (!product.listing_path.empty() && product.state != product_state::on_sale);
    };
    for (const auto& product : products)
        if (!product.contents.empty() && !has_ended(product) && can_grant_free_access(viewer, product))
            data["products"].push_back(
                {{"value", base::to_string(product.product_id)}, {"text", product.title},
                    {"chosen", params.gift_product_id == base::to_string(product.product_id)}});
    data["may_give"] = !data["products"].empty();
    co_return render_sales_page(ctx, viewer, "sales_orders", data);
}

} // namespace

async::task<http::response> orders_page(const context& ctx, http::request& request, const visitor& viewer)
{
    site::query_reader query(request);
    orders_query params;
    params.seller = query.text("seller");
    params.product_id = query.text("product", site::validate_uuid);
    params.state = base::find_enum<order_state>(query.text("state").value_or(""));
    params.before_number = query.id("before").value_or(0);
    query.reject_unread_fields();
    if (std::ranges::find(order_filters, params.state, &order_filter::first) == order_filters.end())
        params.state.reset();
    co_return co_await render_order_list(ctx, viewer, params);
}

// The order's id comes with the form, so a resent form gives no second gift.
async::task<http::response> handle_gift_product(
    const context& ctx, http::request& request, const visitor& viewer)
{
    auto form = site::submitted_form(request);
    orders_query form_values;
    form_values.seller = form.text("seller");
    form_values.gift_email = form.text("email");
    form_values.gift_product_id = form.text("product");
    const auto order_id = site::validate_uuid(form.text("nonce"), "nonce");
    form.reject_unread_fields();
    const auto by = viewer.as_actor(request);
    auto body = [&](db::transaction& tx) {
        const auto email = site::validate_email(form_values.gift_email, "email");
        const auto shops = load_managed_shops(tx, viewer, form_values.seller);
        order_input gift;
        gift.order_id = order_id;
        gift.product_id = site::validate_uuid(form_values.gift_product_id, "product");
        const auto product = find_product(tx, gift.product_id);
        if (!product || product->seller_id != shops.current().seller_id)
            throw validation_error("product", msg("Product not found."));
        require_gift_permission(viewer, *product);
        gift.email = email;
        gift_product(tx, by, gift);
    };
    form_values.form_error =
        co_await site::catch_form_error(ctx.pages, viewer, ctx.db.transact([&](db::transaction& tx) {
            if (!allow_gift_recipient_lookup(tx, by, viewer,
                    site::validate_uuid(form_values.gift_product_id, "product"),
                    site::validate_email(form_values.gift_email, "email")))
                throw gift_lookup_limit_error();
        }));
    if (form_values.form_error.empty())
        form_values.form_error = co_await site::catch_form_error(ctx.pages, viewer, ctx.db.transact(body));
    if (!form_values.form_error.empty())
        co_return co_await render_order_list(ctx, viewer, form_values);
    co_return http::response::redirect(path_of_order(order_id));
}

} // namespace coursegate::billing
