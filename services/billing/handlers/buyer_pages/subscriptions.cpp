#include "handlers/buyer_pages/subscriptions.hpp"

#include "handlers/buyer_pages/order_pages.hpp"
#include "handlers/buyer_pages/product_display.hpp"
#include "storage/payment_method_change.hpp"
#include "storage/renewal_state.hpp"
#include "storage/saved_methods.hpp"
#include "storage/subscription_notifications.hpp"

#include "coursegate/site/page_form.hpp"
#include "coursegate/site/page_part.hpp"
#include "coursegate/site/request_error.hpp"
#include "coursegate/site/request_reader.hpp"
#include "coursegate/site/validation.hpp"

#include <nlohmann/json.hpp>

namespace coursegate::billing {
namespace {

using texts::msg;

// `order_id` may be any of the subscription's orders. Throws `request_error` (not_found).
subscription load_own_subscription(db::transaction& tx, const visitor& viewer, const base::uuid& order_id)
{
    const auto id = load_own_order(tx, viewer, order_id).subscription_id;
    auto found = id ? find_subscription(tx, *id) : std::nullopt;
    if (!found)
        throw site::not_found("Subscription not found.");
    return std::move(*found);
}

std::string subscription_status_text(const site::page_translator& tr, const subscription& subscription)
{
    const auto amount = format_money(subscription.amount, tr.language());
    if (subscription.reason)
        return tr.text(cancellation_explanation(*subscription.reason));
    if (subscription.hold)
        return tr.text(msg("Renewal is on hold.")) + " " +
               hold_explanation(subscription, std::string(tr.language()));
    if (subscription.grace_ends_at)
        return tr.text(msg("Your payment of {amount} did not go through. Pay by {when} to keep your access."),
            {{"amount", amount}, {"when", tr.format_event_time(*subscription.grace_ends_at)}});
    if (subscription.renews_at <= tr.now())
        return tr.text(msg("Your payment of {amount} is being processed."), {{"amount", amount}});
    return tr.text(msg("Next payment: {amount} on {day}."),
        {{"amount", amount}, {"day", tr.format_day(subscription.renews_at)}});
}

nlohmann::json method_change_json(
    const site::page_translator& tr, const subscription& subscription, const method_change_offer& offer)
{
    nlohmann::json out{{"is_stars", subscription.amount.currency == currency::stars},
        {"is_offered", !offer.providers.empty()}, {"period", offer.period},
        {"sum", format_money(subscription.amount, tr.language())},
        {"day", tr.format_day(subscription.renews_at)}};
    for (const auto& provider : offer.providers)
        out["providers"].push_back(
            {{"provider", base::name_of(provider)}, {"method_label", payment_method_label(tr, provider)}});
    return out;
}

async::task<http::response> subscription_page(
    const context& ctx, http::request& request, const visitor& viewer)
{
    const auto order_id = site::path_uuid(request, "order");
    std::string saved_method;
    method_change_offer change;
    bool is_still_replaced = false; // the other purchase may have been refunded or cancelled since
    const auto subscription = co_await ctx.db.snapshot([&](db::transaction& tx) {
        auto out = load_own_subscription(tx, viewer, order_id);
        saved_method = load_saved_method_label(tx, out.subscription_id);
        change = load_method_change_offer(tx, out);
        is_still_replaced = out.reason == cancel_reason::replaced &&
                            evaluate_next_period(tx, out.subscription_id).is_replaced;
        return out;
    });
    const site::page_translator tr(ctx.pages, viewer);
    auto data = subscription_json(tr, subscription);
    data["method"] = saved_method.empty() ? payment_method_label(tr, subscription.provider) : saved_method;
    if (subscription.state == subscription_state::active)
        data["change"] = method_change_json(tr, subscription, change);
    if (viewer.is_in_mini_app()) // Telegram allows only Stars there
        data["on_site"] = ctx.site_url + path_of_subscription(order_id);
    data["since"] = tr.format_day(subscription.created_at);
    data["is_blocked"] = subscription.is_blocked;
    if (subscription.paid_until > tr.now() && !subscription.is_blocked)
        data["ends"] = tr.format_last_day(*subscription.paid_until);
    if (subscription.is_cancelled() && subscription.reason != cancel_reason::goods_ended &&
        !is_still_replaced)
        data["product_path"] = path_of_product(subscription.product_id) + "?plan=subscription";
    co_return to_response(ctx.pages.render_content("subscription", data, reader_of(viewer)));
}

// A crash after COMMIT leaves an unpaid order. A resent form finds it again; otherwise the automatic charge pays it.
async::task<http::response> handle_change_payment_method(
    const context& ctx, http::request& request, const visitor& viewer)
{
    const auto order_id = site::path_uuid(request, "order");
    auto form = site::submitted_form(request);
    const auto period = static_cast<int>(site::validate_number(form.text("period"), "period", 2, 100'000));
    const auto provider = base::find_enum<provider_kind>(form.text("payment_method"));
    form.reject_unread_fields();
    const auto subscription = co_await ctx.db.snapshot(
        [&](db::transaction& tx) { return load_own_subscription(tx, viewer, order_id); });
    const bool needs_sign_in_method = co_await needs_own_sign_in_method(ctx, viewer, subscription.product_id);
    if (needs_sign_in_method)
        co_return redirect_to_sign_in_setup(path_of_subscription(order_id));
    const auto payment = co_await ctx.db.transact([&](db::transaction& tx) {
        return begin_method_change(tx, subscription.subscription_id, period, provider);
    });
    if (!payment) // the page shows what has changed
        co_return http::response::redirect(path_of_subscription(order_id));
    co_await ctx.payments.poll_payment_now(payment->payment_id);
    co_return http::response::redirect(path_of_purchase(payment->order_id) + "?pay=1");
}

// Idempotent, so after a crash the request is simply sent again.
async::task<void> cancel_own_subscription(const context& ctx, const visitor& viewer, base::uuid order_id)
{
    co_await ctx.db.transact([&](db::transaction& tx) {
        cancel_subscription(
            tx, load_own_subscription(tx, viewer, order_id).subscription_id, cancel_reason::buyer);
    });
}

async::task<http::response> handle_cancel_own_subscription(
    const context& ctx, http::request& request, const visitor& viewer)
{
    const auto order_id = site::path_uuid(request, "order");
    site::submitted_form(request).reject_unread_fields();
    co_await cancel_own_subscription(ctx, viewer, order_id);
    co_return http::response::redirect(path_of_subscription(order_id));
}

async::task<http::response> cancel_own_subscription_route(
    const context& ctx, http::request& request, const visitor& viewer)
{
    co_await cancel_own_subscription(ctx, viewer, site::path_uuid(request, "subscription_id"));
    co_return http::response::text(204, "");
}

} // namespace

std::string format_recurring_price(const site::page_translator& tr, const money& amount, billing::term term)
{
    return tr.text(amount.currency == currency::stars ? msg("{amount} every 30 days")
                   : term == term::year               ? msg("{amount} a year")
                                                      : msg("{amount} a month"),
        {{"amount", format_money(amount, tr.language())}});
}

std::string renewal_consent_text(const site::page_translator& tr)
{
    return tr.text(msg("Renew automatically: save my payment method and charge it until I cancel"));
}

nlohmann::json subscription_json(const site::page_translator& tr, const subscription& subscription)
{
    return {{"title", subscription.title},
        {"price", with_test_suffix(tr, format_recurring_price(tr, subscription.amount, subscription.term),
                      subscription.is_test)},
        {"path", path_of_subscription(subscription.subscription_id)},
        {"status", subscription_status_text(tr, subscription)}, {"is_cancelled", subscription.is_cancelled()},
        {"pay_path",
            subscription.unpaid_order_id ? path_of_purchase(*subscription.unpaid_order_id) : std::string()}};
}

std::vector<site::inner_route> subscription_routes(const context& ctx)
{
    const auto by = site::with_context(ctx);
    return {
        {"GET", "/purchases/{order}/subscription", by(subscription_page)},
        {"POST", "/purchases/{order}/subscription", by(handle_cancel_own_subscription)},
        {"POST", "/purchases/{order}/subscription/payment-method", by(handle_change_payment_method)},
        {"DELETE", "/v1/me/subscriptions/{subscription_id}", by(cancel_own_subscription_route)},
    };
}

} // namespace coursegate::billing
