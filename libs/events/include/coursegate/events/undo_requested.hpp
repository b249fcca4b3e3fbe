// undo_requested: a person withdraws a recent manual request. The request then counts as never made.
// Published by web-gateway; read by boomstream-grant, web-gateway's feed.
#pragma once

#include "coursegate/events/enums.hpp"
#include "coursegate/events/field_codec.hpp"

namespace coursegate::events {

struct undo_requested
{
    static constexpr std::string_view type = "undo_requested";
    static constexpr int version = 1;

    base::uuid request_id{};    // the grant or revoke request that is taken back
    manual_request_kind kind{}; // of that request
    base::uuid user_id{};       // the account at Coursegate
    std::int64_t course_id = 0; // Stepik's id of the course
    std::int64_t lesson_id = 0; // Stepik's id of the lesson
    std::string actor;          // who takes it back: an account, a token or a tool, as the audit log names it

    // "user/<uuid>"
    std::string subject() const { return subject_of_user(user_id); }
    void visit_fields(auto& fields)
    {
        fields.uuid("request_id", request_id);
        fields.one_of("kind", kind);
        fields.uuid("user_id", user_id);
        fields.id("course_id", course_id);
        fields.id("lesson_id", lesson_id);
        fields.text("actor", actor);
    }
};

} // namespace coursegate::events
