#include "handlers/buyer_pages/waitlist.hpp"

#include "domain/quantity_proration.hpp"
#include "handlers/buyer_pages/buyer_network.hpp"
#include "handlers/buyer_pages/order_pages.hpp"
#include "handlers/buyer_pages/product_display.hpp"
#include "storage/products.hpp"

#include "coursegate/base/encoding.hpp"
#include "coursegate/site/click_tracking.hpp"
#include "coursegate/site/json_of.hpp"
#include "coursegate/site/page_form.hpp"
#include "coursegate/site/page_part.hpp"
#include "coursegate/site/request_reader.hpp"
#include "coursegate/site/validation.hpp"

#include <nlohmann/json.hpp>

namespace coursegate::billing {
namespace {

using texts::msg;

std::string path_of_waitlist(const base::uuid& product_id)
{
    return path_of_product(product_id) + "/waitlist";
}

std::string waitlist_position_text(const site::page_translator& tr, const waitlist_entry& entry)
{
    return tr.text(
        msg("You are number {n} on the waitlist"), {{"n", tr.number(entry.waitlist_position.value_or(1))}});
}

// Why the person has no offer yet.
std::string wait_reason_text(const site::page_translator& tr, const waitlist_entry& entry)
{
    const auto seats_left = entry.seats_left.value_or(entry.quantity);
    const texts::values values{{"quantity", tr.number(entry.quantity)}};
    if (seats_left == 0)
        return entry.quantity == 1
                   ? tr.text(msg("No seats are available right now."))
                   : tr.text(msg("No seats are available right now. You requested {quantity}."), values);
    return tr.plural(msg("{n} seat is available. You requested {quantity}."),
        msg("{n} seats are available. You requested {quantity}."), seats_left, values);
}

// Only a product on sale with limited seats has a waitlist. People on it also see it while sales are paused.
product load_waitlist_product(db::transaction& tx, const visitor& viewer, const base::uuid& product_id)
{
    auto found = find_product(tx, product_id);
    if (!found || (!(found->is_purchasable() && found->seats_left) &&
                      list_waitlist_entries(tx, viewer.user_id, product_id).empty()))
        throw site::not_found("Waitlist not found.", "product_id");
    return std::move(*found);
}

void join_waitlist_as_visitor(db::transaction& tx, const visitor& viewer, waitlist_input params)
{
    const auto p = load_waitlist_product(tx, viewer, params.product_id);
    if (const auto* price = preferred_price(p.prices, viewer))
        params.currency = price->currency;
    params.user_id = viewer.user_id;
    join_waitlist(tx, params);
}

async::task<http::response> render_waitlist_page(
    const context& ctx, const visitor& viewer, waitlist_input form_values, std::string error)
{
    product product;
    const auto status = co_await ctx.db.snapshot([&](db::transaction& tx) {
        product = load_waitlist_product(tx, viewer, form_values.product_id);
        return load_waitlist_status(tx, product.product_id, viewer.user_id);
    });
    if (status.open_order_id && (!status.entry || status.entry->order_id))
        co_return http::response::redirect(path_of_purchase(*status.open_order_id));
    const site::page_translator tr(ctx.pages, viewer);
    const bool is_open = product.is_purchasable() && (!product.until || *product.until > tr.now());
    auto data = waitlist_form_json(tr, form_values, status);
    data.update({{"title", product.title}, {"product_path", path_of_product(product.product_id)},
        {"error", error}, {"is_open", is_open}});
    if (const auto* price = preferred_price(product.prices, viewer); price && price->parts > 0)
        data["price"] = format_money(*price, tr.language());
    auto part = ctx.pages.render_content("waitlist", data, reader_of(viewer));
    part.scripts = {ctx.pages.asset_path("waitlist.js")};
    part.is_unlisted = true;
    co_return to_response(part, error.empty() ? 200 : 422);
}

int parse_seat_count(const std::string& text)
{
    return static_cast<int>(site::validate_number(text, "quantity", 1, max_order_quantity));
}

async::task<http::response> waitlist_page(const context& ctx, http::request& request, const visitor& viewer)
{
    waitlist_input form_values;
    form_values.product_id = site::path_uuid(request, "product");
    form_values.quantity = parse_seat_count(request.query.get("quantity").value_or("1"));
    form_values.tracking_tag = site::normalize_source_tag(request.query.get("from").value_or(""));
    if (request.query.get("sign_in") && viewer.user_id.is_nil())
        co_return http::response::redirect(
            "/login?next=" + base::percent_encode(path_of_waitlist(form_values.product_id) +
                                                  "?quantity=" + std::to_string(form_values.quantity) +
                                                  "&from=" + base::percent_encode(form_values.tracking_tag)));
    co_return co_await render_waitlist_page(ctx, viewer, form_values, std::string());
}

async::task<http::response> handle_join_waitlist(
    const context& ctx, http::request& request, const visitor& viewer)
{
    waitlist_input form_values;
    form_values.product_id = site::path_uuid(request, "product");
    auto form = site::submitted_form(request);
    form_values.network = buyer_network(ctx, request);
    form_values.quantity = parse_seat_count(form.text_or("quantity", "1"));
    form_values.tracking_tag = site::normalize_source_tag(form.text_or("from", ""));
    form.reject_unread_fields();
    const auto error = co_await site::catch_form_error_text(ctx.pages, viewer,
        ctx.db.transact([&](db::transaction& tx) { join_waitlist_as_visitor(tx, viewer, form_values); }));
    if (!error.empty())
        co_return co_await render_waitlist_page(ctx, viewer, form_values, error);
    co_return http::response::redirect(path_of_waitlist(form_values.product_id));
}

async::task<http::response> handle_leave_waitlist(
    const context& ctx, http::request& request, const visitor& viewer)
{
    const auto product_id = site::path_uuid(request, "product");
    site::submitted_form(request).reject_unread_fields();
    co_await ctx.db.transact([&](db::transaction& tx) { leave_waitlist(tx, product_id, viewer.user_id); });
    co_return http::response::redirect("/purchases?left=1");
}

async::task<http::response> list_own_waitlists_route(
    const context& ctx, http::request& request, const visitor& viewer)
{
    site::query_reader(request).reject_unread_fields();
    const auto entries = co_await ctx.db.snapshot(
        [&](db::transaction& tx) { return list_waitlist_entries(tx, viewer.user_id); });
    const nlohmann::json out{{"waitlist_entries", site::json_of(entries)}};
    co_return http::response::json(200, out);
}

async::task<http::response> join_waitlist_route(
    const context& ctx, http::request& request, const visitor& viewer)
{
    waitlist_input params;
    params.network = buyer_network(ctx, request);
    params.product_id = site::path_uuid(request, "product_id");
    site::body_reader body(request);
    params.quantity = body.optional_integer("quantity", 1, max_order_quantity).value_or(1);
    params.tracking_tag = site::normalize_source_tag(body.optional_text("from").value_or(""));
    body.reject_unread_fields();
    const auto entries = co_await ctx.db.transact([&](db::transaction& tx) {
        join_waitlist_as_visitor(tx, viewer, params);
        return list_waitlist_entries(tx, viewer.user_id, params.product_id);
    });
    if (entries.empty()) // the sale has just ended
        throw site::not_found("Product not found.", "product_id");
    co_return http::response::json(200, site::json_of(entries.front()));
}

async::task<http::response> leave_waitlist_route(
    const context& ctx, http::request& request, const visitor& viewer)
{
    const auto product_id = site::path_uuid(request, "product_id");
    co_await ctx.db.transact([&](db::transaction& tx) { leave_waitlist(tx, product_id, viewer.user_id); });
    co_return http::response::text(204, "");
}

} // namespace

std::vector<site::inner_route> waitlist_routes(const context& ctx)
{
    const auto by = site::with_context(ctx);
    return {
        {"GET", "/shop/{product}/waitlist", by(waitlist_page)},
        {"POST", "/shop/{product}/waitlist", by(handle_join_waitlist)},
        {"POST", "/shop/{product}/waitlist/leave", by(handle_leave_waitlist)},
        {"GET", "/v1/me/waitlist", by(list_own_waitlists_route)},
        {"PUT", "/v1/me/waitlist/{product_id}", by(join_waitlist_route)},
        {"DELETE", "/v1/me/waitlist/{product_id}", by(leave_waitlist_route)},
    };
}

nlohmann::json waitlist_form_json(
    const site::page_translator& tr, const waitlist_input& form_values, const waitlist_status& status)
{
    nlohmann::json out{{"path", path_of_waitlist(form_values.product_id)}, {"from", form_values.tracking_tag},
        {"is_owned", status.max_quantity == 0}, {"can_wait", status.free_seats < status.max_quantity},
        {"has_choice", status.max_quantity > 1}, {"has_free", status.free_seats > 0}};
    if (status.people > 0)
        out["people"] = tr.plural(
            msg("{n} person is on the waitlist."), msg("{n} people are on the waitlist."), status.people);
    if (status.entry && !status.entry->order_id) {
        out["position_text"] = waitlist_position_text(tr, *status.entry);
        out["wait_reason"] = wait_reason_text(tr, *status.entry);
    }
    const auto chosen_quantity = status.entry ? status.entry->quantity : form_values.quantity;
    for (int n = status.free_seats + 1; n <= status.max_quantity; ++n)
        out["quantities"].push_back({{"n", n}, {"chosen", n == chosen_quantity}});
    return out;
}

nlohmann::json waitlist_entries_json(
    const site::page_translator& tr, const std::vector<waitlist_entry>& entries)
{
    auto out = nlohmann::json::array();
    for (const auto& entry : entries)
        if (!entry.order_id) // an offer is listed among the purchases
            out.push_back({{"path", path_of_waitlist(entry.product_id)},
                {"title", title_with_quantity(entry.title, entry.quantity)},
                {"position_text", waitlist_position_text(tr, entry)}});
    return out;
}

void add_waitlist_offer(
    nlohmann::json& data, const site::page_translator& tr, const order& order, bool is_untouched)
{
    data["waitlist_offer"] = {
        {"waitlist_path", path_of_waitlist(order.product_id)}, {"is_free", order.total.parts == 0}};
    if (is_untouched) {
        data["heading"] = tr.text(msg("A seat is available for you"));
        data["sentence"] = tr.plural(msg("{n} seat is reserved for you until {by}."),
            msg("{n} seats are reserved for you until {by}."), order.quantity,
            {{"by", tr.format_event_time(order.expires_at)}});
    }
    if (order.total.parts == 0)
        for (const auto* payment_key : {"main_payment_option", "no_payment_method", "has_others"})
            data.erase(payment_key);
}

} // namespace coursegate::billing
