// Settlement: how incoming payments, refunds and cancellations change an order.
#include "domain/quantity_proration.hpp"
#include "domain/settlement_decision.hpp"
#include "events/order_paid.hpp"
#include "events/refund_succeeded.hpp"
#include "storage/entitlements.hpp"
#include "storage/ledger.hpp"
#include "storage/order_sql_helpers.hpp"
#include "storage/orders.hpp"
#include "storage/provider_account_rows.hpp"
#include "storage/refunds.hpp"
#include "storage/renewal_state.hpp"
#include "storage/sale_notifications.hpp"
#include "storage/seat_inventory.hpp"
#include "storage/subscriptions.hpp"

#include "coursegate/events/notification_requested.hpp"
#include "coursegate/metrics/metrics.hpp"
#include "coursegate/outbox/outbox.hpp"
#include "coursegate/site/audit.hpp"
#include "coursegate/site/request_error.hpp"
#include "coursegate/texts/catalogue.hpp"

#include <nlohmann/json.hpp>

#include <map>
#include <set>
#include <utility>

namespace coursegate::billing {
namespace {

using texts::say;

// Like lock_buyer_orders(), for the buyer of an order.
constexpr db::statement lock_orders_of_same_buyer{"billing.lock_orders_of_same_buyer", R"(
    select from billing.orders where user_id = (select user_id from billing.orders where order_id = $1)
    order by order_id for no key update)"};

// Late money also finds the product owned if the buyer has reached the limit for one person meanwhile, or has
// bought the time of a subscription's period again.
constexpr db::statement select_settlement_input{"billing.select_settlement_input", R"(
    select o.*, (select code from billing.promo_codes where code_id = o.code_id), at_hand,
      code_id is not null and not reserves_promo_code as lacks_use, coalesce(coalesce(until, ends_at) <= now(), false) as has_ended,
      o.subscription_id is null and billing.is_off_sale(o.product_id, o.user_id, o.currency) as is_off_sale,
      billing.has_closed_course(o.user_id, o.contents) as has_closed_course,
      not exists (select from billing.unowned_contents(o.user_id, o.contents, o.until, o.progress_gated_course_ids))
        or o.state = 'expired' and (select had > 0 and o.quantity > max_count from billing.quantity_limit(o.product_id, o.user_id))
        or o.state = 'expired' and o.begins_at is not null and exists (select from billing.orders e
          where e.user_id = o.user_id and e.state = 'paid' and e.ends_at > o.begins_at and billing.is_repeat_purchase(e, o))
        as is_owned
    from billing.orders o, billing.order_balance(o.order_id) where order_id = $1)"};

// Our own charge was judged just before it was made.
constexpr db::statement select_own_charge{"billing.select_own_charge",
    "select from billing.payments where order_id = $1 and state = 'succeeded' and charged_method_token is not null"};

constexpr db::statement reclaim_code_use{"billing.reclaim_code_use", R"(
    with taken as (update billing.promo_codes c set redemption_count = redemption_count + 1 from billing.orders o
        where o.order_id = $1 and c.code_id = o.code_id and (max_redemptions is null or redemption_count < max_redemptions)
          and (select count(*) from billing.orders_of_person(o.user_id) u where u.code_id = c.code_id and u.reserves_promo_code)
            < max_per_person
        returning o.order_id)
    update billing.orders set reserves_promo_code = true where order_id in (select order_id from taken))"};

// A renewal starts when the buyer's current term ends. Months count from the day on which the first of them began, in
// the buyer's calendar. The order of a subscription's later period has its dates already.
constexpr db::statement update_paid{"billing.update_paid", R"(
    update billing.orders o set state = $2, paid_at = now(), begins_at = coalesce(o.begins_at, b.begins_at),
      billing_cycle_anchor = coalesce(o.billing_cycle_anchor, b.billing_cycle_anchor), months = coalesce(o.months, b.months),
      is_test = exists (select from billing.payments p where p.order_id = $1 and p.state = 'succeeded' and p.is_test),
      ends_at = coalesce(o.ends_at, case term when 'until' then until when 'days' then b.begins_at + days * interval '1 day'
        when 'forever' then null else billing.months_later(b.billing_cycle_anchor, b.months,
          (select time_zone from accounts.v_notification_settings where user_id = o.user_id)) end)
    from (select n.order_id, coalesce(last.ends_at, now()) as begins_at,
            coalesce(last.billing_cycle_anchor, last.ends_at, now()) as billing_cycle_anchor,
            coalesce(last.months, 0) + case n.term when 'month' then 1 when 'year' then 12 end as months
          from billing.orders n left join lateral (
            select e.ends_at,
              case when e.term in ('month', 'year') then coalesce(e.billing_cycle_anchor, e.begins_at) end as billing_cycle_anchor,
              coalesce(e.months, case e.term when 'month' then 1 when 'year' then 12 end) as months
            from billing.orders e where e.user_id = n.user_id and e.state = 'paid' and e.ends_at > now()
              and billing.is_repeat_purchase(n, e) and n.term in ('days', 'month', 'year')
            order by e.ends_at desc limit 1) last on true
          where n.order_id = $1) b
    where o.order_id = b.order_id returning o.*, (select code from billing.promo_codes where code_id = o.code_id),
      array(select distinct (c ->> 'course_id')::bigint from jsonb_array_elements(o.contents) c order by 1) as courses,
      (select allows_custom_amount from billing.products p where p.product_id = o.product_id),
      exists (select from billing.order_goods g join billing.v_self_confirmed_goods using (item_id) where g.order_id = $1)
        as is_self_confirmed,
      exists (select from billing.orders e where e.user_id = o.user_id and e.state = 'open' and e.order_id <> $1) as has_open_order,
      exists (select from billing.sale_notification_settings n where n.seller_id = o.seller_id and o.total > 0) as has_staff_to_notify)"};

// Expires the buyer's other orders that are for the same product, or whose contents the buyer now owns. Money
// that arrives for them later is handled as for any expired order.
constexpr db::statement expire_redundant_orders{"billing.expire_redundant_orders", R"(
    update billing.orders o set state = $3, expires_at = now() from billing.orders p
    where p.order_id = $1 and o.user_id = p.user_id and o.order_id <> p.order_id and o.state = any ($2)
      and (o.product_id = p.product_id
        or not exists (select from billing.unowned_contents(o.user_id, o.contents, o.until, o.progress_gated_course_ids)))
      and not exists (select from billing.ledger l where l.order_id = o.order_id)
    returning o.order_id)"};

constexpr db::statement select_awaited_transfer{"billing.select_awaited_transfer",
    "select from billing.payments where order_id = $1 and state = 'open' and payment_instructions <> ''"};

constexpr db::statement update_state{
    "billing.update_state", "update billing.orders set state = $2 where order_id = $1"};

// Returns the courses in which the buyer loses lessons or goods.
constexpr db::statement delete_entitlements{"billing.delete_entitlements", R"(
    with ended as (delete from billing.entitlements where order_id = $1 returning course_id)
    select course_id from ended union select course_id from billing.v_bought_goods where order_id = $1)"};

constexpr db::statement select_refund_succeeded{"billing.select_refund_succeeded", R"(
    select o.*, (select code from billing.promo_codes where code_id = o.code_id), r.amount, r.decided_by, r.detail,
      (select min((c ->> 'course_id')::bigint) from jsonb_array_elements(o.contents) c) as course_id
    from billing.refunds r join billing.payments p using (payment_id) join billing.orders o using (order_id) where refund_id = $1)"};

// Created at startup: Prometheus counts the first order only if it has seen a 0.
auto& paid_orders = metrics::get_counter("coursegate_orders_paid_total", "Paid orders, excluding gifts");

// In the buyer's locale.
std::string format_amount_for_buyer(db::transaction& tx, const order& o, std::int64_t parts)
{
    return format_money_for_user(tx, o.user_id, {parts, o.total.currency});
}

events::notification_requested order_notification(events::sender from, const order& o,
    const std::string& what, std::string_view heading, std::string_view text,
    std::map<std::string, std::string> values)
{
    values.emplace("title", title_with_quantity(o.title, o.quantity));
    const auto id = base::to_string(o.order_id);
    events::notification_requested notification(
        from, o.user_id, "order/" + id + "/" + what, heading, text, std::move(values));
    notification.topic = events::topics::purchases;
    notification.set_link("/purchases/" + id, say("View purchase"));
    return notification;
}

std::string_view purchase_notification_text(const order& o)
{
    if (o.is_free() && o.opens == unlock_mode::no_videos)
        return o.ends_at ? say("You have free access until {ends}.") : say("Your order is free of charge.");
    if (o.is_free())
        return o.ends_at ? say("You have free access until {ends}. {how}")
                         : say("Your order is free of charge. {how}");
    if (o.opens == unlock_mode::no_videos || o.is_renewal())
        return o.is_complimentary
                   ? (o.ends_at ? say("You received this as a gift. You have access until {ends}.")
                                : say("You received this as a gift."))
                   : (o.ends_at
                             ? say("Payment successful. You have access until {ends}. Your receipt is on the purchase page.")
                             : say("Payment successful. Your receipt is on the purchase page."));
    if (o.is_complimentary)
        return o.ends_at ? say("You received this as a gift. You have access until {ends}. {how}")
                         : say("You received this as a gift. {how}");
    return o.ends_at
               ? say("Payment successful. You have access until {ends}. {how} Your receipt is on the purchase "
                     "page.")
               : say("Payment successful. {how} Your receipt is on the purchase page.");
}

// `renewing`: the subscription that this order has begun or renewed.
events::notification_requested purchase_notification(
    db::transaction& tx, const order& o, std::int64_t course_id, const std::optional<subscription>& renewing)
{
    static const texts::catalogue all;
    const auto buyer = locale_of_user(tx, o.user_id);
    const texts::localizer tr(all, buyer);
    auto n = order_notification(events::sender::course_if(o.is_complimentary, course_id), o, "paid",
        o.is_renewal() ? say("“{title}” is renewed") : say("You now have access to “{title}”"),
        purchase_notification_text(o), {});
    n.order_id = o.order_id; // also of a renewal: after a long outage its buyer must join the channel again
    if (o.opens != unlock_mode::no_videos && !o.is_renewal())
        n.values["how"] = unlock_mode_text(tr, o.opens);
    if (!o.is_complimentary)
        n.details = tr.text(say("Order {number}. Total: {total}"),
            {{"number", std::to_string(o.number)}, {"total", format_money(o.total, buyer.language)}});
    if (renewing)
        n.details = n.details.value_or("") + "\n\n" +
                    tr.text(say("Next payment: {amount} on {day}. You can cancel anytime in Purchases."),
                        {{"amount", format_money(renewing->amount, buyer.language)},
                            {"day", tr.format_day(renewing->renews_at)}});
    if (o.ends_at)
        n.times = {{"ends", *o.ends_at}};
    n.course_id = course_id;
    return n;
}

// A custom amount grants no access, so it has its own notification.
events::notification_requested custom_amount_notification(
    db::transaction& tx, const order& o, std::int64_t course_id)
{
    auto n = order_notification(events::sender::course_if(o.is_complimentary, course_id), o, "paid",
        say("Thank you!"),
        say("We received your payment of {amount} for “{title}”. Your receipt is on the purchase page."),
        {{"amount", format_amount_for_buyer(tx, o, o.total.parts)}});
    n.course_id = course_id;
    return n;
}

order_paid order_paid_event(const order& o, std::int64_t course_id)
{
    order_paid e;
    e.order_id = o.order_id;
    e.number = o.number;
    e.product_id = o.product_id;
    e.title = o.title;
    e.user_id = o.user_id;
    e.course_id = course_id;
    e.total = to_decimal_string(o.total);
    e.currency = to_string(o.total.currency);
    if (!o.code.empty())
        e.code = o.code;
    e.quantity = o.quantity;
    e.mode = o.is_test ? "test" : "live";
    if (!o.tracking_tag.empty())
        e.tracking_tag = o.tracking_tag;
    return e;
}

// Marks the order paid: grants access, and expires the buyer's other orders for the same contents.
void mark_order_paid(db::transaction& tx, const base::uuid& order_id, const events::cause& because)
{
    const auto r = tx.exec(update_paid, order_id, transition_for(order_trigger::fully_paid).to)[0];
    const auto o = read_order(r);
    create_order_entitlements(tx, order_id);
    const auto renewing = o.has_renewal_consent ? record_paid_period(tx, order_id, because) : std::nullopt;
    if (const auto [from, to] = transition_for(order_trigger::timed_out); db::get<bool>(r, "has_open_order"))
        release_promo_uses(tx, read_order_ids(tx.exec(expire_redundant_orders, order_id, from, to)));
    post_to_ledger(tx, {order_id, o.seller_id}, "", revenue_entries(order_id, o.total));

    const auto courses = db::get<std::vector<std::int64_t>>(r, "courses");
    std::vector<events::envelope> news;
    for (const auto course_id : courses)
        news.push_back(entitlement_changed_event(o.user_id, course_id, because));
    if (!db::get<bool>(r, "is_self_confirmed"))
        news.push_back(events::wrap(service,
            db::get<bool>(r, "allows_custom_amount") ? custom_amount_notification(tx, o, courses.at(0))
                                                     : purchase_notification(tx, o, courses.at(0), renewing),
            because));
    if (!o.is_complimentary)
        news.push_back(events::wrap(service, order_paid_event(o, courses.at(0)), because));
    outbox::add_envelopes(tx, news);
    if (!o.is_complimentary) {
        if (db::get<bool>(r, "has_staff_to_notify"))
            notify_staff_of_order(tx, order_id, because);
        tx.after_commit([] { paid_orders.increment(); });
    }
}

void notify_partial_payment(
    db::transaction& tx, const order& o, std::int64_t at_hand, const events::cause& because)
{
    const auto lacks = o.total.parts - at_hand;
    auto n = order_notification(events::sender::reply(), o, "lacks/" + std::to_string(lacks),
        say("Partial payment received"),
        say("{amount} is still due for “{title}”. Pay by {until}, or your partial payment will be "
            "refunded."),
        {{"amount", format_amount_for_buyer(tx, o, lacks)}});
    n.times = {{"until", o.expires_at}};
    n.until = o.expires_at;
    outbox::add(tx, service, n, because);
}

void close_order(db::transaction& tx, const base::uuid& order_id, order_state s)
{
    tx.exec(update_state, order_id, s);
    release_promo_uses(tx, {order_id});
    schedule_closing_payments(tx, {order_id});
}

} // namespace

void refund_surplus_and_notify(
    db::transaction& tx, const order& o, const settlement& s, const events::cause& because)
{
    const money amount{s.refund_amount, o.total.currency};
    refund_surplus(tx, o.order_id, amount, std::string(refund_reason_label(s.why)));
    // The notification gets a fresh key, because two surpluses of the same amount need two notifications.
    outbox::add(tx, service,
        order_notification(events::sender::reply(), o, "back/" + base::to_string(base::new_uuid()),
            say("Your refund of {amount} is on its way"), refund_explanation(s.why),
            {{"amount", format_amount_for_buyer(tx, o, s.refund_amount)}}),
        because);
}

void settle_order(db::transaction& tx, const base::uuid& order_id, const events::cause& because)
{
    tx.exec_deferred(lock_orders_of_same_buyer, order_id);
    const auto r = tx.exec(select_settlement_input, order_id).at(0);
    const auto o = read_order(r);
    settlement_input status{o.state, o.total.parts, db::get<std::int64_t>(r, "at_hand"),
        db::get<bool>(r, "is_owned"), db::get<bool>(r, "has_ended")};
    status.is_off_sale = db::get<bool>(r, "is_off_sale");
    status.has_closed_course =
        !o.is_renewal() && db::get<bool>(r, "has_closed_course"); // a renewal is held instead
    if (decide_settlement(status).pays_order && o.is_renewal() &&
        tx.exec(select_own_charge, order_id).empty())
        status.is_unusable = is_payment_unwanted(load_renewal_state(tx, o.subscription_id.value()));
    if (decide_settlement(status).pays_order && o.state == order_state::expired)
        status.has_seats = try_reclaim_expired_seats(tx, order_id);
    if (decide_settlement(status).pays_order && db::get<bool>(r, "lacks_use"))
        status.holds_code_use = tx.exec(reclaim_code_use, order_id).affected_rows() > 0;
    const auto outcome = decide_settlement(status);
    const bool is_waiting = o.state == order_state::open;
    if (outcome.pays_order)
        mark_order_paid(tx, order_id, because);
    else if (is_waiting && status.at_hand >= status.total) // a renewal may become due again
        close_order(tx, order_id,
            next_state(o.state,
                o.is_renewal() && !status.is_owned ? order_trigger::timed_out : order_trigger::cancelled)
                .value());
    else if (is_waiting && status.at_hand > 0)
        notify_partial_payment(tx, o, status.at_hand, because);
    if (outcome.refund_amount > 0)
        refund_surplus_and_notify(tx, o, outcome, because);
}

void revoke_order_access(db::transaction& tx, const base::uuid& order_id, const events::cause& because)
{
    const auto o = load_order_for_update(tx, order_id);
    const auto next = next_state(o.state, order_trigger::reversed);
    if (!next)
        return;
    std::set<std::int64_t> courses;
    for (const auto& r : tx.exec(delete_entitlements, order_id))
        courses.insert(db::get<std::int64_t>(r, "course_id"));
    std::vector<events::envelope> news;
    for (const auto course_id : courses)
        news.push_back(entitlement_changed_event(o.user_id, course_id, because));
    close_order(tx, order_id, *next);
    outbox::add_envelopes(tx, news);
    cancel_subscription_of(tx, o, cancel_reason::refund, because);
}

void cancel_order(db::transaction& tx, const site::actor& by, const base::uuid& order_id)
{
    const auto o = load_order_for_update(tx, order_id);
    const auto next = next_state(o.state, order_trigger::cancelled);
    if (o.is_renewal()) // that would end the subscription, which needs another permission
        throw site::request_error(site::error_kind::conflict, site::slug::invalid_value,
            "This order renews a subscription. Cancel the subscription instead.", "id");
    if (!next)
        throw site::request_error(site::error_kind::conflict, site::slug::invalid_value,
            "This order is no longer awaiting payment.", "id");
    close_order(tx, order_id, *next);
    site::write_audit(tx, service, by, "order.cancel",
        seller_audit_target(tx, o.seller_id, "order/" + std::to_string(o.number)),
        {{"state", base::name_of(o.state)}}, {{"state", base::name_of(*next)}});
    // The buyer has the bank details, and nothing else would stop the transfer.
    if (!tx.exec(select_awaited_transfer, order_id).empty())
        outbox::add(tx, service,
            order_notification(events::sender::reply(), o, "cancelled", say("The order was cancelled"),
                say("Do not send the transfer for “{title}”. If you already have, the seller will refund it."),
                {}),
            site::cause_of(by));
    settle_order(tx, order_id, site::cause_of(by));
}

void cancel_waitlist_offer(db::transaction& tx, const base::uuid& order_id)
{
    const auto next = next_state(load_order_for_update(tx, order_id).state, order_trigger::cancelled);
    if (!next)
        return;
    close_order(tx, order_id, *next);
    settle_order(tx, order_id);
}

void notify_refund_completed(db::transaction& tx, const base::uuid& refund_id, const events::cause& because)
{
    const auto r = tx.exec(select_refund_succeeded, refund_id)[0];
    const auto o = read_order(r);
    const money amount{db::get<std::int64_t>(r, "amount"), o.total.currency};
    const bool is_mistake = db::get<std::string>(r, "detail") == never_arrived;
    outbox::add(tx, service,
        order_notification(events::sender::reply(), o, "refund/" + base::to_string(refund_id),
            is_mistake ? say("A correction to your order for “{title}”") : say("{amount} refunded"),
            is_mistake
                ? say("The seller recorded {amount} by mistake. This money did not arrive, so it is not refunded.")
                : say("Your refund for “{title}” may take a few days to appear on your statement."),
            {{"amount", format_amount_for_buyer(tx, o, amount.parts)}, {"title", o.title}}),
        because);
    if (db::get<std::string>(r, "decided_by") == service)
        return;
    refund_succeeded e;
    e.refund_id = refund_id;
    e.order_id = o.order_id;
    e.number = o.number;
    e.product_id = o.product_id;
    e.title = o.title;
    e.user_id = o.user_id;
    e.course_id = db::get<std::int64_t>(r, "course_id");
    e.amount = to_decimal_string(amount);
    e.currency = to_string(o.total.currency);
    outbox::add(tx, service, e, because);
}

} // namespace coursegate::billing
