#include "storage/star_payments.hpp"

#include "coursegate/db/transaction.hpp"
#include "coursegate/events/stars_paid.hpp"
#include "coursegate/events/stars_request_completed.hpp"
#include "coursegate/outbox/outbox.hpp"

namespace coursegate::telegram_bot {
namespace {

// The first invoice normally starts the polling of Telegram's transactions. A restored backup may be older than that
// invoice, so a payment starts the polling too.
constexpr db::statement insert_payment{"telegram.insert_payment", R"(
    with begun as (update bots set star_transactions_offset = 0 where name = $2 and star_transactions_offset is null)
    insert into star_payments (charge_id, bot, telegram_id, payment_id, stars, paid_at)
    values ($1, $2, $3, $4, $5, $6) on conflict do nothing)"};

constexpr db::statement update_returned{"telegram.update_returned", R"(
    update star_payments set returned_at = now(), refusal = '' where charge_id = $1 and returned_at is null
    returning payment_id)"};

constexpr db::statement update_cancelled_invoice{"telegram.update_cancelled_invoice", R"(
    update star_invoices set cancelled_at = now() where payment_id = $1 and cancelled_at is null
      and exists (select from star_payments where payment_id = $1 and telegram_id = $2))"};

} // namespace

void add_star_payment(db::transaction& tx, const star_payment& payment)
{
    const auto inserted = tx.exec(insert_payment, payment.charge_id, payment.bot, payment.telegram_id,
        payment.payment_id, payment.stars, payment.paid_at);
    if (inserted.affected_rows() > 0)
        outbox::add(
            tx, "telegram-bot", events::stars_paid{payment.payment_id, payment.charge_id, payment.stars});
}

void record_star_refund(db::transaction& tx, const std::string& charge_id)
{
    for (const auto& r : tx.exec(update_returned, charge_id))
        outbox::add(
            tx, "telegram-bot", events::stars_request_completed{db::get<base::uuid>(r, "payment_id")});
}

void record_payer_cancellation(db::transaction& tx, const base::uuid& payment_id, std::int64_t telegram_id)
{
    if (tx.exec(update_cancelled_invoice, payment_id, telegram_id).affected_rows() > 0)
        outbox::add(tx, "telegram-bot", events::stars_request_completed{payment_id});
}

} // namespace coursegate::telegram_bot
