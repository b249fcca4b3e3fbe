// post_status_changed: a requested post has an outcome. telegram.v_posts holds the outcome; the event only tells
// readers to check it. Published by telegram-bot, in the transaction that stores the outcome; read by publisher.
#pragma once

#include "coursegate/events/field_codec.hpp"

namespace coursegate::events {

struct post_status_changed
{
    static constexpr std::string_view type = "post_status_changed";
    static constexpr int version = 1;

    base::uuid placement_id{};

    std::string subject() const { return "placement/" + base::to_string(placement_id); }
    void visit_fields(auto& fields) { fields.uuid("placement_id", placement_id); }
};

} // namespace coursegate::events
