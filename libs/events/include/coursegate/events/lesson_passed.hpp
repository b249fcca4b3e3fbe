// lesson_passed: every gradable step of a lesson is passed; exactly once per student and lesson.
// Published by stepik-sync; read by boomstream-grant, web-gateway's feed.
#pragma once

#include "coursegate/events/field_codec.hpp"

namespace coursegate::events {

struct lesson_passed
{
    static constexpr std::string_view type = "lesson_passed";
    static constexpr int version = 1;

    std::int64_t course_id = 0;      // Stepik's id of the course
    std::int64_t stepik_user_id = 0; // Stepik's id of the student
    std::int64_t lesson_id = 0;      // Stepik's id of the lesson
    // The pass happened after this: the last reading without it. Left out when there was none.
    std::optional<base::time_point> earliest_passed_at{};
    // The pass happened at this time or before: the first reading with it, or the row's last activity if
    // that was earlier.
    base::time_point latest_passed_at{};
    base::time_point seen_at{}; // when the grades row that shows the pass was read
    bool backfill = false;      // true when the course's first sweep found it: an old pass, not one of today

    // "course/<id>/student/<stepik id>"
    std::string subject() const { return subject_of_student(course_id, stepik_user_id); }
    void visit_fields(auto& fields)
    {
        fields.id("course_id", course_id);
        fields.id("stepik_user_id", stepik_user_id);
        fields.id("lesson_id", lesson_id);
        fields.time("earliest_passed_at", earliest_passed_at);
        fields.time("latest_passed_at", latest_passed_at);
        fields.time("seen_at", seen_at);
        fields.flag("backfill", backfill);
    }
};

} // namespace coursegate::events
