// sign_in_link_issued: staff created a sign-in link for a student's account, and the student is notified.
// Published by web-gateway; read by telegram-bot, web-gateway's feed.
#pragma once

#include "coursegate/events/field_codec.hpp"

namespace coursegate::events {

struct sign_in_link_issued
{
    static constexpr std::string_view type = "sign_in_link_issued";
    static constexpr int version = 1;

    base::uuid user_id{}; // the account at Coursegate

    // "user/<uuid>"
    std::string subject() const { return subject_of_user(user_id); }
    void visit_fields(auto& fields) { fields.uuid("user_id", user_id); }
};

} // namespace coursegate::events
