// stars_paid: a buyer has paid an invoice with Telegram's Stars; once per charge. Published by telegram-bot,
// in the transaction that stores Telegram's report of the payment; read by billing, which acts on it.
#pragma once

#include "coursegate/events/field_codec.hpp"

namespace coursegate::events {

struct stars_paid
{
    static constexpr std::string_view type = "stars_paid";
    static constexpr int version = 1;

    base::uuid payment_id{}; // billing's id, from the invoice. One invoice may be paid twice
    std::string charge_id;   // Telegram's id of the charge
    std::int64_t stars = 0;

    std::string subject() const { return "payment/" + base::to_string(payment_id); }
    void visit_fields(auto& fields)
    {
        fields.uuid("payment_id", payment_id);
        fields.text("charge_id", charge_id);
        fields.id("stars", stars);
    }
};

} // namespace coursegate::events
