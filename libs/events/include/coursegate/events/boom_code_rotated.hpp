// boom_code_rotated: a user got a new Boomstream code (the code itself never travels).
// Published by web-gateway; read by boomstream-grant, web-gateway's feed.
#pragma once

#include "coursegate/events/field_codec.hpp"

namespace coursegate::events {

struct boom_code_rotated
{
    static constexpr std::string_view type = "boom_code_rotated";
    static constexpr int version = 1;

    base::uuid user_id{}; // the account at Coursegate

    // "user/<uuid>"
    std::string subject() const { return subject_of_user(user_id); }
    void visit_fields(auto& fields) { fields.uuid("user_id", user_id); }
};

} // namespace coursegate::events
