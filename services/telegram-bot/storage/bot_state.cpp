#include "storage/bot_state.hpp"

#include "coursegate/db/transaction.hpp"

namespace coursegate::telegram_bot {
namespace {

constexpr db::statement select_bots{
    "telegram.select_bots", "select name, bot_id, username, profile_digest from bots"};

constexpr db::statement select_school_language{"telegram.select_school_language", R"(
    select coalesce(mode() within group (order by locale), 'ru') as language from accounts.v_notification_settings
    where user_id in (select user_id from accounts.v_staff_permissions))"};

constexpr db::statement upsert_bot{"telegram.upsert_bot", R"(
    insert into bots (name, bot_id, username, profile_digest) values ($1, $2, $3, $4)
    on conflict (name) do update set bot_id = excluded.bot_id, username = excluded.username,
      profile_digest = excluded.profile_digest, last_configured_at = now(),
      -- If the name now belongs to another bot, the offsets of its updates and payments start from 0.
      next_offset = case when bots.bot_id = excluded.bot_id then bots.next_offset else 0 end,
      star_transactions_offset = case when bots.bot_id = excluded.bot_id then bots.star_transactions_offset when bots.star_transactions_offset is not null then 0 end)"};

constexpr db::statement mark_bots_configured{"telegram.mark_bots_configured", R"(
    insert into bots (name, bot_id, username, profile_digest) select name, id, username, ''
    from unnest($1::text[], $2::bigint[], $3::text[]) as b (name, id, username) where id <> 0
    on conflict (name) do update set last_configured_at = now())"};

// Wait three days: other instances may run with newer or older settings, and all may have been down for a
// night.
constexpr db::statement delete_unconfigured_bots{"telegram.delete_unconfigured_bots",
    "delete from bots where last_configured_at < now() - interval '3 days'"};

constexpr db::statement drop_messages_of_removed_bots{"telegram.drop_messages_of_removed_bots", R"(
    update messages set state = 'dropped', done_at = now(), failure = 'the bot is gone'
    where done_at is null and state = 'waiting' and not exists (select from bots where name = bot))"};

constexpr db::statement drop_updates_of_removed_bots{"telegram.drop_updates_of_removed_bots", R"(
    update updates set handled_at = now(), body = '', failure = 'the bot is gone'
    where handled_at is null and not exists (select from bots where name = bot))"};

constexpr db::statement update_bot_courses{
    "telegram.update_bot_courses", "update bots set courses = $2 where name = $1 and courses <> $2"};

constexpr db::statement select_poll_offset{
    "telegram.select_poll_offset", "select next_offset from bots where name = $1"};

constexpr db::statement update_poll_offset{"telegram.update_poll_offset",
    "update bots set next_offset = $2, last_polled_at = now() where name = $1"};

} // namespace

std::string find_school_language(db::transaction& tx)
{
    return db::get<std::string>(tx.exec(select_school_language)[0], "language");
}

std::vector<known_bot> list_known_bots(db::transaction& tx)
{
    std::vector<known_bot> out;
    for (const auto& r : tx.exec(select_bots))
        out.push_back({db::get<std::string>(r, "name"), db::get<std::int64_t>(r, "bot_id"),
            db::get<std::string>(r, "username"), db::get<std::string>(r, "profile_digest")});
    return out;
}

void save_bot(db::transaction& tx, const known_bot& bot)
{
    tx.exec(upsert_bot, bot.name, bot.id, bot.username, bot.profile_digest);
}

void purge_removed_bots(db::transaction& tx, const std::vector<bot>& bots)
{
    std::vector<std::string> names, usernames;
    std::vector<std::int64_t> ids;
    for (const auto& app : bots) {
        names.push_back(app.name);
        ids.push_back(app.id);
        usernames.push_back(app.username);
    }
    tx.exec(mark_bots_configured, names, ids, usernames);
    save_bot_courses(tx, bots);
    for (const auto* const statement :
        {&delete_unconfigured_bots, &drop_messages_of_removed_bots, &drop_updates_of_removed_bots})
        tx.exec(*statement);
}

void save_bot_courses(db::transaction& tx, const std::vector<bot>& bots)
{
    for (const auto& b : bots)
        tx.exec(update_bot_courses, b.name, b.courses);
}

std::int64_t load_poll_offset(db::transaction& tx, const std::string& bot)
{
    const auto rows = tx.exec(select_poll_offset, bot);
    return rows.empty() ? 0 : db::get<std::int64_t>(rows[0], "next_offset");
}

void save_poll_offset(db::transaction& tx, const std::string& bot, std::int64_t offset)
{
    tx.exec(update_poll_offset, bot, offset);
}

} // namespace coursegate::telegram_bot
