#include "storage/sellers/sale_notifications.hpp"

#include "domain/money.hpp"
#include "domain/quantity_proration.hpp"

#include "coursegate/db/rows.hpp"
#include "coursegate/db/transaction.hpp"
#include "coursegate/events/notification_requested.hpp"
#include "coursegate/outbox/outbox.hpp"
#include "coursegate/site/choice.hpp"
#include "coursegate/site/request_error.hpp"
#include "coursegate/texts/catalogue.hpp"

namespace coursegate::billing {
namespace {

using texts::msg;

constexpr db::statement select_frequency{"billing.select_frequency",
    "select frequency from billing.sale_notification_settings where seller_id = $1 and user_id = $2"};

constexpr db::statement upsert_frequency{"billing.upsert_frequency", R"(
    insert into billing.sale_notification_settings (seller_id, user_id, frequency) values ($1, $2, $3)
    on conflict (seller_id, user_id) do update set frequency = excluded.frequency, notified_until = now()
    where sale_notification_settings.frequency <> excluded.frequency)"};

constexpr db::statement delete_frequency{"billing.delete_frequency",
    "delete from billing.sale_notification_settings where seller_id = $1 and user_id = $2"};

// Here and below: a person is notified only while they work in the shop.
constexpr db::statement select_order_recipients{"billing.select_order_recipients", R"(
    select n.user_id, s.locale, o.number, o.title, o.quantity, o.total, o.currency, o.is_test
    from billing.orders o join billing.sale_notification_settings n using (seller_id)
    join accounts.v_notification_settings s on s.user_id = n.user_id
    where o.order_id = $1 and n.frequency = 'each' and o.total > 0
      and billing.can_manage_shop(n.user_id, n.seller_id, '{sales}'))"};

constexpr db::statement select_staff_to_notify{"billing.select_staff_to_notify", R"(
    select user_id from (
      select m.user_id from accounts.v_staff_permissions m join billing.v_seller_courses c using (course_id)
      where c.seller_id = $1
      union select user_id from billing.sale_notification_settings where seller_id = $1) p
    where billing.can_manage_shop(user_id, $1, array['sales', $2::text]))"};

// A day begins at seven in the evening. What was earned in each currency is a row, and the free orders are
// another, without a currency. Staff who are notified of each payment get only the row of free orders.
constexpr db::statement claim_due_digests{"billing.claim_due_digests", R"(
    with before as (
        select n.seller_id, n.user_id, s.locale, n.notified_until, n.frequency
        from billing.sale_notification_settings n join accounts.v_notification_settings s using (user_id)
        where date_trunc('day', (now() at time zone s.time_zone) - interval '19 hours')
            > date_trunc('day', (n.notified_until at time zone s.time_zone) - interval '19 hours')
          and billing.can_manage_shop(n.user_id, n.seller_id, '{sales}')
        for update of n skip locked),
      due as (update billing.sale_notification_settings n set notified_until = now() from before
        where n.seller_id = before.seller_id and n.user_id = before.user_id returning before.*)
    select d.user_id, d.locale, d.seller_id, now() as at, case when o.total > 0 then o.currency else '' end as currency,
      count(*)::int as orders, sum(o.total)::bigint as total
    from due d join billing.orders o using (seller_id)
    where o.granted_free_by is null and o.paid_at > d.notified_until and o.paid_at <= now()
      and (d.frequency = 'daily' or o.total = 0)
    group by 1, 2, 3, 5 order by 1, 3, 5)"};

constexpr db::statement delete_former_subscribers{"billing.delete_former_subscribers", R"(
    delete from billing.sale_notification_settings n
    where not exists (select from accounts.v_notification_settings s where s.user_id = n.user_id))"};

std::string format_total(const pqxx::row& row)
{
    const auto order_currency = parse_currency(db::get<std::string>(row, "currency")).value();
    return format_money(
        {db::get<std::int64_t>(row, "total"), order_currency}, db::get<std::string>(row, "locale"));
}

} // namespace

notification_frequency load_notification_frequency(
    db::transaction& tx, const base::uuid& seller_id, const base::uuid& user_id)
{
    return db::get_first<notification_frequency>(tx.exec(select_frequency, seller_id, user_id), "frequency")
        .value_or(notification_frequency::none);
}

void set_notification_frequency(db::transaction& tx, const base::uuid& seller_id, const base::uuid& user_id,
    notification_frequency frequency)
{
    if (frequency == notification_frequency::none)
        tx.exec(delete_frequency, seller_id, user_id);
    else
        tx.exec(upsert_frequency, seller_id, user_id, frequency);
}

std::vector<base::uuid> list_staff_to_notify(
    db::transaction& tx, const base::uuid& seller_id, const std::string& permission)
{
    return db::column<base::uuid>(tx.exec(select_staff_to_notify, seller_id, permission), "user_id");
}

void notify_staff_of_order(db::transaction& tx, const base::uuid& order_id, const events::cause& cause)
{
    const auto path = "/admin/sales/orders/" + base::to_string(order_id);
    for (const auto& row : tx.exec(select_order_recipients, order_id)) {
        events::notification_requested notification(events::sender::school(),
            db::get<base::uuid>(row, "user_id"), "sale/" + base::to_string(order_id),
            db::get<bool>(row, "is_test") ? msg("Test order paid: {total}") : msg("Order paid: {total}"),
            msg("“{title}”, order {number}"),
            {{"total", format_total(row)},
                {"title",
                    title_with_quantity(db::get<std::string>(row, "title"), db::get<int>(row, "quantity"))},
                {"number", std::to_string(db::get<std::int64_t>(row, "number"))}});
        notification.set_link(path, msg("View order"));
        outbox::add(tx, "billing", notification, cause);
    }
}

void send_daily_sales_digests(db::transaction& tx)
{
    tx.exec(delete_former_subscribers);
    for (const auto& row : tx.exec(claim_due_digests)) {
        const auto seller = base::to_string(db::get<base::uuid>(row, "seller_id"));
        const bool is_free = db::get<std::int64_t>(row, "total") == 0;
        const auto deduplication_key = "sales/" + seller + "/" + db::get<std::string>(row, "currency") + "/" +
                                       base::to_iso8601(db::get<base::time_point>(row, "at"));
        events::notification_requested notification(events::sender::school(),
            db::get<base::uuid>(row, "user_id"), deduplication_key,
            is_free ? msg("Free orders today: {orders}") : msg("Sales today: {total}"),
            is_free ? msg("Registrations and other free orders since yesterday evening.")
                    : msg("Orders paid since yesterday evening: {orders}"),
            {{"total", is_free ? "" : format_total(row)},
                {"orders", std::to_string(db::get<int>(row, "orders"))}});
        notification.set_link("/admin/sales?seller=" + seller, msg("View sales"));
        outbox::add(tx, "billing", notification);
    }
}

} // namespace coursegate::billing
