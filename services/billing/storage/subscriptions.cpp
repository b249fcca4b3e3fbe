#include "storage/subscriptions.hpp"

#include "storage/orders/order_sql_helpers.hpp"
#include "storage/saved_methods.hpp"
#include "storage/sellers/provider_account_rows.hpp"
#include "storage/subscription_notifications.hpp"

#include "coursegate/db/rows.hpp"
#include "coursegate/outbox/outbox.hpp"
#include "coursegate/site/audit.hpp"
#include "coursegate/site/request_error.hpp"

namespace coursegate::billing {

BOOST_DESCRIBE_STRUCT(subscription, (),
    (subscription_id, seller_id, product_id, user_id, course_id, email, title, term, provider, is_test, state,
        created_at, renews_at, paid_until, unpaid_order_id, grace_ends_at, held_at, is_blocked, cancelled_at))
BOOST_DESCRIBE_STRUCT(subscription_totals, (), (subscribers, past_due, recently_cancelled))

namespace {

constexpr db::statement select_subscription{
    "billing.select_subscription", "select * from billing.v_subscriptions where subscription_id = $1"};

constexpr db::statement select_buyer_subscriptions{"billing.select_buyer_subscriptions",
    "select * from billing.v_subscriptions where user_id = $1 and state <> 'cancelled' order by renews_at, subscription_id"};

constexpr db::statement lock_subscription{"billing.lock_subscription",
    "select from billing.subscriptions where subscription_id = $1 for no key update"};

constexpr db::statement select_renewing_providers{"billing.select_renewing_providers",
    "select provider from billing.provider_accounts where seller_id = $1 and renewal = 'on'"};

// Telegram charges 30 days after its own last charge, whatever the buyer has paid for.
constexpr db::statement select_paid_period{"billing.select_paid_period", R"(
    select coalesce(o.subscription_id, o.order_id) as subscription_id, coalesce(o.period, 1) as period, o.ends_at,
      (select m.payment_id from billing.payments p join billing.saved_methods m using (payment_id)
       where p.order_id = $1 and m.detach_attempt_count = 0 order by p.succeeded_at limit 1 for update of m) as payment_id,
      (select min(s.paid_at) from billing.payments p join telegram.v_star_payments s on s.charge_id = p.provider_object_id
       where p.order_id = $1 and p.currency = 'XTR') as stars_paid_at
    from billing.orders o where order_id = $1)"};

// The buyer may have cancelled in Telegram before we credited the first payment.
constexpr db::statement insert_subscription{"billing.insert_subscription", R"(
    with first as (update billing.orders set subscription_id = order_id, period = 1 where order_id = $1)
    insert into billing.subscriptions (subscription_id, payment_id, paid_until, renews_at, due_at, pending_cancel_reason)
    values ($1, $2, $3, $4, now(),
      (select 'buyer' from telegram.v_star_invoices where payment_id = $2 and cancelled_at is not null)))"};

constexpr db::statement update_period{"billing.update_period", R"(
    update billing.subscriptions set state = 'active', period = $2, payment_id = coalesce($3, payment_id), paid_until = $4,
      renews_at = $5, is_renewal_reminder_sent = false, grace_days_left = 0, retry_at = null, due_at = now(),
      hold_reason = null, held_at = null, postponed_until = null
    where subscription_id = $1)"};

constexpr db::statement select_method_payment{"billing.select_method_payment",
    "select payment_id from billing.subscriptions where subscription_id = $1"};

constexpr db::statement update_cancelled{"billing.update_cancelled", R"(
    update billing.subscriptions set state = 'cancelled', cancel_reason = $2, cancelled_at = now(), due_at = null, hold_reason = null
    where subscription_id = $1 returning payment_id, period < pending_cancel_period as has_lost_payment)"};

constexpr db::statement update_unpaid_period{"billing.update_unpaid_period", R"(
    update billing.orders set state = $3, expires_at = least(expires_at, now())
    where subscription_id = $1 and state = any ($2) returning order_id)"};

// Makes the buyer's other subscriptions due, because one for the same contents may have shared this one's grace period.
constexpr db::statement update_others_due{"billing.update_others_due", R"(
    update billing.subscriptions set due_at = now() where state <> 'cancelled' and subscription_id = any (array(
      select e.order_id from billing.orders o join billing.orders e using (user_id) where o.order_id = $1 and e.period = 1)))"};

// Only the last order of the term has the grace, because the quotas of overlapping orders would add up. Returns the
// courses in which the buyer's access changes.
constexpr db::statement update_extension{"billing.update_extension", R"(
    with wanted as (select e.order_id, case when e.order_id = last.order_id and $2 > e.ends_at then $2::timestamptz end as grace_until
        from billing.subscriptions s join billing.orders o using (subscription_id, period), billing.last_order_of_term(o) last, billing.orders e
        where s.subscription_id = $1 and e.user_id = o.user_id and (e.subscription_id = $1 or e.order_id = last.order_id and $2 is not null
          or (e.product_id = o.product_id or billing.is_repeat_purchase(e, o)) and not exists (
            select from billing.subscriptions t where t.subscription_id = e.subscription_id and t.state <> 'cancelled'))),
      changed as (update billing.orders o set grace_until = w.grace_until from wanted w
        where o.order_id = w.order_id and o.grace_until is distinct from w.grace_until
        returning o.order_id, user_id, contents, coalesce(w.grace_until, ends_at) as until),
      entitled as (update billing.entitlements e set until = c.until from changed c where e.order_id = c.order_id)
    select distinct user_id, c.course_id from changed, jsonb_to_recordset(contents) as c(course_id bigint))"};

constexpr db::statement select_seller_subscriptions{"billing.select_seller_subscriptions", R"(
    select * from billing.v_subscriptions where seller_id = $1 and $2 = case when hold_reason is null then state else 'postponed' end
    order by coalesce(cancelled_at, created_at) desc, subscription_id offset $3 limit $4)"};

constexpr db::statement count_subscriptions{"billing.count_subscriptions", R"(
    select count(distinct user_id) filter (where state <> 'cancelled') as subscribers,
      count(*) filter (where state = 'past_due') as past_due,
      count(*) filter (where cancelled_at > now() - interval '30 days') as recently_cancelled
    from billing.v_subscriptions where seller_id = $1)"};

constexpr db::statement sum_monthly_revenue{"billing.sum_monthly_revenue", R"(
    select currency, round(sum(amount / case term when 'year' then 12.0 else 1 end))::bigint as amount
    from billing.v_subscriptions where seller_id = $1 and state <> 'cancelled' and hold_reason is null
    group by currency order by count(*) desc, currency)"};

std::vector<subscription> read_subscriptions(const pqxx::result& rows)
{
    std::vector<subscription> out;
    for (const auto& row : rows) {
        auto& item = out.emplace_back(db::read<subscription>(row));
        item.amount = read_money(row, "amount", "currency").value();
        item.reason = db::get_optional<cancel_reason>(row, "cancel_reason");
        item.hold = db::get_optional<hold_reason>(row, "hold_reason");
    }
    return out;
}

} // namespace

std::optional<subscription> find_subscription(db::transaction& tx, const base::uuid& subscription_id)
{
    auto found = read_subscriptions(tx.exec(select_subscription, subscription_id));
    return found.empty() ? std::nullopt : std::optional(std::move(found.front()));
}

std::vector<subscription> list_buyer_subscriptions(db::transaction& tx, const base::uuid& user_id)
{
    return read_subscriptions(tx.exec(select_buyer_subscriptions, user_id));
}

subscription load_subscription_for_update(db::transaction& tx, const base::uuid& subscription_id)
{
    if (const auto first = find_order(tx, subscription_id))
        lock_buyer_orders(tx, first->user_id);
    if (tx.exec(lock_subscription, subscription_id).empty())
        throw site::not_found("Subscription not found.", "id");
    return find_subscription(tx, subscription_id).value();
}

std::vector<provider_kind> list_renewing_providers(db::transaction& tx, const base::uuid& seller_id)
{
    return db::column<provider_kind>(tx.exec(select_renewing_providers, seller_id), "provider");
}

std::optional<subscription> record_paid_period(
    db::transaction& tx, const base::uuid& order_id, const events::cause& cause)
{
    const auto row = tx.exec(select_paid_period, order_id)[0];
    const auto id = db::get<base::uuid>(row, "subscription_id");
    const auto method = db::get_optional<base::uuid>(row, "payment_id");
    const auto ends_at = db::get<base::time_point>(row, "ends_at");
    const auto stars_paid_at = db::get_optional<base::time_point>(row, "stars_paid_at");
    const base::time_point renews_at =
        stars_paid_at ? *stars_paid_at + star_period : ends_at - charge_lead_time;
    if (id == order_id) {
        if (!method)
            return std::nullopt;
        tx.exec(insert_subscription, id, *method, ends_at, renews_at);
    }
    else {
        if (load_subscription_for_update(tx, id)
                .is_cancelled()) // the buyer has paid by hand after the grace period
            return std::nullopt;
        if (method)
            schedule_method_release(
                tx, db::get<base::uuid>(tx.exec(select_method_payment, id)[0], "payment_id"));
        tx.exec(update_period, id, db::get<int>(row, "period"), method, ends_at, renews_at);
    }
    set_extended_access(tx, id, ends_at + std::chrono::days(grace_days), cause);
    if (method)
        keep_saved_method(tx, *method);
    return find_subscription(tx, id);
}

bool cancel_subscription(
    db::transaction& tx, const base::uuid& subscription_id, cancel_reason reason, const events::cause& cause)
{
    if (load_subscription_for_update(tx, subscription_id).is_cancelled())
        return false;
    const auto cancelled = tx.exec(update_cancelled, subscription_id, reason);
    schedule_method_release(tx, db::get<base::uuid>(cancelled[0], "payment_id"));
    set_extended_access(tx, subscription_id, std::nullopt, cause);
    // An expired order still accepts late money, such as a transfer that the buyer sent on the last day of grace.
    const bool accepts_money =
        reason == cancel_reason::payment_failed || db::get<bool>(cancelled[0], "has_lost_payment");
    close_unpaid_period(
        tx, subscription_id, accepts_money ? order_trigger::timed_out : order_trigger::cancelled, cause);
    tx.exec(update_others_due, subscription_id);
    if (reason != cancel_reason::erasure)
        notify_subscription_cancelled(tx, find_subscription(tx, subscription_id).value(), cause);
    return true;
}

void close_unpaid_period(
    db::transaction& tx, const base::uuid& subscription_id, order_trigger trigger, const events::cause& cause)
{
    const auto [from, to] = transition_for(trigger);
    for (const auto& order_id : read_order_ids(tx.exec(update_unpaid_period, subscription_id, from, to)))
        settle_order(tx, order_id, cause);
}

void cancel_subscription_of(
    db::transaction& tx, const order& order, cancel_reason reason, const events::cause& cause)
{
    // The first order of a deleted buyer, and with it the subscription, is purged before the later ones.
    if (order.subscription_id && find_subscription(tx, *order.subscription_id))
        cancel_subscription(tx, *order.subscription_id, reason, cause);
}

void cancel_subscription_as_seller(
    db::transaction& tx, const site::actor& by, const base::uuid& subscription_id)
{
    if (!cancel_subscription(tx, subscription_id, cancel_reason::seller, site::cause_of(by)))
        return;
    const auto first = find_order(tx, subscription_id).value();
    site::write_audit(tx, service, by, "order.cancel_subscription",
        seller_audit_target(tx, first.seller_id, "order/" + std::to_string(first.number)), nullptr,
        {{"title", first.title}});
}

void set_extended_access(db::transaction& tx, const base::uuid& subscription_id,
    std::optional<base::time_point> until, const events::cause& cause)
{
    std::vector<events::envelope> envelopes;
    for (const auto& r : tx.exec(update_extension, subscription_id, until))
        envelopes.push_back(entitlement_changed_event(
            db::get<base::uuid>(r, "user_id"), db::get<std::int64_t>(r, "course_id"), cause));
    outbox::add_envelopes(tx, envelopes);
}

std::vector<subscription> search_subscriptions(db::transaction& tx, const subscription_search& search)
{
    return read_subscriptions(
        tx.exec(select_seller_subscriptions, search.seller_id, search.group, search.skip, search.limit));
}

subscription_totals load_subscription_totals(db::transaction& tx, const base::uuid& seller_id)
{
    auto out = db::read<subscription_totals>(tx.exec(count_subscriptions, seller_id)[0]);
    for (const auto& r : tx.exec(sum_monthly_revenue, seller_id))
        out.monthly_revenue.push_back(read_money(r, "amount", "currency").value());
    return out;
}

} // namespace coursegate::billing
