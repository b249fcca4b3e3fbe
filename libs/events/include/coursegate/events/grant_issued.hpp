// grant_issued: Boomstream's response to a grant was read and checked: the lesson's videos are open; once per grant.
// Published by boomstream-grant; read by web-gateway's feed and telegram-bot.
#pragma once

#include "coursegate/events/enums.hpp"
#include "coursegate/events/field_codec.hpp"

namespace coursegate::events {

struct grant_issued
{
    static constexpr std::string_view type = "grant_issued";
    static constexpr int version = 1;

    base::uuid grant_id{};                        // the grant: one per (user, course, lesson, subscription)
    base::uuid user_id{};                         // the account at Coursegate
    std::optional<std::int64_t> stepik_user_id{}; // Stepik's id of the student, where it is known
    std::int64_t course_id = 0;                   // Stepik's id of the course
    std::int64_t lesson_id = 0;                   // Stepik's id of the lesson
    std::string subscription_code; // Boomstream's code of the subscription the video belongs to
    grant_cause cause{};
    call_priority priority{};
    std::optional<base::time_point> earliest_passed_at{}; // the pass happened after this
    std::optional<base::time_point> latest_passed_at{};   // the pass happened at this time or before
    std::optional<base::time_point> seen_at{};            // when stepik-sync read the pass
    base::time_point queued_at{};                         // when the grant was decided on
    // When Boomstream was asked. Left out when the student was a buyer of the subscription already.
    std::optional<base::time_point> requested_at{};
    base::time_point confirmed_at{}; // when Boomstream's response had been read and checked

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
        fields.slug("cause", cause);
        fields.one_of("priority", priority);
        fields.time("earliest_passed_at", earliest_passed_at);
        fields.time("latest_passed_at", latest_passed_at);
        fields.time("seen_at", seen_at);
        fields.time("queued_at", queued_at);
        fields.time("requested_at", requested_at);
        fields.time("confirmed_at", confirmed_at);
    }
};

} // namespace coursegate::events
