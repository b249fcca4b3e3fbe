// entitlement_changed: a user bought a course or some of its lessons, was given or won them, or such an
// entitlement has ended. access.v_entitlements holds the current state; the event only tells readers to check
// it. Published by every daemon that extends access.v_entitlements, in the transaction that changes
// what the view shows; read by boomstream-grant, web-gateway's feed. An `until` that passes needs no event.
#pragma once

#include "coursegate/events/field_codec.hpp"

namespace coursegate::events {

struct entitlement_changed
{
    static constexpr std::string_view type = "entitlement_changed";
    static constexpr int version = 1;

    base::uuid user_id{};       // the account at Coursegate
    std::int64_t course_id = 0; // Stepik's id of the course

    // "user/<uuid>"
    std::string subject() const { return subject_of_user(user_id); }
    void visit_fields(auto& fields)
    {
        fields.uuid("user_id", user_id);
        fields.id("course_id", course_id);
    }
};

} // namespace coursegate::events
