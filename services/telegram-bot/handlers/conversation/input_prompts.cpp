#include "handlers/conversation/input_prompts.hpp"

namespace coursegate::telegram_bot {

void await_input(response& r, const update_context& update, std::string step, std::string data)
{
    chat_prompt d;
    d.bot = update.bot.name;
    d.chat_id = update.update.chat_id;
    d.telegram_id = update.update.from.id;
    d.step = std::move(step);
    d.data = std::move(data);
    r.writes.push_back([d](db::transaction& tx) { save_prompt(tx, d); });
}

void clear_prompt(response& r, const update_context& update)
{
    if (update.prompt)
        r.writes.push_back([bot = update.bot.name, chat = update.update.chat_id](
                               db::transaction& tx) { clear_prompt(tx, bot, chat); });
}

} // namespace coursegate::telegram_bot
