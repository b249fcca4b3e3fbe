#include "storage/expiry_reminders.hpp"

#include "coursegate/db/rows.hpp"

namespace coursegate::telegram_bot {

BOOST_DESCRIBE_STRUCT(expiry_reminder, (), (user_id, course_id, title, notification_id))

namespace {

constexpr int accounts_per_page = 500;

constexpr db::statement select_any_expiry_soon{"telegram.select_any_expiry_soon",
    R"(
    select exists (select from catalog.v_access_expiries where access_until between now() and now() + interval '7 days')
      or exists (select from accounts.v_student_expiries where access_until between now() and now() + interval '7 days') as any)"};

constexpr db::statement select_account_page{"telegram.select_account_page", R"(
    select max(user_id::text) as last, count(*)::int as n from (select user_id from accounts.v_students
      where $1::uuid is null or user_id > $1 order by user_id limit $2) page)"};

// A reminder goes by Telegram first, and by email if that failed; each channel has its own notification id. `ends`
// holds the courses' expiry dates and the students' own ones; `is_early` marks an own date that comes before the
// course's. A date is announced only if it locks an unlocked video. An entitlement keeps its lessons unlocked beyond an
// early own date, so those lessons are announced for the course's date instead.
constexpr db::statement select_unnotified_expiries{"telegram.select_unnotified_expiries", R"(
    select s.user_id, c.course_id, coalesce(nullif(c.title, ''), c.course_id::text) as title, ends.access_until,
      first.state = 'failed' as has_telegram_failed, case when first.state = 'failed' then ids.by_mail else ids.by_bot end as notification_id
    from (select e.course_id, e.access_until, s.user_id, false as is_early from catalog.v_access_expiries e, accounts.v_students s
      where not exists (select from accounts.v_student_expiries o
        where o.user_id = s.user_id and o.course_id = e.course_id and o.access_until >= e.access_until)
      union all select o.course_id, o.access_until, o.user_id, not coalesce(e.access_until <= o.access_until, false)
      from accounts.v_student_expiries o left join catalog.v_access_expiries e using (course_id)) ends
    join catalog.v_course_titles c on c.course_id = ends.course_id
    join accounts.v_students s on s.user_id = ends.user_id and ($1::uuid is null or ends.user_id > $1) and ends.user_id <= $2
    left join accounts.v_student_expiries own on own.user_id = s.user_id and own.course_id = c.course_id
    cross join lateral (select md5(concat_ws('/', 'closing', s.user_id, c.course_id, date_part('epoch', ends.access_until)))::uuid as by_bot,
        md5(concat_ws('/', 'closing by mail', s.user_id, c.course_id, date_part('epoch', ends.access_until)))::uuid as by_mail) ids
    left join telegram.notifications first on first.notification_id = ids.by_bot
    where ends.access_until between now() and now() + interval '7 days' and coalesce(first.state = 'failed', true)
      and not exists (select from telegram.notifications n where n.notification_id = ids.by_mail)
      and not exists (select from accounts.v_course_closures k where k.user_id = s.user_id and k.course_id = c.course_id)
      and exists (select from access.v_grants g
        where g.user_id = s.user_id and g.course_id = c.course_id and g.state = 'confirmed'
          and case when ends.is_early or own.access_until < ends.access_until then ends.is_early <> exists (
            select from access.v_entitlements t where t.user_id = s.user_id and t.course_id = c.course_id
              and coalesce(t.lesson_id = g.lesson_id, true) and t.since <= ends.access_until
              and coalesce(t.until > ends.access_until, true)) else true end)
      and (not exists (select from accounts.v_user_enrollments e
          where e.course_id = c.course_id and e.user_id = s.user_id and e.left_at is not null)
        or exists (select from accounts.v_course_students t where t.course_id = c.course_id and t.user_id = s.user_id))
    order by s.user_id, c.course_id)"};

constexpr db::statement insert_unreachable{"telegram.insert_unreachable", R"(
    insert into telegram.notifications (notification_id, user_id, channel, state, problem)
    values ($1, $2, 'email', 'failed', 'student is unreachable') on conflict do nothing)"};

} // namespace

expiry_reminder_page find_due_expiry_reminders(db::transaction& tx, const std::optional<base::uuid>& after)
{
    expiry_reminder_page out;
    if (!db::get<bool>(tx.exec(select_any_expiry_soon)[0], "any"))
        return out;
    const auto page = tx.exec(select_account_page, after, accounts_per_page);
    if (db::get<int>(page[0], "n") == 0)
        return out;
    const auto last = *base::parse_uuid(db::get<std::string>(page[0], "last"));
    for (const auto& row : tx.exec(select_unnotified_expiries, after, last)) {
        auto& reminder = out.reminders.emplace_back(db::read<expiry_reminder>(row));
        reminder.closes_at = db::get<base::time_point>(row, "access_until");
        reminder.has_telegram_failed = db::get_optional<bool>(row, "has_telegram_failed").value_or(false);
    }
    if (db::get<int>(page[0], "n") == accounts_per_page)
        out.last = last;
    return out;
}

void record_unreachable(db::transaction& tx, const expiry_reminder& reminder)
{
    tx.exec(insert_unreachable, reminder.notification_id, reminder.user_id);
}

} // namespace coursegate::telegram_bot
