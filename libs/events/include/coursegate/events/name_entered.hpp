// name_entered: a user whose account has no name entered one in a form of another daemon. It is a work item for
// web-gateway, which owns the accounts, so the name stays out of the event log.
#pragma once

#include "coursegate/events/field_codec.hpp"

namespace coursegate::events {

struct name_entered
{
    static constexpr std::string_view type = "name_entered";
    static constexpr int version = 1;

    base::uuid user_id{};
    std::string name; // the full name

    std::string subject() const { return subject_of_user(user_id); }
    void visit_fields(auto& fields)
    {
        fields.uuid("user_id", user_id);
        fields.text("name", name);
    }
};

} // namespace coursegate::events
