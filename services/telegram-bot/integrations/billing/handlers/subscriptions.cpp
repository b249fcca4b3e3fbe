// /subscriptions: what renews and when, and cancellation in two taps.
#include "integrations/billing/storage/subscriptions.hpp"

#include "clients/gateway_client.hpp"
#include "domain/callback_data.hpp"
#include "handlers/conversation/formatting.hpp"
#include "handlers/conversation/site_links.hpp"
#include "handlers/students/menu.hpp"
#include "handlers/students/screens.hpp"
#include "integrations/billing/handlers/screens.hpp"

#include <algorithm>

namespace coursegate::telegram_bot {
namespace {

using texts::msg;

constexpr std::size_t max_listed_subscriptions = 10; // a message has 4,096 characters; the site lists all

std::string cancellation_data(const base::uuid& subscription_id)
{
    return "renewal_" + encode_short_uuid(subscription_id);
}

std::string subscription_status_html(const update_context& update, const buyer_subscription& subscription)
{
    const auto amount = base::format_money(subscription.amount, update.tr.language());
    if (subscription.is_on_hold)
        return translate_html(update.tr, msg("Renewal is on hold."));
    if (subscription.grace_ends_at)
        return translate_html(update.tr,
            msg("Your payment of {amount} did not go through. Pay by {when} to keep your access."),
            {{"amount", amount}, {"when", update.tr.format_event_time(*subscription.grace_ends_at)}});
    return translate_html(update.tr, msg("Next payment: {amount} on {day}."),
        {{"amount", amount}, {"day", update.tr.format_day(subscription.renews_at)}});
}

message subscriptions_message(
    const bot_context& ctx, const update_context& update, std::vector<buyer_subscription> subscriptions)
{
    message out{bold_title_html(update.tr.text(msg("Subscriptions")))};
    if (subscriptions.empty())
        out.html += "\n" + translate_html(update.tr, msg("You have no active subscriptions."));
    subscriptions.resize(std::min(subscriptions.size(), max_listed_subscriptions));
    for (const auto& subscription : subscriptions) {
        const auto title = truncate_text(subscription.title, 30);
        out.html += "\n\n" + bold_title_html(truncate_text(subscription.title, 100)) + "\n" +
                    subscription_status_html(update, subscription);
        if (subscription.unpaid_order_id && !ctx.site.empty())
            out.rows.push_back(
                {site_page_button(ctx, "/purchases/" + base::to_string(*subscription.unpaid_order_id),
                    update.tr.text(msg("Pay now")) + " · " + title)});
        out.rows.push_back({callback_button(update.tr.text(msg("Cancel “{title}”"), {{"title", title}}),
            cancellation_data(subscription.subscription_id))});
    }
    if (!ctx.site.empty())
        out.rows.push_back({site_page_button(ctx, "/purchases", update.tr.text(msg("All purchases")))});
    out.rows.push_back({home_button(update)});
    return out;
}

message cancellation_question(const update_context& update, const buyer_subscription& subscription)
{
    message out{translate_html(update.tr, msg("Cancel your subscription to “{title}”?"),
        {{"title", truncate_text(subscription.title, 100)}})};
    if (!subscription.is_blocked)
        out.html += "\n" + (subscription.paid_until > update.tr.now()
                                   ? translate_html(update.tr,
                                         msg("If you cancel, you keep your access until {ends}."),
                                         {{"ends", update.tr.format_last_day(*subscription.paid_until)}})
                                   : translate_html(update.tr, msg("If you cancel, your access ends now.")));
    out.rows.push_back({callback_button(update.tr.text(msg("Cancel subscription")),
        cancellation_data(subscription.subscription_id) + "_yes")});
    out.rows.push_back({callback_button(update.tr.text(msg("Keep subscription")), "renewal")});
    return out;
}

} // namespace

// A cancellation is idempotent. After a crash that follows it, the person gets the list without that subscription.
async::task<response> show_subscriptions(bot_context& ctx, const update_context& update)
{
    if (update.update.is_group)
        co_return private_chat_only_reply(update);
    if (!update.account)
        co_return co_await show_link_options(ctx, update);
    const auto subscriptions = co_await ctx.db.read_once(
        [&](db::transaction& tx) { return read_buyer_subscriptions(tx, update.account->user_id); });
    const callback_args args(update.update.data);
    const auto selected = std::ranges::find(
        subscriptions, args.uuid_at(1).value_or(base::uuid{}), &buyer_subscription::subscription_id);
    if (selected == subscriptions.end())
        co_return response::edit_or_send(update, subscriptions_message(ctx, update, subscriptions));
    if (args.string_at(2) != "yes")
        co_return response::edit_or_send(update, cancellation_question(update, *selected));

    gateway_call call;
    call.method = "DELETE";
    call.path = "/v1/me/subscriptions/" + base::to_string(selected->subscription_id);
    call.actor_id = update.account->user_id;
    const auto api_response = co_await ctx.gateway.call(std::move(call));
    message out{translate_html(update.tr, api_response.is_ok()
                                              ? msg("Subscription cancelled")
                                              : msg("Something went wrong. Try again in a minute."))};
    out.rows.push_back({callback_button("← " + update.tr.text(msg("Subscriptions")), "renewal")});
    co_return response::edit_or_send(update, std::move(out));
}

// billing's key is "subscription/<id>/reminder/<time>".
void add_cancel_subscription_button(
    const texts::localizer& tr, std::string_view deduplication_key, message& message)
{
    constexpr std::string_view prefix = "subscription/";
    const auto end = deduplication_key.find("/reminder/");
    if (!deduplication_key.starts_with(prefix) || end == deduplication_key.npos || end < prefix.size())
        return;
    if (const auto id = base::parse_uuid(deduplication_key.substr(prefix.size(), end - prefix.size())))
        message.rows.push_back(
            {callback_button(tr.text(msg("Cancel subscription")), cancellation_data(*id))});
}

} // namespace coursegate::telegram_bot
