// The studio's sales panel: the offer's form, the tip setting, and incoming orders.
#include "handlers/event_header.hpp"
#include "handlers/sales/routes.hpp"
#include "storage/sales/offers.hpp"
#include "storage/sales/tips.hpp"
#include "storage/streams/streams.hpp"

#include "coursegate/site/choice.hpp"
#include "coursegate/site/idempotency.hpp"
#include "coursegate/site/json_of.hpp"
#include "coursegate/site/page_form.hpp"
#include "coursegate/site/page_translator.hpp"
#include "coursegate/site/request_reader.hpp"
#include "coursegate/site/validation.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <map>
#include <optional>

namespace coursegate::stage {
namespace {

constexpr std::size_t max_listed_orders = 5;

// The number of purchases or tips, and their revenue after refunds: "5 000 ₽ + 250 ★".
nlohmann::json order_totals_view(
    const std::vector<stream_order>& orders, bool is_tip, const std::string& language)
{
    std::map<std::string, base::money> sums;
    int count = 0;
    for (const auto& order : orders)
        if (order.is_tip == is_tip && (order.amount == 0 || order.refunded < order.amount)) {
            count += 1;
            sums.try_emplace(order.currency, order.to_money(0)).first->second.parts +=
                order.amount - order.refunded;
        }
    std::string value;
    for (const auto& [currency, sum] : sums)
        if (sum.parts > 0)
            value += (value.empty() ? "" : " + ") + base::format_money(sum, language);
    return {{"count", std::to_string(count)}, {"sum", value}};
}

async::task<http::response> render_sales_page(
    const context& ctx, const visitor& viewer, base::uuid show_id, std::string error)
{
    std::vector<std::string> scripts;
    const auto data = co_await ctx.db.snapshot([&](db::transaction& tx) {
        const auto stream = stream_for_staff_view(tx, viewer, show_id);
        nlohmann::json out{{"show_id", base::to_string(show_id)},
            {"header", event_header_data(ctx, viewer, stream, "studio")}};
        scripts = {};
        add_sales_data(tx, ctx, stream, viewer, out, scripts);
        out["sales"]["error"] = error;
        return out;
    });
    auto part = ctx.pages.render_content("live_sales", data, reader_of(viewer));
    part.is_wide = true;
    part.scripts = std::move(scripts);
    co_return to_response(part, error.empty() ? 200 : 422);
}

async::task<http::response> sales_page(const context& ctx, http::request& request, const visitor& viewer)
{
    co_return co_await render_sales_page(ctx, viewer, site::path_uuid(request, "id"), std::string());
}

// The tip product is created first, because the periodic reconciliation may not have seen a new show yet.
void update_tip_setting(
    db::transaction& tx, const context& ctx, const site::actor& by, const stream& stream, bool is_enabled)
{
    reconcile_tip_products(tx, ctx.pages.translations());
    set_tips_enabled(tx, by, stream, is_enabled);
}

// The form always sends `minutes`, which counts only with a percentage.
offer_discount parse_discount_fields(
    const std::string& code_id, const std::string& percent, const std::string& minutes)
{
    offer_discount out;
    if (!code_id.empty())
        out.code_id = site::validate_uuid(code_id, "code_id");
    if (!percent.empty()) {
        out.percent = static_cast<int>(site::validate_number(percent, "percent", 0, 1'000'000));
        out.minutes = static_cast<int>(site::validate_number(minutes, "minutes", 1, max_discount_minutes));
    }
    return out;
}

// The form has `product_id` (empty: take the card down) or `tip`. Each sets a state, so the form is idempotent.
async::task<http::response> handle_sales_form(
    const context& ctx, http::request& request, const visitor& viewer)
{
    const auto show_id = site::path_uuid(request, "id");
    auto form = site::submitted_form(request);
    const auto tip = form.text_if_sent("tip");
    const auto product = tip ? std::string() : form.text("product_id");
    const auto code_id = form.text_or("code_id", "");
    const auto percent = form.text_or("percent", "");
    const auto minutes = form.text_or("minutes", "");
    form.reject_unread_fields();
    const auto by = viewer.as_actor(request);
    std::string studio_path;
    const auto error =
        co_await site::catch_form_error_text(ctx.pages, viewer, ctx.db.transact([&](db::transaction& tx) {
            const auto stream = lock_stream_for_staff(tx, viewer, show_id);
            studio_path = stream.studio_path();
            if (tip)
                update_tip_setting(
                    tx, ctx, by, stream, site::validate_one_of(*tip, "tip", {"on", "off"}) == "on");
            else if (product.empty())
                hide_offer(tx, by, stream);
            else
                show_offer(tx, viewer, by, stream, site::validate_uuid(product, "product_id"),
                    parse_discount_fields(code_id, percent, minutes));
        }));
    if (!error.empty())
        co_return co_await render_sales_page(ctx, viewer, show_id, error);
    co_return http::response::redirect(studio_path + "#sales");
}

nlohmann::json sales_json(db::transaction& tx, const stream& stream)
{
    nlohmann::json out{{"offer", offer_json(tx, stream.show_id)},
        {"products", site::json_of(offerable_products(tx, stream))},
        {"accepts_tips", find_tip_product(tx, stream.show_id).value_or(tip_product{}).is_enabled},
        {"orders", nlohmann::json::array()}};
    for (const auto& order : list_stream_orders(tx, stream.show_id)) {
        out["orders"].push_back(site::json_of(order));
        out["orders"].back().update({{"amount", base::to_decimal_string(order.to_money(order.amount))},
            {"refunded", base::to_decimal_string(order.to_money(order.refunded))}});
    }
    return out;
}

async::task<http::response> get_sales_route(const context& ctx, http::request& request, const visitor& viewer)
{
    const auto show_id = site::path_uuid(request, "show_id");
    site::query_reader(request).reject_unread_fields();
    co_return http::response::json(200, co_await ctx.db.snapshot([&](db::transaction& tx) {
        return sales_json(tx, stream_for_staff_view(tx, viewer, show_id));
    }));
}

async::task<http::response> update_sales_route(
    const context& ctx, http::request& request, const visitor& viewer)
{
    const auto show_id = site::path_uuid(request, "show_id");
    site::body_reader body(request);
    const auto product = body.nullable_text("product_id");
    const auto accepts_tips = body.optional_flag("accepts_tips");
    const offer_discount discount{body.optional_text("code_id", site::validate_uuid),
        body.optional_integer("percent", 1, 100), body.optional_integer("minutes", 1, max_discount_minutes)};
    body.reject_unread_fields();
    if ((discount.code_id || discount.percent || discount.minutes) && !(product && *product))
        throw site::invalid("product_id", "A discount needs a product.");
    const auto by = viewer.as_actor(request);
    co_return co_await site::idempotent_write(ctx.db, ctx.keys, request, by, [&](db::transaction& tx) {
        const auto stream = lock_stream_for_staff(tx, viewer, show_id);
        if (product && *product)
            show_offer(tx, viewer, by, stream, site::validate_uuid(**product, "product_id"), discount);
        else if (product)
            hide_offer(tx, by, stream);
        if (accepts_tips)
            update_tip_setting(tx, ctx, by, stream, *accepts_tips);
        return site::json_response(200, sales_json(tx, stream));
    });
}

nlohmann::json offer_form_data(db::transaction& tx, const site::page_translator& tr, const stream& stream,
    const visitor& viewer, const std::vector<offerable_product>& products)
{
    using texts::msg;
    nlohmann::json form{
        {"products", site::json_of(products)}, {"may_discount", may_give_discounts(tx, viewer, stream)}};
    for (const int minutes : {15, 30, 60, 3 * 60, 24 * 60, 48 * 60, 72 * 60})
        form["durations"].push_back({{"minutes", minutes}, {"is_chosen", minutes == 30},
            {"label", minutes < 60 ? tr.plural(msg("{n} minute"), msg("{n} minutes"), minutes)
                                   : tr.plural(msg("{n} hour"), msg("{n} hours"), minutes / 60)}});
    for (const auto& code : offerable_codes(tx, viewer, stream))
        form["codes"].push_back({{"code_id", base::to_string(code.code_id)}, {"code", code.code},
            {"label", code.amount_off
                          ? tr.text(msg("{amount} off"),
                                {{"amount", base::format_money(*code.amount_off, viewer.language)}})
                          : tr.text(msg("{percent}% off"), {{"percent", std::to_string(code.percent)}})}});
    form["has_codes"] = form.contains("codes");
    return form;
}

nlohmann::json shown_offer_data(db::transaction& tx, const context& ctx, const stream& stream,
    const visitor& viewer, const offerable_product& shown_product)
{
    const auto offer = load_current_offer(tx, stream.show_id);
    const auto code_state = offer_code_state(tx, stream.show_id);
    auto out = offer_card_data(ctx, stream, offer, viewer);
    out.update({{"product", shown_product.title}, {"is_on_sale", shown_product.is_on_sale},
        {"is_code_pending", code_state == promo_code_state::pending},
        {"is_discount_over",
            code_state == promo_code_state::set && !offer.is_null() && offer.at("discount").is_null()}});
    return out;
}

} // namespace

void add_sales_data(db::transaction& tx, const context& ctx, const stream& stream, const visitor& viewer,
    nlohmann::json& data, std::vector<std::string>& scripts)
{
    const site::page_translator tr(ctx.pages, viewer);
    const auto products = offerable_products(tx, stream);
    const auto orders = list_stream_orders(tx, stream.show_id);
    const auto tip = find_tip_product(tx, stream.show_id).value_or(tip_product{});
    nlohmann::json sales{{"action", stream.studio_path() + "/sales"},
        {"may_change", rights_of(viewer).can_edit(stream.course_id)}, {"has_products", !products.empty()},
        {"accepts_tips", tip.is_enabled}, {"can_receive_tips", !tip.currencies.empty()},
        {"order_totals", order_totals_view(orders, /*is_tip=*/false, viewer.language)},
        {"tip_totals", order_totals_view(orders, /*is_tip=*/true, viewer.language)},
        {"has_orders", !orders.empty()}, {"error", ""}};
    if (const auto shown_product = std::ranges::find_if(products, &offerable_product::is_shown);
        shown_product != products.end())
        sales["shown"] = shown_offer_data(tx, ctx, stream, viewer, *shown_product);
    else if (!products.empty() && rights_of(viewer).can_edit(stream.course_id))
        sales["form"] = offer_form_data(tx, tr, stream, viewer, products);
    for (std::size_t i = 0; i < std::min(orders.size(), max_listed_orders); ++i)
        sales["orders"].push_back({{"order_title", orders[i].title}, {"is_tip", orders[i].is_tip},
            {"at", tr.format_time(orders[i].paid_at)}, {"is_refunded", orders[i].refunded > 0},
            {"paid", base::format_money(orders[i].to_money(orders[i].amount), viewer.language)}});
    data["sales"] = std::move(sales);
    scripts.push_back(ctx.pages.asset_path("live_sales.js"));
}

std::vector<site::inner_route> staff_sales_routes(const context& ctx)
{
    const auto by = site::with_context(ctx);
    return {{"GET", "/admin/events/{id}/live/sales", by(sales_page)},
        {"POST", "/admin/events/{id}/live/sales", by(handle_sales_form)},
        {"GET", "/v1/streams/{show_id}/sales", by(get_sales_route)},
        {"PATCH", "/v1/streams/{show_id}/sales", by(update_sales_route)}};
}

} // namespace coursegate::stage
