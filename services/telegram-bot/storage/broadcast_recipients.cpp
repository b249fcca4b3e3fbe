#include "storage/broadcast_recipients.hpp"

#include "domain/message_templates.hpp"

#include "coursegate/db/rows.hpp"

#include <algorithm>
#include <set>

namespace coursegate::telegram_bot {

BOOST_DESCRIBE_STRUCT(recipient_counts, (), (by_telegram, by_email, unreachable, limited, notified_before))
BOOST_DESCRIBE_STRUCT(recipient, (),
    (user_id, course_id, bot, chat_id, email_id, token, locale, time_zone, quiet_from, quiet_to, first_name,
        course_title, contact, reply_to, lesson_id, lesson_title))
BOOST_DESCRIBE_STRUCT(recipient_profile, (), (course_id, name, need))
BOOST_DESCRIBE_STRUCT(email_headers, (), (email, reply_to, token))
BOOST_DESCRIBE_STRUCT(recipient_outcome, (), (user_id, email, outcome))

namespace {

// Statements about an audience are planned per call, because each call uses few of their conditions. $1 to $10 are the
// parameters of resolve_recipients() (see exec_recipient_query). The preview shows a stranger's name only to the admin
// token (the nil id), to staff of the whole school, or to a writer who has that person as a contact.

// The example names nobody who was only given something.
constexpr db::statement select_preview{"telegram.select_preview", R"(
    with found as (select * from telegram.resolve_recipients($1, $2, $3, $4, $5, $6, $7, $8, $9, $10)),
      example as (select user_id, course_id, is_stranger from found order by outcome is not null, user_id limit 1)
    select n.*, f.*, coalesce(e.course_id, ($3::bigint[])[1]) as course_id, l.lesson_id, coalesce(l.title, '') as lesson_title,
      (select people from telegram.count_without_account($3)) as without_account
    from (select count(*) filter (where outcome is null and bot <> '')::int as by_telegram,
        count(*) filter (where outcome is null and bot = '')::int as by_email,
        count(*) filter (where outcome = 'declined')::int as unreachable,
        count(*) filter (where outcome = 'limited')::int as limited,
        count(*) filter (where outcome is null and was_notified)::int as notified_before from found) n
    left join example e on true
    cross join lateral telegram.personalization_data(case when not e.is_stranger or $5::uuid = '00000000-0000-0000-0000-000000000000'
        or exists (select from accounts.v_staff_permissions where user_id = $5::uuid and course_id is null and can_edit @> '{students}')
        or exists (select from accounts.contacts_among(array[e.user_id], false, $3::bigint[], 'user/' || $5::uuid))
      then e.user_id end, coalesce(e.course_id, ($3::bigint[])[1]), $5) f
    left join lateral telegram.next_lesson_of(e.user_id, coalesce(e.course_id, ($3::bigint[])[1])) l on true)",
    db::keep_custom_plan};

constexpr db::statement select_count_without_account{
    "telegram.select_count_without_account", "select people from telegram.count_without_account($1)"};

constexpr db::statement select_recipient_profile{"telegram.select_recipient_profile", R"(
    select c.course_id, coalesce(nullif(
        accounts.visible_name($1::uuid, case when not $4::boolean then $2::bigint[] end, 'user/' || $3::uuid), ''), n.email) as name,
      p.risk_type as need
    from accounts.v_readers r join accounts.v_notification_settings n using (user_id)
    cross join unnest($2::bigint[]) as c (course_id)
    left join accounts.v_user_enrollments e on e.user_id = $1 and e.course_id = c.course_id
    left join accounts.v_at_risk_students p on p.risk_type in ('stuck', 'away') and p.course_id = c.course_id
      and p.stepik_user_id = e.stepik_user_id
    cross join lateral (select e.stepik_user_id is not null
        or exists (select from accounts.v_buyers b where b.user_id = $1 and b.course_id = c.course_id) as is_student,
      exists (select from access.v_grants g where g.user_id = $1 and g.course_id = c.course_id) as has_video,
      exists (select from accounts.v_contacts o where o.user_id = $1 and o.course_id = c.course_id) as is_contact) k
    where r.user_id = $1 and (k.is_student or k.has_video or k.is_contact or $4
      or exists (select from accounts.v_emails m where m.user_id = $1 and m.made_by = 'user/' || $3::uuid))
    order by p.risk_type desc nulls last, k.is_student desc, k.has_video or k.is_contact desc,
      e.has_access is false, e.last_viewed desc nulls last, c.course_id limit 1)"};

// Two broadcasts at once must not share the daily limit or a trigger. One lock for all: broadcasts are rare.
constexpr db::statement lock_recipient_selection{"telegram.lock_recipient_selection",
    "select pg_advisory_xact_lock(hashtextextended('telegram.resolve_recipients', 0))"};

// Recipients who get no message come first, then Telegram, then email, which is slower. An automated message ($7) lists
// only those who get it.
constexpr db::statement select_recipients{"telegram.select_recipients", R"(
    select user_id, course_id, chat_id, is_stranger and outcome is null as is_stranger, coalesce(outcome, '') as outcome,
      coalesce(occasion, '') as occasion
    from telegram.resolve_recipients($1, $2, $3, $4, $5, $6, $7, $8, $9, $10) a where not $7 or outcome is null
    order by a.outcome is null, bot = '', nullif(chat_id, 0), user_id)",
    db::plan_each_call};

// Storing a recipient costs more than choosing one, so a large audience is stored in batches, each far below the
// statement timeout.
constexpr int recipients_per_insert = 10'000;

constexpr db::statement insert_recipients{"telegram.insert_recipients", R"(
    with given as (select * from unnest($3::uuid[], $4::bigint[], $5::bigint[], $6::boolean[], $7::text[], $8::text[])
        with ordinality as g (user_id, course_id, chat_id, is_stranger, outcome, occasion, nth)),
      recorded as (insert into telegram.automated_message_deliveries select user_id, course_id, occasion from given
        where outcome = '' and occasion <> '' on conflict do nothing)
    insert into telegram.broadcast_recipients (broadcast_id, ordinal, chat_id, user_id, course_id, is_stranger, outcome)
    select $1::uuid, $2::int + nth, chat_id, user_id, course_id, is_stranger, nullif(outcome, '') from given)"};

constexpr db::statement begin_sending{"telegram.begin_sending", R"(
    update telegram.broadcasts set state = case state when 'stopping' then state else 'sending' end, recipient_count = $2,
      opted_out_count = $3::int, over_daily_limit_count = $4::int, queued_count = $3::int + $4::int, settled_count = $3::int + $4::int
    where broadcast_id = $1)"};

// A recipient has one token for all messages of a course, so the link of an old message keeps working.
constexpr db::statement assign_transports{"telegram.assign_transports", R"(
    with found as materialized (
      select r.ordinal, r.user_id, coalesce(r.course_id, $3) as course_id, w.bot from telegram.broadcast_recipients r
      cross join lateral telegram.delivery_route(r.user_id, coalesce(r.course_id, $3), $4, $5, $6, $7) w
      where r.broadcast_id = $1 and r.ordinal = any ($2::bigint[]::int[]) and r.outcome is null),
    routed as (
      update telegram.broadcast_recipients r set bot = f.bot, outcome = case when f.bot is null then $8 end,
        email_id = case when f.bot = '' then gen_random_uuid() end,
        chat_id = coalesce((select telegram_id from accounts.v_notification_settings n where n.user_id = f.user_id), 0)
      from found f where r.broadcast_id = $1 and r.ordinal = any ($2::bigint[]::int[]) and r.ordinal = f.ordinal
      returning r.ordinal, r.chat_id, r.email_id),
    tokens as (
      insert into telegram.unsolicited_notifications (user_id, deduplication_key, course_id, senders, is_offer, is_counted)
      select user_id, 'letters/' || course_id, course_id, array(select 'user/' || a.user_id from accounts.v_roles a
          where a.role = 'author' and a.course_id = f.course_id order by 1) || ('course/' || course_id), false, false
      from found f where bot is not null
      on conflict (user_id, deduplication_key) do update set senders = excluded.senders returning user_id, token)
    select f.user_id, f.course_id, f.bot, r.chat_id, r.email_id, t.token, n.locale, n.time_zone,
      (date_part('epoch', n.quiet_from) / 60)::int as quiet_from, (date_part('epoch', n.quiet_to) / 60)::int as quiet_to,
      x.*, l.lesson_id, coalesce(l.title, '') as lesson_title
    from found f join routed r using (ordinal) left join tokens t using (user_id)
    left join lateral (select * from accounts.v_notification_settings s where s.user_id = f.user_id limit 1) n on true
    cross join lateral telegram.personalization_data(f.user_id, f.course_id, $4) x
    left join lateral (select * from telegram.next_lesson_of(f.user_id, f.course_id) where $9) l on true
    order by f.ordinal)",
    db::plan_each_call};

// `maybe_unsubscribed` is a cheap filter that spares most recipients the call of delivery_route(), which decides.
constexpr db::statement withdraw_unwanted{"telegram.withdraw_unwanted", R"(
    with maybe_unsubscribed as materialized (select r.* from telegram.broadcast_recipients r
      where r.broadcast_id = $1 and r.outcome is null and r.bot <> '' and r.user_id in (
        select user_id from accounts.v_blocked_senders
        union all select user_id from accounts.v_notification_settings where 'news' = any (muted_topics))),
    dropped as (update telegram.messages m set state = 'dropped', done_at = now()
      from maybe_unsubscribed d cross join lateral telegram.delivery_route(d.user_id, d.course_id, $2, false, $3, true) w
      where w.bot is null and m.bot = d.bot and m.key = 'broadcast/' || $1::uuid || '/' || d.chat_id
        and m.state = 'waiting' and m.claimed_by is null returning d.ordinal)
    update telegram.broadcast_recipients set outcome = 'declined'
    where broadcast_id = $1 and ordinal = any (array(select ordinal from dropped)))",
    db::plan_each_call};

constexpr db::statement select_email_headers{"telegram.select_email_headers", R"(
    select n.email, f.reply_to, u.token
    from telegram.broadcast_recipients r join telegram.broadcasts b using (broadcast_id)
    cross join lateral (select coalesce(r.course_id, b.course_id) as id) course
    join accounts.v_notification_settings n on n.user_id = $1
    join telegram.unsolicited_notifications u on u.user_id = $1 and u.deduplication_key = 'letters/' || course.id
    cross join lateral telegram.delivery_route($1, course.id, b.written_by, b.is_offer, '{}', true) w
    cross join lateral telegram.personalization_data($1, course.id, b.written_by) f
    where r.user_id = $1 and r.email_id = $2 and w.bot is not null)"};

constexpr db::statement select_recipient_outcomes{"telegram.select_recipient_outcomes", R"(
    select v.user_id, v.outcome, coalesce(n.email, '') as email from telegram.v_broadcast_recipients v
    left join accounts.v_notification_settings n using (user_id)
    where v.broadcast_id = $1 and v.ordinal > $2 and v.ordinal <= $2::int + $3::int order by v.ordinal)"};

// A message that is still pending is not moved: the account that stays may be a recipient too.
constexpr db::statement move_recipient{"telegram.move_recipient", R"(
    with recipient_rows as (update telegram.broadcast_recipients set user_id = $2 where user_id = $1 and outcome is not null),
      own as (update telegram.broadcasts set student = $2 where student = $1),
      links as (update telegram.unsolicited_notifications set user_id = $2, deduplication_key = deduplication_key || '/' || $1::uuid
        where user_id = $1 and deduplication_key like 'letters/%')
    insert into telegram.automated_message_deliveries select $2::uuid, course_id, occasion from telegram.automated_message_deliveries
    where user_id = $1 on conflict do nothing)"};

// A recipient's row stays without the person, so that the broadcast's counts add up.
constexpr db::statement delete_recipient{"telegram.delete_recipient", R"(
    with recipient_rows as (update telegram.broadcast_recipients set user_id = '00000000-0000-0000-0000-000000000000', chat_id = 0
        where user_id = $1),
      own as (update telegram.broadcasts set student = '00000000-0000-0000-0000-000000000000', subject = '', body = ''
        where student = $1),
      links as (delete from telegram.unsolicited_notifications where user_id = $1),
      queued as (delete from telegram.mail_queue where user_id = $1)
    delete from telegram.automated_message_deliveries where user_id = $1)"};

constexpr db::statement select_closed_students{"telegram.select_closed_students",
    "select user_id, course_id from accounts.v_course_closures where course_id = any ($1::bigint[])"};

// Runs a statement whose parameters are those of telegram.resolve_recipients.
pqxx::result exec_recipient_query(
    db::transaction& tx, const db::statement& query, const broadcast& broadcast, const transports& by)
{
    const auto members =
        broadcast.student
            ? std::vector<site::audience_member>{{*broadcast.student}}
            : site::load_audience_members(
                  tx, broadcast.filter ? *broadcast.filter
                                       : audience_in_courses(broadcast.target_audience, broadcast.courses));
    // The audience of all contacts includes students whose course is closed. They are skipped, unless the message is
    // addressed to that one student.
    std::set<std::pair<base::uuid, std::int64_t>> closed;
    if (!broadcast.student)
        for (const auto& row : tx.exec(select_closed_students, broadcast.courses))
            closed.emplace(db::get<base::uuid>(row, "user_id"), db::get<std::int64_t>(row, "course_id"));
    std::vector<base::uuid> people;
    std::vector<std::int64_t> student_courses;
    for (const auto& member : members) {
        const auto course_id = member.course_id != 0 ? member.course_id : broadcast.courses.front();
        if (closed.contains({member.user_id, course_id}))
            continue;
        people.push_back(member.user_id);
        student_courses.push_back(course_id);
    }
    return tx.exec(query, people, student_courses, broadcast.courses, broadcast.target_audience.segment,
        broadcast.written_by, broadcast.is_offer, broadcast.is_automatic, by.bots, by.has_mail,
        daily_cold_message_limit);
}

template <class T>
std::vector<T> column_slice(const pqxx::result& rows, const char* name, int first, int end)
{
    std::vector<T> out;
    for (int i = first; i < end; ++i)
        out.push_back(db::get<T>(rows[i], name));
    return out;
}

// Whether the audience is defined only by progress on Stepik. Buyers, guests and the like always have an account.
bool could_include_students_without_account(const broadcast& broadcast)
{
    constexpr std::string_view kinds[] = {"contacts", "students", "enrolled", "stuck", "away", "finishing",
        "active", "quiet", "passed", "unpassed", "stopped_at"};
    return !broadcast.student &&
           std::ranges::all_of(site::parse_audience_terms(to_string(broadcast.target_audience), "audience"),
               [&](const site::audience_term& term) {
                   return term.is_negated || std::ranges::count(kinds, term.kind) > 0;
               });
}

bool needs_lesson(const broadcast& broadcast)
{
    return is_automation_trigger(broadcast.target_audience.segment) ||
           has_lesson_placeholder({broadcast.subject, broadcast.text});
}

} // namespace

site::audience audience_in_courses(const audience& audience, const std::vector<std::int64_t>& courses)
{
    site::audience out;
    for (const auto& term : site::parse_audience_terms(to_string(audience), "audience"))
        out.parts.push_back({term, term.subject, courses});
    return out;
}

broadcast_preview preview_broadcast(db::transaction& tx, const broadcast& broadcast, const transports& by)
{
    const auto rows = exec_recipient_query(tx, select_preview, broadcast, by);
    broadcast_preview out{db::read<recipient_counts>(rows[0]), {}};
    out.example.first_name = db::get<std::string>(rows[0], "first_name");
    out.example.course_title = db::get<std::string>(rows[0], "course_title");
    out.example.contact = db::get<std::string>(rows[0], "contact");
    out.example.reply_to = db::get<std::string>(rows[0], "reply_to");
    if (could_include_students_without_account(broadcast))
        out.without_account = db::get<int>(rows[0], "without_account");
    if (needs_lesson(broadcast)) {
        out.example.course_id = db::get<std::int64_t>(rows[0], "course_id");
        out.example.lesson_id = db::get_optional<std::int64_t>(rows[0], "lesson_id");
        out.example.lesson_title = db::get<std::string>(rows[0], "lesson_title");
    }
    return out;
}

int count_students_without_account(db::transaction& tx, const std::vector<std::int64_t>& courses)
{
    return db::get<int>(tx.exec(select_count_without_account, courses)[0], "people");
}

std::optional<recipient_profile> find_recipient_profile(db::transaction& tx, const base::uuid& user_id,
    const std::vector<std::int64_t>& courses, const base::uuid& writer, bool can_see_all_accounts)
{
    return db::read_first<recipient_profile>(
        tx.exec(select_recipient_profile, user_id, courses, writer, can_see_all_accounts));
}

void snapshot_recipients(db::transaction& tx, const broadcast& broadcast, const transports& by)
{
    tx.exec(lock_recipient_selection);
    const auto rows = exec_recipient_query(tx, select_recipients, broadcast, by);
    const int recipients = static_cast<int>(rows.size());
    int declined = 0, limited = 0;
    for (int first = 0; first < recipients; first += recipients_per_insert) {
        const int end = std::min(recipients, first + recipients_per_insert);
        const auto outcomes = column_slice<std::string>(rows, "outcome", first, end);
        tx.exec(insert_recipients, broadcast.id, first, column_slice<base::uuid>(rows, "user_id", first, end),
            column_slice<std::int64_t>(rows, "course_id", first, end),
            column_slice<std::int64_t>(rows, "chat_id", first, end),
            column_slice<bool>(rows, "is_stranger", first, end), outcomes,
            column_slice<std::string>(rows, "occasion", first, end));
        declined += static_cast<int>(std::ranges::count(outcomes, base::name_of(settled_as::declined)));
        limited += static_cast<int>(std::ranges::count(outcomes, base::name_of(settled_as::limited)));
    }
    tx.exec(begin_sending, broadcast.id, recipients, declined, limited);
}

std::vector<recipient> assign_recipient_transports(db::transaction& tx, broadcast& broadcast,
    const std::vector<std::int64_t>& positions, const transports& by, settled_as outcome)
{
    std::vector<recipient> out;
    if (positions.empty())
        return out;
    for (const auto& row :
        tx.exec(assign_transports, broadcast.id, positions, broadcast.courses.front(), broadcast.written_by,
            broadcast.is_offer, by.bots, by.has_mail, outcome, needs_lesson(broadcast)))
        if (db::get_optional<std::string>(row, "bot"))
            out.push_back(db::read<recipient>(row));
        else
            ++(outcome == settled_as::gone ? broadcast.bot_blocked_count : broadcast.opted_out_count);
    return out;
}

void withdraw_unwanted_messages(db::transaction& tx, broadcast& broadcast, const transports& by)
{
    broadcast.opted_out_count += static_cast<int>(
        tx.exec(withdraw_unwanted, broadcast.id, broadcast.written_by, by.bots).affected_rows());
}

std::optional<email_headers> load_email_headers(
    db::transaction& tx, const base::uuid& user_id, const base::uuid& email_id)
{
    return db::read_first<email_headers>(tx.exec(select_email_headers, user_id, email_id));
}

std::vector<recipient_outcome> list_recipient_outcomes(
    db::transaction& tx, const base::uuid& broadcast_id, int skipped, int limit)
{
    return db::read_all<recipient_outcome>(tx.exec(select_recipient_outcomes, broadcast_id, skipped, limit));
}

void merge_recipients(db::transaction& tx, const base::uuid& from, const base::uuid& to)
{
    tx.exec(move_recipient, from, to);
}

void erase_recipient(db::transaction& tx, const base::uuid& user_id)
{
    tx.exec(delete_recipient, user_id);
}

} // namespace coursegate::telegram_bot
