#include "storage/incidents.hpp"

#include "coursegate/db/rows.hpp"

namespace coursegate::telegram_bot {

BOOST_DESCRIBE_STRUCT(incident, (), (course_id, kind, detail, affected, began_at, well_since, told))

namespace {

// What is broken now. A paused course is nobody's worry.
#define FAULTS                                                                                               \
    "with faults as materialized ("                                                                          \
    " select h.course_id, 'stepik' as kind, array_to_string(h.problems, ' ') as detail, h.students::bigint " \
    "as affected"                                                                                            \
    "   from learning.v_course_health h join catalog.v_course_heads c using (course_id)"                     \
    "  where not h.ok and c.state = 'connected'"                                                             \
    " UNION ALL"                                                                                             \
    " select h.course_id, 'boomstream', coalesce(h.problem, ''), h.waiting_fresh + h.waiting_backfill"       \
    "   from access.v_provider_health h join catalog.v_course_heads c using (course_id)"                     \
    "  where not h.ok and c.state = 'connected'"                                                             \
    " UNION ALL"                                                                                             \
    " select g.course_id, 'grants', coalesce(mode() within group (order by g.provider_reason), ''),"         \
    "        count(DISTINCT g.user_id)"                                                                      \
    "   from access.v_grants g join catalog.v_course_heads c using (course_id)"                              \
    "  where g.state = 'failed' and g.next_try_at is null and c.state = 'connected' group by g.course_id"    \
    " UNION ALL"                                                                                             \
    " select d.course_id, 'devices', '', count(DISTINCT d.user_id)"                                          \
    "   from access.v_used_up d join catalog.v_course_heads c using (course_id)"                             \
    "  where not d.renew and c.state = 'connected' group by d.course_id"                                     \
    " UNION ALL"                                                                                             \
    " select f.course_id, case f.kind when 'subscription_gone' then 'subscription' else 'buyers' end,"       \
    "        string_agg(f.subscription_code, ', ' order by f.subscription_code), sum(greatest(f.buyers, 1))" \
    "   from access.v_findings f join catalog.v_course_heads c using (course_id)"                            \
    "  where f.kind in ('subscription_gone', 'foreign_buyers') and c.state = 'connected' group by 1, 2)"

constexpr db::statement note_broken{"telegram.note_faults", FAULTS R"(
    insert into telegram.incidents as i (course_id, kind, detail, affected)
    select course_id, kind, detail, affected from faults
    on conflict (course_id, kind) where ended_at is null
      do update set detail = excluded.detail, affected = excluded.affected, well_since = null
    where (i.detail, i.affected) is distinct from (excluded.detail, excluded.affected)
      or i.well_since is not null)"};

constexpr db::statement note_well{"telegram.note_what_works_again", FAULTS
    " update telegram.incidents i set well_since = now() where i.ended_at is null and i.well_since is null"
    " and not exists (select 1 from faults f where f.course_id = i.course_id and f.kind = i.kind)"};

constexpr db::statement forget_untold{"telegram.forget_short_faults",
    "delete from telegram.incidents where ended_at is null and told_at is null and well_since is not null"};

#define INCIDENT_COLUMNS                                                                                     \
    " i.incident_id, i.course_id, coalesce((select c.title from catalog.v_course_heads c"                    \
    " where c.course_id = i.course_id), '') as title, i.kind, i.detail, i.affected, i.began_at,"             \
    " coalesce(i.well_since, now()) as well_since, i.told"

#define NOTE_TOLD " told = i.told + 1, told_at = now(), told_detail = i.detail, told_affected = i.affected"

constexpr db::statement tell_new{"telegram.incidents_to_tell", R"(
    update telegram.incidents i set)" NOTE_TOLD R"(
    where i.ended_at is null and i.told_at is null and i.well_since is null
      and i.began_at <= now() - interval '1 minute' returning)" INCIDENT_COLUMNS};

constexpr db::statement tell_changed{"telegram.incidents_that_changed", R"(
    update telegram.incidents i set)" NOTE_TOLD R"(
    where i.ended_at is null and i.told_at <= now() - interval '1 minute' and i.well_since is null
      and (i.detail, i.affected) is distinct from (i.told_detail, i.told_affected)
    returning)" INCIDENT_COLUMNS};

constexpr db::statement tell_ended{"telegram.incidents_that_ended", R"(
    update telegram.incidents i set ended_at = now(), told = i.told + 1
    where i.ended_at is null and i.told_at is not null and i.well_since <= now() - interval '2 minutes'
    returning)" INCIDENT_COLUMNS};

constexpr db::statement select_open{"telegram.open_incidents", R"(
    select)" INCIDENT_COLUMNS R"( from telegram.incidents i where i.ended_at is null and i.told_at is not null
      and i.kind <> 'grants' and ($1::bigint[] is null or i.course_id = any ($1)) order by i.began_at
    limit 8)"};

constexpr db::statement select_staff{"telegram.staff_of_course", R"(
    select distinct c.bot, c.chat_id, n.locale, n.time_zone from accounts.v_roles r
    join accounts.v_notice_settings n on n.user_id = r.user_id and n.by_telegram
    join telegram.chats c on c.chat_id = n.telegram_id and not c.is_group and c.gone_at is null
    where (r.role = 'author' and r.course_id = $1) or r.role in ('admin', 'ops')
    order by c.chat_id, c.bot)"};

constexpr db::statement select_chatless{"telegram.authors_without_chat", R"(
    select distinct r.user_id from accounts.v_roles r
    where r.role = 'author' and r.course_id = $1 and not exists (select from accounts.v_notice_settings n
      join telegram.chats c on c.chat_id = n.telegram_id and not c.is_group and c.gone_at is null
      where n.user_id = r.user_id and n.by_telegram))"};

constexpr db::statement insert_chat{"telegram.remember_incident_chat",
    "insert into telegram.incident_chats (incident_id, bot, chat_id) "
    "values ($1, $2, $3) on conflict do nothing"};

constexpr db::statement select_chats{"telegram.chats_of_incident", R"(
    select i.bot, i.chat_id, coalesce(n.locale, 'ru') as locale, coalesce(n.time_zone, 'UTC') as time_zone
    from telegram.incident_chats i left join accounts.v_notice_settings n on n.telegram_id = i.chat_id
    where i.incident_id = $1 order by i.chat_id)"};

constexpr db::statement make_answer{"telegram.answer_in_thread", R"(
    update telegram.messages m set body = (m.body::jsonb || jsonb_build_object('reply_parameters',
          jsonb_build_object('message_id', f.message_id, 'allow_sending_without_reply', true)))::text
    from telegram.messages f where m.bot = $1 and m.key = $2 and m.state = 'waiting'
      and f.bot = $1 and f.key = $3 and f.message_id is not null)"};

std::vector<incident> read(const pqxx::result& rows)
{
    std::vector<incident> out;
    for (const auto& r : rows) {
        auto i = db::read<incident>(r);
        i.id = db::get<std::int64_t>(r, "incident_id");
        i.course_title = db::get<std::string>(r, "title");
        if (i.course_title.empty())
            i.course_title = std::to_string(i.course_id);
        out.push_back(std::move(i));
    }
    return out;
}

std::vector<listening_chat> read_chats(const pqxx::result& rows)
{
    std::vector<listening_chat> out;
    for (const auto& r : rows) {
        listening_chat c;
        c.bot = db::get<std::string>(r, "bot");
        c.chat_id = db::get<std::int64_t>(r, "chat_id");
        c.speaks.language = db::get<std::string>(r, "locale");
        c.speaks.time_zone = db::get<std::string>(r, "time_zone");
        out.push_back(std::move(c));
    }
    return out;
}

} // namespace

void note_faults(db::transaction& tx)
{
    tx.exec(note_broken);
    tx.exec(note_well);
    tx.exec(forget_untold);
}

std::vector<incident> incidents_to_tell(db::transaction& tx)
{
    return read(tx.exec(tell_new));
}

std::vector<incident> incidents_that_changed(db::transaction& tx)
{
    return read(tx.exec(tell_changed));
}

std::vector<incident> incidents_that_ended(db::transaction& tx)
{
    return read(tx.exec(tell_ended));
}

std::vector<incident> incidents_now(db::transaction& tx, const std::optional<std::vector<std::int64_t>>& only)
{
    return read(tx.exec(select_open, only));
}

std::vector<listening_chat> staff_of_course(db::transaction& tx, std::int64_t course_id)
{
    return read_chats(tx.exec(select_staff, course_id));
}

std::vector<base::uuid> authors_without_chat(db::transaction& tx, std::int64_t course_id)
{
    return db::column<base::uuid>(tx.exec(select_chatless, course_id), "user_id");
}

void remember_chat(db::transaction& tx, std::int64_t incident_id, const listening_chat& c)
{
    tx.exec(insert_chat, incident_id, c.bot, c.chat_id);
}

std::vector<listening_chat> chats_of_incident(db::transaction& tx, std::int64_t incident_id)
{
    return read_chats(tx.exec(select_chats, incident_id));
}

void answer_in_thread(
    db::transaction& tx, const std::string& bot, const std::string& key, const std::string& first)
{
    tx.exec(make_answer, bot, key, first);
}

} // namespace coursegate::telegram_bot
