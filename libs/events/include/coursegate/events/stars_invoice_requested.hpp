// stars_invoice_requested: a buyer wants to pay an order with Telegram's Stars. The seller's bot makes the
// invoice. Published by billing; read by telegram-bot, which acts on it.
#pragma once

#include "coursegate/events/field_codec.hpp"

namespace coursegate::events {

struct stars_invoice_requested
{
    static constexpr std::string_view type = "stars_invoice_requested";
    static constexpr int version = 1;

    base::uuid payment_id{}; // billing's id of the payment; one invoice per payment
    std::string bot;         // the seller's bot, as the settings name it: "main"
    std::string title;       // the title of the purchase
    std::int64_t stars = 0;
    std::optional<bool> is_subscription{}; // Telegram charges the same again every 30 days; left out: false

    std::string subject() const { return "payment/" + base::to_string(payment_id); }
    void visit_fields(auto& fields)
    {
        fields.uuid("payment_id", payment_id);
        fields.text("bot", bot);
        fields.text("title", title);
        fields.id("stars", stars);
        fields.flag("is_subscription", is_subscription);
    }
};

} // namespace coursegate::events
