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

    explicit telegram_json(telegram::messenger& m) : messenger_(m) {}

    json person(std::int64_t id) const;
    json chat(std::int64_t id) const;
    json member(std::int64_t in_chat, std::int64_t who, const telegram::member& m) const;
    json link(const telegram::invite_link& l, std::int64_t reader) const; // whole for its creator only
    json message(const telegram::message& m, const telegram::bot& for_bot, bool with_reply = true) const;
    json update(const telegram::update& u, const telegram::bot& for_bot) const;
    json transaction(const telegram::star_transaction& t, const telegram::bot& for_bot) const;
    json gift(const telegram::gift& g, std::int64_t for_bot) const; // makes its sticker's files known

    json entities(const std::vector<telegram::entity>& list) const;
    static json buttons(const telegram::inline_keyboard& rows);
    static json menu_button(const telegram::menu_button& b);

private:
    telegram::messenger& messenger_;
};

} // namespace coursegate::sandbox
