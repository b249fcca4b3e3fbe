// grant_failed: Boomstream refused a grant.
// Published by boomstream-grant; read by web-gateway's feed.
#pragma once

#include "coursegate/events/field_codec.hpp"

namespace coursegate::events {

struct grant_failed
{
    static constexpr std::string_view type = "grant_failed";
    static constexpr int version = 1;

    base::uuid grant_id{};                        // the grant: one per (user, course, lesson, subscription)
    base::uuid user_id{};                         // the account at Coursegate
    std::optional<std::int64_t> stepik_user_id{}; // Stepik's id of the student, where it is known
    std::int64_t course_id = 0;                   // Stepik's id of the course
    std::int64_t lesson_id = 0;                   // Stepik's id of the lesson
    std::string subscription_code; // Boomstream's code of the subscription the video belongs to
    std::string reason; // what Boomstream said, or what was wrong with its response; never the raw response
    int attempts = 0;   // how many times Boomstream was asked so far
    // When the grant is retried. Left out: the grant waits for a person.
    std::optional<base::time_point> next_attempt_at{};
    base::time_point failed_at{}; // when it failed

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
        fields.text("reason", reason);
        fields.count("attempts", attempts);
        fields.time("next_attempt_at", next_attempt_at);
        fields.time("failed_at", failed_at);
    }
};

} // namespace coursegate::events
