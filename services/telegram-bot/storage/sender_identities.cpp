#include "storage/sender_identities.hpp"

#include "coursegate/db/rows.hpp"

#include <map>

namespace coursegate::telegram_bot {
namespace {

// `has_changed`: Telegram's data on the person has changed. `is_chat_inactive`: the chat is unknown or marked as
// unreachable.
constexpr db::statement select_people{"telegram.select_people", R"(
    select (p.first_name, p.last_name, p.username, p.language_code)
      is distinct from (i.first_name, i.last_name, i.username, i.language_code) as has_changed,
      coalesce(p.language, '') as language, c.chat_id is null or c.unreachable_at is not null as is_chat_inactive,
      s.user_id, s.locale, s.time_zone, r.*,
      d.telegram_id as prompted_telegram_id, d.step, d.data
    from unnest($1::text[], $2::bigint[], $3::bigint[], $4::text[], $5::text[], $6::text[], $7::text[])
    with ordinality as i (bot, chat_id, telegram_id, first_name, last_name, username, language_code, place)
    left join telegram_users p on p.telegram_id = i.telegram_id
    left join lateral (select user_id, stepik_user_id, locale, time_zone from accounts.v_students
      where telegram_id = i.telegram_id and not telegram.is_blank(user_id) limit 1) s on true
    -- LIMIT: by the index, never all students
    left join telegram.rights_with_teams(s.user_id) r on true
    left join chats c on c.bot = i.bot and c.chat_id = i.chat_id
    left join dialogues d on d.bot = i.bot and d.chat_id = i.chat_id and d.expires_at > now()
    order by i.place)",
    db::plan_each_call};

// Sorted, like every write of several rows, so that two instances can't deadlock.
constexpr db::statement upsert_people{"telegram.upsert_people", R"(
    insert into telegram_users (telegram_id, first_name, last_name, username, language_code)
    select distinct on (telegram_id) * from
      unnest($1::bigint[], $2::text[], $3::text[], $4::text[], $5::text[]) as i (telegram_id, a, b, c, d)
    order by telegram_id
    on conflict (telegram_id) do update set first_name = excluded.first_name,
      last_name = excluded.last_name, username = excluded.username,
      language_code = excluded.language_code, updated_at = now())"};

constexpr db::statement upsert_chats{"telegram.upsert_chats", R"(
    insert into chats (bot, chat_id, is_group)
    select distinct bot, chat_id, chat_id < 0 from unnest($1::text[], $2::bigint[]) as i (bot, chat_id)
    order by bot, chat_id
    on conflict (bot, chat_id) do update set unreachable_at = null)"};

// Every user with stored notifications has a row in `notification_recipients`.
constexpr db::statement select_deleted_users{"telegram.select_deleted_users",
    "select user_id from notification_recipients l where ($1::uuid is null or l.user_id = $1)"
    " and not exists (select from accounts.v_students s where s.user_id = l.user_id) limit 1000",
    db::plan_each_call};

constexpr db::statement delete_unlocks{
    "telegram.delete_unlocks", "delete from unlocked_lessons where user_id = any ($1::uuid[])"};

constexpr db::statement delete_notifications{
    "telegram.delete_notifications", "delete from notifications where user_id = any ($1::uuid[])"};

constexpr db::statement delete_emails{
    "telegram.delete_emails", "delete from mail_queue where user_id = any ($1::uuid[])"};

constexpr db::statement delete_requested{
    "telegram.delete_requested", "delete from notification_requests where user_id = any ($1::uuid[])"};

constexpr db::statement delete_unsolicited{
    "telegram.delete_unsolicited", "delete from unsolicited_notifications where user_id = any ($1::uuid[])"};

constexpr db::statement delete_subscribers{
    "telegram.delete_subscribers", "delete from notification_recipients where user_id = any ($1::uuid[])"};

// These statements erase names, input and messages from before the person left. A person who writes again counts as an
// unlinked user.
constexpr db::statement delete_messages{"telegram.delete_messages", R"(
    delete from messages m using accounts.v_unlinked_chats l
    where m.chat_id = l.telegram_id and m.created_at <= l.left_at and m.state <> 'sending')"};

// Prompts from before the person left; a prompt expires after half an hour (chat_prompts.hpp).
constexpr db::statement delete_dialogues{"telegram.delete_dialogues",
    "delete from dialogues d using accounts.v_unlinked_chats l"
    " where d.telegram_id = l.telegram_id and d.expires_at <= l.left_at + interval '30 minutes'"};

// A staff member's prompt about a student has the student's ID, and may have the name.
constexpr db::statement delete_dialogues_about{"telegram.delete_dialogues_about",
    "delete from dialogues where expires_at < now() or strpos(data, $1::uuid::text) > 0"};

constexpr db::statement delete_names{"telegram.delete_names", R"(
    delete from telegram_users p using accounts.v_unlinked_chats l
    where p.telegram_id = l.telegram_id and p.updated_at <= l.left_at)"};

constexpr db::statement delete_unmatched_user_gifts{"telegram.delete_unmatched_user_gifts", R"(
    delete from unmatched_gifts g using accounts.v_unlinked_chats l
    where g.chat_id = l.telegram_id and g.found_at <= l.left_at)"};

constexpr db::statement update_gift_receiver{
    "telegram.update_gift_receiver", "update gift_calls set user_id = $2 where user_id = $1"};

// The call itself stays: it accounts for Stars. A gift that still waits is rejected, because it has no recipient.
constexpr db::statement update_gift_receivers{"telegram.update_gift_receivers", R"(
    update gift_calls c set user_id = null, message = ''
    where user_id is not null and ($1::uuid is null or user_id = $1)
      and not exists (select from accounts.v_students s where s.user_id = c.user_id))",
    db::plan_each_call};

// Every message to a person advances their chat's throttled_until, so that column shows the last contact.
constexpr db::statement delete_unlinked_users{"telegram.delete_unlinked_users", R"(
    delete from telegram_users p where updated_at < now() - interval '30 days'
      and not exists (select from accounts.v_students s where s.telegram_id = p.telegram_id)
      and not exists (select from bots b join chats c on c.bot = b.name and c.chat_id = p.telegram_id
      where c.throttled_until > now() - interval '30 days'))",
    db::plan_each_call};

// As find_student_by_telegram does it, for many at once.
std::optional<student> student_from_row(const pqxx::row& row, std::int64_t telegram_id)
{
    const auto user_id = db::get_optional<base::uuid>(row, "user_id");
    if (!user_id)
        return std::nullopt;
    student out;
    out.user_id = *user_id;
    out.telegram_id = telegram_id;
    out.locale = {db::get<std::string>(row, "locale"), db::get<std::string>(row, "time_zone")};
    if (const auto roles = db::get_optional<std::vector<std::string>>(row, "roles"))
        out.roles.insert(roles->begin(), roles->end());
    if (const auto courses = db::get_optional<std::vector<std::int64_t>>(row, "authors_of"))
        out.authors_of.insert(courses->begin(), courses->end());
    out.teams = site::parse_team_rights(db::get<std::vector<std::string>>(row, "teams"));
    out.is_locked = db::get<bool>(row, "is_locked");
    return out;
}

struct user_columns
{
    std::vector<std::int64_t> ids;
    std::vector<std::string> first_names, last_names, usernames, languages;

    void add(const telegram_user& user)
    {
        ids.push_back(user.id);
        first_names.push_back(user.first_name);
        last_names.push_back(user.last_name);
        usernames.push_back(user.username);
        languages.push_back(user.language_code);
    }
};

} // namespace

std::vector<identity> identify_users(db::transaction& tx, const std::vector<update_sender>& senders)
{
    std::vector<std::string> bots, reactivated_bots;
    std::vector<std::int64_t> chats, reactivated_chats;
    user_columns people, changed;
    for (const auto& sender : senders) {
        bots.push_back(sender.bot);
        chats.push_back(sender.chat_id);
        people.add(sender.user);
    }
    const auto rows = tx.exec(select_people, bots, chats, people.ids, people.first_names, people.last_names,
        people.usernames, people.languages);

    std::vector<identity> out;
    for (std::size_t i = 0; i < senders.size(); ++i) {
        const auto row = rows[static_cast<pqxx::result::size_type>(i)];
        const auto& sender = senders[i];
        identity sender_identity;
        sender_identity.language = db::get<std::string>(row, "language");
        if (const auto prompted_telegram_id = db::get_optional<std::int64_t>(row, "prompted_telegram_id"))
            sender_identity.prompt = chat_prompt{sender.bot, sender.chat_id, *prompted_telegram_id,
                db::get<std::string>(row, "step"), db::get<std::string>(row, "data")};
        sender_identity.account = student_from_row(row, sender.user.id);
        if (db::get<bool>(row, "has_changed") && !sender.is_group_chatter)
            changed.add(sender.user);
        if (db::get<bool>(row, "is_chat_inactive")) {
            reactivated_bots.push_back(sender.bot);
            reactivated_chats.push_back(sender.chat_id);
        }
        out.push_back(std::move(sender_identity));
    }
    if (!changed.ids.empty())
        tx.exec(upsert_people, changed.ids, changed.first_names, changed.last_names, changed.usernames,
            changed.languages);
    if (!reactivated_chats.empty())
        tx.exec(upsert_chats, reactivated_bots, reactivated_chats);
    return out;
}

void erase_deleted_users(db::transaction& tx, const std::optional<base::uuid>& only_user_id)
{
    const auto deleted_user_ids =
        db::column<base::uuid>(tx.exec(select_deleted_users, only_user_id), "user_id");
    if (!deleted_user_ids.empty())
        for (const auto& statement : {delete_unlocks, delete_requested, delete_unsolicited,
                 delete_notifications, delete_emails, delete_subscribers})
            tx.exec(statement, deleted_user_ids);
    tx.exec(update_gift_receivers, only_user_id);
    tx.exec(delete_dialogues_about, only_user_id);
    for (const auto& statement :
        {delete_messages, delete_dialogues, delete_names, delete_unmatched_user_gifts})
        tx.exec(statement);
}

void purge_unlinked_users(db::transaction& tx)
{
    tx.exec(delete_unlinked_users);
}

void merge_gift_recipients(db::transaction& tx, const base::uuid& from, const base::uuid& to)
{
    tx.exec(update_gift_receiver, from, to);
}

} // namespace coursegate::telegram_bot
