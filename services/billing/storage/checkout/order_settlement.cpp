// Settlement: how incoming payments, refunds and cancellations change an order.
#include "domain/quantity_proration.hpp"
#include "domain/settlement_decision.hpp"
#include "events/order_paid.hpp"
#include "events/refund_succeeded.hpp"
#include "storage/ledger.hpp"
#include "storage/orders/entitlements.hpp"
#include "storage/orders/order_sql_helpers.hpp"
#include "storage/orders/orders.hpp"
#include "storage/refunds/refunds.hpp"
#include "storage/renewal_state.hpp"
#include "storage/seat_inventory.hpp"
#include "storage/sellers/provider_account_rows.hpp"
#include "storage/sellers/sale_notifications.hpp"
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

using texts::msg;

// Like lock_buyer_orders(), for the buyer of an order.
constexpr db::statement lock_orders_of_same_buyer{"billing.lock_orders_of_same_buyer", R"(
    select from billing.orders where user_id = (select user_id from billing.orders where order_id = $1)
    order by order_id for no key update)"};

// For an expired order, `is_owned` is also true if the buyer has reached the limit for one person meanwhile, or has
// bought the time of a subscription's period again.
constexpr db::statement select_settlement_input{"billing.select_settlement_input", R"(
    select o.*, (select code from billing.promo_codes where code_id = o.code_id), at_hand,
      code_id is not null and not reserves_promo_code as lacks_code_use, coalesce(coalesce(until, ends_at) <= now(), false) as has_ended,
      o.subscription_id is null and billing.is_off_sale(o.product_id, o.user_id, o.currency) as is_off_sale,
      billing.has_closed_course(o.user_id, o.contents) as has_closed_course,
      not exists (select from billing.unowned_contents(o.user_id, o.contents, o.until, o.progress_gated_course_ids))
        or o.state = 'expired' and (select had > 0 and o.quantity > max_count from billing.quantity_limit(o.product_id, o.user_id))
        or o.state = 'expired' and o.begins_at is not null and exists (select from billing.orders e
          where e.user_id = o.user_id and e.state = 'paid' and e.ends_at > o.begins_at and billing.is_repeat_purchase(e, o))
        as is_owned
    from billing.orders o, billing.order_balance(o.order_id) where order_id = $1)"};

// Whether billing's automatic charge paid the order. If so, the period's usability was checked just before that charge.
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
std::string format_amount_for_buyer(db::transaction& tx, const order& order, std::int64_t parts)
{
    return format_money_for_user(tx, order.user_id, {parts, order.total.currency});
}

events::notification_requested order_notification(events::sender from, const order& order,
    const std::string& key_suffix, std::string_view heading, std::string_view text,
    std::map<std::string, std::string> values)
{
    values.emplace("title", title_with_quantity(order.title, order.quantity));
    const auto id = base::to_string(order.order_id);
    events::notification_requested notification(
        from, order.user_id, "order/" + id + "/" + key_suffix, heading, text, std::move(values));
    notification.topic = events::topics::purchases;
    notification.set_link("/purchases/" + id, msg("View purchase"));
    return notification;
}

std::string_view purchase_notification_text(const order& order)
{
    if (order.is_free() && order.unlock_mode == unlock_mode::no_videos)
        return order.ends_at ? msg("You have free access until {ends}.")
                             : msg("Your order is free of charge.");
    if (order.is_free())
        return order.ends_at ? msg("You have free access until {ends}. {how}")
                             : msg("Your order is free of charge. {how}");
    if (order.unlock_mode == unlock_mode::no_videos || order.is_renewal())
        return order.is_complimentary
                   ? (order.ends_at ? msg("You received this as a gift. You have access until {ends}.")
                                    : msg("You received this as a gift."))
                   : (order.ends_at
                             ? msg("Payment successful. You have access until {ends}. Your receipt is on the purchase page.")
                             : msg("Payment successful. Your receipt is on the purchase page."));
    if (order.is_complimentary)
        return order.ends_at ? msg("You received this as a gift. You have access until {ends}. {how}")
                             : msg("You received this as a gift. {how}");
    return order.ends_at
               ? msg("Payment successful. You have access until {ends}. {how} Your receipt is on the purchase "
                     "page.")
               : msg("Payment successful. {how} Your receipt is on the purchase page.");
}

// `renewing`: the subscription that this order has begun or renewed.
events::notification_requested purchase_notification(db::transaction& tx, const order& order,
    std::int64_t course_id, const std::optional<subscription>& renewing)
{
    static const texts::catalogue translations;
    const auto buyer = locale_of_user(tx, order.user_id);
    const texts::localizer tr(translations, buyer);
    auto notification =
        order_notification(events::sender::course_if(order.is_complimentary, course_id), order, "paid",
            order.is_renewal() ? msg("“{title}” is renewed") : msg("You now have access to “{title}”"),
            purchase_notification_text(order), {});
    // Set for a renewal too, because after a long outage its buyer must join the channel again.
    notification.order_id = order.order_id;
    if (order.unlock_mode != unlock_mode::no_videos && !order.is_renewal())
        notification.values["how"] = unlock_mode_text(tr, order.unlock_mode);
    if (!order.is_complimentary)
        notification.details = tr.text(msg("Order {number}. Total: {total}"),
            {{"number", std::to_string(order.number)}, {"total", format_money(order.total, buyer.language)}});
    if (renewing)
        notification.details =
            notification.details.value_or("") + "\n\n" +
            tr.text(msg("Next payment: {amount} on {day}. You can cancel anytime in Purchases."),
                {{"amount", format_money(renewing->amount, buyer.language)},
                    {"day", tr.format_day(renewing->renews_at)}});
    if (order.ends_at)
        notification.times = {{"ends", *order.ends_at}};
    notification.course_id = course_id;
    return notification;
}

// A custom amount grants no access, so it has its own notification.
events::notification_requested custom_amount_notification(
    db::transaction& tx, const order& order, std::int64_t course_id)
{
    auto notification = order_notification(events::sender::course_if(order.is_complimentary, course_id),
        order, "paid", msg("Thank you!"),
        msg("We received your payment of {amount} for “{title}”. Your receipt is on the purchase page."),
        {{"amount", format_amount_for_buyer(tx, order, order.total.parts)}});
    notification.course_id = course_id;
    return notification;
}

order_paid order_paid_event(const order& order, std::int64_t course_id)
{
    order_paid event;
    event.order_id = order.order_id;
    event.number = order.number;
    event.product_id = order.product_id;
    event.title = order.title;
    event.user_id = order.user_id;
    event.course_id = course_id;
    event.total = to_decimal_string(order.total);
    event.currency = to_string(order.total.currency);
    if (!order.code.empty())
        event.code = order.code;
    event.quantity = order.quantity;
    event.mode = order.is_test ? "test" : "live";
    if (!order.tracking_tag.empty())
        event.tracking_tag = order.tracking_tag;
    return event;
}

// Marks the order paid: grants access, and expires the buyer's other orders for the same contents.
void mark_order_paid(db::transaction& tx, const base::uuid& order_id, const events::cause& cause)
{
    const auto row = tx.exec(update_paid, order_id, transition_for(order_trigger::fully_paid).to)[0];
    const auto order = read_order(row);
    create_order_entitlements(tx, order_id);
    const auto renewing = order.has_renewal_consent ? record_paid_period(tx, order_id, cause) : std::nullopt;
    if (const auto [from, to] = transition_for(order_trigger::timed_out);
        db::get<bool>(row, "has_open_order"))
        release_promo_uses(tx, read_order_ids(tx.exec(expire_redundant_orders, order_id, from, to)));
    post_to_ledger(tx, {order_id, order.seller_id}, std::nullopt, revenue_entries(order_id, order.total));

    const auto courses = db::get<std::vector<std::int64_t>>(row, "courses");
    std::vector<events::envelope> envelopes;
    for (const auto course_id : courses)
        envelopes.push_back(entitlement_changed_event(order.user_id, course_id, cause));
    if (!db::get<bool>(row, "is_self_confirmed"))
        envelopes.push_back(events::wrap(service,
            db::get<bool>(row, "allows_custom_amount")
                ? custom_amount_notification(tx, order, courses.at(0))
                : purchase_notification(tx, order, courses.at(0), renewing),
            cause));
    if (!order.is_complimentary)
        envelopes.push_back(events::wrap(service, order_paid_event(order, courses.at(0)), cause));
    outbox::add_envelopes(tx, envelopes);
    if (!order.is_complimentary) {
        if (db::get<bool>(row, "has_staff_to_notify"))
            notify_staff_of_order(tx, order_id, cause);
        tx.after_commit([] { paid_orders.increment(); });
    }
}

void notify_partial_payment(
    db::transaction& tx, const order& order, std::int64_t available, const events::cause& cause)
{
    const auto still_due = order.total.parts - available;
    auto notification = order_notification(events::sender::reply(), order,
        "lacks/" + std::to_string(still_due), msg("Partial payment received"),
        msg("{amount} is still due for “{title}”. Pay by {until}, or your partial payment will be "
            "refunded."),
        {{"amount", format_amount_for_buyer(tx, order, still_due)}});
    notification.times = {{"until", order.expires_at}};
    notification.until = order.expires_at;
    outbox::add(tx, service, notification, cause);
}

void close_order(db::transaction& tx, const base::uuid& order_id, order_state state)
{
    tx.exec(update_state, order_id, state);
    release_promo_uses(tx, {order_id});
    schedule_closing_payments(tx, {order_id});
}

} // namespace

void refund_surplus_and_notify(
    db::transaction& tx, const order& order, const settlement& decision, const events::cause& cause)
{
    const money amount{decision.refund_amount, order.total.currency};
    refund_surplus(tx, order.order_id, amount, std::string(refund_reason_label(decision.refund_reason)));
    // The notification gets a fresh key, because two surpluses of the same amount need two notifications.
    outbox::add(tx, service,
        order_notification(events::sender::reply(), order, "back/" + base::to_string(base::new_uuid()),
            msg("Your refund of {amount} is on its way"), refund_explanation(decision.refund_reason),
            {{"amount", format_amount_for_buyer(tx, order, decision.refund_amount)}}),
        cause);
}

void settle_order(db::transaction& tx, const base::uuid& order_id, const events::cause& cause)
{
    tx.exec_deferred(lock_orders_of_same_buyer, order_id);
    const auto row = tx.exec(select_settlement_input, order_id).at(0);
    const auto order = read_order(row);
    settlement_input input{order.state, order.total.parts, db::get<std::int64_t>(row, "at_hand"),
        db::get<bool>(row, "is_owned"), db::get<bool>(row, "has_ended")};
    input.is_off_sale = db::get<bool>(row, "is_off_sale");
    // A closed course puts a renewal on hold, so it is not checked here.
    input.has_closed_course = !order.is_renewal() && db::get<bool>(row, "has_closed_course");
    if (decide_settlement(input).pays_order && order.is_renewal() &&
        tx.exec(select_own_charge, order_id).empty())
        input.is_unusable = is_payment_unwanted(load_renewal_state(tx, order.subscription_id.value()));
    if (decide_settlement(input).pays_order && order.state == order_state::expired)
        input.has_seats = try_reclaim_expired_seats(tx, order_id);
    if (decide_settlement(input).pays_order && db::get<bool>(row, "lacks_code_use"))
        input.holds_code_use = tx.exec(reclaim_code_use, order_id).affected_rows() > 0;
    const auto outcome = decide_settlement(input);
    const bool is_waiting = order.state == order_state::open;
    if (outcome.pays_order)
        mark_order_paid(tx, order_id, cause);
    else if (is_waiting && input.available >= input.total) // a renewal may become due again
        close_order(tx, order_id,
            next_state(order.state,
                order.is_renewal() && !input.is_owned ? order_trigger::timed_out : order_trigger::cancelled)
                .value());
    else if (is_waiting && input.available > 0)
        notify_partial_payment(tx, order, input.available, cause);
    if (outcome.refund_amount > 0)
        refund_surplus_and_notify(tx, order, outcome, cause);
}

void revoke_order_access(db::transaction& tx, const base::uuid& order_id, const events::cause& cause)
{
    const auto order = load_order_for_update(tx, order_id);
    const auto next = next_state(order.state, order_trigger::reversed);
    if (!next)
        return;
    std::set<std::int64_t> courses;
    for (const auto& r : tx.exec(delete_entitlements, order_id))
        courses.insert(db::get<std::int64_t>(r, "course_id"));
    std::vector<events::envelope> envelopes;
    for (const auto course_id : courses)
        envelopes.push_back(entitlement_changed_event(order.user_id, course_id, cause));
    close_order(tx, order_id, *next);
    outbox::add_envelopes(tx, envelopes);
    cancel_subscription_of(tx, order, cancel_reason::refund, cause);
}

void cancel_order(db::transaction& tx, const site::actor& by, const base::uuid& order_id)
{
    const auto order = load_order_for_update(tx, order_id);
    const auto next = next_state(order.state, order_trigger::cancelled);
    if (order.is_renewal()) // that would end the subscription, which needs another permission
        throw site::request_error(site::error_kind::conflict, site::slug::invalid_value,
            "This order renews a subscription. Cancel the subscription instead.", "id");
    if (!next)
        throw site::request_error(site::error_kind::conflict, site::slug::invalid_value,
            "This order is no longer awaiting payment.", "id");
    close_order(tx, order_id, *next);
    site::write_audit(tx, service, by, "order.cancel",
        seller_audit_target(tx, order.seller_id, "order/" + std::to_string(order.number)),
        {{"state", base::name_of(order.state)}}, {{"state", base::name_of(*next)}});
    // The buyer has the bank details, and nothing else would stop the transfer.
    if (!tx.exec(select_awaited_transfer, order_id).empty())
        outbox::add(tx, service,
            order_notification(events::sender::reply(), order, "cancelled", msg("The order was cancelled"),
                msg("Do not send the transfer for “{title}”. If you already have, the seller will refund it."),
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

void notify_refund_completed(db::transaction& tx, const base::uuid& refund_id, const events::cause& cause)
{
    const auto row = tx.exec(select_refund_succeeded, refund_id)[0];
    const auto order = read_order(row);
    const money amount{db::get<std::int64_t>(row, "amount"), order.total.currency};
    const bool is_mistake = db::get<std::string>(row, "detail") == never_arrived;
    outbox::add(tx, service,
        order_notification(events::sender::reply(), order, "refund/" + base::to_string(refund_id),
            is_mistake ? msg("A correction to your order for “{title}”") : msg("{amount} refunded"),
            is_mistake
                ? msg("The seller recorded {amount} by mistake. This money did not arrive, so it is not refunded.")
                : msg("Your refund for “{title}” may take a few days to appear on your statement."),
            {{"amount", format_amount_for_buyer(tx, order, amount.parts)}, {"title", order.title}}),
        cause);
    if (db::get<std::string>(row, "decided_by") == service)
        return;
    refund_succeeded event;
    event.refund_id = refund_id;
    event.order_id = order.order_id;
    event.number = order.number;
    event.product_id = order.product_id;
    event.title = order.title;
    event.user_id = order.user_id;
    event.course_id = db::get<std::int64_t>(row, "course_id");
    event.amount = to_decimal_string(amount);
    event.currency = to_string(order.total.currency);
    outbox::add(tx, service, event, cause);
}

} // namespace coursegate::billing
