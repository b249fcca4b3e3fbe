#include "handlers/control/telegram_helpers.hpp"

namespace coursegate::sandbox {

using json = nlohmann::ordered_json;

const telegram::account& require_person(world& state, std::int64_t id)
{
    const auto* const account = state.find_telegram_account(id);
    if (account == nullptr || account->is_bot)
        throw not_found_error("user", "unknown Telegram ID: " + std::to_string(id));
    return *account;
}

const telegram::account& require_person(world& state, fields& body)
{
    return require_person(state, body.required_integer("user", 1, any_id));
}

telegram::bot& require_bot(world& state, std::optional<std::int64_t> id)
{
    auto* const bot = state.messenger.find_bot(id.value_or(telegram::messenger::first_bot));
    if (bot == nullptr)
        throw not_found_error("bot", "no such bot");
    return *bot;
}

telegram::bot& require_bot(world& state, fields& body)
{
    return require_bot(state, body.integer("bot", 1, any_id));
}

telegram::chat& require_group(world& state, std::int64_t id)
{
    auto* const chat = state.messenger.find_group(id);
    if (chat == nullptr)
        throw not_found_error("chat", "no such group");
    return *chat;
}

telegram::chat& resolve_chat(world& state, fields& body, const telegram::account& user)
{
    const auto id = body.integer("chat", -any_id, -1);
    auto& peer_bot = require_bot(state, body);
    if (!id)
        return state.messenger.ensure_private_chat(user, peer_bot);
    auto& chat = require_group(state, *id);
    if (!state.messenger.member_of(chat, user.id).is_in_chat())
        throw conflict_error("user", "not in this group");
    if (chat.upgraded_to != 0)
        throw conflict_error(
            "chat", "the group was upgraded to supergroup " + std::to_string(chat.upgraded_to));
    return chat;
}

json json_of(const telegram::button_press& press)
{
    return {{"press", press.id}, {"at", base::to_iso8601(press.at)},
        {"answered_at", time_or_null(press.answered_at)}, {"text", press.text}, {"alert", press.is_alert},
        {"url", press.url}};
}

} // namespace coursegate::sandbox
