#include "storage/notification_requests.hpp"

#include "storage/notifications.hpp"

#include "coursegate/db/transaction.hpp"
#include "coursegate/events/event.hpp"

namespace coursegate::telegram_bot {
namespace {

// The request may arrive after the erasure of the person whom it is about.
constexpr db::statement insert_request{"telegram.insert_request", R"(
    insert into telegram.notification_requests (user_id, deduplication_key, payload, about_user_id) select $1::uuid, $2, $3, $4::uuid
    where not exists (select from accounts.v_closed_accounts where user_id = $4 and merged_into is null)
    on conflict do nothing)"};

constexpr db::statement move_requests_about{"telegram.move_requests_about",
    "update telegram.notification_requests set about_user_id = $2 where about_user_id = $1"};

constexpr db::statement delete_requests_about{"telegram.delete_requests_about",
    "delete from telegram.notification_requests where about_user_id = $1 returning notification_id"};

constexpr db::statement delete_queued_notification{"telegram.delete_queued_notification", R"(
    with notice as (delete from telegram.notifications where notification_id = $1 returning bot, notification_id),
    email as (delete from telegram.mail_queue where email_id = $1)
    delete from telegram.messages m using notice n where m.bot = n.bot and m.key = 'notice/' || n.notification_id)"};

constexpr db::statement select_waiting_requests{"telegram.select_waiting_requests", R"(
    select payload, has_telegram_failed from telegram.notification_requests
    where user_id = $1 and notification_id is null and skip_reason is null order by enqueued_at, deduplication_key)"};

constexpr db::statement update_dropped_request{"telegram.update_dropped_request",
    "update telegram.notification_requests set skip_reason = $3, payload = null where user_id = $1 and deduplication_key = $2"};

constexpr db::statement update_request_notification{"telegram.update_request_notification",
    "update telegram.notification_requests set notification_id = $3 where user_id = $1 and deduplication_key = $2"};

constexpr db::statement erase_request_payloads{"telegram.erase_request_payloads",
    "update telegram.notification_requests set payload = null where notification_id = any ($1::uuid[])"};

constexpr db::statement update_undelivered_request{"telegram.update_undelivered_request", R"(
    update telegram.notification_requests set notification_id = null,
      has_telegram_failed = has_telegram_failed or notification_id = any ($2::uuid[])
    where notification_id = any ($1::uuid[]))"};

constexpr db::statement select_request_of{"telegram.select_request_of",
    "select payload from telegram.notification_requests where notification_id = $1 and payload is not null"};

constexpr db::statement erase_abandoned{"telegram.erase_abandoned", R"(
    update telegram.notification_requests w set payload = null from telegram.notifications n
    where n.notification_id = w.notification_id and n.channel = 'email' and n.state = 'waiting' and w.payload is not null
      and not exists (select from telegram.mail_queue where email_id = n.notification_id))"};

events::notification_requested read_requested_event(const pqxx::row& row)
{
    events::envelope envelope;
    envelope.data = db::get<std::string>(row, "payload");
    return events::unwrap<events::notification_requested>(envelope).value();
}

} // namespace

void save_notification_request(db::transaction& tx, const events::notification_requested& notification)
{
    const auto data = events::wrap("telegram-bot", notification).data;
    if (tx.exec(insert_request, notification.user_id, notification.deduplication_key, data,
              notification.about_user_id)
            .affected_rows() > 0)
        wake_subscriber(tx, notification.user_id, notification.urgent, std::chrono::milliseconds(0));
}

std::vector<notification_request> list_pending_requests(db::transaction& tx, const base::uuid& user_id)
{
    std::vector<notification_request> out;
    for (const auto& r : tx.exec(select_waiting_requests, user_id))
        out.push_back({read_requested_event(r), db::get<bool>(r, "has_telegram_failed")});
    return out;
}

std::optional<events::notification_requested> find_request_of(
    db::transaction& tx, const base::uuid& notification_id)
{
    const auto rows = tx.exec(select_request_of, notification_id);
    return rows.empty() ? std::nullopt : std::optional(read_requested_event(rows[0]));
}

void erase_abandoned_requests(db::transaction& tx)
{
    tx.exec(erase_abandoned);
}

void drop_notification_request(
    db::transaction& tx, const events::notification_requested& notification, const std::string& reason)
{
    tx.exec(update_dropped_request, notification.user_id, notification.deduplication_key, reason);
}

void link_request_to_notification(db::transaction& tx, const events::notification_requested& notification,
    const base::uuid& notification_id)
{
    tx.exec(
        update_request_notification, notification.user_id, notification.deduplication_key, notification_id);
}

void erase_request_texts(db::transaction& tx, const std::vector<base::uuid>& notifications)
{
    tx.exec(erase_request_payloads, notifications);
}

void requeue_undelivered_requests(
    db::transaction& tx, const std::vector<base::uuid>& notifications, const std::vector<base::uuid>& refused)
{
    tx.exec(update_undelivered_request, notifications, refused);
}

void merge_notifications_about(db::transaction& tx, const base::uuid& from, const base::uuid& to)
{
    tx.exec(move_requests_about, from, to);
}

void erase_notifications_about(db::transaction& tx, const base::uuid& user_id)
{
    for (const auto& r : tx.exec(delete_requests_about, user_id))
        tx.exec(delete_queued_notification, db::get_optional<base::uuid>(r, "notification_id"));
}

} // namespace coursegate::telegram_bot
