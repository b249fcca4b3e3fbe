// stars_cancellation_requested: Telegram must stop renewing a subscription in Stars. The bot that took its first payment
// cancels it. Published by billing, repeatedly until that is done; read by telegram-bot, which acts on it.
#pragma once

#include "coursegate/events/field_codec.hpp"

namespace coursegate::events {

struct stars_cancellation_requested
{
    static constexpr std::string_view type = "stars_cancellation_requested";
    static constexpr int version = 1;

    std::string charge_id; // Telegram's id of the subscription's first charge

    std::string subject() const { return "charge/" + charge_id; }
    void visit_fields(auto& fields) { fields.text("charge_id", charge_id); }
};

} // namespace coursegate::events
