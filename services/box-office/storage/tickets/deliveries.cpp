#include "storage/tickets/deliveries.hpp"

#include "storage/tickets/ticket_rows.hpp"

#include "coursegate/outbox/outbox.hpp"

namespace coursegate::box_office {

BOOST_DESCRIBE_STRUCT(
    ticket_delivery, (), (deduplication_key, occasion, recipient_id, has_email, has_duplicate_email))

namespace {

constexpr db::statement insert_delivery{"tickets.insert_delivery",
    "insert into tickets.deliveries (deduplication_key, occasion, ticket_ids) values ($1, $2, $3) on conflict do nothing"};

constexpr db::statement requeue_first_delivery{"tickets.requeue_first_delivery", R"(
    update tickets.deliveries set queued_at = now()
    where deduplication_key = (select deduplication_key from tickets.deliveries order by queued_at limit 1 for update skip locked) returning deduplication_key)"};

// New tickets go to their buyer, and others to their holder. If that account was merged and the tickets have not been
// reassigned yet, the recipient is the surviving account.
constexpr db::statement select_delivery{"tickets.select_delivery", R"(
    select d.deduplication_key, d.occasion, s.user_id as recipient_id, s.locale, s.time_zone, s.email <> '' as has_email,
      exists (select from accounts.v_emails e where e.user_id = s.user_id and e.has_duplicate_email) as has_duplicate_email,
      array(select ticket_id from tickets.tickets where ticket_id = any (d.ticket_ids) order by ordinal) as ticket_ids, r.owner_id
    from tickets.deliveries d join tickets.tickets t on t.ticket_id = d.ticket_ids[1]
    cross join lateral (select case d.occasion when 'made' then t.buyer_id else t.holder_id end as owner_id) r
    left join accounts.v_merged_accounts j on j.user_id = r.owner_id
    join accounts.v_notification_settings s on s.user_id = coalesce(j.merged_into, r.owner_id)
    where d.deduplication_key = $1)"};

constexpr db::statement select_delivered_order{"tickets.select_delivered_order",
    "select number, total, currency, is_complimentary from billing.v_goods_sales where order_id = $1"};

constexpr db::statement delete_delivery{
    "tickets.delete_delivery", "delete from tickets.deliveries where deduplication_key = $1"};

} // namespace

void queue_delivery(db::transaction& tx, const std::string& deduplication_key, delivery_occasion occasion,
    const std::vector<ticket>& tickets)
{
    std::vector<base::uuid> ids;
    for (const auto& t : tickets)
        ids.push_back(t.ticket_id);
    tx.exec(insert_delivery, deduplication_key, occasion, ids);
    tx.wake_after_commit(deliveries_topic);
}

std::optional<std::string> take_next_delivery(db::transaction& tx)
{
    return db::get_first<std::string>(tx.exec(requeue_first_delivery), "deduplication_key");
}

std::optional<ticket_delivery> find_delivery(db::transaction& tx, const std::string& deduplication_key)
{
    const auto rows = tx.exec(select_delivery, deduplication_key);
    if (rows.empty())
        return std::nullopt;
    auto out = db::read<ticket_delivery>(rows[0]);
    out.locale = {db::get<std::string>(rows[0], "locale"), db::get<std::string>(rows[0], "time_zone")};
    for (const auto& id : db::get<std::vector<std::string>>(rows[0], "ticket_ids")) {
        auto& added = out.tickets.emplace_back(find_ticket(tx, base::parse_uuid(id).value()).value());
        if (added.holder_id == db::get<base::uuid>(rows[0], "owner_id"))
            added.holder_id = out.recipient_id;
    }
    for (const auto& order : tx.exec(select_delivered_order, out.tickets.front().order_id)) {
        out.order_number = db::get<std::int64_t>(order, "number");
        out.total = {db::get<std::int64_t>(order, "total"),
            base::parse_currency(db::get<std::string>(order, "currency")).value()};
        out.is_gift = db::get<bool>(order, "is_complimentary");
    }
    return out;
}

bool finish_delivery(db::transaction& tx, const std::string& deduplication_key,
    const std::optional<events::notification_requested>& notification)
{
    if (tx.exec(delete_delivery, deduplication_key).affected_rows() == 0 || !notification)
        return false;
    outbox::add(tx, "box-office", *notification);
    return true;
}

} // namespace coursegate::box_office
