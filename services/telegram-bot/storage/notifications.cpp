#include "storage/notifications.hpp"

#include "storage/notification_requests.hpp"

#include "coursegate/db/rows.hpp"
#include "coursegate/events/notification_sent.hpp"
#include "coursegate/outbox/outbox.hpp"

#include <algorithm>

namespace coursegate::telegram_bot {

BOOST_DESCRIBE_STRUCT(lesson_unlock, (),
    (course_id, lesson_id, is_backfill, enqueued_at, has_telegram_failed, is_summary_sent, is_played))

namespace {

using db::get;
using db::get_optional;

// In this table, is_urgent means that the subscriber is claimed before the others who are due.
constexpr db::statement upsert_subscriber{"telegram.upsert_subscriber", R"(
    insert into telegram.notification_recipients as l (user_id, is_urgent, due_at)
    values ($1, $2, now() + $3::bigint * interval '1 millisecond')
    on conflict (user_id) do update set due_at = least(l.due_at, excluded.due_at),
      is_urgent = l.is_urgent or excluded.is_urgent)"};

// A repeated event updates an unlock only while it has been neither announced nor dropped.
constexpr db::statement upsert_unlock{"telegram.upsert_unlock", R"(
    insert into telegram.unlocked_lessons as o (user_id, course_id, lesson_id, is_backfill, confirmed_at)
    values ($1, $2, $3, $4, $5) on conflict (user_id, course_id, lesson_id) do update
    set confirmed_at = greatest(o.confirmed_at, excluded.confirmed_at),
      is_backfill = o.is_backfill and excluded.is_backfill
    where o.notification_id is null and o.skip_reason is null)"};

constexpr db::statement lock_due_subscriber{"telegram.lock_due_subscriber",
    "select user_id, notified_at, now() as now from telegram.notification_recipients where due_at <= now()"
    " order by is_urgent desc, due_at limit 1 for update skip locked"};

constexpr db::statement select_settings{"telegram.select_settings", R"(
    select now() as now, locale, time_zone, coalesce(telegram_id, 0) as telegram_id, by_telegram,
      by_email and email <> '' as by_email, email <> '' as has_email,
      muted_topics || array(select topic from accounts.v_mailbox_muted_topics where user_id = $1) as muted_topics,
      (date_part('epoch', quiet_from) / 60)::int as quiet_from,
      (date_part('epoch', quiet_to) / 60)::int as quiet_to
    from accounts.v_notification_settings where user_id = $1)"};

constexpr db::statement select_next_due{"telegram.select_next_due",
    // greatest() ignores NULL, so the query must return no row when there is no subscriber
    "select greatest(0, date_part('epoch', due_at - now()) * 1000000)::bigint as microseconds"
    " from telegram.notification_recipients where due_at is not null order by due_at limit 1"};

constexpr db::statement select_waiting_unlocks{"telegram.select_waiting_unlocks", R"(
    select course_id, lesson_id, is_backfill, enqueued_at, has_telegram_failed,
      is_backfill and exists (select from telegram.unlocked_lessons announced where announced.user_id = o.user_id
        and announced.course_id = o.course_id and announced.is_backfill and announced.notification_id is not null) as is_summary_sent,
      exists (select from accounts.v_lesson_views v
        where (v.user_id, v.course_id, v.lesson_id) = (o.user_id, o.course_id, o.lesson_id)) as is_played
    from telegram.unlocked_lessons o where user_id = $1 and notification_id is null and skip_reason is null
    order by course_id, lesson_id)"};

constexpr db::statement update_dropped_unlock{"telegram.update_dropped_unlock",
    "update telegram.unlocked_lessons set skip_reason = $4 where user_id = $1 and course_id = $2 and lesson_id = $3"};

constexpr db::statement update_subscriber{"telegram.update_subscriber", R"(
    update telegram.notification_recipients set due_at = $2, is_urgent = $3, notified_at = case when $4 then now() else notified_at
      end where user_id = $1)"};

constexpr db::statement select_reachable_bots{"telegram.select_reachable_bots",
    "select bot from telegram.chats where bot = any($1::text[]) and chat_id = $2 and unreachable_at is null"};

// In this table, is_urgent means that the notification overrides the recipient's preferences.
constexpr db::statement insert_notification{"telegram.insert_notification", R"(
    insert into telegram.notifications (notification_id, user_id, channel, bot, is_urgent, until)
    values ($1, $2, case when $3 = '' then 'email' else 'telegram' end, nullif($3, ''), $4, $5)
    on conflict do nothing)"};

constexpr db::statement update_notified_unlocks{"telegram.update_notified_unlocks", R"(
    update telegram.unlocked_lessons o set notification_id = $1
    from unnest($3::bigint[], $4::bigint[]) as t (course_id, lesson_id)
    where o.user_id = $2 and o.course_id = t.course_id and o.lesson_id = t.lesson_id)"};

// A notification whose message is missing from the send queue (`m.state is null`) counts as failed.
constexpr db::statement settle_telegram_notifications{"telegram.settle_telegram_notifications", R"(
    with done as (
      select n.notification_id, m.state, m.done_at, m.unconfirmed_at, m.failure from telegram.notifications n
      left join telegram.messages m on m.bot = n.bot and m.key = 'notice/' || n.notification_id
      where n.channel = 'telegram' and n.state = 'waiting'
        and (m.state is null or m.state not in ('waiting', 'sending'))
      order by n.notification_id limit 500 for update of n skip locked)
    update telegram.notifications n set problem = done.failure,
      unconfirmed_at = coalesce(done.unconfirmed_at, case when done.state = 'unconfirmed' then now() end),
      state = case when done.state = 'sent' then 'sent' else 'failed' end,
      notified_at = case when done.state = 'sent' then coalesce(done.done_at, now()) end
    from done where n.notification_id = done.notification_id
    returning n.notification_id, n.user_id, n.state, coalesce(done.state = 'dropped', false) as is_chat_unreachable)"};

constexpr db::statement wake_subscribers{"telegram.wake_subscribers",
    "update telegram.notification_recipients set due_at = now(), notified_at = null, is_urgent = true"
    " where user_id = any($1::uuid[])"};

// $2: the notifications that Telegram rejected although the chat is reachable; they go by email next. If the chat is
// unreachable, another bot may still reach the person.
constexpr db::statement requeue_undelivered_unlocks{"telegram.requeue_undelivered_unlocks",
    "update telegram.unlocked_lessons set notification_id = null,"
    "   has_telegram_failed = has_telegram_failed or notification_id = any($2::uuid[]) where notification_id = any($1::uuid[])"};

constexpr db::statement select_delivered{"telegram.select_delivered", R"(
    select n.notification_id, n.user_id, n.channel, n.notified_at, o.course_id,
      array_agg(o.lesson_id order by o.lesson_id) as lesson_ids,
      array_agg((date_part('epoch', n.notified_at - o.confirmed_at) * 1000000)::bigint)
      filter (where not o.is_backfill) as delays
    from telegram.notifications n join telegram.unlocked_lessons o using (notification_id) where n.notification_id = any($1::uuid[])
    group by n.notification_id, o.course_id order by n.notified_at, o.course_id)"};

// The recipient may have blocked the sender while the email waited.
constexpr db::statement select_recipient_email{"telegram.select_recipient_email", R"(
    select email from telegram.notifications n join accounts.v_notification_settings s using (user_id)
    where notification_id = $1 and (s.by_email or n.is_urgent) and email <> ''
      and not exists (select from telegram.notification_requests r
        join telegram.unsolicited_notifications u using (user_id, deduplication_key)
        where r.notification_id = $1 and u.senders && array(select sender from accounts.v_blocked_senders where user_id = n.user_id)))"};

constexpr db::statement update_email_outcome{"telegram.update_email_outcome", R"(
    update telegram.notifications set state = $2, notified_at = case when $2 = 'sent' then now() end,
      problem = (select nullif(problem, '') from telegram.mail_queue where email_id = notification_id)
    where notification_id = $1 and state = 'waiting')"};

constexpr db::statement count_waiting_notifications{"telegram.count_waiting_notifications",
    "select (select count(*) from telegram.unlocked_lessons where notification_id is null and skip_reason is null) as unlocks,"
    " (select count(*) from telegram.notifications where state in ('waiting', 'sending')) as notifications"};

// Publishes notification_sent for these notifications, in the transaction that marks them as delivered.
std::vector<notification_delays> publish_sent_events(
    db::transaction& tx, const std::vector<base::uuid>& notifications)
{
    std::vector<notification_delays> out;
    std::vector<events::envelope> envelopes;
    for (const auto& row : tx.exec(select_delivered, notifications)) {
        events::notification_sent event;
        event.notification_id = get<base::uuid>(row, "notification_id");
        event.user_id = get<base::uuid>(row, "user_id");
        event.channel = get<events::notification_channel>(row, "channel");
        event.course_id = get<std::int64_t>(row, "course_id");
        event.lesson_ids = get<std::vector<std::int64_t>>(row, "lesson_ids");
        event.notified_at = get<base::time_point>(row, "notified_at");
        envelopes.push_back(events::wrap("telegram-bot", event));
        auto& delivered = out.emplace_back();
        delivered.channel = event.channel;
        for (const auto d :
            get_optional<std::vector<std::int64_t>>(row, "delays").value_or(std::vector<std::int64_t>()))
            delivered.delays.emplace_back(d);
    }
    if (!envelopes.empty())
        outbox::add_envelopes(tx, envelopes);
    return out;
}

// Column: telegram.notifications.state.
BOOST_DEFINE_ENUM_CLASS(notification_state, waiting, sending, sent, failed, unconfirmed)

notification_state state_after_email(mail::final_status status)
{
    switch (status) {
    case mail::final_status::sent:
        return notification_state::sent;
    case mail::final_status::unconfirmed:
        return notification_state::unconfirmed;
    case mail::final_status::failed:
        break;
    }
    return notification_state::failed;
}

} // namespace

const db::due_condition subscriber_is_scheduled{std::chrono::seconds(2),
    "(select min(due_at) from telegram.notification_recipients) <= now() + interval '2 seconds'"};

const db::due_condition notification_awaits_outcome{std::chrono::seconds(2),
    "exists (select from telegram.notifications where channel = 'telegram' and state = 'waiting')"};

void record_unlock(db::transaction& tx, const new_unlock& unlock)
{
    wake_subscriber(tx, unlock.user_id,
        /*is_claimed_first=*/!unlock.is_backfill && !unlock.may_be_cohort_wide,
        unlock.is_backfill ? summary_delay : batch_delay);
    tx.exec(upsert_unlock, unlock.user_id, unlock.course_id, unlock.lesson_id, unlock.is_backfill,
        unlock.confirmed_at);
}

void wake_subscriber(
    db::transaction& tx, const base::uuid& user_id, bool is_claimed_first, std::chrono::milliseconds pause)
{
    tx.exec(upsert_subscriber, user_id, is_claimed_first, pause.count());
    tx.wake_after_commit(unlocks_topic);
}

std::optional<subscriber> claim_due_subscriber(db::transaction& tx)
{
    const auto due = tx.exec(lock_due_subscriber);
    if (due.empty())
        return std::nullopt;
    auto out = load_subscriber(tx, get<base::uuid>(due[0], "user_id"));
    out.now = get<base::time_point>(due[0], "now");
    out.notified_at = get_optional<base::time_point>(due[0], "notified_at");
    return out;
}

subscriber load_subscriber(db::transaction& tx, const base::uuid& user_id)
{
    subscriber out;
    out.user_id = user_id;
    for (const auto& row : tx.exec(select_settings, user_id)) {
        out.has_account = true;
        out.now = get<base::time_point>(row, "now");
        out.locale = {get<std::string>(row, "locale"), get<std::string>(row, "time_zone")};
        out.telegram_id = get<std::int64_t>(row, "telegram_id");
        out.by_telegram = get<bool>(row, "by_telegram");
        out.by_email = get<bool>(row, "by_email");
        out.has_email = get<bool>(row, "has_email");
        out.muted_topics = get<std::vector<std::string>>(row, "muted_topics");
        if (const auto from = get_optional<int>(row, "quiet_from"))
            out.quiet_from = std::chrono::minutes(*from);
        if (const auto quiet_to = get_optional<int>(row, "quiet_to"))
            out.quiet_to = std::chrono::minutes(*quiet_to);
    }
    return out;
}

std::optional<std::chrono::microseconds> time_until_next_subscriber(db::transaction& tx)
{
    const auto rows = tx.exec(select_next_due);
    if (rows.empty())
        return std::nullopt;
    return std::chrono::microseconds(get<std::int64_t>(rows[0], "microseconds"));
}

std::vector<lesson_unlock> list_waiting_unlocks(db::transaction& tx, const base::uuid& user_id)
{
    return db::read_all<lesson_unlock>(tx.exec(select_waiting_unlocks, user_id));
}

void drop_unlock(
    db::transaction& tx, const base::uuid& user_id, const lesson_unlock& unlock, const std::string& reason)
{
    tx.exec(update_dropped_unlock, user_id, unlock.course_id, unlock.lesson_id, reason);
}

void schedule_subscriber(db::transaction& tx, const base::uuid& user_id, const subscriber_schedule& schedule)
{
    tx.exec(update_subscriber, user_id, schedule.due_at, schedule.is_claimed_first, schedule.was_notified);
}

std::vector<std::string> bots_reaching_user(
    db::transaction& tx, const std::vector<std::string>& bots, std::int64_t telegram_id)
{
    std::vector<std::string> out;
    for (const auto& r : tx.exec(select_reachable_bots, bots, telegram_id))
        out.push_back(get<std::string>(r, "bot"));
    return out;
}

std::string notification_message_key(const base::uuid& notification_id)
{
    return "notice/" + base::to_string(notification_id);
}

bool save_notification(db::transaction& tx, const new_notification& notification)
{
    std::vector<std::int64_t> courses, lessons;
    for (const auto& o : notification.unlocks) {
        courses.push_back(o.course_id);
        lessons.push_back(o.lesson_id);
    }
    if (tx.exec(insert_notification, notification.id, notification.user_id, notification.bot,
              notification.overrides_preferences, notification.until)
            .affected_rows() == 0)
        return false;
    if (!notification.unlocks.empty())
        tx.exec(update_notified_unlocks, notification.id, notification.user_id, courses, lessons);
    if (notification.is_email()) {
        mail::queued_email email;
        email.id = notification.id;
        email.kind = "notice";
        email.user_id = notification.user_id;
        email.language = notification.language;
        email.subject = notification.subject;
        email.text = notification.text;
        email.until = notification.until;
        mail::enqueue(tx, email);
    }
    return true;
}

delivery_results collect_delivery_results(db::transaction& tx)
{
    delivery_results out;
    std::vector<base::uuid> delivered, undelivered, refused, user_ids_to_retry;
    for (const auto& row : tx.exec(settle_telegram_notifications)) {
        ++out.count;
        const auto id = get<base::uuid>(row, "notification_id");
        if (get<notification_state>(row, "state") == notification_state::sent) {
            delivered.push_back(id);
            continue;
        }
        undelivered.push_back(id);
        user_ids_to_retry.push_back(get<base::uuid>(row, "user_id"));
        if (!get<bool>(row, "is_chat_unreachable"))
            refused.push_back(id);
    }
    if (!delivered.empty()) {
        out.delivered = publish_sent_events(tx, delivered);
        erase_request_texts(tx, delivered);
    }
    if (!undelivered.empty()) {
        tx.exec(wake_subscribers, user_ids_to_retry);
        tx.exec(requeue_undelivered_unlocks, undelivered, refused);
        requeue_undelivered_requests(tx, undelivered, refused);
        tx.wake_after_commit(unlocks_topic);
    }
    return out;
}

std::optional<std::string> find_recipient_email(db::transaction& tx, const base::uuid& notification_id)
{
    const auto rows = tx.exec(select_recipient_email, notification_id);
    return rows.empty() ? std::nullopt : std::optional(get<std::string>(rows[0], "email"));
}

std::vector<notification_delays> record_email_outcome(
    db::transaction& tx, const base::uuid& notification_id, mail::final_status status)
{
    tx.exec(update_email_outcome, notification_id, state_after_email(status));
    erase_request_texts(tx, {notification_id});
    if (status != mail::final_status::sent)
        return {};
    return publish_sent_events(tx, {notification_id});
}

notification_backlog count_notification_backlog(db::transaction& tx)
{
    const auto rows = tx.exec(count_waiting_notifications);
    return {get<std::int64_t>(rows[0], "unlocks"), get<std::int64_t>(rows[0], "notifications")};
}

} // namespace coursegate::telegram_bot
