#include "storage/stars/star_charges.hpp"

#include "domain/quantity_proration.hpp"
#include "storage/payments.hpp"
#include "storage/renewals.hpp"
#include "storage/subscriptions.hpp"

#include "coursegate/db/rows.hpp"
#include "coursegate/events/stars_cancellation_requested.hpp"
#include "coursegate/events/stars_invoice_requested.hpp"
#include "coursegate/events/stars_refund_requested.hpp"
#include "coursegate/outbox/outbox.hpp"

namespace coursegate::billing {

BOOST_DESCRIBE_STRUCT(star_charge, (), (charge_id, stars, paid_at, returned_at, refusal, reference))

namespace {

constexpr db::statement select_own_bot{"billing.select_own_bot", R"(
    select b.name from telegram.v_bots b
      cross join lateral (select bool_or(c.seller_id = $1) as is_ours, bool_or(c.seller_id <> $1) as is_others
        from billing.v_seller_courses c where b.courses = '{}' or c.course_id = any (b.courses)) s
    where s.is_ours and not s.is_others -- bots that no instance has configured lately come last
    order by b.last_configured_at < now() - interval '25 minutes', b.courses = '{}', b.name limit 1)"};

constexpr db::statement select_gift_stars{"billing.select_gift_stars", R"(
    select coalesce(sum(stars), 0)::bigint as stars from telegram.v_gift_calls
    where bot = $1 and requested_at >= $2 and state = 'done')"};

constexpr db::statement select_star_invoice{"billing.select_star_invoice",
    "select link, refusal from telegram.v_star_invoices where payment_id = $1"};

constexpr db::statement select_star_charge{"billing.select_star_charge", R"(
    select s.*, p.order_id || '/' || p.payment_id as reference
    from telegram.v_star_payments s join billing.payments p on p.payment_id = $1
    where case when $2 = '' then s.payment_id = $1 else s.charge_id = $2 end order by s.paid_at, s.charge_id limit 1)"};

constexpr db::statement select_owed_in_full{"billing.select_owed_in_full", R"(
    select from billing.payments p where payment_id = $1 and amount = (select sum(r.amount) from billing.refunds r
      where r.payment_id = p.payment_id and (r.state <> 'returned' or r.provider_object_id is not null)))"};

constexpr db::statement select_star_charges{"billing.select_star_charges", R"(
    select s.*, p.order_id || '/' || p.payment_id as reference
    from telegram.v_star_payments s join billing.payments p on p.payment_id = s.payment_id
    where p.account_id = $1 and (s.paid_at >= $2 or s.returned_at >= $2)
    order by s.paid_at, s.charge_id offset $3 limit $4)"};

// A second charge within a day is no renewal: the invoice was paid twice, which makes two subscriptions at Telegram.
constexpr db::statement select_invoiced{"billing.select_invoiced", R"(
    select p.order_id, p.account_id, p.saves_method, o.subscription_id, s.stars, s.paid_at, f.charge_id = $2 as is_first,
      p.saves_method and s.paid_at > f.paid_at + interval '1 day' as is_renewal
    from billing.payments p join billing.orders o using (order_id) join telegram.v_star_payments s using (payment_id),
      lateral (select charge_id, paid_at from telegram.v_star_payments where payment_id = p.payment_id
        order by paid_at, charge_id limit 1) f
    where p.payment_id = $1 and s.charge_id = $2)"};

constexpr db::statement select_renewing_charge{"billing.select_renewing_charge",
    "select from telegram.v_star_payments where charge_id = $1 and renewal_stopped_at is null"};

constexpr db::statement select_cancelled_in_telegram{"billing.select_cancelled_in_telegram", R"(
    select o.subscription_id from telegram.v_star_invoices i
      join billing.payments p using (payment_id) join billing.orders o using (order_id)
      join billing.subscriptions s using (subscription_id) join billing.payments used on used.payment_id = s.payment_id
    where i.payment_id = $1 and i.cancelled_at is not null and used.order_id = o.order_id)"};

constexpr db::statement select_star_refunds{"billing.select_star_refunds", R"(
    select p.account_id, p.provider_object_id from telegram.v_star_payments s
      join billing.payments i on i.payment_id = s.payment_id
      join billing.payments p on p.account_id = i.account_id and p.provider_object_id = s.charge_id
    where s.payment_id = $1)"};

// A refund that Telegram has not made within an hour opens the discrepancy again. Older charges may be those of
// purged orders.
constexpr db::statement insert_unknown_charges{"billing.insert_unknown_charges", R"(
    insert into billing.discrepancies as d (discrepancy_id, kind, account_id, provider_object_id, provider_amount, provider_currency)
    select gen_random_uuid(), 'unknown', $1, s.charge_id, s.stars, 'XTR' from telegram.v_star_payments s
    where s.bot = $2 and s.returned_at is null and s.paid_at > now() - interval '11 months'
      and not exists (select from billing.payments p where p.payment_id = s.payment_id)
    on conflict (account_id, provider_object_id, kind) do update set settled_at = null, settled_by = null, remedy = null
    where d.remedy = 'refund' and d.settled_at < now() - interval '1 hour')"};

constexpr db::statement select_first_charge{"billing.select_first_charge", R"(
    select f.charge_id from telegram.v_star_payments s join telegram.v_star_payments f using (payment_id)
    where s.charge_id = $1 order by f.paid_at, f.charge_id limit 1)"};

star_charge read_star_charge(const pqxx::row& row)
{
    auto out = db::read<star_charge>(row);
    out.refused_request = db::get_optional<base::uuid>(row, "requested_by");
    return out;
}

} // namespace

std::optional<std::string> find_seller_bot(db::transaction& tx, const base::uuid& seller_id)
{
    const auto rows = tx.exec(select_own_bot, seller_id);
    return rows.empty() ? std::nullopt : std::optional(db::get<std::string>(rows[0], "name"));
}

std::int64_t stars_spent_on_gifts(db::transaction& tx, const std::string& bot, base::time_point since)
{
    return db::get<std::int64_t>(tx.exec(select_gift_stars, bot, since)[0], "stars");
}

std::optional<star_invoice> find_star_invoice(db::transaction& tx, const base::uuid& payment_id)
{
    const auto rows = tx.exec(select_star_invoice, payment_id);
    if (rows.empty())
        return std::nullopt;
    return star_invoice{db::get<std::string>(rows[0], "link"), db::get<std::string>(rows[0], "refusal")};
}

void request_star_invoice(db::transaction& tx, const std::string& bot, const payment_request& request)
{
    events::stars_invoice_requested event{
        request.payment_id, bot, title_with_quantity(request.title, request.quantity), request.amount.parts};
    if (request.saves_method)
        event.is_subscription = true;
    outbox::add(tx, "billing", event);
}

std::optional<star_charge> find_star_charge(db::transaction& tx, const payment_request& request)
{
    const auto rows = tx.exec(select_star_charge, request.payment_id, request.provider_object_id);
    return rows.empty() ? std::nullopt : std::optional(read_star_charge(rows[0]));
}

bool is_owed_in_full(db::transaction& tx, const base::uuid& payment_id)
{
    return !tx.exec(select_owed_in_full, payment_id).empty();
}

void request_star_refund(
    db::transaction& tx, const std::string& charge_id, const base::uuid& provider_idempotency_key)
{
    outbox::add(tx, "billing", events::stars_refund_requested{charge_id, provider_idempotency_key});
}

bool request_star_cancellation(db::transaction& tx, const std::string& charge_id)
{
    if (tx.exec(select_renewing_charge, charge_id).empty())
        return true;
    outbox::add(tx, "billing", events::stars_cancellation_requested{charge_id});
    return false;
}

std::vector<star_charge> list_star_charges(
    db::transaction& tx, const base::uuid& account_id, base::time_point since, int skip, int limit)
{
    std::vector<star_charge> out;
    for (const auto& r : tx.exec(select_star_charges, account_id, since, skip, limit))
        out.push_back(read_star_charge(r));
    return out;
}

void record_star_charge(db::transaction& tx, const events::stars_paid& event, const events::cause& cause)
{
    const auto found = tx.exec(select_invoiced, event.payment_id, event.charge_id);
    if (found.empty())
        return; // the charge or its invoice is unknown; reconciliation reports an unknown invoice
    const auto row = found[0];
    if (db::get<bool>(row, "is_first")) {
        schedule_payment_poll(tx, event.payment_id);
        return;
    }
    untracked_payment charge{db::get<base::uuid>(row, "order_id"), db::get<base::uuid>(row, "account_id"),
        event.charge_id, {db::get<std::int64_t>(row, "stars"), currency::stars},
        db::get<base::time_point>(row, "paid_at")};
    const bool is_renewal = db::get<bool>(row, "is_renewal");
    if (db::get<bool>(row, "saves_method") && !is_renewal)
        charge.saved_method = event.charge_id;
    if (const auto subscription_id = db::get_optional<base::uuid>(row, "subscription_id");
        subscription_id && is_renewal)
        credit_provider_renewal(tx, *subscription_id, charge, cause);
    else
        credit_untracked_payment(tx, charge, cause);
}

void record_unknown_star_charges(db::transaction& tx, const provider_account& account)
{
    if (const auto bot = find_seller_bot(tx, account.seller_id))
        tx.exec(insert_unknown_charges, account.account_id, *bot);
}

void refund_unknown_star_charge(db::transaction& tx, const std::string& charge_id)
{
    for (const auto& first : db::column<std::string>(tx.exec(select_first_charge, charge_id), "charge_id"))
        request_star_cancellation(tx, first);
    request_star_refund(tx, charge_id, base::new_uuid());
}

void schedule_stars_poll(db::transaction& tx, const base::uuid& payment_id)
{
    schedule_payment_poll(tx, payment_id);
    for (const auto& row : tx.exec(select_star_refunds, payment_id)) {
        webhook_event event;
        event.provider_object_id = db::get<std::string>(row, "provider_object_id");
        event.refund_id = event.provider_object_id;
        schedule_payment_poll(tx, db::get<base::uuid>(row, "account_id"), event);
    }
    for (const auto& r : tx.exec(select_cancelled_in_telegram, payment_id))
        cancel_subscription(tx, db::get<base::uuid>(r, "subscription_id"), cancel_reason::buyer);
}

} // namespace coursegate::billing
