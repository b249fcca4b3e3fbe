#include "storage/renewal_state.hpp"

#include "domain/state_machines.hpp"
#include "storage/payment_method_change.hpp"

#include "coursegate/db/rows.hpp"
#include "coursegate/db/transaction.hpp"

namespace coursegate::billing {

BOOST_DESCRIBE_STRUCT(period_part, (),
    (is_replaced, is_archived, is_blocked, is_unavailable, is_course_ending, is_covered_indefinitely,
        covered_until))
BOOST_DESCRIBE_STRUCT(renewal_state, (),
    (now, renews_at, next_period_at, access_until, is_yearly, is_charged_by_provider,
        is_renewal_reminder_sent, is_past_due, grace_days_left, retry_at, has_keys_of_other_mode,
        is_order_cancelled))

namespace {

// Access without an end is reported as `is_covered_indefinitely`; any date from 2200 on stands for that.
constexpr db::statement select_period_parts{"billing.select_period_parts", R"(
    select p.is_replaced, p.is_archived, p.is_blocked, p.is_unavailable, p.is_course_ending,
      coalesce(p.covered_until >= '2200-01-01', false) as is_covered_indefinitely,
      case when p.covered_until < '2200-01-01' then p.covered_until end as covered_until
    from billing.subscriptions s join billing.orders o using (subscription_id, period), billing.next_period_parts(o) p
    where s.subscription_id = $1)"};

// `has_missed_stars`: Telegram's list of transactions was read well after the charge was due, and all of it is
// credited. If the list cannot be read, we stop waiting after a whole period.
// A test subscription ends under live keys, because it would be postponed, and so be free, forever.
// `charge` leaves out the attempts that we withdrew or refunded, and those declined before a postponement.
constexpr db::statement select_renewal_state{"billing.select_renewal_state", R"(
    select now() as now, s.renews_at, greatest(s.paid_until, s.postponed_until) as next_period_at,
      coalesce(last.grace_until, last.ends_at) as access_until, o.term = 'year' as is_yearly,
      o.currency = 'XTR' as is_charged_by_provider, s.is_renewal_reminder_sent, s.state = 'past_due' as is_past_due, s.grace_days_left,
      coalesce(s.retry_at, now()) as retry_at, s.hold_reason, a.is_test <> p.is_test as has_keys_of_other_mode,
      coalesce(due.state = 'cancelled', false) as is_order_cancelled,
      coalesce(s.pending_cancel_reason, (select 'erasure' from accounts.v_closed_accounts
        where user_id = o.user_id and merged_into is null),
        case when p.is_test and not a.is_test then 'seller' end) as pending_cancel_reason,
      charge.state as charge_state, charge.detail as charge_detail,
      case when o.currency = 'XTR' then now() > s.renews_at + interval '30 days' or exists (
        select from telegram.v_star_payments f join telegram.v_bots b on b.name = f.bot
        where f.charge_id = p.provider_object_id and b.star_transactions_read_at > s.renews_at + interval '2 hours' and not exists (
          select from telegram.v_star_payments c where c.payment_id = f.payment_id and not exists (
            select from billing.payments k where k.account_id = p.account_id and k.provider_object_id = c.charge_id)))
        else false end as has_missed_stars
    from billing.subscriptions s
    join billing.orders o on o.subscription_id = s.subscription_id and o.period = s.period
    join billing.payments p on p.payment_id = s.payment_id join billing.provider_accounts a using (account_id)
    cross join billing.last_order_of_term(o) last
    left join billing.orders due on due.subscription_id = s.subscription_id and due.period = s.period + 1
    left join lateral (select state, detail from billing.payments
      where order_id = due.order_id and charged_method_token is not null and state <> 'succeeded' and detail <> 'order_closed'
        and (created_at >= s.renews_at or state not in ('cancelled', 'failed')) order by created_at desc limit 1) charge on true
    where s.subscription_id = $1)"};

} // namespace

period_usability evaluate_next_period(db::transaction& tx, const base::uuid& subscription_id)
{
    return evaluate_period(db::read_all<period_part>(tx.exec(select_period_parts, subscription_id)));
}

renewal_state load_renewal_state(db::transaction& tx, const base::uuid& subscription_id)
{
    const auto row = tx.exec(select_renewal_state, subscription_id).at(0);
    auto out = db::read<renewal_state>(row);
    out.is_buyer_paying = is_method_change_under_way(tx, subscription_id);
    out.period = evaluate_next_period(tx, subscription_id);
    out.hold = db::get_optional<hold_reason>(row, "hold_reason");
    out.lost_cancellation = db::get_optional<cancel_reason>(row, "pending_cancel_reason");
    const auto charge = db::get_optional<payment_state>(row, "charge_state");
    if (charge == payment_state::cancelled || charge == payment_state::failed)
        out.charge = classify_decline(db::get<std::string>(row, "charge_detail"));
    else if (charge)
        out.charge = charge_status::pending;
    else if (db::get<bool>(row, "has_missed_stars")) // only Telegram can try again
        out.charge = charge_status::declined_permanently;
    return out;
}

} // namespace coursegate::billing
