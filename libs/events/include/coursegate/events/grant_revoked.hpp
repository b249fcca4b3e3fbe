// grant_revoked: a grant was closed, by a person or because what had opened it has ended, and Boomstream has confirmed it.
// Published by boomstream-grant; read by web-gateway's feed.
#pragma once

#include "coursegate/events/field_codec.hpp"

namespace coursegate::events {

struct grant_revoked
{
    static constexpr std::string_view type = "grant_revoked";
    static constexpr int version = 1;

    base::uuid grant_id{};                        // the grant: one per (user, course, lesson, subscription)
    base::uuid user_id{};                         // the account at Coursegate
    std::optional<std::int64_t> stepik_user_id{}; // Stepik's id of the student, where it is known
    std::int64_t course_id = 0;                   // Stepik's id of the course
    std::int64_t lesson_id = 0;                   // Stepik's id of the lesson
    std::string subscription_code; // Boomstream's code of the subscription the video belongs to
    std::string actor;  // an account, token or tool as the audit log names it, or the entitling daemon
    std::string reason; // why, in the requester's words; for staff, not for the student
    // What the student reads about it; left out: a neutral sentence.
    std::optional<std::string> message_to_student{};
    base::time_point revoked_at{}; // when the revocation was confirmed

    // "course/<id>/student/<stepik id>", or "user/<uuid>" without one
    std::string subject() const
    {
        return stepik_user_id ? subject_of_student(course_id, *stepik_user_id) : subject_of_user(user_id);
    }
    void visit_fields(auto& fields)
    {
        fields.uuid("grant_id", grant_id);
        fields.uuid("user_id", user_id);
        fields.id("stepik_user_id", stepik_user_id);
        fields.id("course_id", course_id);
        fields.id("lesson_id", lesson_id);
        fields.text("subscription_code", subscription_code);
        fields.text("actor", actor);
        fields.text("reason", reason);
        fields.text("message_to_student", message_to_student);
        fields.time("revoked_at", revoked_at);
    }
};

} // namespace coursegate::events
