#include "storage/refunds/provider_refunds_and_disputes.hpp"

#include "domain/poll_backoff.hpp"
#include "storage/ledger.hpp"
#include "storage/orders/order_sql_helpers.hpp"
#include "storage/refunds/discrepancies.hpp"
#include "storage/refunds/disputes.hpp"
#include "storage/refunds/refunds.hpp"
#include "storage/sellers/provider_account_rows.hpp"

#include <algorithm>

namespace coursegate::billing {
namespace {

// If a worker holds the lease, this changes its end. release_reversals then matches no row, so the payment stays due.
constexpr db::statement schedule_reversals{"billing.schedule_reversals", R"(
    update billing.payments set reversal_poll_count = 0,
      next_reversal_check_at = case when next_reversal_check_at is null then now() else least(next_reversal_check_at, now() + interval '1 second') end
    where account_id = $1 and provider_object_id = $2)"};

constexpr db::statement lease_reversals{"billing.lease_reversals", R"(
    with due as (select payment_id from billing.payments where next_reversal_check_at <= now() and state = 'succeeded'
        order by next_reversal_check_at limit $1 for no key update skip locked),
      taken as (update billing.payments p set next_reversal_check_at = now() + interval '45 seconds', reversal_poll_count = reversal_poll_count + 1
        from due where p.payment_id = due.payment_id returning p.*)
    select t.payment_id, t.provider_object_id, t.next_reversal_check_at, t.reversal_poll_count, a.*
    from taken t join billing.provider_accounts a using (account_id))"};

constexpr db::statement select_next_reversals{"billing.select_next_reversals",
    "select min(next_reversal_check_at) as at from billing.payments where next_reversal_check_at is not null and state = 'succeeded'"};

constexpr db::statement release_reversals{"billing.release_reversals",
    "update billing.payments set next_reversal_check_at = $3 where payment_id = $1 and next_reversal_check_at = $2"};

constexpr db::statement select_refunded{"billing.select_refunded", R"(
    select p.payment_id, p.order_id, p.state, a.provider, r.is_known, r.is_ours, r.is_in_progress,
      p.amount - r.amount as remaining_amount
    from billing.payments p join billing.provider_accounts a using (account_id), lateral (
      select coalesce(sum(amount), 0)::bigint as amount, count(*) filter (where provider_object_id = $3) > 0 as is_known,
        count(*) filter (where state in ('decided', 'sent') and refund_id = $4) > 0 as is_ours,
        count(*) filter (where state in ('decided', 'sent')) > 0 as is_in_progress
      from billing.refunds where payment_id = p.payment_id) r
    where p.account_id = $1 and p.provider_object_id = $2)"};

// Refunds that staff have to send manually, or say that they have sent.
constexpr db::statement lock_manual_refunds{"billing.lock_manual_refunds", R"(
    select refund_id, amount, state = 'stuck' as is_stuck from billing.refunds
    where payment_id = $1 and (state = 'stuck' or (state = 'returned' and provider_object_id is null))
    order by decided_at, refund_id for update)"};

constexpr db::statement link_manual_refund{"billing.link_manual_refund",
    "update billing.refunds set provider_object_id = $2, state = 'returned', returned_at = coalesce(returned_at, now()),"
    " next_check_at = null where refund_id = $1"};

constexpr db::statement reduce_stuck_refund{
    "billing.reduce_stuck_refund", "update billing.refunds set amount = amount - $2 where refund_id = $1"};

constexpr db::statement insert_external_refund{"billing.insert_external_refund", R"(
    insert into billing.refunds (refund_id, payment_id, amount, state, decided_by, reason, provider_idempotency_key, provider_object_id, returned_at)
    values ($1, $2, $3, 'returned', $4, '', $1, $5, now()))"};

constexpr db::statement select_fully_refunded{"billing.select_fully_refunded", R"(
    select sum(p.amount) <= sum((select coalesce(sum(r.amount), 0) from billing.refunds r where r.payment_id = p.payment_id))
      as is_fully_refunded
    from billing.payments p where p.order_id = $1 and p.state = 'succeeded')"};

// A refund that was made in the provider's dashboard, of a payment whose order is locked.
struct external_refund
{
    billing::order order;
    base::uuid payment_id{};
    provider_kind provider{};
    std::string provider_object_id;
    std::int64_t parts = 0;
    std::int64_t left = 0; // of the payment, after all refunds that we know
};

void mark_refund_sent(db::transaction& tx, const external_refund& external, const pqxx::row& manual_refund,
    const events::cause& cause)
{
    const auto id = db::get<base::uuid>(manual_refund, "refund_id");
    tx.exec(link_manual_refund, id, external.provider_object_id);
    if (!db::get<bool>(manual_refund, "is_stuck"))
        return;
    post_to_ledger(tx, {external.order.order_id, external.order.seller_id}, external.provider,
        refund_sent_entries(
            id, {db::get<std::int64_t>(manual_refund, "amount"), external.order.total.currency}));
    notify_refund_completed(tx, id, cause);
}

void post_external_refund_to_ledger(
    db::transaction& tx, const external_refund& external, const events::cause& cause)
{
    const auto manual_refunds = tx.exec(lock_manual_refunds, external.payment_id);
    for (const auto& manual_refund : manual_refunds)
        if (db::get<std::int64_t>(manual_refund, "amount") == external.parts)
            return mark_refund_sent(tx, external, manual_refund, cause);

    // What exceeds the rest of the payment is money that we owed the buyer anyway.
    const auto newly_owed = std::clamp<std::int64_t>(external.left, 0, external.parts);
    auto parts = newly_owed;
    auto excess = external.parts - newly_owed;
    for (const auto& manual_refund : manual_refunds) {
        const auto owed = db::get<std::int64_t>(manual_refund, "amount");
        if (excess == 0 || !db::get<bool>(manual_refund, "is_stuck"))
            continue;
        if (owed <= excess)
            mark_refund_sent(tx, external, manual_refund, cause);
        else {
            tx.exec(reduce_stuck_refund, db::get<base::uuid>(manual_refund, "refund_id"), excess);
            parts += excess;
        }
        excess -= std::min(owed, excess);
    }
    if (parts == 0)
        return;
    const auto id = base::new_uuid();
    tx.exec(insert_external_refund, id, external.payment_id, parts, decided_by_provider,
        external.provider_object_id);
    const ledger_order order_ref{external.order.order_id, external.order.seller_id};
    if (newly_owed > 0 &&
        (external.order.state == order_state::paid || external.order.state == order_state::refunded))
        post_to_ledger(tx, order_ref, external.provider,
            refund_owed_entries(id, {newly_owed, external.order.total.currency}));
    post_to_ledger(
        tx, order_ref, external.provider, refund_sent_entries(id, {parts, external.order.total.currency}));
    if (db::get<bool>(tx.exec(select_fully_refunded, external.order.order_id)[0], "is_fully_refunded"))
        revoke_order_access(tx, external.order.order_id, cause);
    notify_refund_completed(tx, id, cause);
}

} // namespace

void schedule_reversals_poll(
    db::transaction& tx, const base::uuid& account_id, const std::string& provider_object_id)
{
    if (tx.exec(schedule_reversals, account_id, provider_object_id).affected_rows() > 0)
        tx.wake_after_commit(std::string(reversals_topic));
}

std::vector<due_reversals> claim_due_reversals(db::transaction& tx, const base::keyring& keys, int limit)
{
    std::vector<due_reversals> out;
    for (const auto& row : tx.exec(lease_reversals, limit)) {
        auto& due = out.emplace_back();
        due.account = read_provider_account(row, keys);
        due.payment.payment_id = db::get<base::uuid>(row, "payment_id");
        due.payment.provider_object_id = db::get<std::string>(row, "provider_object_id");
        due.lease = db::get<base::time_point>(row, "next_reversal_check_at");
        due.poll_count = db::get<int>(row, "reversal_poll_count");
    }
    return out;
}

std::optional<base::time_point> next_reversals_poll_time(db::transaction& tx)
{
    return db::get_optional<base::time_point>(tx.exec(select_next_reversals)[0], "at");
}

void record_reversals(
    db::transaction& tx, const due_reversals& due, const std::optional<transaction_page>& listed)
{
    bool is_done = listed.has_value();
    if (listed) {
        for (const auto& f : listed->refunds)
            is_done = record_external_refund(tx, due.account.account_id, f) && is_done;
        for (const auto& d : listed->disputes)
            record_provider_dispute(tx, due.account.account_id, d);
    }
    std::optional<base::time_point> next;
    if (!is_done) {
        next = base::now() + next_poll_delay(due.poll_count, /*is_buyer_waiting=*/false);
        tx.wake_after_commit(std::string(reversals_topic));
    }
    tx.exec(release_reversals, due.payment.payment_id, due.lease, next);
}

bool record_external_refund(db::transaction& tx, const base::uuid& account_id,
    const provider_refund& reported, const events::cause& cause)
{
    const auto read = [&] {
        return tx.exec(select_refunded, account_id, reported.payment_object_id, reported.provider_object_id,
            reported.refund_id);
    };
    const auto before = read();
    if (before.empty() || db::get<bool>(before[0], "is_known")) // empty: the seller's other business
        return true;
    if (db::get<payment_state>(before[0], "state") != payment_state::succeeded)
        return false;
    external_refund found;
    found.order = load_order_for_update(tx, db::get<base::uuid>(before[0], "order_id"));
    const auto row = read()[0]; // again, now that nobody else can add a refund
    if (db::get<bool>(row, "is_known"))
        return true;
    found.payment_id = db::get<base::uuid>(row, "payment_id");
    if (!reported.amount || reported.amount->parts <= 0 ||
        reported.amount->currency != found.order.total.currency)
    {
        record_discrepancy(
            tx, {discrepancy_kind::refunded_at_provider, account_id, reported.provider_object_id,
                    found.payment_id, found.order.order_id, found.order.total, reported.amount});
        return true;
    }
    found.provider = db::get<provider_kind>(row, "provider");
    found.provider_object_id = reported.provider_object_id;
    found.parts = reported.amount->parts;
    found.left = db::get<std::int64_t>(row, "remaining_amount");
    if (db::get<bool>(row, "is_ours") || (found.parts > found.left && db::get<bool>(row, "is_in_progress")))
        return false;
    post_external_refund_to_ledger(tx, found, cause);
    return true;
}

} // namespace coursegate::billing
