// stepik_account_found: Stepik knows exactly one student of a course by the email of an account that has no Stepik id.
// Published by stepik-sync; read by web-gateway, which links the two or records why it did not, and its feed.
#pragma once

#include "coursegate/events/field_codec.hpp"

namespace coursegate::events {

struct stepik_account_found
{
    static constexpr std::string_view type = "stepik_account_found";
    static constexpr int version = 1;

    base::uuid user_id{};                  // the account at Coursegate
    std::int64_t course_id = 0;            // the course whose students were searched
    std::int64_t stepik_user_id = 0;       // the student that was found
    base::time_point account_updated_at{}; // if the account changed after this, its email may differ

    // "user/<uuid>"
    std::string subject() const { return subject_of_user(user_id); }
    void visit_fields(auto& fields)
    {
        fields.uuid("user_id", user_id);
        fields.id("course_id", course_id);
        fields.id("stepik_user_id", stepik_user_id);
        fields.time("account_updated_at", account_updated_at);
    }
};

} // namespace coursegate::events
