#include "storage/renewals.hpp"
#include "storage/renewal_state.hpp"
#include "storage/subscription_alerts.hpp"

#include "domain/renewal_decision.hpp"
#include "storage/orders/order_sql_helpers.hpp"
#include "storage/subscription_notifications.hpp"
#include "storage/subscriptions.hpp"

#include "coursegate/db/rows.hpp"

#include <stdexcept>

namespace coursegate::billing {

namespace {

constexpr int max_steps_at_once = 10;

constexpr db::statement lease_subscriptions{"billing.lease_subscriptions", R"(
    update billing.subscriptions set due_at = now() + interval '1 minute' where subscription_id = any (array(
        select subscription_id from billing.subscriptions where due_at <= now()
        order by due_at limit $1 for no key update skip locked))
    returning subscription_id)"};

// A gift or a purchase by hand postpones our charge, and its refund brings the charge forward, though not into the past.
// Telegram keeps its own schedule.
constexpr db::statement update_term_end{"billing.update_term_end", R"(
    update billing.subscriptions s set paid_until = last.ends_at, state = 'active', postponed_until = earliest,
      renews_at = case when o.currency = 'XTR' then s.renews_at else greatest(last.ends_at, earliest) - make_interval(hours => $2) end,
      is_renewal_reminder_sent = s.is_renewal_reminder_sent and o.currency = 'XTR'
    from billing.orders o, billing.last_order_of_term(o) last, now() as earliest
    where s.subscription_id = $1 and o.subscription_id = $1 and o.period = s.period and last.ends_at <> s.paid_until)"};

constexpr db::statement update_hold{"billing.update_hold",
    "update billing.subscriptions set state = 'active', hold_reason = $2, held_at = now() where subscription_id = $1"};

constexpr db::statement update_resumed{"billing.update_resumed",
    "update billing.subscriptions set state = 'active', hold_reason = null where subscription_id = $1"};

constexpr db::statement update_schedule{"billing.update_schedule", R"(
    update billing.subscriptions set postponed_until = $2, renews_at = $3, is_renewal_reminder_sent = false
    where subscription_id = $1)"};

constexpr db::statement update_period_start{"billing.update_period_start",
    "update billing.subscriptions set postponed_until = $2 where subscription_id = $1"};

constexpr db::statement update_reminded{"billing.update_reminded", R"(
    update billing.subscriptions set is_renewal_reminder_sent = true, renews_at = greatest(renews_at, $2::timestamptz)
    where subscription_id = $1)"};

constexpr db::statement update_grace{"billing.update_grace", R"(
    update billing.subscriptions set state = 'past_due', grace_days_left = $2, retry_at = now() + interval '24 hours'
    where subscription_id = $1)"};

constexpr db::statement update_due_at{
    "billing.update_due_at", "update billing.subscriptions set due_at = $2 where subscription_id = $1"};

// The order has what the seller has added to the product, and loses nothing that the seller has removed. Seats are not
// checked, because the subscriber already has one.
constexpr db::statement insert_renewal_order{"billing.insert_renewal_order", R"(
    insert into billing.orders (order_id, subscription_id, period, seller_id, product_id, user_id, mailbox_id, title,
      term, days, currency, full_price, total, renewal_consent, is_test, contents, unlock_mode, progress_gated_course_ids,
      begins_at, ends_at, billing_cycle_anchor, months, expires_at, email, has_separate_email, terms_version, state)
    select billing.renewal_order_id($1, s.period + 1), $1, s.period + 1, o.seller_id, o.product_id, o.user_id,
      o.mailbox_id, o.title, o.term, o.days, o.currency, o.full_price, o.full_price, o.renewal_consent, o.is_test,
      case when has_grown then today.contents else o.contents end, case when has_grown then mode.unlock_mode else o.unlock_mode end,
      case when has_grown then mode.progress_gated_course_ids else o.progress_gated_course_ids end,
      n.begins_at, n.ends_at, n.billing_cycle_anchor, n.months, n.ends_at,
      billing.receipt_email(o), o.has_separate_email,
      case when has_grown and exists (select from billing.products p where p.product_id = o.product_id and p.term = o.term)
        then billing.terms_version(o.product_id) else o.terms_version end,
      case when s.state <> 'cancelled' then 'open' when s.period < s.pending_cancel_period then 'expired' else 'cancelled' end
    from billing.subscriptions s join billing.orders o on o.subscription_id = s.subscription_id and o.period = s.period,
      billing.next_period(o) n, billing.product_unlock_mode(o.product_id) mode,
      billing.current_contents(o.product_id) as today(contents),
      billing.have_contents_grown(today.contents, o.contents) as has_grown
    where s.subscription_id = $1
      and not exists (select from billing.orders where subscription_id = $1 and period = s.period + 1))"};

// An order that was postponed, or whose whole period has passed unpaid, gets the dates that are due now.
constexpr db::statement update_reopened{"billing.update_reopened", R"(
    update billing.orders due set state = $3, begins_at = n.begins_at, ends_at = n.ends_at, expires_at = n.ends_at,
      billing_cycle_anchor = n.billing_cycle_anchor, months = n.months
    from billing.subscriptions s join billing.orders o using (subscription_id, period), billing.next_period(o) n
    where s.subscription_id = $1 and s.state <> 'cancelled' and due.subscription_id = $1 and due.period = s.period + 1
      and due.state = any ($2) and (due.state <> $3 or due.ends_at <> n.ends_at))"};

// The order may be weeks old, after a hold or an abandoned change of card. It gets what the seller has added since.
constexpr db::statement update_grown_contents{"billing.update_grown_contents", R"(
    update billing.orders o set contents = billing.current_contents(o.product_id),
      (unlock_mode, progress_gated_course_ids) = (select m.unlock_mode, m.progress_gated_course_ids from billing.product_unlock_mode(o.product_id) m),
      terms_version = case when exists (select from billing.products p where p.product_id = o.product_id and p.term = o.term)
        then billing.terms_version(o.product_id) else o.terms_version end
    where o.subscription_id = $1 and o.state = 'open' and billing.have_contents_grown(billing.current_contents(o.product_id), o.contents))"};

constexpr db::statement select_next_order{"billing.select_next_order", R"(
    select billing.renewal_order_id(subscription_id, period + 1) as order_id from billing.subscriptions
    where subscription_id = $1)"};

// The payment's ID is also its idempotency key.
constexpr db::statement insert_charge{"billing.insert_charge", R"(
    insert into billing.payments (payment_id, provider_idempotency_key, order_id, account_id, currency, amount, next_check_at, is_test, charged_method_token)
    select k.id, k.id, o.order_id, p.account_id, o.currency, o.total - b.at_hand, now(), p.is_test, m.token
    from billing.orders o join billing.subscriptions s using (subscription_id)
    join billing.payments p on p.payment_id = s.payment_id join billing.saved_methods m on m.payment_id = s.payment_id,
      billing.order_balance(o.order_id) b, lateral (select md5(o.order_id || '/' || count(*))::uuid as id
        from billing.payments where order_id = o.order_id and charged_method_token is not null) k
    where o.order_id = $1
    on conflict (payment_id) do update set charged_method_token = excluded.charged_method_token)"};

constexpr db::statement select_chargeable{"billing.select_chargeable", R"(
    select o.subscription_id from billing.payments p join billing.orders o using (order_id)
    where p.payment_id = $1 and o.state = 'open' and o.ends_at > now())"};

constexpr db::statement update_due_now{"billing.update_due_now", R"(
    update billing.subscriptions set due_at = now()
    where subscription_id = (select subscription_id from billing.orders where order_id = $1) and state <> 'cancelled')"};

constexpr db::statement cancel_expired_period{"billing.cancel_expired_period", R"(
    update billing.orders o set state = $3 from billing.subscriptions s
    where o.order_id = $1 and o.state = any ($2) and s.subscription_id = o.subscription_id and o.period > s.pending_cancel_period)"};

constexpr db::statement select_credited{"billing.select_credited",
    "select from billing.payments where account_id = $1 and provider_object_id = $2"};

constexpr db::statement select_returned_charge{"billing.select_returned_charge",
    "select from telegram.v_star_payments where charge_id = $1 and returned_at is not null"};

constexpr db::statement select_subscription_of_period{"billing.select_subscription_of_period", R"(
    select subscription_id, true as has_order from billing.orders where order_id = $1 and seller_id = $2 and period > 1
    union all select s.subscription_id, false
    from billing.subscriptions s join billing.orders o on o.order_id = s.subscription_id
    where o.seller_id = $2 and billing.renewal_order_id(s.subscription_id, s.period + 1) = $1 limit 1)"};

constexpr db::statement insert_lost_payment{"billing.insert_lost_payment", R"(
    insert into billing.payments (payment_id, provider_idempotency_key, order_id, account_id, currency, amount, state, provider_object_id, next_check_at,
      is_test, saves_method)
    select $1, $1, order_id, $3, currency, $5, 'open', $4, now(), $7, true from billing.orders
    where order_id = $2 and currency = $6 on conflict do nothing)"};

// The payment matches if its provider_object_id is $2, or if either of the two is null.
constexpr db::statement select_same_payment{"billing.select_same_payment",
    "select from billing.payments where payment_id = $1 and coalesce(provider_object_id = $2, true)"};

void start_charge(db::transaction& tx, const base::uuid& subscription_id)
{
    tx.exec(insert_charge, open_next_period(tx, subscription_id));
    tx.wake_after_commit(std::string(payments_topic));
}

void follow_term_end(db::transaction& tx, const base::uuid& id)
{
    if (tx.exec(update_term_end, id, charge_lead_time.count()).affected_rows() > 0)
        close_unpaid_period(tx, id, order_trigger::timed_out);
}

void hold_renewal(db::transaction& tx, const base::uuid& id, hold_reason reason)
{
    tx.exec(update_hold, id, reason);
    close_unpaid_period(tx, id, order_trigger::timed_out);
    if (reason == hold_reason::blocked) // the timer may not have noticed it yet
        track_blocked_subscribers(tx);
    notify_renewal_postponed(tx, find_subscription(tx, id).value());
}

// Telegram's charge pays the next period, or is refunded. After a restore from a backup, we may see a charge again that
// is already refunded.
void assign_due_charge(db::transaction& tx, const base::uuid& id, untracked_payment& charge)
{
    auto state = load_renewal_state(tx, id);
    state.charge = charge_status::none; // it was not missed after all
    const auto reason = reason_to_postpone(state);
    if (reason && reason != state.hold)
        hold_renewal(tx, id, *reason);
    if (reason || !tx.exec(select_returned_charge, charge.provider_object_id).empty()) {
        const base::time_point next_charge = charge.paid_at.value() + star_period;
        tx.exec(update_schedule, id, next_charge, next_charge);
        wake_subscription_of(tx, id);
        charge.refund_reason = auto_refund_reason::unusable;
        return;
    }
    tx.exec(
        update_schedule, id, std::max(start_after_outage(state), state.period.usable_from), state.renews_at);
    charge.order_id = open_next_period(tx, id);
}

void apply_renewal_step(
    db::transaction& tx, const base::uuid& id, const renewal_state& state, const renewal_step& step)
{
    switch (step.action) {
    case renewal_action::wait:
        tx.exec(update_due_at, id, step.at);
        return;
    case renewal_action::extend_access:
        set_extended_access(tx, id, step.at);
        return;
    case renewal_action::hold:
        hold_renewal(tx, id, step.hold);
        return;
    case renewal_action::reschedule:
        tx.exec(update_resumed, id);
        tx.exec(update_schedule, id, step.at,
            state.is_charged_by_provider ? state.renews_at : step.at - charge_lead_time);
        if (step.at != state.next_period_at)
            close_unpaid_period(tx, id, order_trigger::timed_out);
        return;
    case renewal_action::compensate_outage:
        tx.exec(update_period_start, id, step.at);
        if (state.charge != charge_status::none) // its order has the old dates
            open_next_period(tx, id);
        return;
    case renewal_action::remind:
        tx.exec(update_reminded, id, state.is_charged_by_provider ? state.renews_at : state.now + min_notice);
        notify_upcoming_renewal(tx, find_subscription(tx, id).value());
        return;
    case renewal_action::charge:
        start_charge(tx, id);
        return;
    case renewal_action::begin_grace:
        open_next_period(tx, id);
        tx.exec(update_grace, id, grace_days);
        notify_renewal_failed(tx, find_subscription(tx, id).value(), state.charge == charge_status::declined);
        notify_staff_of_unknown_card(tx, id);
        return;
    case renewal_action::retry_charge:
        start_charge(tx, id);
        [[fallthrough]];
    case renewal_action::use_grace_day:
        open_next_period(tx, id);
        tx.exec(update_grace, id, state.grace_days_left - 1);
        return;
    case renewal_action::cancel:
        cancel_subscription(tx, id, step.reason);
        return;
    }
}

} // namespace

const db::due_condition subscription_is_due{
    std::chrono::seconds(2), "(select min(due_at) from billing.subscriptions) <= now()"};

base::uuid open_next_period(db::transaction& tx, const base::uuid& subscription_id)
{
    const auto [from, to] = transition_for(order_trigger::reopened);
    tx.exec(update_reopened, subscription_id, from, to);
    tx.exec(update_grown_contents, subscription_id);
    tx.exec(insert_renewal_order, subscription_id);
    return db::get<base::uuid>(tx.exec(select_next_order, subscription_id)[0], "order_id");
}

std::vector<base::uuid> claim_due_subscriptions(db::transaction& tx, int limit)
{
    return db::column<base::uuid>(tx.exec(lease_subscriptions, limit), "subscription_id");
}

void advance_subscription(db::transaction& tx, const base::uuid& subscription_id)
{
    if (load_subscription_for_update(tx, subscription_id).is_cancelled())
        return;
    follow_term_end(tx, subscription_id);
    for (int steps = 0; steps < max_steps_at_once; ++steps) {
        const auto state = load_renewal_state(tx, subscription_id);
        const auto step = decide_renewal(state);
        apply_renewal_step(tx, subscription_id, state, step);
        if (step.action == renewal_action::wait || step.action == renewal_action::cancel)
            return;
    }
    throw std::logic_error("billing: the steps of a subscription change nothing");
}

bool may_charge(db::transaction& tx, const base::uuid& payment_id)
{
    const auto found = tx.exec(select_chargeable, payment_id);
    return !found.empty() &&
           is_charge_still_due(load_renewal_state(tx, db::get<base::uuid>(found[0], "subscription_id")));
}

void wake_subscription_of(db::transaction& tx, const base::uuid& order_id)
{
    tx.exec(update_due_now, order_id);
    tx.wake_after_commit(std::string(subscriptions_topic));
}

void credit_provider_renewal(db::transaction& tx, const base::uuid& subscription_id, untracked_payment charge,
    const events::cause& cause)
{
    auto subscription = load_subscription_for_update(tx, subscription_id);
    if (!tx.exec(select_credited, charge.account_id, charge.provider_object_id).empty())
        return;
    if (!subscription.is_cancelled()) { // we may have been down when the subscription should have ended
        follow_term_end(tx, subscription_id);
        const auto step = decide_renewal(load_renewal_state(tx, subscription_id));
        if (step.action == renewal_action::cancel && step.reason != cancel_reason::payment_failed)
            cancel_subscription(tx, subscription_id, step.reason, cause);
        subscription = find_subscription(tx, subscription_id).value();
    }
    if (subscription.is_cancelled()) {
        charge.order_id = open_next_period(tx, subscription_id);
        const auto [from, to] = transition_for(order_trigger::cancelled);
        tx.exec(cancel_expired_period, charge.order_id, from, to);
    }
    else if (charge.paid_at > subscription.renews_at - std::chrono::days(grace_days))
        assign_due_charge(tx, subscription_id, charge);
    credit_untracked_payment(tx, charge, cause);
}

bool restore_renewal_payment(db::transaction& tx, const provider_account& account, const base::uuid& order_id,
    const provider_payment& listed)
{
    const auto payment_id = payment_id_from_reference(listed.reference);
    const auto found = tx.exec(select_subscription_of_period, order_id, account.seller_id);
    if (found.empty() || !payment_id || !listed.amount || listed.amount->parts <= 0)
        return false;
    const auto subscription_id = db::get<base::uuid>(found[0], "subscription_id");
    load_subscription_for_update(tx, subscription_id);
    if (!db::get<bool>(found[0], "has_order"))
        open_next_period(tx, subscription_id);
    tx.wake_after_commit(std::string(payments_topic));
    const auto stored = tx.exec(insert_lost_payment, *payment_id, order_id, account.account_id,
        listed.unpaid_id.empty() ? listed.provider_object_id : listed.unpaid_id, listed.amount->parts,
        to_string(listed.amount->currency), account.mode.is_test);
    // The subscription's own attempt may have been stored since the caller looked.
    return stored.affected_rows() > 0 ||
           !tx.exec(select_same_payment, *payment_id, listed.provider_object_id).empty();
}

} // namespace coursegate::billing
