#include "storage/unsolicited_notification_limits.hpp"

#include "coursegate/db/transaction.hpp"

#include <vector>

namespace coursegate::telegram_bot {
namespace {

// `is_student`: the person has paid for one of the authors' courses, has accepted one as a gift, or is enrolled in one.
// With $3 (anything but videos), an enrollment counts only after the person has signed in, because an author can enter
// any address beside a Stepik ID.
constexpr db::statement select_senders{"telegram.select_senders", R"(
    with authors as (select user_id from accounts.v_roles where role = 'author' and course_id = $2),
      theirs as (select $2::bigint as course_id union
        select course_id from accounts.v_roles where role = 'author' and user_id in (select user_id from authors))
    select array(select 'user/' || user_id from authors order by 1) as authors,
      exists (select from accounts.v_students s join accounts.v_user_enrollments e using (user_id)
        where s.user_id = $1 and e.course_id in (select course_id from theirs)
          and not exists (select from accounts.v_unverified_stepik_ids n where n.user_id = $1
            and $3 and s.telegram_id is null and not exists (
              select from accounts.v_emails p where p.user_id = $1 and p.verified_at is not null)))
      or telegram.has_accepted_course($1, array(table theirs))
      or exists (select from accounts.v_buyers where user_id = $1 and course_id in (select course_id from theirs))
      as is_student,
      exists (select from accounts.v_course_closures where user_id = $1 and course_id = $2) as is_closed)"};

// One lock for all senders: such notifications are rare, and several locks could deadlock.
constexpr db::statement lock_counts{"telegram.lock_counts",
    "select pg_advisory_xact_lock(hashtextextended('telegram.unsolicited_notifications', 0))"};

constexpr db::statement select_sender_status{"telegram.select_sender_status", R"(
    select (select token from telegram.unsolicited_notifications where user_id = $1 and deduplication_key = $2) as token,
      exists (select from telegram.unsolicited_notifications where user_id = $1 and course_id = $3 and is_offer) as had_offer,
      exists (select from accounts.v_students where user_id = $1 and telegram_id is not null)
        or exists (select from accounts.v_emails where user_id = $1 and verified_at is not null) as has_signed_in,
      (select count(*)::int from telegram.unsolicited_notifications where user_id = $1 and senders && $4::text[]
        and not is_counted and admitted_at > now() - interval '1 day') as follow_ups,
      (select coalesce(max(n), 0)::int from (select count(*) as n from telegram.unsolicited_notifications, unnest(senders) sender
        where is_counted and admitted_at > now() - interval '1 day' and sender like 'user/%'
          and sender = any ($4::text[]) group by sender) counts) as sent_today)"};

constexpr db::statement insert_admitted{"telegram.insert_admitted", R"(
    insert into telegram.unsolicited_notifications (user_id, deduplication_key, course_id, senders, is_offer, is_counted)
    values ($1, $2, $3, $4::text[], $5, $6) returning token)"};

constexpr db::statement select_block_token{"telegram.select_block_token", R"(
    select token from telegram.notification_requests join telegram.unsolicited_notifications using (user_id, deduplication_key) where notification_id = $1)"};

constexpr db::statement select_block{"telegram.select_block", R"(
    select from accounts.v_blocked_senders where user_id = $1 and sender in (select 'course/' || $2::bigint
      union all select 'user/' || user_id from accounts.v_roles where role = 'author' and course_id = $2))"};

constexpr db::statement select_staff_recipient{"telegram.select_staff_recipient", R"(
    select from accounts.v_staff_permissions where user_id = $1 and (course_id is null or course_id = $2))"};

// A person who was offered a gift must hear what becomes of it, even if the sender is over the daily limit. So a few
// updates a day are exempt from that limit, and the last of them is reserved for a cancellation. A cancellation also
// reaches people who were never notified of the gift, but may have found it on the site.
bool is_follow_up(const unsolicited_notification& notification, const pqxx::row& status)
{
    constexpr int max_per_day = 5;
    if (notification.kind != unsolicited_kind::update)
        return false;
    const bool is_cancellation = notification.deduplication_key.ends_with("/cancelled");
    const int sent = db::get<int>(status, "follow_ups");
    if (db::get<bool>(status, "had_offer"))
        return sent < (is_cancellation ? max_per_day : max_per_day - 1);
    return is_cancellation && sent == 0 && db::get<bool>(status, "has_signed_in");
}

} // namespace

std::optional<unsolicited_notification> as_unsolicited(
    db::transaction& tx, const events::notification_requested& notification)
{
    if (notification.sender_course_id)
        return unsolicited_notification{notification.user_id, notification.deduplication_key,
            *notification.sender_course_id, unsolicited_kind::offer};
    if (!notification.course_id || notification.is_requested.value_or(false) ||
        !tx.exec(select_staff_recipient, notification.user_id, *notification.course_id).empty())
        return std::nullopt;
    return unsolicited_notification{notification.user_id, notification.deduplication_key,
        *notification.course_id, unsolicited_kind::update};
}

std::optional<base::uuid> find_block_token(db::transaction& tx, const base::uuid& notification_id)
{
    const auto rows = tx.exec(select_block_token, notification_id);
    return rows.empty() ? std::nullopt : std::optional(db::get<base::uuid>(rows[0], "token"));
}

bool has_blocked_course(db::transaction& tx, const base::uuid& user_id, std::int64_t course_id)
{
    return !tx.exec(select_block, user_id, course_id).empty();
}

admission check_sender_limits(db::transaction& tx, const unsolicited_notification& notification)
{
    const bool is_offer = notification.kind == unsolicited_kind::offer;
    const bool is_video = notification.kind == unsolicited_kind::video;
    const auto senders_row =
        tx.exec(select_senders, notification.user_id, notification.course_id, !is_video)[0];
    const bool is_ticket = notification.deduplication_key.starts_with("tickets/");
    if (is_offer && !is_ticket && db::get<bool>(senders_row, "is_closed"))
        return {"the course is closed for the student"};
    auto senders = db::get<std::vector<std::string>>(senders_row, "authors");
    const bool is_student = db::get<bool>(senders_row, "is_student");
    if (is_video && (is_student || senders.empty()))
        return {};
    if (has_blocked_course(tx, notification.user_id, notification.course_id))
        return {"recipient blocked the sender"};
    senders.push_back("course/" + std::to_string(notification.course_id));

    tx.exec(lock_counts);
    const auto sender_status = tx.exec(select_sender_status, notification.user_id,
        notification.deduplication_key, notification.course_id, senders)[0];
    if (const auto token = db::get_optional<base::uuid>(sender_status, "token"))
        return {.drop_reason = "", .token = token, .is_student = is_student};
    // Tickets are exempt from "one offer per course", because a course has many events.
    if (!is_student && is_offer && !is_ticket && db::get<bool>(sender_status, "had_offer"))
        return {"recipient was already notified about the course"};
    const bool is_counted = !is_student && !is_follow_up(notification, sender_status);
    if (is_counted && db::get<int>(sender_status, "sent_today") >= daily_unsolicited_limit)
        return {"the sender has reached the daily limit"};
    const auto row = tx.exec(insert_admitted, notification.user_id, notification.deduplication_key,
        notification.course_id, senders, is_offer, is_counted)[0];
    return {.drop_reason = "", .token = db::get<base::uuid>(row, "token"), .is_student = is_student};
}

} // namespace coursegate::telegram_bot
