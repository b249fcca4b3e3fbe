// sync_requested: a user or a tool wants one student's progress read now, ahead of the sweep. Published by
// web-gateway; read by stepik-sync, web-gateway's feed.
#pragma once

#include "coursegate/events/field_codec.hpp"

namespace coursegate::events {

struct sync_requested
{
    static constexpr std::string_view type = "sync_requested";
    static constexpr int version = 1;

    base::uuid request_id{};         // the request's id; the requester uses it to find the result
    std::int64_t course_id = 0;      // Stepik's id of the course
    std::int64_t stepik_user_id = 0; // Stepik's id of the student
    std::string requested_by;        // who asked: the student, an author or a tool, as the audit log names it

    // "course/<id>/student/<stepik id>"
    std::string subject() const { return subject_of_student(course_id, stepik_user_id); }
    void visit_fields(auto& fields)
    {
        fields.uuid("request_id", request_id);
        fields.id("course_id", course_id);
        fields.id("stepik_user_id", stepik_user_id);
        fields.text("requested_by", requested_by);
    }
};

} // namespace coursegate::events
