#include "storage/chat_prompts.hpp"

#include "coursegate/db/rows.hpp"

namespace coursegate::telegram_bot {

BOOST_DESCRIBE_STRUCT(chat_prompt, (), (telegram_id, step, data))

namespace {

constexpr db::statement upsert_prompt{"dialogues.upsert_prompt", R"(
    insert into dialogues (bot, chat_id, telegram_id, step, data, expires_at)
    values ($1, $2, $3, $4, $5, now() + $6 * interval '1 second')
    on conflict (bot, chat_id) do update set telegram_id = excluded.telegram_id, step = excluded.step,
      data = excluded.data, expires_at = excluded.expires_at)"};

constexpr db::statement select_prompt{"dialogues.select_prompt",
    "select telegram_id, step, data from dialogues where bot = $1 and chat_id = $2 and expires_at > now()"};

constexpr db::statement delete_prompt{
    "dialogues.delete_prompt", "delete from dialogues where bot = $1 and chat_id = $2"};

} // namespace

void save_prompt(db::transaction& tx, const chat_prompt& prompt)
{
    const auto seconds = std::chrono::seconds(prompt_lifetime).count();
    tx.exec(upsert_prompt, prompt.bot, prompt.chat_id, prompt.telegram_id, prompt.step, prompt.data, seconds);
}

std::optional<chat_prompt> find_active_prompt(
    db::transaction& tx, const std::string& bot, std::int64_t chat_id)
{
    const auto rows = tx.exec(select_prompt, bot, chat_id);
    if (rows.empty())
        return std::nullopt;
    auto out = db::read<chat_prompt>(rows[0]);
    out.bot = bot;
    out.chat_id = chat_id;
    return out;
}

void clear_prompt(db::transaction& tx, const std::string& bot, std::int64_t chat_id)
{
    tx.exec(delete_prompt, bot, chat_id);
}

} // namespace coursegate::telegram_bot
