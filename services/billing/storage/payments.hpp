// billing.payments: the life of a payment, from "pending" until it pays its order.
//
// The row is committed before the provider is called, so work resumes after a crash at any point: a `pending`
// payment is requested, a `requested` payment is retried with the same key, an `open` payment is read again.
#pragma once

#include "clients/payment_provider.hpp"

#include "coursegate/base/keyring.hpp"
#include "coursegate/db/pool.hpp"
#include "coursegate/events/envelope.hpp"
#include "coursegate/site/actor.hpp"
#include "domain/settlement_decision.hpp"

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace coursegate::billing {

struct payment
{
    base::uuid payment_id{};
    base::uuid order_id{};
    provider_kind provider{};
    money amount;
    payment_state state = payment_state::pending;
    std::string pay_url;              // where the buyer pays, or
    std::string payment_instructions; // multi-line payment instructions instead
    std::string detail;
    base::time_point created_at{};
    std::optional<base::time_point> succeeded_at{};
    bool is_test = false;
    bool is_automatic = false; // a charge of a saved method
};

// The providers through which a seller accepts this currency from `buyer`. Accounts
// in test mode are left out, except for the seller's staff. `buyer` is nil for a visitor who is not signed in.
std::vector<provider_kind> list_payment_methods(
    db::transaction& tx, const base::uuid& seller_id, const base::uuid& buyer, currency currency);
// Of those, the providers that take this amount (domain/payment_limits.hpp).
std::vector<provider_kind> list_payment_methods(
    db::transaction& tx, const base::uuid& seller_id, const base::uuid& buyer, const money& amount);

// The seller's providers that are in test mode.
std::vector<provider_kind> providers_in_test_mode(db::transaction& tx, const base::uuid& seller_id);

// Creates a payment for the amount still due, or returns a pending payment with the same method and amount. Extends
// the order's expiry to the method's payment window. Throws `request_error` naming "payment_method", also if the buyer
// has named no known method.
payment find_or_create_payment(
    db::transaction& tx, const base::uuid& order_id, std::optional<provider_kind> method);

// Like find_or_create_payment, for a new order. Does nothing if the order is paid, or if the
// seller does not accept this method.
void create_first_payment(db::transaction& tx, const base::uuid& order_id, provider_kind method);

// The payment that the buyer has chosen last comes first.
std::vector<payment> list_order_payments(db::transaction& tx, const base::uuid& order_id);

// ---- Bank transfers ----

struct pending_transfer
{
    billing::payment payment;
    std::int64_t order_number = 0;
    std::string email;
    std::string title;
};
// Payments that staff must confirm, because only the seller sees their money arrive: bank transfers. The
// oldest first.
std::vector<pending_transfer> list_pending_transfers(db::transaction& tx, const base::uuid& seller_id);
// Records the amount that has `arrived`, which may be less or more than the payment asked for. Throws `request_error`:
// naming "amount"; not_found.
void confirm_bank_transfer(
    db::transaction& tx, const site::actor& by, const base::uuid& payment_id, const money& arrived);
// After a transfer that was too small, a buyer may send the rest without opening our page. Returns the payment to
// confirm. Throws `request_error` (conflict) unless the order is open, and has received a transfer.
base::uuid add_transfer_for_rest(db::transaction& tx, const base::uuid& order_id);

// ---- For the payment worker ----

// A commit that makes payments or refunds due wakes this topic (db::pool::on_commit).
inline constexpr std::string_view payments_topic = "billing.payments";
// The same for subscriptions, and for saved methods that are to be revoked.
inline constexpr std::string_view subscriptions_topic = "billing.subscriptions";

struct due_payment
{
    provider_account account;
    payment_request request;
    int poll_count = 0; // calls to the provider since its last webhook
    bool is_test = false;
};
// Leases the payments that are due. No other worker takes them for 45 seconds, or until record_provider_response().
std::vector<due_payment> claim_due_payments(db::transaction& tx, const base::keyring& keys, int limit);
extern const db::due_condition payment_is_due;
// Leases this payment even if it is not due yet. Nothing if another worker holds the lease, or if the payment
// is not polled any more.
std::optional<due_payment> claim_payment(
    db::transaction& tx, const base::keyring& keys, const base::uuid& payment_id);

// Stores the provider's response. If its amount, currency or order differs from ours, nothing is credited and staff
// get a discrepancy. A success is booked once, and settles its order (storage/orders/orders.hpp).
void record_provider_response(db::transaction& tx, const due_payment& due, const payment_response& response);

// Handles a hint that the payment has changed: the payment becomes due now or, if a worker is reading it,
// again after that read.
void schedule_payment_poll(db::transaction& tx, const base::uuid& payment_id);
void schedule_payment_poll(db::transaction& tx, const base::uuid& account_id, const webhook_event& event);

// How long the oldest payment and the oldest refund have waited for their provider's response; 0 if none waits.
// Waiting for a buyer or for staff does not count.
struct unsettled_ages
{
    std::chrono::seconds payments{0};
    std::chrono::seconds refunds{0};
};
unsettled_ages oldest_unsettled_ages(db::transaction& tx);

// Money that a provider holds for one of our orders, from a payment that we have no row for: an invoice was
// paid twice, or Telegram has renewed a subscription.
struct untracked_payment
{
    base::uuid order_id{};
    base::uuid account_id{};
    std::string provider_object_id;
    money amount;
    std::optional<base::time_point> paid_at{}; // by the provider's clock; nothing: now
    std::string saved_method{};
    std::optional<auto_refund_reason> refund_reason{}; // set: it pays nothing, and is refunded
};
// Books the money once, and settles the order.
void credit_untracked_payment(
    db::transaction& tx, const untracked_payment& untracked, const events::cause& cause = {});

} // namespace coursegate::billing
