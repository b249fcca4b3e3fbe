#include "storage/receipts/prepayment_final_receipts.hpp"

#include "domain/poll_backoff.hpp"
#include "storage/sellers/provider_account_rows.hpp"
#include "storage/sellers/provider_accounts.hpp"

#include "coursegate/db/rows.hpp"

namespace coursegate::billing {
namespace {

// Checks the listing's date too, because the event may have been moved while billing was down. Locks the orders, so
// that the next statement sees each refund that is being decided.
constexpr db::statement lock_due_prepayments{"billing.lock_due_prepayments", R"(
    select s.payment_id from billing.final_receipts s join billing.products p using (product_id)
    join billing.payments m using (payment_id) join billing.orders o using (order_id)
    where s.state = 'waiting' and p.event_starts_at <= now() and exists (select from billing.v_listings l
        where l.item_id = p.product_id and l.slice = p.listing_module and l.event_starts_at <= now())
    limit 200 for no key update of s, o skip locked)"};

constexpr db::statement set_final_receipt_amounts{"billing.set_final_receipt_amounts", R"(
    update billing.final_receipts s set amount = greatest(x.amount, 0), earlier_refund_ids = x.refunds, due_at = now(),
      state = case when x.amount > 0 then 'due' else 'not_needed' end, next_check_at = case when x.amount > 0 then now() end
    from (select p.payment_id, array(select refund_id from billing.refunds r where r.payment_id = p.payment_id) as refunds,
        p.amount - (select coalesce(sum(amount), 0) from billing.refunds r where r.payment_id = p.payment_id)
          - (select coalesce(sum(amount), 0) from billing.disputes d where d.payment_id = p.payment_id and d.state = 'lost') as amount
      from billing.payments p where p.payment_id = any ($1)) x
    where s.payment_id = x.payment_id and s.state = 'waiting')"};

constexpr db::statement lease_final_receipts{"billing.lease_final_receipts", R"(
    with taken as (update billing.final_receipts set poll_count = poll_count + 1, next_check_at = now() + interval '90 seconds'
        where payment_id = any (array(select payment_id from billing.final_receipts where next_check_at <= now()
          order by next_check_at limit $1 for no key update skip locked))
        returning *)
    select t.payment_id, t.amount, t.poll_count, p.currency, coalesce(p.provider_object_id, '') as provider_object_id, o.title, billing.receipt_email(o) as email, a.*,
      case when t.amount * o.quantity = o.total * (o.quantity - o.returned) then o.quantity - o.returned else 1 end as unit_count
    from taken t join billing.payments p using (payment_id) join billing.provider_accounts a using (account_id)
    join billing.orders o using (order_id))"};

constexpr db::statement update_final_receipt{"billing.update_final_receipt", R"(
    update billing.final_receipts set state = $2, next_check_at = $3, provider_object_id = coalesce(nullif($4, ''), provider_object_id), detail = $5,
      due_at = case when $2 = 'manual' then now() else due_at end
    where payment_id = $1 and state = 'due')"};

constexpr db::statement select_final_receipts{"billing.select_final_receipts", R"(
    select s.state, a.issues_receipts as is_automatic, coalesce(s.amount, m.amount) as amount, m.currency, p.event_starts_at
    from billing.payments m join billing.final_receipts s using (payment_id)
    join billing.provider_accounts a using (account_id) join billing.products p using (product_id)
    where m.order_id = $1 and s.state <> 'not_needed' and (s.state <> 'waiting'
      or m.amount > (select coalesce(sum(amount), 0) from billing.refunds r where r.payment_id = m.payment_id))
    order by m.created_at)"};

} // namespace

const db::due_condition final_receipt_is_due{std::chrono::seconds(2), R"(
    (select min(next_check_at) from billing.final_receipts) <= now() or exists (select from billing.final_receipts s
      join billing.products p using (product_id) where s.state = 'waiting' and p.event_starts_at <= now()))"};

std::vector<due_receipt> claim_due_receipts(db::transaction& tx, const base::keyring& keys, int limit)
{
    if (const auto due_ids = db::column<base::uuid>(tx.exec(lock_due_prepayments), "payment_id");
        !due_ids.empty())
        tx.exec(set_final_receipt_amounts, due_ids);
    std::vector<due_receipt> out;
    for (const auto& row : tx.exec(lease_final_receipts, limit)) {
        auto& receipt = out.emplace_back();
        receipt.account = read_provider_account(row, keys);
        receipt.poll_count = db::get<int>(row, "poll_count");
        auto& payment = receipt.payment;
        payment.payment_id = db::get<base::uuid>(row, "payment_id");
        payment.is_retry = receipt.poll_count > 1;
        payment.provider_object_id = db::get<std::string>(row, "provider_object_id");
        payment.amount = read_money(row, "amount", "currency").value();
        payment.quantity = db::get<int>(row, "unit_count");
        payment.title = db::get<std::string>(row, "title");
        payment.email = db::get<std::string>(row, "email");
    }
    return out;
}

void record_provider_response(db::transaction& tx, const due_receipt& due, const receipt_response& response)
{
    if (!response.last_error.empty())
        record_credentials_error(tx, due.account.account_id, response.last_error);
    std::optional<base::time_point> next;
    if (!response.is_known)
        next = response.next_poll_at.value_or(
            base::now() + next_poll_delay(due.poll_count, /*is_buyer_waiting=*/false));
    const auto state = !response.is_known   ? final_receipt_state::due
                       : response.is_issued ? final_receipt_state::issued
                                            : final_receipt_state::manual;
    tx.exec(update_final_receipt, due.payment.payment_id, state, next, response.provider_object_id,
        response.detail);
}

std::vector<final_receipt> final_receipts_of(db::transaction& tx, const base::uuid& order_id)
{
    std::vector<final_receipt> out;
    for (const auto& row : tx.exec(select_final_receipts, order_id))
        out.push_back({db::get<final_receipt_state>(row, "state"), db::get<bool>(row, "is_automatic"),
            read_money(row, "amount", "currency").value(),
            db::get_optional<base::time_point>(row, "event_starts_at")});
    return out;
}

} // namespace coursegate::billing
