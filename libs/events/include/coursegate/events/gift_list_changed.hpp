// gift_list_changed: the gifts that a bot can buy, or its balance, differ from the last reading.
// telegram.v_gift_lists holds them; the event only tells readers to check it. Published by telegram-bot, in the
// transaction that stores the reading; read by rewards, which acts on it.
#pragma once

#include "coursegate/events/field_codec.hpp"

namespace coursegate::events {

struct gift_list_changed
{
    static constexpr std::string_view type = "gift_list_changed";
    static constexpr int version = 1;

    std::string bot; // its name in telegram.v_bots

    std::string subject() const { return "bot/" + bot; }
    void visit_fields(auto& fields) { fields.text("bot", bot); }
};

} // namespace coursegate::events
