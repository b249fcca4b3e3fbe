#include "handlers/api/orders_api.hpp"

#include "domain/input_checks.hpp"
#include "domain/quantity_proration.hpp"
#include "handlers/api/serialization.hpp"
#include "storage/payments.hpp"
#include "storage/permissions/cross_author_privacy_checks.hpp"
#include "storage/permissions/team_permissions.hpp"
#include "storage/refunds/refunds.hpp"
#include "storage/refunds/returned_item_refunds.hpp"
#include "storage/reports/sales_reports.hpp"

#include "coursegate/site/idempotency.hpp"
#include "coursegate/site/pagination.hpp"
#include "coursegate/site/validation.hpp"

namespace coursegate::billing {

nlohmann::json json_of(const payment& payment)
{
    return {{"payment_id", json_of(payment.payment_id)}, {"provider", json_of(payment.provider)},
        {"amount", json_of(payment.amount)}, {"state", json_of(payment.state)},
        {"created_at", json_of(payment.created_at)}, {"succeeded_at", json_of(payment.succeeded_at)}};
}

nlohmann::json json_of(const refund& refund)
{
    return {{"refund_id", json_of(refund.refund_id)}, {"payment_id", json_of(refund.payment_id)},
        {"amount", json_of(refund.amount)}, {"state", json_of(refund.state)}, {"reason", refund.reason},
        {"created_at", json_of(refund.decided_at)}, {"refunded_at", json_of(refund.returned_at)}};
}

nlohmann::json json_of(const ledger_entry_view& entry)
{
    return {{"entry_id", entry.entry_id}, {"transaction_key", entry.transaction_key},
        {"account", json_of(entry.account)}, {"provider", json_of(entry.provider)},
        {"amount", json_of(entry.amount)}, {"order_id", json_of(entry.order_id)}, {"at", json_of(entry.at)}};
}

namespace {

nlohmann::json order_details_json(db::transaction& tx, const order& order)
{
    auto out = json_of(order);
    out["payments"] = json_of(list_order_payments(tx, order.order_id));
    out["refunds"] = json_of(list_order_refunds(tx, order.order_id));
    return out;
}

order load_visible_order(db::transaction& tx, const visitor& viewer, const base::uuid& order_id)
{
    auto found = find_order(tx, order_id);
    if (!found)
        throw site::not_found("Order not found.", "order_id");
    hide_large_discount_code(
        viewer, load_visible_seller(tx, site::rights_of(viewer, right::sales), found->seller_id), *found);
    return std::move(*found);
}

} // namespace

async::task<http::response> list_orders_route(
    const context& ctx, http::request& request, const visitor& viewer)
{
    site::query_reader query(request);
    const auto seller_param = query.text("seller_id");
    order_search search;
    search.text = query.text("q").value_or("");
    search.state = query.choice<order_state>("state");
    search.before_number = query.number("cursor").value_or(0);
    const auto limit = query.limit(50, 500);
    query.reject_unread_fields();
    search.limit = limit + 1;
    const auto found = co_await ctx.db.snapshot([&](db::transaction& tx) {
        const auto shop = resolve_seller(tx, viewer, seller_param);
        search.seller_id = shop.seller_id;
        auto out = search_orders(tx, search);
        for (auto& o : out)
            hide_large_discount_code(viewer, shop, o);
        return out;
    });
    co_return http::response::json(200, site::list_response("orders", found, limit, &order::number));
}

async::task<http::response> get_order_route(const context& ctx, http::request& request, const visitor& viewer)
{
    const auto id = site::path_uuid(request, "order_id");
    site::query_reader(request).reject_unread_fields();
    const auto found = co_await ctx.db.snapshot(
        [&](db::transaction& tx) { return order_details_json(tx, load_visible_order(tx, viewer, id)); });
    co_return http::response::json(200, found);
}

async::task<http::response> gift_product_route(
    const context& ctx, http::request& request, const visitor& viewer)
{
    site::body_reader body(request);
    order_input gift;
    gift.order_id = base::new_uuid();
    gift.product_id = site::validate_uuid(body.text("product_id"), "product_id");
    gift.email = site::validate_email(body.text("email"), "email");
    body.reject_unread_fields();
    const auto by = viewer.as_actor(request);
    const bool is_lookup_allowed = co_await ctx.db.transact([&](db::transaction& tx) {
        return allow_gift_recipient_lookup(tx, by, viewer, gift.product_id, gift.email);
    });
    if (!is_lookup_allowed)
        co_return http::response::error(
            429, std::string(site::slug::too_many_requests), gift_lookup_limit_error().message(), "email");
    co_return co_await site::idempotent_write(ctx.db, ctx.keys, request, by, [&](db::transaction& tx) {
        const auto product = find_product(tx, gift.product_id);
        if (!product)
            throw site::not_found("Product not found.", "product_id");
        load_authorized_shop(tx, viewer, product->seller_id);
        require_gift_permission(viewer, *product);
        return site::json_response(201, order_details_json(tx, gift_product(tx, by, gift)));
    });
}

// If the refund revokes access, it does so in this transaction. The payment worker sends the money later.
async::task<http::response> refund_order_route(
    const context& ctx, http::request& request, const visitor& viewer)
{
    const auto id = site::path_uuid(request, "order_id");
    site::body_reader body(request);
    const auto quantity = body.optional_integer("unit_count", 1, max_order_quantity);
    const auto amount = quantity ? body.optional_text("amount").value_or("") : body.text("amount");
    const auto revokes_access = body.optional_flag("revokes_access");
    const auto reason = validate_form_line(body.reason(), "reason", 500);
    body.reject_unread_fields();
    if (quantity && (revokes_access || !amount.empty()))
        throw site::invalid("unit_count", "Items are refunded pro rata. Omit amount and revokes_access.");
    const auto by = viewer.as_actor(request);
    co_return co_await site::idempotent_write(ctx.db, ctx.keys, request, by, [&](db::transaction& tx) {
        const auto order = load_visible_order(tx, viewer, id);
        load_authorized_shop(tx, viewer, order.seller_id);
        if (quantity)
            refund_items_as_staff(tx, by, id, *quantity, reason);
        else if (const auto parsed_amount = parse_money(amount, order.total.currency))
            authorize_and_refund(tx, by, viewer,
                {.order_id = id,
                    .amount = *parsed_amount,
                    .revokes_access = revokes_access.value_or(parsed_amount->parts == 0),
                    .reason = reason});
        else
            throw site::invalid("amount", "Enter an amount such as 1500 or 1500.50.");
        return site::json_response(200, order_details_json(tx, load_visible_order(tx, viewer, id)));
    });
}

async::task<http::response> list_ledger_route(
    const context& ctx, http::request& request, const visitor& viewer)
{
    site::query_reader query(request);
    const auto seller_param = query.text("seller_id");
    entry_filter filter;
    filter.from = query.text("from", site::validate_time).value_or(filter.from);
    filter.to = query.text("to", site::validate_time).value_or(filter.to);
    const auto cursor = query.number("cursor");
    const auto limit = query.limit(100, 500);
    query.reject_unread_fields();
    const auto found = co_await ctx.db.snapshot([&](db::transaction& tx) {
        const auto shop = resolve_seller(tx, viewer, seller_param);
        if (!site::rights_of(viewer).sees_all)
            require_route_permission(viewer, shop);
        filter.seller_id = shop.seller_id;
        return list_ledger_entries(tx, filter, cursor, limit + 1);
    });
    co_return http::response::json(
        200, site::list_response("entries", found, limit, &ledger_entry_view::entry_id));
}

} // namespace coursegate::billing
