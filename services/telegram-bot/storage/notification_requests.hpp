// telegram.notification_requests: notifications that other daemons request, from their event until the notification is
// sent.
//
// They are sent when the subscriber is due (notifications.hpp); the subscriber's row lock also protects these rows.
#pragma once

#include "coursegate/base/uuid.hpp"
#include "coursegate/db/pool.hpp"
#include "coursegate/events/notification_requested.hpp"

#include <string>
#include <vector>

namespace coursegate::telegram_bot {

// Idempotent: a request with the same recipient and deduplication key changes nothing.
void save_notification_request(db::transaction& tx, const events::notification_requested& notification);

struct notification_request
{
    events::notification_requested event;
    bool has_telegram_failed = false; // Telegram was tried and rejected the notification
};
// The oldest first.
std::vector<notification_request> list_pending_requests(db::transaction& tx, const base::uuid& user_id);
void drop_notification_request(
    db::transaction& tx, const events::notification_requested& notification, const std::string& reason);
void link_request_to_notification(db::transaction& tx, const events::notification_requested& notification,
    const base::uuid& notification_id);

// The request behind a notification that is still being delivered; nullopt if there is none.
std::optional<events::notification_requested> find_request_of(
    db::transaction& tx, const base::uuid& notification_id);
// Erases the texts and files of emails that left the queue without an outcome, because SMTP_URL was removed.
void erase_abandoned_requests(db::transaction& tx);

// Erases the texts of these notifications, which were sent or can't be sent.
void erase_request_texts(db::transaction& tx, const std::vector<base::uuid>& notifications);
// Requeues notifications that Telegram did not deliver; those in `refused` go by email. See collect_delivery_results.
void requeue_undelivered_requests(db::transaction& tx, const std::vector<base::uuid>& notifications,
    const std::vector<base::uuid>& refused);

// For the account hooks: the notifications to other people that name or quote the person (about_user_id).
void merge_notifications_about(db::transaction& tx, const base::uuid& from, const base::uuid& to);
void erase_notifications_about(db::transaction& tx, const base::uuid& user_id);

} // namespace coursegate::telegram_bot
