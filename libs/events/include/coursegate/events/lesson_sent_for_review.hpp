// lesson_sent_for_review: every task of a lesson that the student has not solved now waits for its review on Stepik. It
// is no pass, and may happen again. Published by stepik-sync; read by boomstream-grant, web-gateway's feed.
#pragma once

#include "coursegate/events/field_codec.hpp"

namespace coursegate::events {

struct lesson_sent_for_review
{
    static constexpr std::string_view type = "lesson_sent_for_review";
    static constexpr int version = 1;

    std::int64_t course_id = 0;      // Stepik's id of the course
    std::int64_t stepik_user_id = 0; // Stepik's id of the student
    std::int64_t lesson_id = 0;      // Stepik's id of the lesson
    bool backfill = false;           // true when the course's first sweep found it

    // "course/<id>/student/<stepik id>"
    std::string subject() const { return subject_of_student(course_id, stepik_user_id); }
    void visit_fields(auto& fields)
    {
        fields.id("course_id", course_id);
        fields.id("stepik_user_id", stepik_user_id);
        fields.id("lesson_id", lesson_id);
        fields.flag("backfill", backfill);
    }
};

} // namespace coursegate::events
