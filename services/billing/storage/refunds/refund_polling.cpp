#include "domain/poll_backoff.hpp"
#include "storage/ledger.hpp"
#include "storage/orders/orders.hpp"
#include "storage/receipts/missing_receipts.hpp"
#include "storage/refunds/provider_refunds_and_disputes.hpp"
#include "storage/refunds/refunds.hpp"
#include "storage/sellers/provider_account_rows.hpp"
#include "storage/sellers/provider_accounts.hpp"

namespace coursegate::billing {
namespace {

constexpr db::statement lease_refunds{"billing.lease_refunds", R"(
    with due as (select refund_id, requested_at is not null as is_retry from billing.refunds
        where next_check_at <= now() order by next_check_at limit $1 for update skip locked),
      taken as (update billing.refunds r set state = case when r.state = any ($2) then $3 else r.state end,
          requested_at = coalesce(r.requested_at, now()), poll_count = r.poll_count + 1, has_new_webhook = false,
          next_check_at = now() + interval '45 seconds', claimed_until = now() + interval '45 seconds'
        from due where r.refund_id = due.refund_id returning r.*, due.is_retry)
    select t.refund_id, t.provider_idempotency_key, t.requested_at, t.is_retry, coalesce(t.provider_object_id, '') as provider_object_id, t.poll_count,
      t.amount, coalesce(t.unit_count, 1) as unit_count, t.reason, p.payment_id, p.currency, p.amount as payment_amount,
      coalesce(p.provider_object_id, '') as payment_object_id, o.title, o.number, o.order_id, o.user_id, billing.receipt_email(o) as email,
      p.is_prepayment, exists (select from billing.final_receipts s where s.payment_id = p.payment_id
        and s.state <> 'waiting' and t.refund_id <> all (s.earlier_refund_ids)) as is_after_final_receipt,
      o.email as ordered_email, n.telegram_id, a.*
    from taken t join billing.payments p using (payment_id) join billing.provider_accounts a using (account_id)
    join billing.orders o using (order_id) left join accounts.v_notification_settings n on n.user_id = o.user_id)"};

constexpr db::statement lock_refund_state{
    "billing.lock_refund_state", "select state from billing.refunds where refund_id = $1 for update"};

constexpr db::statement update_refund{"billing.update_refund", R"(
    update billing.refunds set state = $3, provider_object_id = coalesce(nullif($4, ''), provider_object_id), detail = $5,
      next_check_at = case when $2::timestamptz is null then null when has_new_webhook then now() + interval '1 second' else $2 end,
      claimed_until = now() + interval '1 second', returned_at = case when $3 = 'returned' then now() end
    where refund_id = $1)"};

due_refund read_due_refund(const pqxx::row& row, const base::keyring& keys)
{
    due_refund out;
    out.account = read_provider_account(row, keys);
    out.poll_count = db::get<int>(row, "poll_count");
    auto& request = out.request;
    request.refund_id = db::get<base::uuid>(row, "refund_id");
    request.provider_idempotency_key = db::get<base::uuid>(row, "provider_idempotency_key");
    request.first_asked_at = db::get<base::time_point>(row, "requested_at");
    request.is_retry = db::get<bool>(row, "is_retry");
    request.provider_object_id = db::get<std::string>(row, "provider_object_id");
    request.amount = read_money(row, "amount", "currency").value();
    request.quantity = db::get<int>(row, "unit_count");
    request.reason = db::get<std::string>(row, "reason");
    auto& payment = request.payment;
    payment.payment_id = db::get<base::uuid>(row, "payment_id");
    payment.provider_object_id = db::get<std::string>(row, "payment_object_id");
    payment.amount = read_money(row, "payment_amount", "currency").value();
    request.is_after_final_receipt = db::get<bool>(row, "is_after_final_receipt");
    payment.is_prepayment = db::get<bool>(row, "is_prepayment") && !request.is_after_final_receipt;
    payment.title = db::get<std::string>(row, "title");
    payment.order_number = db::get<std::int64_t>(row, "number");
    payment.order_id = db::get<base::uuid>(row, "order_id");
    payment.user_id = db::get<base::uuid>(row, "user_id");
    payment.email = db::get<std::string>(row, "email");
    request.has_new_email = payment.email != db::get<std::string>(row, "ordered_email");
    payment.telegram_id = db::get_optional<std::int64_t>(row, "telegram_id");
    return out;
}

} // namespace

const db::due_condition refund_is_due{
    std::chrono::seconds(2), "(select min(next_check_at) from billing.refunds) <= now()"};

std::vector<due_refund> claim_due_refunds(db::transaction& tx, const base::keyring& keys, int limit)
{
    std::vector<due_refund> out;
    const auto [from, to] = transition_for(refund_trigger::requesting);
    for (const auto& r : tx.exec(lease_refunds, limit, from, to))
        out.push_back(read_due_refund(r, keys));
    return out;
}

void record_provider_response(db::transaction& tx, const due_refund& due, const refund_response& response)
{
    const auto& id = due.request.refund_id;
    record_credentials_error(tx, due.account.account_id, response.last_error);
    const auto before = db::get<refund_state>(tx.exec(lock_refund_state, id)[0], "state");
    const auto after = response.is_known && response.transition
                           ? next_state(before, *response.transition).value_or(before)
                           : before;
    if (before == refund_state::returned || before == refund_state::stuck)
        return; // staff resolved the refund first
    std::optional<base::time_point> next;
    if (after == refund_state::sent || after == refund_state::decided) {
        next = response.next_poll_at.value_or(
            base::now() + next_poll_delay(due.poll_count, /*is_buyer_waiting=*/false));
        if (next == base::time_point::max())
            next.reset();
    }
    tx.exec(update_refund, id, next, after, response.provider_object_id, response.detail);
    // The provider may have refused because of a refund in its dashboard, of which we have not heard.
    if (after == refund_state::stuck ||
        (after == refund_state::returned && response.provider_object_id.empty()))
        schedule_reversals_poll(tx, due.account.account_id, due.request.payment.provider_object_id);
    if (after != refund_state::returned)
        return;
    post_to_ledger(tx, {due.request.payment.order_id, due.account.seller_id}, due.account.provider,
        refund_sent_entries(id, due.request.amount));
    track_missing_receipt(tx, {id, due.request.payment.payment_id, response.provider_object_id,
                                  due.request.amount, response.receipt});
    notify_refund_completed(tx, id);
}

} // namespace coursegate::billing
