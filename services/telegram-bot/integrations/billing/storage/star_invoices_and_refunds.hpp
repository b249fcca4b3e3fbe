// Telegram's Stars: our bots' invoices and refunds. Billing reads them through views, and each
// change publishes an event in the same transaction.
#pragma once

#include "coursegate/base/clock.hpp"
#include "coursegate/base/enums.hpp"
#include "coursegate/base/uuid.hpp"
#include "coursegate/db/pool.hpp"

#include <cstdint>
#include <optional>
#include <string>

namespace coursegate::telegram_bot {

// As in billing.v_payable_orders.
BOOST_DEFINE_ENUM_CLASS(payable_state, open, paid, over)

// Nobody is charged for an order in an unknown state.
constexpr payable_state fallback_of(payable_state)
{
    return payable_state::over;
}

// An order that somebody wants to pay, as billing has it at this moment.
struct payable_order
{
    std::string language;                 // the payer's; empty: the payer is unknown
    std::optional<payable_state> state{}; // nullopt: there is no such order
    std::int64_t stars = 0;
    bool belongs_to_payer = false; // no other person is known to have placed the order
};
payable_order find_payable_order(db::transaction& tx, const base::uuid& payment_id, std::int64_t telegram_id);

// The cheapest product that unlocks a lesson and is sold for Stars. A sold-out product comes last.
struct star_offer
{
    base::uuid product_id{};
    std::int64_t stars = 0;
    std::optional<int> seats_left{}; // nullopt: unlimited
    bool can_renew = false;
    std::string terms_version{};
};
struct lesson_ref
{
    std::int64_t course_id = 0;
    std::int64_t module_id = 0;
    std::int64_t lesson_id = 0;
};
std::optional<star_offer> find_star_offer(db::transaction& tx, const lesson_ref& lesson);

// Telegram's response to a request for an invoice. Storing a second response changes nothing.
struct star_invoice
{
    base::uuid payment_id{}; // billing's
    std::string bot;
    std::string link;    // empty: rejected
    std::string refusal; // Telegram's error text
};
bool has_invoice(db::transaction& tx, const base::uuid& payment_id);
void add_invoice(db::transaction& tx, const star_invoice& invoice);

struct refundable_payment
{
    std::string bot;
    std::int64_t telegram_id = 0;
    std::optional<base::uuid> answered_request{}; // the last refund request that was refused
    bool is_returned = false;
    bool is_renewal_stopped = false;
};
std::optional<refundable_payment> find_refundable_payment(db::transaction& tx, const std::string& charge_id);
void record_refund_rejected(db::transaction& tx, const std::string& charge_id, const base::uuid& request_id,
    const std::string& refusal);

void record_renewal_stopped(db::transaction& tx, const std::string& charge_id);

// The cursor in Telegram's list of payments; nullopt if this bot has never made an invoice.
std::optional<int> load_payments_cursor(db::transaction& tx, const std::string& bot);
// Advances the cursor. False: another instance has advanced it meanwhile, so the caller must not store what
// it read.
bool advance_payments_cursor(db::transaction& tx, const std::string& bot, int from, int to);
// Records that every transaction older than `read_at` has been stored.
void record_payments_read(db::transaction& tx, const std::string& bot, base::time_point read_at);

} // namespace coursegate::telegram_bot
