// student_left: a full read of the gradebook did not list a student, and a lookup by id found no row either. Unlocked
// lessons stay unlocked. A student who returns causes another student_enrolled. Published by stepik-sync; read by
// boomstream-grant, web-gateway's feed.
#pragma once

#include "coursegate/events/field_codec.hpp"

namespace coursegate::events {

struct student_left
{
    static constexpr std::string_view type = "student_left";
    static constexpr int version = 1;

    std::int64_t course_id = 0;      // Stepik's id of the course
    std::int64_t stepik_user_id = 0; // Stepik's id of the student
    base::time_point left_at{};      // when Stepik said so

    // "course/<id>/student/<stepik id>"
    std::string subject() const { return subject_of_student(course_id, stepik_user_id); }
    void visit_fields(auto& fields)
    {
        fields.id("course_id", course_id);
        fields.id("stepik_user_id", stepik_user_id);
        fields.time("left_at", left_at);
    }
};

} // namespace coursegate::events
