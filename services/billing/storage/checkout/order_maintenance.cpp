#include "storage/checkout/order_maintenance.hpp"

#include "storage/orders/order_sql_helpers.hpp"
#include "storage/refunds/refund_requests.hpp"
#include "storage/seat_inventory.hpp"
#include "storage/subscriptions.hpp"
#include "storage/waitlist/waitlist.hpp"

#include "coursegate/events/notification_requested.hpp"
#include "coursegate/outbox/outbox.hpp"
#include "coursegate/texts/catalogue.hpp"

#include <set>

namespace coursegate::billing {
namespace {

using texts::msg;

constexpr db::statement expire_due{"billing.expire_due", R"(
    update billing.orders set state = $3 where state = any ($2) and order_id = any (array(
        select order_id from billing.orders where state = 'open' and expires_at <= now()
        order by expires_at limit $1 for no key update skip locked))
    returning order_id)"};

constexpr db::statement select_partly_paid{
    "billing.select_partly_paid", "select distinct order_id from billing.ledger where order_id = any ($1)"};

constexpr db::statement mark_reminded{"billing.mark_reminded", R"(
    update billing.orders o set is_expiry_reminder_sent = true where order_id = any (array(
        select order_id from billing.orders
        where state = 'paid' and term in ('month', 'year') and not is_expiry_reminder_sent and ends_at < now() + interval '3 days'
        order by ends_at limit $1 for no key update skip locked))
    returning o.*, (select code from billing.promo_codes where code_id = o.code_id),
      (o.contents -> 0 ->> 'course_id')::bigint as first_course,
      ends_at > now() and not billing.has_closed_course(o.user_id, o.contents)
        and not exists (select from billing.orders n where n.user_id = o.user_id
        and billing.is_repeat_purchase(n, o) and n.state = 'paid' and n.ends_at > o.ends_at)
        and not exists (select from billing.v_subscriptions s
          where s.user_id = o.user_id and s.product_id = o.product_id and s.state <> 'cancelled') as needs_reminder,
      exists (select from billing.products p where p.product_id = o.product_id and p.state = 'on_sale') as is_on_sale)"};

constexpr db::statement select_deleted_user_orders{"billing.select_deleted_user_orders",
    "select order_id from billing.orders where user_id = $1 for no key update"};

constexpr db::statement delete_user_attempts{
    "billing.delete_user_attempts", "delete from billing.promo_code_attempts where user_id = $1"};

constexpr db::statement cancel_unpaid_orders{"billing.cancel_unpaid_orders",
    "update billing.orders set state = $3 where order_id = any ($1) and state = any ($2) returning order_id"};

constexpr db::statement delete_user_entitlements{
    "billing.delete_user_entitlements", "delete from billing.entitlements where user_id = $1"};

// Remembers the orders that count against a person's limits: those with a promo code, free ones, and recent unpaid
// ones.
constexpr db::statement insert_retained_orders{"billing.insert_retained_orders", R"(
    insert into billing.retained_orders (order_id, user_id) select order_id, user_id from billing.orders
    where user_id = $1 and (reserves_promo_code or total = 0 or paid_at is null and created_at > now() - interval '1 day'))"};

constexpr db::statement delete_retained_orders{"billing.delete_retained_orders", R"(
    delete from billing.retained_orders
    where user_id in (select user_id from accounts.v_closed_accounts where ended_at < now() - interval '1 year'))"};

// A seat in a course becomes free. Goods keep their seats, because a friend may hold the ticket.
constexpr db::statement update_pseudonym{"billing.update_pseudonym", R"(
    update billing.orders set user_id = $2, email = '', mailbox_id = null,
      has_released_seat = has_released_seat or not contents @? '$[*].item_id'
    where order_id = any ($1))"};

constexpr db::statement update_orders_owner{"billing.update_orders_owner",
    "update billing.orders set user_id = $2 where user_id = $1 returning order_id"};

constexpr db::statement update_entitlements_owner{"billing.update_entitlements_owner",
    "update billing.entitlements set user_id = $2 where user_id = $1 returning course_id"};

// One statement, so that the foreign keys are checked only after all rows are deleted.
constexpr db::statement delete_old_orders{"billing.delete_old_orders", R"(
    with old as (select order_id from billing.orders o where email = '' and created_at < now() - make_interval(years => $1)
          and not exists (select from accounts.v_emails where user_id = o.user_id)
          and not exists (select from billing.payments join billing.saved_methods using (payment_id) where order_id = o.order_id)
        order by created_at limit $2 for update skip locked),
      paid as (delete from billing.payments where order_id in (select order_id from old) returning payment_id),
      returned as (delete from billing.refunds where payment_id in (select payment_id from paid)),
      deleted_disputes as (delete from billing.disputes where payment_id in (select payment_id from paid)),
      deleted_entitlements as (delete from billing.entitlements where order_id in (select order_id from old)),
      deleted_discrepancies as (delete from billing.discrepancies
        where order_id in (select order_id from old) or payment_id in (select payment_id from paid))
    delete from billing.orders where order_id in (select order_id from old))"};

events::envelope renewal_reminder_notification(
    const order& order, bool is_on_sale, std::optional<std::int64_t> course_id)
{
    events::notification_requested notification(events::sender::course_if(order.is_complimentary, course_id),
        order.user_id, "order/" + base::to_string(order.order_id) + "/ends",
        msg("Your access to “{title}” expires soon"),
        is_on_sale ? msg("You have access until {ends}. If you renew now, you keep your remaining days.")
                   : msg("You have access until {ends}."),
        {{"title", order.title}});
    notification.topic = events::topics::expiry;
    notification.times = {{"ends", order.ends_at.value()}};
    notification.until = order.ends_at;
    if (is_on_sale)
        notification.set_link("/shop/" + base::to_string(order.product_id), msg("Renew"));
    return events::wrap(service, notification);
}

} // namespace

const db::due_condition order_has_expired{
    std::chrono::seconds(2), "(select min(expires_at) from billing.orders where state = 'open') <= now()"};

int expire_orders(db::transaction& tx, int limit)
{
    const auto [from, to] = transition_for(order_trigger::timed_out);
    const auto expired = read_order_ids(tx.exec(expire_due, limit, from, to));
    if (expired.empty())
        return 0;
    // settle_order() locks the buyer's other orders after this one, which can deadlock with the buyer's next order. So
    // it runs only where money has to be refunded. The pool retries that rare transaction.
    for (const auto& order_id : read_order_ids(tx.exec(select_partly_paid, expired)))
        settle_order(tx, order_id);
    release_promo_uses(tx, expired); // codes are locked after orders, as in place_order
    schedule_closing_payments(tx, expired);
    lock_stocks_of(tx, expired);
    return static_cast<int>(expired.size());
}

int send_renewal_reminders(db::transaction& tx, int limit)
{
    const auto rows = tx.exec(mark_reminded, limit);
    std::vector<events::envelope> envelopes;
    for (const auto& row : rows)
        if (db::get<bool>(row, "needs_reminder"))
            envelopes.push_back(renewal_reminder_notification(read_order(row),
                db::get<bool>(row, "is_on_sale"), db::get_optional<std::int64_t>(row, "first_course")));
    outbox::add_envelopes(tx, envelopes);
    return static_cast<int>(rows.size());
}

void anonymize_buyer(db::transaction& tx, const base::uuid& user_id)
{
    delete_waitlist_entries(tx, user_id); // first, so that no new offer is missed below
    tx.exec(delete_user_attempts, user_id);
    const auto all = read_order_ids(tx.exec(select_deleted_user_orders, user_id));
    if (all.empty())
        return;
    for (const auto& s : list_buyer_subscriptions(tx, user_id))
        cancel_subscription(tx, s.subscription_id, cancel_reason::erasure);
    const auto [from, to] = transition_for(order_trigger::cancelled);
    const auto cancelled = read_order_ids(tx.exec(cancel_unpaid_orders, all, from, to));
    release_promo_uses(tx, cancelled);
    for (const auto& order_id : cancelled)
        settle_order(tx, order_id);
    tx.exec(delete_user_entitlements, user_id);
    anonymize_refund_requests(tx, all);
    tx.exec(insert_retained_orders, user_id);
    tx.exec(update_pseudonym, all, base::new_uuid());
    lock_stocks_of(tx, all);
}

void purge_retained_orders(db::transaction& tx)
{
    tx.exec(delete_retained_orders);
}

void reassign_orders(db::transaction& tx, const base::uuid& from, const base::uuid& to)
{
    merge_waitlist_entries(tx, from, to);
    const auto moved = read_order_ids(tx.exec(update_orders_owner, from, to));
    std::set<std::int64_t> courses;
    for (const auto& r : tx.exec(update_entitlements_owner, from, to))
        courses.insert(db::get<std::int64_t>(r, "course_id"));
    std::vector<events::envelope> envelopes;
    for (const auto course_id : courses)
        envelopes.push_back(entitlement_changed_event(to, course_id, {}));
    outbox::add_envelopes(tx, envelopes);
    lock_stocks_of(tx, moved);
}

int purge_deleted_buyer_orders(db::transaction& tx, int years, int limit)
{
    return static_cast<int>(tx.exec(delete_old_orders, years, limit).affected_rows());
}

} // namespace coursegate::billing
