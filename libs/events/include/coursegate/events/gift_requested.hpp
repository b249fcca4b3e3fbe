// gift_requested: a bot must buy one gift and send it to a person or a channel. The bot pays at most once for a
// purchase, however often the event comes. Published by rewards; read by telegram-bot, which acts on it.
#pragma once

#include "coursegate/events/field_codec.hpp"

namespace coursegate::events {

struct gift_requested
{
    static constexpr std::string_view type = "gift_requested";
    static constexpr int version = 1;

    base::uuid purchase_id{};             // another try after a refusal needs a new id
    std::string bot;                      // its name in telegram.v_bots
    std::optional<base::uuid> user_id{};  // the receiver: either an account …
    std::optional<std::string> channel{}; // … or a channel, "@name" or "-1001234567890"
    std::string gift_id;                  // Telegram's
    std::int64_t stars = 0;               // the expected price; the bot refuses any other
    std::optional<std::string> text{};    // plain, at most 128 characters; everybody can read it

    std::string subject() const { return "gift/" + base::to_string(purchase_id); }
    void visit_fields(auto& fields)
    {
        fields.uuid("purchase_id", purchase_id);
        fields.text("bot", bot);
        fields.uuid("user_id", user_id);
        fields.text("channel", channel);
        fields.text("gift_id", gift_id);
        fields.id("stars", stars);
        fields.text("text", text);
    }
};

} // namespace coursegate::events
