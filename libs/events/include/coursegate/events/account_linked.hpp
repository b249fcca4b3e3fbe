// account_linked: a user was created, got another Stepik id or email, or has left. Published by web-gateway; read by
// boomstream-grant, web-gateway's feed.
#pragma once

#include "coursegate/events/field_codec.hpp"

namespace coursegate::events {

struct account_linked
{
    static constexpr std::string_view type = "account_linked";
    static constexpr int version = 1;

    base::uuid user_id{};                         // the account at Coursegate
    std::optional<std::int64_t> stepik_user_id{}; // Stepik's id of the student, where it is known
    std::optional<base::uuid> merged_into{};      // the account was merged into this other account

    // "user/<uuid>"
    std::string subject() const { return subject_of_user(user_id); }
    void visit_fields(auto& fields)
    {
        fields.uuid("user_id", user_id);
        fields.id("stepik_user_id", stepik_user_id);
        fields.uuid("merged_into", merged_into);
    }
};

} // namespace coursegate::events
