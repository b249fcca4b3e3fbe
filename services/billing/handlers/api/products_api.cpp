#include "handlers/api/products_api.hpp"

#include "handlers/api/serialization.hpp"
#include "storage/catalog/storefront_queries.hpp"
#include "storage/permissions/team_permissions.hpp"

#include "coursegate/site/idempotency.hpp"
#include "coursegate/site/validation.hpp"

namespace coursegate::billing {
namespace {

constexpr std::size_t max_contents = 1000;
constexpr std::size_t max_prices = 7; // one for each currency

std::optional<std::string> parse_seller_param(const http::request& request)
{
    site::query_reader query(request);
    auto out = query.text("seller_id");
    query.reject_unread_fields();
    return out;
}

// Leaves the ids unset: the caller takes the product id from the URL, and resolves the seller.
product parse_product_body(site::body_reader& body)
{
    product out;
    out.title = body.text("title");
    out.description = body.optional_text("description").value_or("");
    out.term = body.optional_choice<term>("term").value_or(term::forever);
    out.days = body.optional_integer("days", 0, 3650).value_or(0);
    out.until = body.optional_text("until", site::validate_time);
    if (const auto mode_name = body.optional_text("unlock_mode"))
        out.unlock_mode = validate_unlock_mode(*mode_name, "unlock_mode");
    out.capacity = body.optional_integer("capacity", 0, max_product_capacity);
    out.shares_capacity_with = body.optional_text("shares_capacity_with", site::validate_uuid);
    out.state = body.optional_choice<product_state>("state").value_or(product_state::draft);
    for (auto& item : body.objects("contents", max_contents)) {
        content entry;
        entry.course_id = item.integer("course_id");
        entry.module_id = item.optional_integer("module_id").value_or(0);
        entry.lesson_id = item.optional_integer("lesson_id").value_or(0);
        entry.item_id = item.optional_text("item_id", site::validate_uuid).value_or(base::uuid{});
        item.reject_unread_fields();
        out.contents.push_back(entry);
    }
    for (auto& item : body.objects("prices", max_prices)) {
        out.prices.push_back(parse_money_body(item));
        item.reject_unread_fields();
    }
    return out;
}

promo_code parse_promo_code_body(site::body_reader& body)
{
    promo_code out;
    out.code = body.text("code");
    out.percent = body.optional_integer("percent", 0, 100).value_or(0);
    if (auto amount_off = body.optional_object("amount_off")) {
        out.amount_off = parse_money_body(*amount_off);
        amount_off->reject_unread_fields();
        if (out.percent != 0)
            throw site::invalid(
                "amount_off", "A promo code can have a percentage or a fixed amount, but not both.");
    }
    out.product_id = body.optional_text("product_id", site::validate_uuid);
    constexpr int max_limit = 1'000'000'000;
    out.max_redemptions = body.optional_integer("max_redemptions", 1, max_limit);
    out.max_per_person = body.optional_integer("max_per_person", 1, max_limit).value_or(1);
    out.until = body.optional_text("until", site::validate_time);
    out.is_enabled = body.optional_flag("is_enabled").value_or(true);
    return out;
}

nlohmann::json versioned_product_json(db::transaction& tx, const product& product)
{
    auto out = json_of(product);
    out["terms_version"] = load_terms_version(tx, product.product_id);
    return out;
}

} // namespace

async::task<http::response> list_sellers_route(
    const context& ctx, http::request& request, const visitor& viewer)
{
    site::query_reader(request).reject_unread_fields();
    const auto found = co_await ctx.db.read_once(
        [&](db::transaction& tx) { return list_sellers(tx, site::rights_of(viewer)); });
    co_return http::response::json(200, {{"sellers", json_of(found)}});
}

async::task<http::response> list_products_route(
    const context& ctx, http::request& request, const visitor& viewer)
{
    const auto seller_param = parse_seller_param(request);
    const auto found = co_await ctx.db.snapshot([&](db::transaction& tx) {
        auto out = nlohmann::json::array();
        for (const auto& p : list_seller_products(tx, resolve_seller(tx, viewer, seller_param).seller_id))
            out.push_back(versioned_product_json(tx, p));
        return out;
    });
    co_return http::response::json(200, {{"products", found}});
}

async::task<http::response> put_product_route(
    const context& ctx, http::request& request, const visitor& viewer)
{
    const auto id = site::path_uuid(request, "product_id");
    site::body_reader body(request);
    const auto seller_param = body.optional_text("seller_id");
    auto params = parse_product_body(body);
    body.reject_unread_fields();
    params.product_id = id;
    const auto by = viewer.as_actor(request);
    co_return co_await site::idempotent_write(ctx.db, ctx.keys, request, by, [&](db::transaction& tx) {
        auto to_save = params;
        to_save.seller_id = resolve_seller(tx, viewer, seller_param).seller_id;
        authorize_and_save_product(tx, by, viewer, to_save);
        return site::json_response(200, versioned_product_json(tx, *find_product(tx, id)));
    });
}

async::task<http::response> list_promo_codes_route(
    const context& ctx, http::request& request, const visitor& viewer)
{
    const auto seller_param = parse_seller_param(request);
    const auto found = co_await ctx.db.snapshot([&](db::transaction& tx) {
        return visible_promo_codes(tx, viewer, resolve_seller(tx, viewer, seller_param));
    });
    co_return http::response::json(200, {{"codes", json_of(found)}});
}

async::task<http::response> put_promo_code_route(
    const context& ctx, http::request& request, const visitor& viewer)
{
    const auto id = site::path_uuid(request, "code_id");
    site::body_reader body(request);
    const auto seller_param = body.optional_text("seller_id");
    auto params = parse_promo_code_body(body);
    body.reject_unread_fields();
    params.code_id = id;
    const auto by = viewer.as_actor(request);
    co_return co_await site::idempotent_write(ctx.db, ctx.keys, request, by, [&](db::transaction& tx) {
        auto code = params;
        code.seller_id = resolve_seller(tx, viewer, seller_param).seller_id;
        authorize_and_save_code(tx, by, viewer, code);
        return site::json_response(200, json_of(*find_promo_code(tx, code.seller_id, code.code)));
    });
}

} // namespace coursegate::billing
