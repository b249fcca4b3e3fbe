// stars_refund_requested: a payment of Telegram's Stars must be refunded in full. The bot that took the payment
// refunds it. Published by billing; read by telegram-bot, which acts on it.
#pragma once

#include "coursegate/events/field_codec.hpp"

namespace coursegate::events {

struct stars_refund_requested
{
    static constexpr std::string_view type = "stars_refund_requested";
    static constexpr int version = 1;

    std::string charge_id;   // Telegram's id of the charge
    base::uuid request_id{}; // a new id means that a person retries a refused refund

    std::string subject() const { return "charge/" + charge_id; }
    void visit_fields(auto& fields)
    {
        fields.text("charge_id", charge_id);
        fields.uuid("request_id", request_id);
    }
};

} // namespace coursegate::events
