// Unlocked lessons and the notifications about them: telegram.unlocked_lessons, telegram.notification_recipients and
// telegram.notifications.
//
// Locks are taken in this order: a notification, then the subscriber, then the subscriber's unlocks.
#pragma once

#include "domain/notification_plan.hpp"

#include "coursegate/base/clock.hpp"
#include "coursegate/base/uuid.hpp"
#include "coursegate/db/pool.hpp"
#include "coursegate/events/enums.hpp"
#include "coursegate/mail/queue.hpp"
#include "coursegate/texts/localizer.hpp"

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace coursegate::telegram_bot {

// pool::on_commit topic: a subscriber may be due.
inline constexpr const char* unlocks_topic = "telegram.unlocked_lessons";

// ---- Unlocks ----

struct new_unlock
{
    base::uuid user_id{};
    std::int64_t course_id = 0;
    std::int64_t lesson_id = 0;
    bool is_backfill = false;
    base::time_point confirmed_at{};
    bool may_be_cohort_wide =
        false; // caused by neither a pass nor staff, so its student is not claimed first
};
// Idempotent: a repeat is the same unlock, and only makes its subscriber due again.
void record_unlock(db::transaction& tx, const new_unlock& unlock);
// Makes the person due for notification, after `pause` at the latest.
void wake_subscriber(
    db::transaction& tx, const base::uuid& user_id, bool is_claimed_first, std::chrono::milliseconds pause);

// ---- Subscribers ----

// A person who gets notifications: their row of telegram.notification_recipients, and their account's settings.
struct subscriber
{
    base::uuid user_id{};
    base::time_point now{};                        // the database's clock, used for all decisions here
    std::optional<base::time_point> notified_at{}; // the last notification
    bool has_account = false;                      // the account exists; the fields below come from it
    texts::user_locale locale{};
    std::int64_t telegram_id = 0; // 0: none is linked
    bool by_telegram = false;
    bool by_email = false;
    bool has_email = false;                           // regardless of by_email
    std::optional<std::chrono::minutes> quiet_from{}; // since midnight, on the student's own clock
    std::optional<std::chrono::minutes> quiet_to{};
    std::vector<std::string> muted_topics{};

    bool has_muted(const std::string& topic) const { return std::ranges::count(muted_topics, topic) > 0; }
};

// Locks one due subscriber until the transaction ends; nullopt if none is due. Those scheduled with `is_claimed_first`
// go first, and then whoever has been due longest.
std::optional<subscriber> claim_due_subscriber(db::transaction& tx);
// A person's notification settings, whether or not they are due; `has_account` says whether the account exists.
subscriber load_subscriber(db::transaction& tx, const base::uuid& user_id);
// The time until the next subscriber is due; nullopt if none waits.
std::optional<std::chrono::microseconds> time_until_next_subscriber(db::transaction& tx);

std::vector<lesson_unlock> list_waiting_unlocks(db::transaction& tx, const base::uuid& user_id);
void drop_unlock(
    db::transaction& tx, const base::uuid& user_id, const lesson_unlock& unlock, const std::string& reason);
struct subscriber_schedule
{
    std::optional<base::time_point> due_at{}; // nullopt: nothing is waiting
    bool is_claimed_first = false;            // goes before the other subscribers who are due
    bool was_notified = false;                // this transaction announces unlocks, which starts the cooldown
};
void schedule_subscriber(db::transaction& tx, const base::uuid& user_id, const subscriber_schedule& schedule);

// Those of `bots` that the student has talked to and not blocked.
std::vector<std::string> bots_reaching_user(
    db::transaction& tx, const std::vector<std::string>& bots, std::int64_t telegram_id);

// ---- Notifications ----

struct new_notification
{
    base::uuid id{};
    base::uuid user_id{};
    std::string bot; // the bot that sends the message 'notice/<id>'; empty: an email
    std::string subject;
    std::string text;
    std::string language{};
    std::vector<lesson_unlock> unlocks{};
    bool overrides_preferences = false;      // sent during quiet hours, and even to people who want no emails
    std::optional<base::time_point> until{}; // not sent after this time
    bool has_broadcast_priority = false;     // other notifications go before it in the send queue

    bool is_email() const { return bot.empty(); }
};
std::string notification_message_key(const base::uuid& notification_id);
// False: the notification already exists, and nothing changes.
bool save_notification(db::transaction& tx, const new_notification& notification);

// The delays from a lesson's unlock to its notification, without backfill.
struct notification_delays
{
    events::notification_channel channel{};
    std::vector<base::duration> delays;
};

struct delivery_results
{
    int count = 0;
    std::vector<notification_delays> delivered;
};
// Collects the outcomes of up to 500 notifications that were sent by Telegram. A sent message marks its notification as
// delivered. A notification that Telegram rejected is retried by email.
delivery_results collect_delivery_results(db::transaction& tx);

// The recipient's current address; nullopt if the account is gone or wants no more emails.
std::optional<std::string> find_recipient_email(db::transaction& tx, const base::uuid& notification_id);
// Stores an email's outcome with its notification, and publishes notification_sent if the email was sent.
std::vector<notification_delays> record_email_outcome(
    db::transaction& tx, const base::uuid& notification_id, mail::final_status status);

struct notification_backlog
{
    std::int64_t unlocks = 0;       // without a notification yet
    std::int64_t notifications = 0; // being delivered
};
notification_backlog count_notification_backlog(db::transaction& tx);

extern const db::due_condition notification_awaits_outcome;
extern const db::due_condition subscriber_is_scheduled;

} // namespace coursegate::telegram_bot
