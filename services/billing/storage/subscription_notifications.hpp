// What a subscriber is told. These messages cannot be turned off, because they are about the subscriber's money.
//
// The key of each begins with "subscription/<id>/"; telegram-bot adds its button to cancel to those that continue with
// "reminder".
#pragma once

#include "storage/orders/orders.hpp"
#include "storage/subscriptions.hpp"

#include "coursegate/events/notification_requested.hpp"

namespace coursegate::billing {

// "/purchases/<id>/subscription"
std::string path_of_subscription(const base::uuid& subscription_id);

void notify_upcoming_renewal(db::transaction& tx, const subscription& subscription);
// `subscription` is past due.
void notify_renewal_failed(db::transaction& tx, const subscription& subscription, bool will_retry);
void notify_subscription_cancelled(
    db::transaction& tx, const subscription& subscription, const events::cause& cause);

// A translatable sentence for the buyer.
std::string_view cancellation_explanation(cancel_reason reason);

// Both need a subscription that is on hold.
void notify_renewal_postponed(db::transaction& tx, const subscription& subscription);
std::string hold_explanation(const subscription& subscription, const std::string& language);

} // namespace coursegate::billing
