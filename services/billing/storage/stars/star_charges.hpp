// Telegram Stars, through telegram-bot, the only daemon that talks to Telegram. Its views give the state of
// invoices, payments and refunds. Our requests are events, published in the caller's transaction.
#pragma once

#include "clients/payment_provider.hpp"

#include "coursegate/base/clock.hpp"
#include "coursegate/base/uuid.hpp"
#include "coursegate/db/pool.hpp"
#include "coursegate/events/envelope.hpp"
#include "coursegate/events/stars_paid.hpp"

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace coursegate::billing {

// The bot that serves this seller's courses and no other seller's. That matters because Stars stay with the
// bot that took them.
std::optional<std::string> find_seller_bot(db::transaction& tx, const base::uuid& seller_id);
// The Stars that this bot has spent on gifts from `since` on. The ledger does not have them: it books orders.
std::int64_t stars_spent_on_gifts(db::transaction& tx, const std::string& bot, base::time_point since);

struct star_invoice
{
    std::string link; // empty: rejected
    std::string refusal;
};
std::optional<star_invoice> find_star_invoice(db::transaction& tx, const base::uuid& payment_id);
void request_star_invoice(db::transaction& tx, const std::string& bot, const payment_request& request);

struct star_charge
{
    std::string charge_id; // Telegram's id, for both the payment and its refund
    std::int64_t stars = 0;
    base::time_point paid_at{};
    std::optional<base::time_point> returned_at{};
    std::string refusal; // why the last refund request was rejected
    std::optional<base::uuid> refused_request{};
    std::string reference; // as payment_request has it
};
// The charge that paid this payment. If an invoice was paid twice, the second charge gets its own payment.
std::optional<star_charge> find_star_charge(db::transaction& tx, const payment_request& request);
// Whether the payment's refunds add up to all of it, without those that staff have sent by other means.
bool is_owed_in_full(db::transaction& tx, const base::uuid& payment_id);
void request_star_refund(
    db::transaction& tx, const std::string& charge_id, const base::uuid& provider_idempotency_key);
// Asks the bot to cancel the subscription that began with this charge. True: the bot has done so already.
bool request_star_cancellation(db::transaction& tx, const std::string& charge_id);
// An account's charges that were paid or refunded from `since` on, the oldest first, without the first `skip`.
std::vector<star_charge> list_star_charges(
    db::transaction& tx, const base::uuid& account_id, base::time_point since, int skip, int limit);

// ---- The bot's events ----

// An invoice's first charge pays the invoice's payment. A further charge renews the invoice's subscription,
// or else is credited to the same order. Idempotent.
void record_star_charge(db::transaction& tx, const events::stars_paid& event, const events::cause& cause);
// Makes the payment and its refunds due, because the bot has an update on the invoice or on a refund. Cancels
// the invoice's subscription if the buyer has done so in Telegram.
void schedule_stars_poll(db::transaction& tx, const base::uuid& payment_id);

// Records a discrepancy for each charge of the seller's bot whose invoice we do not have, as after a restore.
void record_unknown_star_charges(db::transaction& tx, const provider_account& account);
// Asks the bot, through the outbox, to refund such a charge and to stop its subscription. The ledger never had it.
void refund_unknown_star_charge(db::transaction& tx, const std::string& charge_id);

} // namespace coursegate::billing
