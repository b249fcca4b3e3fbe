#include "storage/subscription_notifications.hpp"

#include "storage/orders/order_sql_helpers.hpp"

#include "coursegate/outbox/outbox.hpp"
#include "coursegate/texts/catalogue.hpp"

#include <stdexcept>

namespace coursegate::billing {
namespace {

using texts::msg;

events::notification_requested subscription_notification(db::transaction& tx,
    const subscription& subscription, const std::string& key_suffix, std::string_view heading,
    std::string_view text)
{
    events::notification_requested notification(events::sender::reply(), subscription.user_id,
        "subscription/" + base::to_string(subscription.subscription_id) + "/" + key_suffix, heading, text,
        {{"title", subscription.title},
            {"amount", format_money_for_user(tx, subscription.user_id, subscription.amount)}});
    notification.topic = events::topics::purchases;
    notification.course_id = subscription.course_id;
    notification.set_link(path_of_subscription(subscription.subscription_id), msg("Manage subscription"));
    return notification;
}

// A charge is announced again after a hold, even if its date has stayed.
std::string schedule_key(const subscription& subscription)
{
    return base::to_iso8601(subscription.renews_at) +
           (subscription.held_at ? "/" + base::to_iso8601(*subscription.held_at) : "");
}

std::string_view hold_cause(hold_reason reason)
{
    switch (reason) {
    case hold_reason::covered:
        return msg("You currently have this access from another source.");
    case hold_reason::blocked:
        return msg("The school has restricted your access.");
    case hold_reason::unavailable:
        return msg("The content is paused or unavailable right now.");
    case hold_reason::course_ending:
        return msg("The course closes before the next period would end.");
    case hold_reason::archived:
        return msg(
            "The course is archived. Unless it is restored, your subscription ends with the paid period.");
    case hold_reason::payment_setup:
        return msg("The seller cannot accept your payment right now.");
    }
    throw std::logic_error("billing: unknown reason for a hold");
}

} // namespace

std::string path_of_subscription(const base::uuid& subscription_id)
{
    return "/purchases/" + base::to_string(subscription_id) + "/subscription";
}

void notify_upcoming_renewal(db::transaction& tx, const subscription& subscription)
{
    auto notification = subscription_notification(tx, subscription, "reminder/" + schedule_key(subscription),
        msg("“{title}” renews soon"),
        msg("Next payment: {amount}, {when}. If you do not want to renew, cancel your subscription before then."));
    notification.times = {{"when", subscription.renews_at}};
    notification.until = subscription.renews_at;
    outbox::add(tx, service, notification);
}

void notify_renewal_failed(db::transaction& tx, const subscription& subscription, bool will_retry)
{
    const auto order_id = base::to_string(subscription.unpaid_order_id.value());
    auto notification = subscription_notification(tx, subscription,
        "failed/" + order_id + "/" + schedule_key(subscription), msg("We could not renew “{title}”"),
        will_retry
            ? msg("Your payment of {amount} did not go through. We will try again tomorrow, or you can pay another way. You keep your access until {when}.")
            : msg("Your payment of {amount} did not go through. Pay by {when} to keep your access."));
    notification.times = {{"when", subscription.grace_ends_at.value()}};
    notification.set_link("/purchases/" + order_id, msg("Pay now"));
    outbox::add(tx, service, notification);
}

std::string hold_explanation(const subscription& subscription, const std::string& language)
{
    static const texts::catalogue all;
    std::string out(all.text(language, hold_cause(subscription.hold.value())));
    if (subscription.hold != hold_reason::archived)
        out.append(" ").append(all.text(language,
            subscription.provider == provider_kind::stars
                ? msg("If Telegram charges you in the meantime, we will refund the Stars.")
                : msg("You will not be charged in the meantime, and we will notify you before payments resume.")));
    return out;
}

void notify_renewal_postponed(db::transaction& tx, const subscription& subscription)
{
    auto notification = subscription_notification(tx, subscription, "postponed/" + schedule_key(subscription),
        msg("Renewal of “{title}” is on hold"), msg("{why} You can cancel your subscription at any time."));
    notification.values["why"] =
        hold_explanation(subscription, locale_of_user(tx, subscription.user_id).language);
    outbox::add(tx, service, notification);
}

void notify_subscription_cancelled(
    db::transaction& tx, const subscription& subscription, const events::cause& cause)
{
    const bool has_access = subscription.paid_until > base::now() && !subscription.is_blocked;
    auto notification = subscription_notification(tx, subscription, "cancelled",
        msg("Your subscription to “{title}” is cancelled"),
        has_access ? msg("{why} You will not be charged again. You have access until {ends}.")
                   : msg("{why} You will not be charged again."));
    static const texts::catalogue all;
    notification.values["why"] = all.text(locale_of_user(tx, subscription.user_id).language,
        cancellation_explanation(subscription.reason.value()));
    if (has_access)
        notification.times = {{"ends", *subscription.paid_until}};
    outbox::add(tx, service, notification, cause);
}

std::string_view cancellation_explanation(cancel_reason reason)
{
    switch (reason) {
    case cancel_reason::buyer:
    case cancel_reason::erasure:
        return msg("You cancelled automatic renewal.");
    case cancel_reason::seller:
        return msg("The seller cancelled automatic renewal.");
    case cancel_reason::refund:
        return msg("A payment was refunded.");
    case cancel_reason::dispute:
        return msg("A payment was disputed.");
    case cancel_reason::goods_ended:
        return msg("The seller no longer offers this product.");
    case cancel_reason::replaced:
        return msg("Another purchase has replaced this subscription.");
    case cancel_reason::payment_failed:
        return msg("We did not receive the payment in time.");
    case cancel_reason::method_revoked:
        return msg("Your saved payment method is no longer available.");
    }
    throw std::logic_error("billing: unknown reason for a cancellation");
}

} // namespace coursegate::billing
