// student_enrolled: a student's row appeared in the course's grades, for the first time or again after
// student_left. Also published when Stepik begins to list a user as staff, and when staff become students.
// Published by stepik-sync; read by boomstream-grant, web-gateway's feed.
#pragma once

#include "coursegate/events/field_codec.hpp"

namespace coursegate::events {

struct student_enrolled
{
    static constexpr std::string_view type = "student_enrolled";
    static constexpr int version = 1;

    std::int64_t course_id = 0;                    // Stepik's id of the course
    std::int64_t stepik_user_id = 0;               // Stepik's id of the student
    std::optional<base::time_point> date_joined{}; // when the student joined the course, as Stepik says
    base::time_point seen_at{};                    // when the row was first read
    std::optional<std::string> role{};             // "teacher": staff of the course, who have no progress

    // "course/<id>/student/<stepik id>"
    std::string subject() const { return subject_of_student(course_id, stepik_user_id); }
    void visit_fields(auto& fields)
    {
        fields.id("course_id", course_id);
        fields.id("stepik_user_id", stepik_user_id);
        fields.time("date_joined", date_joined);
        fields.time("seen_at", seen_at);
        fields.text("role", role);
    }
};

} // namespace coursegate::events
