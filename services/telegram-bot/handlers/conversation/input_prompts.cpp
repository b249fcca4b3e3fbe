#include "handlers/conversation/input_prompts.hpp"

namespace coursegate::telegram_bot {

void await_input(response& response, const update_context& update, std::string step, std::string data)
{
    chat_prompt prompt;
    prompt.bot = update.bot.name;
    prompt.chat_id = update.update.chat_id;
    prompt.telegram_id = update.update.from.id;
    prompt.step = std::move(step);
    prompt.data = std::move(data);
    response.writes.push_back([prompt](db::transaction& tx) { save_prompt(tx, prompt); });
}

void clear_prompt(response& response, const update_context& update)
{
    if (update.prompt)
        response.writes.push_back([bot = update.bot.name, chat = update.update.chat_id](
                                      db::transaction& tx) { clear_prompt(tx, bot, chat); });
}

} // namespace coursegate::telegram_bot
