// billing.orders: who ordered what, at which price, and what it unlocks.
//
// Each change is one transaction together with its effects: entitlements, entitlement_changed, the buyer's
// notification. A crash before COMMIT leaves nothing; after COMMIT the outbox has the events.
//
// An order is a snapshot of its product, so a later change of the price never affects it.
#pragma once

#include "domain/money.hpp"
#include "domain/promo_code_pricing.hpp"
#include "domain/provider_kind.hpp"
#include "domain/state_machines.hpp"
#include "domain/term.hpp"
#include "domain/unlock_mode.hpp"

#include "coursegate/base/clock.hpp"
#include "coursegate/base/uuid.hpp"
#include "coursegate/db/pool.hpp"
#include "coursegate/events/envelope.hpp"
#include "coursegate/site/actor.hpp"
#include "domain/settlement_decision.hpp"

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace coursegate::billing {

struct order
{
    base::uuid order_id{};
    std::int64_t number = 0; // each seller counts from 1
    base::uuid seller_id{};
    base::uuid product_id{};
    base::uuid user_id{};
    std::string email;
    std::string title;
    billing::term term = billing::term::forever; // as the product had it
    money full_price;
    money total;
    std::string code; // the promo code; empty: none
    order_state state = order_state::open;
    bool is_complimentary = false; // a gift from staff, without payment
    base::time_point created_at{};
    base::time_point expires_at{};
    std::optional<base::time_point> paid_at{};
    std::optional<base::time_point> begins_at{};
    std::optional<base::time_point> ends_at{};
    // The product's mode when it was ordered.
    billing::unlock_mode unlock_mode = billing::unlock_mode::no_videos;
    bool holds_seats = false;         // seats are limited, so `expires_at` is never extended
    int quantity = 1;                 // the prices are those of all items together
    int returned = 0;                 // items that were refunded one by one
    std::int64_t withheld_amount = 0; // the amount of their price that the seller kept, in minor units
    std::string tracking_tag{};       // the ?from= tag; empty: none
    bool is_test = false;             // paid with test money or, while unpaid, last sent to a test account
    bool has_renewal_consent = false; // the buyer has agreed to automatic renewal
    std::optional<base::uuid> subscription_id{};
    bool has_separate_email = false; // receipts go to `email`, whatever the account's address
    std::string terms_version{};

    bool is_renewal() const { return subscription_id && *subscription_id != order_id; }
    bool is_free() const { return full_price.parts == 0 && !is_complimentary; } // by its price, not by a code
};

std::optional<order> find_order(db::transaction& tx, const base::uuid& order_id);
// The buyer's account is gone, and the order has a pseudonym instead.
bool is_buyer_deleted(db::transaction& tx, const base::uuid& user_id);
// Sets the order's email address if the order has none yet.
void set_order_email_if_missing(db::transaction& tx, const base::uuid& order_id, const std::string& email);
// Locked until the transaction ends. Throws `request_error` (not_found).
order load_order_for_update(db::transaction& tx, const base::uuid& order_id);
std::vector<order> list_buyer_orders(db::transaction& tx, const base::uuid& user_id); // the newest first

struct order_search
{
    base::uuid seller_id{};
    std::string text{}; // any identifier of the order, or part of an email address or title; empty: all
    std::optional<base::uuid> product_id{};
    std::optional<order_state> state{};
    std::int64_t before_number = 0; // the last order number of the previous page; 0: start at the newest
    int limit = 50;
};
std::vector<order> search_orders(db::transaction& tx, const order_search& search); // the newest first

// The amount still to be paid: the total less what has arrived, or 0 if the order is not open.
money amount_due(db::transaction& tx, const order& order);

// Whether the buyer already owns all that the order would unlock, for at least as long.
bool is_already_owned(db::transaction& tx, const base::uuid& order_id);

// Extends an open order's expiry to at least `until`, for slow payment methods. Not if the order holds seats.
void extend_order_expiry(db::transaction& tx, const base::uuid& order_id, base::time_point until);

struct order_input
{
    base::uuid order_id{}; // chosen by the caller as an idempotency key: same id, same order
    base::uuid product_id{};
    base::uuid user_id{};
    std::string email;
    billing::currency currency = billing::currency::rub;
    std::string code{}; // as entered; empty: none
    // The price that the page showed; any other price is rejected. For a custom amount: what the buyer has named.
    std::optional<money> expected{};
    std::optional<provider_kind> payment_method{}; // nothing: the buyer chooses later
    int quantity = 1;                              // items; `expected` is the price of all of them
    std::string tracking_tag{};                    // as site::normalize_source_tag() returns it
    // A waitlist offer: takes the seats reserved for the waitlist, and stays open even if free.
    bool is_offer = false;
    std::optional<std::string> network{}; // as buyer_network() returns it
    // The terms of automatic renewal by `payment_method`, as the buyer has read them; nothing: a single purchase.
    std::optional<std::string> renewal_consent{};
    // The renewals that the buyer was offered, as renewal_terms_key() writes them. The consent holds for these only.
    std::vector<std::string> shown_renewal_terms{};
    std::optional<std::string> terms_version{}; // as shown to the buyer; any other is rejected
};

// "month RUB 150000"
std::string renewal_terms_key(billing::term term, const money& price);

struct placed_order
{
    std::optional<order_error> refusal{};
    billing::order order{}; // valid if there is no rejection; a free order is paid at once
    // Set if the order is new and the seller accepts the payment method.
    std::optional<base::uuid> payment_id{};
};

// Locks the buyer, the buyer's orders, the promo codes, then the seller's stocks; settling takes the last three in the
// same order. `sold_out` is returned before the codes and stocks are locked, where an unlocked read suffices. A crash
// before COMMIT leaves no order. After COMMIT, or if its outcome is unknown (db::in_doubt), a retry with the same
// order_id finds the order.
//
// A product that is sold for days, months or years starts when the buyer's current term ends, so buying it again
// renews it. A second order of the same product expires the unpaid first one; whichever order is paid, the others
// expire.
placed_order place_order(db::transaction& tx, const order_input& input);

// A dry run of place_order, for a page that shows the price first.
struct quote
{
    std::optional<order_error> refusal{};
    money full_price;
    money total; // valid only if there is no rejection
    std::optional<base::uuid> code_id{};
    bool is_code_for_one = false; // the code discounts only one of several items
    bool is_code_full = false;    // no use is left, so one must be taken from an unpaid order
};
quote quote_order(db::transaction& tx, const order_input& params);

// How many items of a product the buyer may order now, apart from the seats that are left.
struct quantity_limit
{
    int max_quantity = 1;
    bool is_free_seat = false; // the product is free and its seats are limited: one for each account
};
quantity_limit quantity_limit_of(
    db::transaction& tx, const base::uuid& product_id, const base::uuid& user_id);

// Call after money was booked for this order. If the money is enough, marks the order paid and grants access.
// domain/settlement_decision.hpp decides what happens to the rest, and the buyer is notified.
void settle_order(db::transaction& tx, const base::uuid& order_id, const events::cause& cause = {});
// Refunds money that was booked for the order and pays nothing.
void refund_surplus_and_notify(
    db::transaction& tx, const order& order, const settlement& decision, const events::cause& cause);

// Revokes access, after a full refund or a decision of staff. Access ends at once, however long the refund
// takes.
void revoke_order_access(db::transaction& tx, const base::uuid& order_id, const events::cause& cause = {});

// The buyer has received a refund: notifies the buyer, and publishes refund_succeeded unless the refund was
// automatic.
void notify_refund_completed(
    db::transaction& tx, const base::uuid& refund_id, const events::cause& cause = {});

// Gives a product to a person without payment; `params` needs no currency, code or price. Throws `request_error`
// naming "product" or "email".
order gift_product(db::transaction& tx, const site::actor& by, const order_input& params);

// Cancels an unpaid order, and refunds any money that has arrived for it. Throws `request_error` (not_found,
// conflict).
void cancel_order(db::transaction& tx, const site::actor& by, const base::uuid& order_id);
// The same for a waitlist offer, without the audit log. Does nothing if the order is closed.
void cancel_waitlist_offer(db::transaction& tx, const base::uuid& order_id);

} // namespace coursegate::billing
