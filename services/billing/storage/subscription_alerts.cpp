#include "storage/subscription_alerts.hpp"

#include "storage/orders/order_sql_helpers.hpp"
#include "storage/sellers/sale_notifications.hpp"

#include "coursegate/db/rows.hpp"
#include "coursegate/events/notification_requested.hpp"
#include "coursegate/outbox/outbox.hpp"
#include "coursegate/texts/catalogue.hpp"

namespace coursegate::billing {
namespace {

using texts::msg;

// Sets or clears blocked_at wherever it differs from the view. Skips locked rows, which the next run finds.
constexpr db::statement update_blocked{"billing.update_blocked", R"(
    with blocked as (select subscription_id from billing.blocked_subscriptions),
      known as (select subscription_id from billing.subscriptions where blocked_at is not null)
    update billing.subscriptions set due_at = case when state <> 'cancelled' then now() end,
      blocked_at = case when subscription_id in (table blocked) then now() end
    where subscription_id = any (array(select subscription_id from billing.subscriptions
      where subscription_id = any (array((table blocked except table known) union all (table known except table blocked)))
      for no key update skip locked))
    returning subscription_id)"};

// A locked order is being paid: settle_order() refunds it.
constexpr db::statement end_orders_of_closed_courses{"billing.end_orders_of_closed_courses", R"(
    update billing.orders set expires_at = now() where order_id = any (array(
      select order_id from billing.orders
      where user_id = any (array(select user_id from accounts.v_course_closures)) and state = 'open' and expires_at > now()
        and coalesce(subscription_id = order_id, true) and billing.has_closed_course(user_id, contents)
      for no key update skip locked)))"};

constexpr db::statement select_refund_offers{"billing.select_refund_offers",
    "select order_id, seller_id, title, number from billing.refund_offers where subscription_id = $1"};

constexpr db::statement select_is_offered{
    "billing.select_is_offered", "select from billing.refund_offers where order_id = $1"};

constexpr db::statement select_unknown_card{"billing.select_unknown_card",
    "select seller_id, current_date::text as day from billing.unknown_cards where subscription_id = $1"};

void offer_refund(db::transaction& tx, const pqxx::row& offer)
{
    const auto id = base::to_string(db::get<base::uuid>(offer, "order_id"));
    for (const auto& user_id : list_staff_to_notify(tx, db::get<base::uuid>(offer, "seller_id"), "refunds")) {
        events::notification_requested notification(events::sender::school(), user_id,
            "sale/" + id + "/blocked", msg("A subscriber has lost access"),
            msg("“{title}”, order {number}: the buyer was banned, or a lesson was locked, during the paid period. You can refund the payment."),
            {{"title", db::get<std::string>(offer, "title")},
                {"number", std::to_string(db::get<std::int64_t>(offer, "number"))}});
        notification.set_link("/admin/sales/orders/" + id, msg("View order"));
        outbox::add(tx, service, notification);
    }
}

} // namespace

void track_blocked_subscribers(db::transaction& tx)
{
    tx.exec(end_orders_of_closed_courses);
    for (const auto& id : db::column<base::uuid>(tx.exec(update_blocked), "subscription_id"))
        for (const auto& offer : tx.exec(select_refund_offers, id))
            offer_refund(tx, offer);
}

bool is_refund_offered(db::transaction& tx, const base::uuid& order_id)
{
    return !tx.exec(select_is_offered, order_id).empty();
}

void notify_staff_of_unknown_card(db::transaction& tx, const base::uuid& subscription_id)
{
    const auto found = tx.exec(select_unknown_card, subscription_id);
    if (found.empty())
        return;
    const auto seller_id = db::get<base::uuid>(found[0], "seller_id");
    const auto seller = base::to_string(seller_id);
    for (const auto& user_id : list_staff_to_notify(tx, seller_id, "owner")) {
        events::notification_requested notification(events::sender::school(), user_id,
            "sales/" + seller + "/unknown-cards/" + db::get<std::string>(found[0], "day"),
            msg("Saved cards cannot be charged"),
            msg("Your payment provider does not recognize a subscriber’s card, so we asked them to pay again. If you changed your API keys by mistake, restore them within three days."),
            {});
        notification.set_link("/admin/sales/payment-methods?seller=" + seller, msg("Payment methods"));
        outbox::add(tx, service, notification);
    }
}

} // namespace coursegate::billing
