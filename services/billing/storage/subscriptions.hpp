// billing.subscriptions: how a subscription begins, is paid and is cancelled. storage/renewals.hpp charges it.
//
// Each change is part of the caller's transaction, together with its notification. The order of locks is: the buyer's
// orders, the subscription, the seller's stocks.
//
// A buyer who ticks the checkbox agrees to the regular price for each further period. The first order keeps that
// wording, and its ID is the subscription's. Each later period is an order of its own, so receipts, refunds, seats and
// reports need nothing new.
//
// Temporary access postpones the charge. Lifetime access, a larger subscription or a newer one for the same contents
// replaces the subscription. A later refund does not revive it, because its card has been released.
#pragma once

#include "domain/money.hpp"
#include "domain/renewal_decision.hpp"
#include "storage/orders/orders.hpp"

#include "coursegate/base/clock.hpp"
#include "coursegate/base/enums.hpp"
#include "coursegate/base/uuid.hpp"
#include "coursegate/db/pool.hpp"
#include "coursegate/events/envelope.hpp"
#include "coursegate/site/actor.hpp"

#include <optional>
#include <string>
#include <vector>

namespace coursegate::billing {

// Column: billing.subscriptions.state.
BOOST_DEFINE_ENUM_CLASS(subscription_state, active, past_due, cancelled)

// A row of billing.v_subscriptions.
struct subscription
{
    base::uuid subscription_id{}; // that of its first order
    base::uuid seller_id{};
    base::uuid product_id{};
    base::uuid user_id{};
    std::int64_t course_id = 0; // the first one of its contents
    std::string email;
    std::string title;
    billing::term term = billing::term::month; // `days` for Stars, which renew every 30 days
    money amount;                              // of each renewal
    provider_kind provider{};
    bool is_test = false;
    subscription_state state = subscription_state::active;
    base::time_point created_at{};
    base::time_point renews_at{};
    std::optional<base::time_point> paid_until{};
    std::optional<base::uuid> unpaid_order_id{};     // while it is past due
    std::optional<base::time_point> grace_ends_at{}; // while it is past due
    std::optional<base::time_point> cancelled_at{};
    std::optional<cancel_reason> reason{};
    std::optional<hold_reason> hold{};         // while its next charge is postponed
    std::optional<base::time_point> held_at{}; // the start of the latest hold in this period
    bool is_blocked = false;                   // by a ban or a manual lock, so no text may promise access

    bool is_cancelled() const { return state == subscription_state::cancelled; }
};

std::optional<subscription> find_subscription(db::transaction& tx, const base::uuid& subscription_id);
// Those that are not cancelled, the next renewal first.
std::vector<subscription> list_buyer_subscriptions(db::transaction& tx, const base::uuid& user_id);
// Locks the buyer's orders and the subscription. Throws `request_error` (not_found).
subscription load_subscription_for_update(db::transaction& tx, const base::uuid& subscription_id);

// The providers with which the seller offers automatic renewal.
std::vector<provider_kind> list_renewing_providers(db::transaction& tx, const base::uuid& seller_id);

// Call when an order with the buyer's consent has just been paid. A first order begins a subscription if its payment
// has saved a method; a later one advances its subscription, which adopts a newly saved method. Returns the
// subscription, unless there is none or it is cancelled.
std::optional<subscription> record_paid_period(
    db::transaction& tx, const base::uuid& order_id, const events::cause& cause);

// Ends the renewal and any grace period, and has the saved method revoked at the provider. Access lasts to the end of
// the paid period. Money that still arrives for the next period is refunded. False: it was cancelled before.
bool cancel_subscription(db::transaction& tx, const base::uuid& subscription_id, cancel_reason reason,
    const events::cause& cause = {});
// The same for the order's subscription, if it has one.
void cancel_subscription_of(
    db::transaction& tx, const order& order, cancel_reason reason, const events::cause& cause = {});
// The same with an entry in the audit log.
void cancel_subscription_as_seller(
    db::transaction& tx, const site::actor& by, const base::uuid& subscription_id);

// Closes the order of the next period, if there is one, and refunds a partial payment.
void close_unpaid_period(db::transaction& tx, const base::uuid& subscription_id, order_trigger trigger,
    const events::cause& cause = {});

// Lets the subscription's access last until `until`; nothing: until its paid period ends.
void set_extended_access(db::transaction& tx, const base::uuid& subscription_id,
    std::optional<base::time_point> until, const events::cause& cause = {});

// ---- The seller's view ----

// The seller's lists: one for each state, except that a subscription whose charge is postponed is listed apart.
BOOST_DEFINE_ENUM_CLASS(subscription_group, active, past_due, postponed, cancelled)

struct subscription_search
{
    base::uuid seller_id{};
    subscription_group group = subscription_group::active;
    int skip = 0;
    int limit = 50;
};
// The latest cancellation or start first.
std::vector<subscription> search_subscriptions(db::transaction& tx, const subscription_search& search);

struct subscription_totals
{
    int subscribers = 0; // people whose subscription is active or past due
    int past_due = 0;
    int recently_cancelled = 0;         // within 30 days
    std::vector<money> monthly_revenue; // one for each currency; a yearly price counts as a twelfth
};
subscription_totals load_subscription_totals(db::transaction& tx, const base::uuid& seller_id);

} // namespace coursegate::billing
