#include "integrations/billing/storage/star_invoices_and_refunds.hpp"

#include "coursegate/db/transaction.hpp"
#include "coursegate/events/stars_request_completed.hpp"
#include "coursegate/outbox/outbox.hpp"

namespace coursegate::telegram_bot {
namespace {

// A buyer who has not linked Telegram may pay from any Telegram account that is not linked to another person.
// That is the second argument of `coalesce`, which applies when the payer has no account.
constexpr db::statement select_payable{"telegram.select_payable", R"(
    select coalesce(payer.locale, '') as language, o.state, coalesce(o.stars, 0) as stars,
      coalesce(payer.user_id = o.user_id, buyer.telegram_id is null) as belongs_to_payer
    from (values ($1::uuid, $2::bigint)) as q (payment_id, telegram_id)
    left join accounts.v_students payer on payer.telegram_id = q.telegram_id
    left join billing.v_payable_orders o on o.payment_id = q.payment_id
    left join accounts.v_students buyer on buyer.user_id = o.user_id)"};

// An offer covers a module, a lesson or, if it names neither, the whole course.
constexpr db::statement select_offer{"telegram.select_offer", R"(
    select * from (select product_id, stars, can_renew, terms_version,
        (select seats_left from billing.v_seats_left l where l.product_id = o.product_id)
      from billing.v_star_offers o where course_id = $1 and coalesce(module_id = $2, lesson_id = $3, true)) offers
    order by seats_left is not distinct from 0, stars limit 1)"};

constexpr db::statement select_invoice{
    "telegram.select_invoice", "select from star_invoices where payment_id = $1"};
constexpr db::statement insert_invoice{"telegram.insert_invoice",
    "insert into star_invoices (payment_id, link, refusal) values ($1, $2, $3) on conflict do nothing"};
constexpr db::statement start_payments_cursor{"telegram.start_payments_cursor",
    "update bots set star_transactions_offset = 0 where name = $1 and star_transactions_offset is null"};

constexpr db::statement select_refundable{"telegram.select_refundable", R"(
    select bot, telegram_id, requested_by, returned_at is not null as is_returned,
      renewal_stopped_at is not null as is_renewal_stopped
    from star_payments where charge_id = $1)"};
constexpr db::statement update_refund_refused{"telegram.update_refund_refused", R"(
    update star_payments set requested_by = $2, refusal = $3 where charge_id = $1 and returned_at is null
    returning payment_id)"};
constexpr db::statement update_renewal_stopped{"telegram.update_renewal_stopped",
    "update star_payments set renewal_stopped_at = now() where charge_id = $1"};

constexpr db::statement update_read_at{
    "telegram.update_read_at", "update bots set star_transactions_read_at = $2 where name = $1"};
constexpr db::statement select_payments_cursor{
    "telegram.select_payments_cursor", "select star_transactions_offset from bots where name = $1"};
constexpr db::statement update_payments_cursor{"telegram.update_payments_cursor",
    "update bots set star_transactions_offset = $3 where name = $1 and star_transactions_offset = $2"};

} // namespace

payable_order find_payable_order(db::transaction& tx, const base::uuid& payment_id, std::int64_t telegram_id)
{
    const auto r = tx.exec(select_payable, payment_id, telegram_id)[0];
    return {db::get<std::string>(r, "language"), db::get_optional<payable_state>(r, "state"),
        db::get<std::int64_t>(r, "stars"), db::get<bool>(r, "belongs_to_payer")};
}

std::optional<star_offer> find_star_offer(db::transaction& tx, const lesson_ref& lesson)
{
    const auto rows = tx.exec(select_offer, lesson.course_id, lesson.module_id, lesson.lesson_id);
    if (rows.empty())
        return std::nullopt;
    return star_offer{db::get<base::uuid>(rows[0], "product_id"), db::get<std::int64_t>(rows[0], "stars"),
        db::get_optional<int>(rows[0], "seats_left"), db::get<bool>(rows[0], "can_renew"),
        db::get<std::string>(rows[0], "terms_version")};
}

bool has_invoice(db::transaction& tx, const base::uuid& payment_id)
{
    return !tx.exec(select_invoice, payment_id).empty();
}

void add_invoice(db::transaction& tx, const star_invoice& invoice)
{
    if (tx.exec(insert_invoice, invoice.payment_id, invoice.link, invoice.refusal).affected_rows() == 0)
        return;
    tx.exec(start_payments_cursor, invoice.bot);
    outbox::add(tx, "telegram-bot", events::stars_request_completed{invoice.payment_id});
}

std::optional<refundable_payment> find_refundable_payment(db::transaction& tx, const std::string& charge_id)
{
    const auto rows = tx.exec(select_refundable, charge_id);
    if (rows.empty())
        return std::nullopt;
    return refundable_payment{db::get<std::string>(rows[0], "bot"),
        db::get<std::int64_t>(rows[0], "telegram_id"), db::get_optional<base::uuid>(rows[0], "requested_by"),
        db::get<bool>(rows[0], "is_returned"), db::get<bool>(rows[0], "is_renewal_stopped")};
}

void record_refund_rejected(db::transaction& tx, const std::string& charge_id, const base::uuid& request_id,
    const std::string& refusal)
{
    for (const auto& r : tx.exec(update_refund_refused, charge_id, request_id, refusal))
        outbox::add(
            tx, "telegram-bot", events::stars_request_completed{db::get<base::uuid>(r, "payment_id")});
}

void record_renewal_stopped(db::transaction& tx, const std::string& charge_id)
{
    tx.exec(update_renewal_stopped, charge_id);
}

void record_payments_read(db::transaction& tx, const std::string& bot, base::time_point read_at)
{
    tx.exec(update_read_at, bot, read_at);
}

std::optional<int> load_payments_cursor(db::transaction& tx, const std::string& bot)
{
    const auto rows = tx.exec(select_payments_cursor, bot);
    return rows.empty() ? std::nullopt : db::get_optional<int>(rows[0], "star_transactions_offset");
}

bool advance_payments_cursor(db::transaction& tx, const std::string& bot, int from, int to)
{
    return tx.exec(update_payments_cursor, bot, from, to).affected_rows() > 0;
}

} // namespace coursegate::telegram_bot
