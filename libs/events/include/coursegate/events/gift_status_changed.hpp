// gift_status_changed: a requested gift is done, refused, unknown or not done. telegram.v_gift_calls holds the outcome;
// the event only tells readers to check it, and comes again when the outcome changes. Published by telegram-bot, in the
// transaction that stores the outcome; read by rewards, which acts on it.
#pragma once

#include "coursegate/events/field_codec.hpp"

namespace coursegate::events {

struct gift_status_changed
{
    static constexpr std::string_view type = "gift_status_changed";
    static constexpr int version = 1;

    base::uuid purchase_id{};

    std::string subject() const { return "gift/" + base::to_string(purchase_id); }
    void visit_fields(auto& fields) { fields.uuid("purchase_id", purchase_id); }
};

} // namespace coursegate::events
