// stars_request_completed: Telegram has reported the outcome of an invoice or a refund. telegram.v_star_invoices and
// telegram.v_star_payments hold the outcome; the event only tells readers to check them. Published by
// telegram-bot, in the transaction that stores the outcome; read by billing, which acts on it.
#pragma once

#include "coursegate/events/field_codec.hpp"

namespace coursegate::events {

struct stars_request_completed
{
    static constexpr std::string_view type = "stars_request_completed";
    static constexpr int version = 1;

    base::uuid payment_id{}; // billing's id of the payment

    std::string subject() const { return "payment/" + base::to_string(payment_id); }
    void visit_fields(auto& fields) { fields.uuid("payment_id", payment_id); }
};

} // namespace coursegate::events
