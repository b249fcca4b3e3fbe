// grant_revoke_requested: a person closes a lesson's videos to a user manually. Published by web-gateway; read by
// boomstream-grant, web-gateway's feed.
#pragma once

#include "coursegate/events/field_codec.hpp"

namespace coursegate::events {

struct grant_revoke_requested
{
    static constexpr std::string_view type = "grant_revoke_requested";
    static constexpr int version = 1;

    base::uuid request_id{};    // the request's id; the requester uses it to find the result
    base::uuid user_id{};       // the account at Coursegate
    std::int64_t course_id = 0; // Stepik's id of the course
    std::int64_t lesson_id = 0; // Stepik's id of the lesson
    std::string actor;          // who asked: an account, a token or a tool, as the audit log names it
    std::string reason;         // why, in the requester's words; for staff, not for the student
    // What the student reads about it; left out: a neutral sentence.
    std::optional<std::string> message_to_student{};

    // "user/<uuid>"
    std::string subject() const { return subject_of_user(user_id); }
    void visit_fields(auto& fields)
    {
        fields.uuid("request_id", request_id);
        fields.uuid("user_id", user_id);
        fields.id("course_id", course_id);
        fields.id("lesson_id", lesson_id);
        fields.text("actor", actor);
        fields.text("reason", reason);
        fields.text("message_to_student", message_to_student);
    }
};

} // namespace coursegate::events
