// Records the Stars that a bot has received or returned. This belongs to the core because Telegram sends an update
// only once: a payment must be stored whatever MODULES says. Each change publishes an event in the same transaction.
#pragma once

#include "coursegate/base/clock.hpp"
#include "coursegate/base/uuid.hpp"
#include "coursegate/db/pool.hpp"

#include <cstdint>
#include <string>

namespace coursegate::telegram_bot {

struct star_payment
{
    std::string charge_id; // Telegram's
    std::string bot;
    std::int64_t telegram_id = 0; // the payer
    base::uuid payment_id{};      // billing's, as the invoice names it
    std::int64_t stars = 0;
    base::time_point paid_at{};
};
// Idempotent: a payment is stored once, whether it came in an update or in Telegram's list.
void add_star_payment(db::transaction& tx, const star_payment& payment);

// Idempotent. An unknown charge is ignored.
void record_star_refund(db::transaction& tx, const std::string& charge_id);

// The payer has cancelled the invoice's subscription in Telegram. Idempotent. An unknown invoice is ignored.
void record_payer_cancellation(db::transaction& tx, const base::uuid& payment_id, std::int64_t telegram_id);

} // namespace coursegate::telegram_bot
