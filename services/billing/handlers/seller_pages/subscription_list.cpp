// /admin/sales/subscriptions: subscribers, recurring revenue and cancellations.
#include "handlers/seller_pages/subscription_list.hpp"

#include "handlers/buyer_pages/product_display.hpp"
#include "handlers/buyer_pages/subscriptions.hpp"
#include "handlers/seller_pages/page_handlers.hpp"
#include "storage/affected_subscriptions.hpp"

#include "coursegate/site/audience.hpp"
#include "coursegate/site/contact_links.hpp"
#include "coursegate/site/pagination.hpp"
#include "coursegate/site/report_period.hpp"
#include "coursegate/site/request_error.hpp"
#include "coursegate/site/request_reader.hpp"
#include "coursegate/site/validation.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <stdexcept>

namespace coursegate::billing {
namespace {

using texts::msg;

constexpr int subscriptions_per_page = 50;
constexpr std::int64_t max_subscription_page = 100'000;

struct subscription_filter
{
    std::string_view label, audience;
};

subscription_filter filter_of(subscription_group group)
{
    switch (group) {
    case subscription_group::active:
        return {msg("Active subscriptions"), "subscribers"};
    case subscription_group::past_due:
        return {msg("Past due"), "past_due_subscribers"};
    case subscription_group::postponed:
        return {msg("Renewals on hold"), ""};
    case subscription_group::cancelled:
        break;
    }
    return {msg("Cancellations"), "former_subscribers"};
}

std::string_view cancel_reason_label(cancel_reason reason)
{
    switch (reason) {
    case cancel_reason::buyer:
        return msg("by the buyer");
    case cancel_reason::seller:
        return msg("by the seller");
    case cancel_reason::refund:
        return msg("after a refund");
    case cancel_reason::dispute:
        return msg("after a dispute");
    case cancel_reason::erasure:
        return msg("buyer account deleted");
    case cancel_reason::goods_ended:
        return msg("the product was no longer available");
    case cancel_reason::replaced:
        return msg("replaced by another purchase");
    case cancel_reason::payment_failed:
        return msg("not paid in time");
    case cancel_reason::method_revoked:
        return msg("the payment method was revoked");
    }
    throw std::logic_error("billing: unknown reason for a cancellation");
}

std::string_view hold_label(hold_reason reason)
{
    switch (reason) {
    case hold_reason::covered:
        return msg("On hold: the buyer has other access");
    case hold_reason::blocked:
        return msg("On hold: banned or locked");
    case hold_reason::unavailable:
        return msg("On hold: content paused or unavailable");
    case hold_reason::course_ending:
        return msg("On hold: course access expires too soon");
    case hold_reason::archived:
        return msg("Ending: the course is archived");
    case hold_reason::payment_setup:
        return msg("On hold: API keys are for another mode");
    }
    throw std::logic_error("billing: unknown reason for a hold");
}

nlohmann::json subscription_metrics_json(
    const shop_translator& tr, const subscription_totals& totals, const std::string& path)
{
    auto out = nlohmann::json::array();
    out.push_back(
        site::metric_json(tr.text(msg("Subscribers")), tr.number(totals.subscribers), "", path + "active"));
    for (const auto& revenue : totals.monthly_revenue)
        out.push_back(site::metric_json(tr.text(msg("Monthly recurring revenue")), tr.money_text(revenue)));
    out.push_back(
        site::metric_json(tr.text(msg("Past due")), tr.number(totals.past_due), "", path + "past_due"));
    out.push_back(site::metric_json(tr.text(msg("Cancellations in 30 days")),
        tr.number(totals.recently_cancelled), "", path + "cancelled"));
    return out;
}

async::task<http::response> render_subscriptions(const context& ctx, const visitor& viewer,
    std::optional<std::string> seller, subscription_group group, int page, std::string error)
{
    const auto audience = filter_of(group).audience;
    managed_shops shops;
    subscription_totals totals;
    std::vector<subscribed_product> cancellable_products;
    bool is_offered = false;
    nlohmann::json actions;
    site::contact_links links;
    auto found = co_await ctx.db.snapshot([&](db::transaction& tx) {
        shops = load_managed_shops(tx, viewer, seller);
        if (shops.empty())
            return std::vector<subscription>();
        const auto& id = shops.current().seller_id;
        totals = load_subscription_totals(tx, id);
        if (has_shop_permission(viewer, shops.current(), right::refunds))
            cancellable_products = list_subscribed_products(tx, id);
        is_offered = !list_renewing_providers(tx, id).empty();
        auto out = search_subscriptions(
            tx, {id, group, (page - 1) * subscriptions_per_page, subscriptions_per_page + 1});
        if (!out.empty() && !audience.empty())
            actions = site::audience_actions(tx, viewer, std::string(audience) + ":" + base::to_string(id));
        links = {tx, viewer, out, &subscription::user_id, right::sales};
        return out;
    });
    if (shops.empty())
        co_return http::response::redirect(std::string(sales_path));
    const bool has_more = site::drop_extra_row(found, subscriptions_per_page);

    const shop_translator tr(ctx.pages, viewer);
    auto data =
        with_navigation_tabs({{"error", error}, {"none", found.empty()}, {"audience_actions", actions}}, tr,
            shops, "/subscriptions");
    const auto path =
        std::string(sales_path) + "/subscriptions?seller=" + data["seller"].get<std::string>() + "&state=";
    data["metrics"] = subscription_metrics_json(tr, totals, path);
    data["lists_active"] = group == subscription_group::active;
    data["lists_cancelled"] = group == subscription_group::cancelled;
    if (!is_offered && shops.is_owner())
        data["settings_path"] = shops.shop_page_path("/payment-methods");
    for (const auto& [listed, name] : base::enumerators<subscription_group>)
        data["chips"].push_back({{"name", tr.text(filter_of(listed).label)}, {"chosen", listed == group},
            {"path", path + std::string(name)}});
    for (const auto& subscription : found) {
        data["subscriptions"].push_back({{"path", path_of_order(subscription.subscription_id)},
            {"title", subscription.title},
            {"price", with_test_suffix(tr, format_recurring_price(tr, subscription.amount, subscription.term),
                          subscription.is_test)},
            {"status", subscription_label(tr, subscription)}, {"is_cancelled", subscription.is_cancelled()},
            {"is_held", subscription.hold.has_value()},
            {"is_past_due", subscription.grace_ends_at.has_value()}});
        links.add_to(data["subscriptions"].back(), subscription.user_id, subscription.email);
    }
    for (const auto& product : cancellable_products)
        data["cancellable_products"].push_back({{"title", product.title},
            {"path", path_of_product_editor(product.product_id)}, {"count", product.subscriptions},
            {"label", tr.plural(msg("Cancel {n} subscription"), msg("Cancel {n} subscriptions"),
                          product.subscriptions)}});
    if (has_more)
        data["older"] = path + std::string(base::name_of(group)) + "&page=" + std::to_string(page + 1);
    co_return render_sales_page(ctx, viewer, "sales_subscriptions", data);
}

} // namespace

std::string subscription_label(const shop_translator& tr, const subscription& subscription)
{
    if (subscription.reason)
        return tr.text(msg("Cancelled on {day}: {why}"),
            {{"day", tr.format_day(subscription.cancelled_at.value())},
                {"why", tr.text(cancel_reason_label(*subscription.reason))}});
    if (subscription.hold)
        return tr.text(hold_label(*subscription.hold));
    if (subscription.grace_ends_at)
        return tr.text(msg("Payment failed. The grace period ends on {day}"),
            {{"day", tr.format_last_day(*subscription.grace_ends_at)}});
    return tr.text(msg("Renews on {day}"), {{"day", tr.format_day(subscription.renews_at)}});
}

async::task<http::response> subscriptions_page(
    const context& ctx, http::request& request, const visitor& viewer)
{
    site::query_reader query(request);
    const auto seller = query.text("seller");
    const auto group = query.choice<subscription_group>("state").value_or(subscription_group::active);
    const auto page = static_cast<int>(std::min(query.id("page").value_or(1), max_subscription_page));
    query.reject_unread_fields();
    const std::string no_error;
    co_return co_await render_subscriptions(ctx, viewer, seller, group, page, no_error);
}

// A resent form finds nothing left to end.
async::task<http::response> handle_end_subscriptions(
    const context& ctx, http::request& request, const visitor& viewer)
{
    const auto id = site::path_uuid(request, "id");
    auto form = site::submitted_form(request);
    const auto confirmed = site::validate_number(
        form.text_or("subscriptions_ending", "0"), "subscriptions_ending", 0, INT32_MAX);
    form.reject_unread_fields();
    const auto by = viewer.as_actor(request);
    std::string seller;
    const auto error =
        co_await site::catch_form_error(ctx.pages, viewer, ctx.db.transact([&](db::transaction& tx) {
            const auto product = find_product(tx, id);
            if (!product)
                throw site::not_found("Product not found.");
            seller = base::to_string(load_authorized_shop(tx, viewer, product->seller_id).seller_id);
            end_product_subscriptions(tx, by, *product, confirmed);
        }));
    if (!error.empty())
        co_return co_await render_subscriptions(
            ctx, viewer, seller, subscription_group::active, 1, error.sentence);
    co_return http::response::redirect(
        std::string(sales_path) + "/subscriptions?state=cancelled&seller=" + seller);
}

} // namespace coursegate::billing
