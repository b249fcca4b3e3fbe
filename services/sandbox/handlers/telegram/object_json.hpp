// Renders the objects that a bot receives, in the Bot API's JSON.
#pragma once

#include "domain/telegram/messenger.hpp"

#include <nlohmann/json.hpp>

namespace coursegate::sandbox {

// Looks names up in the messenger, which must outlive it.
class telegram_json
{
public:
    using json = nlohmann::ordered_json;

    explicit telegram_json(telegram::messenger& messenger) : messenger_(messenger) {}

    json user_json(std::int64_t id) const;
    json chat_json(std::int64_t id) const;
    json member_json(std::int64_t in_chat, std::int64_t user_id, const telegram::member& member) const;
    // Only the link's creator sees the full URL.
    json invite_link_json(const telegram::invite_link& link, std::int64_t viewer) const;
    json message_json(
        const telegram::message& message, const telegram::bot& for_bot, bool with_reply = true) const;
    json update_json(const telegram::update& update, const telegram::bot& for_bot) const;
    json transaction_json(const telegram::star_transaction& transaction, const telegram::bot& for_bot) const;
    json gift_json(const telegram::gift& gift, std::int64_t for_bot) const; // makes its sticker's files known

    json entities_json(const std::vector<telegram::entity>& list) const;
    static json inline_keyboard_json(const telegram::inline_keyboard& rows);
    static json menu_button_json(const telegram::menu_button& button);

private:
    telegram::messenger& messenger_;
};

} // namespace coursegate::sandbox
