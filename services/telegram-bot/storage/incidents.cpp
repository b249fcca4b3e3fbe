#include "storage/incidents.hpp"

#include "coursegate/db/rows.hpp"

namespace coursegate::telegram_bot {

BOOST_DESCRIBE_STRUCT(incident, (), (incident_id, course_id, kind, started_at, recovered_at, report_count))
BOOST_DESCRIBE_STRUCT(email_recipient, (), (user_id, language, time_zone))

namespace {

// `detail` and `affected_count` only tell whether the message has to change.
constexpr db::statement upsert_open_incidents{"telegram.upsert_open_incidents", R"(
    insert into telegram.incidents as i (course_id, kind, detail, affected_count)
    select * from unnest($1::bigint[], $2::text[], $3::text[], $4::bigint[])
    on conflict (course_id, kind) where ended_at is null
      do update set detail = excluded.detail, affected_count = excluded.affected_count, recovered_at = null
    where (i.detail, i.affected_count) is distinct from (excluded.detail, excluded.affected_count)
      or i.recovered_at is not null)"};

// Telegram does not alert anybody to an edited message. So when a lesson that the last message did not name is
// affected, the incident ends and a new one is announced.
constexpr db::statement end_incident_with_new_lessons{"telegram.end_incident_with_new_lessons", R"(
    update telegram.incidents set ended_at = now()
    where (course_id, kind) = ($1, $2) and ended_at is null and notified_at is not null
      and exists (select from unnest($3::text[]) title where strpos(notified_detail, title) = 0))"};

constexpr db::statement update_recovered{"telegram.update_recovered", R"(
    update telegram.incidents set recovered_at = now() where ended_at is null and recovered_at is null
      and (course_id, kind) not in (select * from unnest($1::bigint[], $2::text[])))"};

constexpr db::statement delete_unreported{"telegram.delete_unreported",
    "delete from telegram.incidents where ended_at is null and notified_at is null and recovered_at is not null"};

constexpr db::statement claim_new{"telegram.claim_new", R"(
    update telegram.incidents set report_count = report_count + 1, notified_at = now(), notified_detail = detail, notified_affected_count = affected_count
    where ended_at is null and notified_at is null and recovered_at is null and started_at <= now() - interval '1 minute'
    returning incident_id, course_id, kind, started_at, now() as recovered_at, report_count)"};

constexpr db::statement claim_changed{"telegram.claim_changed", R"(
    update telegram.incidents set report_count = report_count + 1, notified_at = now(), notified_detail = detail, notified_affected_count = affected_count
    where ended_at is null and notified_at <= now() - interval '1 minute' and recovered_at is null
      and (detail, affected_count) is distinct from (notified_detail, notified_affected_count)
    returning incident_id, course_id, kind, started_at, now() as recovered_at, report_count)"};

constexpr db::statement claim_resolved{"telegram.claim_resolved", R"(
    update telegram.incidents set ended_at = now(), report_count = report_count + 1
    where ended_at is null and notified_at is not null and recovered_at <= now() - interval '2 minutes'
    returning incident_id, course_id, kind, started_at, recovered_at, report_count)"};

constexpr db::statement select_reported{"telegram.select_reported", R"(
    select incident_id, course_id, kind, started_at, now() as recovered_at, report_count from telegram.incidents
    where ended_at is null and notified_at is not null and recovered_at is null and kind = $1 order by incident_id)"};

constexpr db::statement select_staff_chats{"telegram.select_staff_chats", R"(
    select distinct c.bot, c.chat_id, n.locale, n.time_zone from accounts.v_staff_permissions r
    join accounts.v_notification_settings n on n.user_id = r.user_id and n.by_telegram
    join telegram.chats c on c.chat_id = n.telegram_id and not c.is_group and c.unreachable_at is null
    where (r.course_id is null or r.course_id = $1 or $1 is null) and r.can_repair @> '{owner}'
    order by c.chat_id, c.bot)"};

constexpr db::statement select_staff_without_chat{"telegram.select_staff_without_chat", R"(
    select distinct r.user_id, own.locale as language, own.time_zone
    from accounts.v_staff_permissions r join accounts.v_notification_settings own using (user_id)
    where case when r.course_id is null then $2 else r.course_id = $1 or $1 is null end and r.can_repair @> '{owner}'
      and not exists (select from accounts.v_notification_settings n
      join telegram.chats c on c.chat_id = n.telegram_id and not c.is_group and c.unreachable_at is null
      where n.user_id = r.user_id and n.by_telegram))"};

constexpr db::statement insert_incident_chat{"telegram.insert_incident_chat",
    "insert into telegram.incident_chats (incident_id, bot, chat_id) "
    "values ($1, $2, $3) on conflict do nothing"};

constexpr db::statement select_incident_chats{"telegram.select_incident_chats", R"(
    select i.bot, i.chat_id, coalesce(n.locale, 'ru') as locale, coalesce(n.time_zone, 'UTC') as time_zone
    from telegram.incident_chats i left join accounts.v_notification_settings n on n.telegram_id = i.chat_id
    where i.incident_id = $1 order by i.chat_id)"};

constexpr db::statement update_reply_target{"telegram.update_reply_target", R"(
    update telegram.messages m set body = (m.body::jsonb || jsonb_build_object('reply_parameters',
          jsonb_build_object('message_id', f.message_id, 'allow_sending_without_reply', true)))::text
    from telegram.messages f where m.bot = $1 and m.key = $2 and m.state = 'waiting'
      and f.bot = $1 and f.key = $3 and f.message_id is not null)"};

std::vector<staff_chat> staff_chats_from_rows(const pqxx::result& rows)
{
    std::vector<staff_chat> out;
    for (const auto& row : rows) {
        staff_chat chat;
        chat.bot = db::get<std::string>(row, "bot");
        chat.chat_id = db::get<std::int64_t>(row, "chat_id");
        chat.locale.language = db::get<std::string>(row, "locale");
        chat.locale.time_zone = db::get<std::string>(row, "time_zone");
        out.push_back(std::move(chat));
    }
    return out;
}

} // namespace

void sync_incidents(db::transaction& tx, const std::vector<faults::fault>& problems)
{
    std::vector<std::int64_t> courses, people;
    std::vector<std::string> kinds, details;
    for (const auto& problem : problems) {
        courses.push_back(problem.course_id.value_or(0));
        kinds.push_back(problem.kind->name);
        details.push_back(
            std::to_string(problem.item_count) + " " + in_english(problem.reasons) + " " + problem.detail);
        people.push_back(problem.people);
        if (const auto titles = problem.lesson_titles(); problem.is_critical() && !titles.empty())
            tx.exec(end_incident_with_new_lessons, courses.back(), kinds.back(), titles);
    }
    tx.exec(upsert_open_incidents, courses, kinds, details, people);
    tx.exec(update_recovered, courses, kinds);
    tx.exec(delete_unreported);
}

std::vector<incident> claim_new_incidents(db::transaction& tx)
{
    return db::read_all<incident>(tx.exec(claim_new));
}

std::vector<incident> claim_changed_incidents(db::transaction& tx)
{
    return db::read_all<incident>(tx.exec(claim_changed));
}

std::vector<incident> claim_resolved_incidents(db::transaction& tx)
{
    return db::read_all<incident>(tx.exec(claim_resolved));
}

std::vector<incident> list_reported_incidents(db::transaction& tx, const std::string& kind)
{
    return db::read_all<incident>(tx.exec(select_reported, kind));
}

std::vector<staff_chat> list_staff_chats(db::transaction& tx, std::optional<std::int64_t> course_id)
{
    return staff_chats_from_rows(tx.exec(select_staff_chats, course_id));
}

std::vector<email_recipient> staff_without_chat(
    db::transaction& tx, std::optional<std::int64_t> course_id, bool with_operators)
{
    return db::read_all<email_recipient>(tx.exec(select_staff_without_chat, course_id, with_operators));
}

void add_incident_chat(db::transaction& tx, std::int64_t incident_id, const staff_chat& chat)
{
    tx.exec(insert_incident_chat, incident_id, chat.bot, chat.chat_id);
}

std::vector<staff_chat> chats_of_incident(db::transaction& tx, std::int64_t incident_id)
{
    return staff_chats_from_rows(tx.exec(select_incident_chats, incident_id));
}

void set_reply_target(
    db::transaction& tx, const std::string& bot, const std::string& key, const std::string& first)
{
    tx.exec(update_reply_target, bot, key, first);
}

} // namespace coursegate::telegram_bot
