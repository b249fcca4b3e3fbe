#include "domain/poll_backoff.hpp"
#include "domain/renewal_decision.hpp"
#include "storage/ledger.hpp"
#include "storage/orders/order_sql_helpers.hpp"
#include "storage/orders/orders.hpp"
#include "storage/payments.hpp"
#include "storage/receipts/missing_receipts.hpp"
#include "storage/refunds/discrepancies.hpp"
#include "storage/refunds/provider_refunds_and_disputes.hpp"
#include "storage/renewals.hpp"
#include "storage/saved_methods.hpp"
#include "storage/sellers/provider_account_rows.hpp"
#include "storage/sellers/provider_accounts.hpp"

#include "coursegate/base/clock.hpp"

namespace coursegate::billing {
namespace {

// The provider's payment page may stay open this long after the order has expired.
constexpr std::chrono::hours checkout_grace_period{1};

constexpr db::statement lease_due_payments{"billing.lease_due_payments", R"(
    with due as (select payment_id, requested_at is not null as is_retry from billing.payments
        where next_check_at <= now() order by next_check_at limit $1 for update skip locked),
      taken as (update billing.payments p set state = case when p.state = any ($2) then $3 else p.state end,
          requested_at = coalesce(p.requested_at, now()), poll_count = p.poll_count + 1, has_new_webhook = false,
          next_check_at = now() + interval '45 seconds', claimed_until = now() + interval '45 seconds'
        from due where p.payment_id = due.payment_id returning p.*, due.is_retry)
    select t.payment_id, t.provider_idempotency_key, t.requested_at, t.is_retry, coalesce(t.provider_object_id, '') as provider_object_id, t.amount,
      case when t.amount = o.total then o.quantity else 1 end as unit_count,
      t.currency, t.poll_count, o.title, o.number, o.order_id, o.user_id, billing.receipt_email(o) as email, o.expires_at, n.telegram_id, a.*,
      o.holds_seats and o.state <> 'open' as should_close, t.is_prepayment, t.is_test as is_test_payment,
      t.saves_method, t.charged_method_token, (select ends_at from billing.orders
        where subscription_id = o.subscription_id and period = o.period - 1) as previous_end
    from taken t join billing.provider_accounts a using (account_id) join billing.orders o using (order_id)
    left join accounts.v_notification_settings n on n.user_id = o.user_id)"};

// The same for one payment. It runs with each purchase, so it has a plan of its own (prefer_index_scans). Change both
// statements together. They share no SQL function: PostgreSQL would replan a data-modifying one at each call.
constexpr db::statement lease_one_payment{"billing.lease_one_payment", R"(
    with due as (select payment_id, requested_at is not null as is_retry from billing.payments where payment_id = $1
        and next_check_at is not null and (claimed_until is null or claimed_until < now()) for update skip locked),
      taken as (update billing.payments p set state = case when p.state = any ($2) then $3 else p.state end,
          requested_at = coalesce(p.requested_at, now()), poll_count = p.poll_count + 1, has_new_webhook = false,
          next_check_at = now() + interval '45 seconds', claimed_until = now() + interval '45 seconds'
        from due where p.payment_id = due.payment_id returning p.*, due.is_retry)
    select t.payment_id, t.provider_idempotency_key, t.requested_at, t.is_retry, coalesce(t.provider_object_id, '') as provider_object_id, t.amount,
      case when t.amount = o.total then o.quantity else 1 end as unit_count,
      t.currency, t.poll_count, o.title, o.number, o.order_id, o.user_id, billing.receipt_email(o) as email, o.expires_at, n.telegram_id, a.*,
      o.holds_seats and o.state <> 'open' as should_close, t.is_prepayment, t.is_test as is_test_payment,
      t.saves_method, t.charged_method_token, (select ends_at from billing.orders
        where subscription_id = o.subscription_id and period = o.period - 1) as previous_end
    from taken t join billing.provider_accounts a using (account_id) join billing.orders o using (order_id)
    left join accounts.v_notification_settings n on n.user_id = o.user_id)"};

constexpr db::statement lock_payment{
    "billing.lock_payment", "select state from billing.payments where payment_id = $1 for no key update"};

// Here and below: a payment whose webhook arrived during a poll is polled again, but not within a second, however many
// webhooks arrive.
constexpr db::statement update_unknown_outcome{"billing.update_unknown_outcome", R"(
    update billing.payments set claimed_until = now() + interval '1 second',
      next_check_at = case when has_new_webhook then now() + interval '1 second' else $2::timestamptz end
    where payment_id = $1)"};

constexpr db::statement update_from_response{"billing.update_from_response", R"(
    update billing.payments set claimed_until = now() + interval '1 second',
      next_check_at = case when has_new_webhook then now() + interval '1 second' else $2::timestamptz end,
      state = $3, provider_object_id = coalesce(nullif($4, ''), provider_object_id), pay_url = coalesce(nullif($5, ''), pay_url),
      payment_instructions = coalesce(nullif($6, ''), payment_instructions), detail = $7
    where payment_id = $1)"};

constexpr db::statement update_succeeded{"billing.update_succeeded",
    "update billing.payments set next_check_at = null, state = 'succeeded', detail = '', succeeded_at = now(),"
    " provider_object_id = coalesce(nullif($2, ''), provider_object_id) where payment_id = $1"};

constexpr db::statement update_is_test{
    "billing.update_is_test", "update billing.payments set is_test = $2 where payment_id = $1"};

constexpr db::statement select_may_test{
    "billing.select_may_test", "select billing.may_pay_in_test_mode($1, $2) as is_allowed"};

// Each reconciliation reads the account's mode first.
constexpr db::statement schedule_mode_refresh{"billing.schedule_mode_refresh",
    "update billing.provider_accounts set next_reconciliation_at = now() where account_id = $1"};

constexpr db::statement schedule_payment{"billing.schedule_payment", R"(
    update billing.payments set has_new_webhook = true, poll_count = 0, next_check_at = greatest(now(), claimed_until)
    where payment_id = $1 and state <> 'succeeded')"};

constexpr db::statement schedule_by_provider_id{"billing.schedule_by_provider_id", R"(
    update billing.payments set has_new_webhook = true, poll_count = 0, next_check_at = greatest(now(), claimed_until)
    where account_id = $1 and state <> 'succeeded' and (provider_object_id = $2 or payment_id = $3))"};

constexpr db::statement schedule_refunds{"billing.schedule_refunds", R"(
    update billing.refunds set has_new_webhook = true, poll_count = 0, next_check_at = greatest(now(), claimed_until)
    where state = 'sent'
      and payment_id in (select payment_id from billing.payments where account_id = $1 and provider_object_id = $2))"};

constexpr db::statement insert_untracked_payment{"billing.insert_untracked_payment", R"(
    insert into billing.payments
      (payment_id, order_id, account_id, currency, amount, state, provider_idempotency_key, provider_object_id, succeeded_at, is_test, created_at)
    values ($1, $2, $3, $4, $5, 'succeeded', $1, $6, now(), (select is_test from billing.provider_accounts where account_id = $3),
      coalesce($7, now()))
    on conflict (account_id, provider_object_id) do nothing
    returning payment_id)"};

constexpr db::statement select_account{"billing.select_account",
    "select seller_id, provider from billing.provider_accounts where account_id = $1"};

due_payment read_due_payment(const pqxx::row& row, const base::keyring& keys)
{
    due_payment out;
    out.account = read_provider_account(row, keys);
    out.poll_count = db::get<int>(row, "poll_count");
    out.is_test = db::get<bool>(row, "is_test_payment");
    auto& request = out.request;
    request.payment_id = db::get<base::uuid>(row, "payment_id");
    request.provider_idempotency_key = db::get<base::uuid>(row, "provider_idempotency_key");
    request.first_asked_at = db::get<base::time_point>(row, "requested_at");
    request.is_retry = db::get<bool>(row, "is_retry");
    request.provider_object_id = db::get<std::string>(row, "provider_object_id");
    request.amount = read_money(row, "amount", "currency").value();
    request.quantity = db::get<int>(row, "unit_count");
    request.is_prepayment = db::get<bool>(row, "is_prepayment");
    request.title = db::get<std::string>(row, "title");
    request.order_number = db::get<std::int64_t>(row, "number");
    request.order_id = db::get<base::uuid>(row, "order_id");
    request.user_id = db::get<base::uuid>(row, "user_id");
    request.email = db::get<std::string>(row, "email");
    request.telegram_id = db::get_optional<std::int64_t>(row, "telegram_id");
    request.expires_at = db::get<base::time_point>(row, "expires_at");
    request.should_close = db::get<bool>(row, "should_close");
    request.saves_method = db::get<bool>(row, "saves_method");
    request.saved_method = db::get_optional<std::string>(row, "charged_method_token").value_or("");
    // Counts from the previous period's end. The order's own start may have moved later after a restore from a backup.
    request.chargeable_since =
        db::get_optional<base::time_point>(row, "previous_end").value_or(request.first_asked_at) -
        charge_lead_time;
    return out;
}

// When to read the payment next. Nothing: don't poll, we will be notified.
std::optional<base::time_point> next_poll_time(const due_payment& due, const payment_response& response)
{
    if (response.next_poll_at)
        return *response.next_poll_at == base::time_point::max() ? std::nullopt : response.next_poll_at;
    const auto now = base::now();
    const bool is_buyer_waiting =
        due.request.saved_method.empty() && now < due.request.expires_at + checkout_grace_period;
    return now + next_poll_delay(due.poll_count, is_buyer_waiting);
}

// How the provider's payment differs from the payment that we asked for, if it does.
std::optional<discrepancy_kind> detect_discrepancy(
    const payment_request& request, const payment_response& response)
{
    if (response.amount != request.amount)
        return discrepancy_kind::amount_mismatch;
    if (response.reference != request.reference())
        return discrepancy_kind::order_mismatch;
    return std::nullopt;
}

void credit_payment(db::transaction& tx, const due_payment& due, const payment_response& response)
{
    const auto& request = due.request;
    tx.exec_deferred(update_succeeded, request.payment_id, response.provider_object_id);
    const ledger_order order_ref{request.order_id, due.account.seller_id};
    post_to_ledger(tx, order_ref, due.account.provider, payment_entries(request.payment_id, request.amount));
    if (response.fee)
        post_to_ledger(tx, order_ref, due.account.provider, fee_entries(request.payment_id, *response.fee));
    track_missing_receipt(tx, {request.payment_id, request.payment_id, response.provider_object_id,
                                  request.amount, response.receipt});
    if (request.saves_method)
        add_saved_method(tx, request.payment_id, response.saved_method, response.saved_method_label);
    settle_order(tx, request.order_id);
}

// Records the mode in which the provider has made the payment: the keys may have changed since the buyer chose
// it. Returns false for test money from somebody who may not pay with it.
bool record_and_check_test_mode(db::transaction& tx, const due_payment& due, const payment_response& response)
{
    auto mode = due.account.mode;
    mode.is_test = mode.is_test || response.is_test;
    save_account_mode(tx, due.account, mode);
    if (mode.is_test != due.is_test)
        tx.exec(update_is_test, due.request.payment_id, mode.is_test);
    return !mode.is_test ||
           db::get<bool>(
               tx.exec(select_may_test, due.request.user_id, due.account.seller_id)[0], "is_allowed");
}

} // namespace

const db::due_condition payment_is_due{
    std::chrono::seconds(2), "(select min(next_check_at) from billing.payments) <= now()"};

std::vector<due_payment> claim_due_payments(db::transaction& tx, const base::keyring& keys, int limit)
{
    const auto [from, to] = transition_for(payment_trigger::requesting);
    std::vector<due_payment> out;
    for (const auto& r : tx.exec(lease_due_payments, limit, from, to))
        out.push_back(read_due_payment(r, keys));
    return out;
}

std::optional<due_payment> claim_payment(
    db::transaction& tx, const base::keyring& keys, const base::uuid& payment_id)
{
    prefer_index_scans(tx);
    const auto [from, to] = transition_for(payment_trigger::requesting);
    const auto leased = tx.exec(lease_one_payment, payment_id, from, to);
    return leased.empty() ? std::nullopt : std::optional(read_due_payment(leased[0], keys));
}

void record_provider_response(db::transaction& tx, const due_payment& due, const payment_response& response)
{
    prefer_index_scans(tx);
    record_credentials_error(tx, due.account.account_id, response.last_error);
    if (response.is_renewal_rejected)
        record_renewal_rejected(tx, due.account.account_id);
    if (response.is_mode_outdated) {
        tx.exec(schedule_mode_refresh, due.account.account_id);
        tx.wake_after_commit(std::string(payments_topic));
    }
    const auto& request = due.request;
    const auto before = db::get<payment_state>(tx.exec(lock_payment, request.payment_id).at(0), "state");
    const auto after =
        response.transition ? next_state(before, *response.transition).value_or(before) : before;
    if (!response.is_known)
        tx.exec_deferred(update_unknown_outcome, request.payment_id, next_poll_time(due, response));
    else if (before != payment_state::succeeded && !record_and_check_test_mode(tx, due, response))
        tx.exec_deferred(update_from_response, request.payment_id, nullptr, payment_state::failed,
            response.provider_object_id, /*pay_url*/ "", /*payment_instructions*/ "", "test_mode");
    else if (after != payment_state::succeeded) {
        const bool is_over = after == payment_state::cancelled || after == payment_state::failed;
        tx.exec_deferred(update_from_response, request.payment_id,
            is_over ? std::nullopt : next_poll_time(due, response), after, response.provider_object_id,
            response.pay_url, response.payment_instructions, response.detail);
        if (is_over && !request.saved_method.empty())
            wake_subscription_of(tx, request.order_id);
    }
    else if (before == payment_state::succeeded)
        return;
    else if (const auto kind = detect_discrepancy(request, response)) {
        record_discrepancy(tx, {*kind, due.account.account_id, response.provider_object_id,
                                   request.payment_id, request.order_id, request.amount, response.amount});
        tx.exec_deferred(update_unknown_outcome, request.payment_id, nullptr);
    }
    else
        credit_payment(tx, due, response);
}

void schedule_payment_poll(db::transaction& tx, const base::uuid& payment_id)
{
    tx.exec(schedule_payment, payment_id);
    tx.wake_after_commit(std::string(payments_topic));
}

void schedule_payment_poll(db::transaction& tx, const base::uuid& account_id, const webhook_event& event)
{
    if (event.provider_object_id.empty())
        return;
    // Also after a refund's webhook, because the payment's own webhook may have been lost.
    tx.exec(schedule_by_provider_id, account_id, event.provider_object_id,
        payment_id_from_reference(event.reference));
    if (!event.refund_id.empty()) {
        tx.exec(schedule_refunds, account_id, event.provider_object_id);
        schedule_reversals_poll(tx, account_id, event.provider_object_id);
    }
    tx.wake_after_commit(std::string(payments_topic));
}

void credit_untracked_payment(
    db::transaction& tx, const untracked_payment& untracked, const events::cause& cause)
{
    const auto id = base::new_uuid();
    const auto inserted = tx.exec(insert_untracked_payment, id, untracked.order_id, untracked.account_id,
        to_string(untracked.amount.currency), untracked.amount.parts, untracked.provider_object_id,
        untracked.paid_at);
    if (inserted.empty())
        return;
    const auto account = tx.exec(select_account, untracked.account_id)[0];
    post_to_ledger(tx, {untracked.order_id, db::get<base::uuid>(account, "seller_id")},
        db::get<provider_kind>(account, "provider"), payment_entries(id, untracked.amount));
    add_saved_method(tx, id, untracked.saved_method);
    if (untracked.refund_reason)
        refund_surplus_and_notify(tx, load_order_for_update(tx, untracked.order_id),
            {.refund_amount = untracked.amount.parts, .refund_reason = *untracked.refund_reason}, cause);
    else
        settle_order(tx, untracked.order_id, cause);
}

} // namespace coursegate::billing
