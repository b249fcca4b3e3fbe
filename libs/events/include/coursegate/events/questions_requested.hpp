// questions_requested: an author wants to take exam questions from a course's steps. Published by rewards; work for
// stepik-sync, which answers in learning.v_step_readings and learning.v_step_sources.
#pragma once

#include "coursegate/events/field_codec.hpp"

namespace coursegate::events {

struct questions_requested
{
    static constexpr std::string_view type = "questions_requested";
    static constexpr int version = 1;

    std::int64_t course_id = 0; // Stepik's id of the course
    base::uuid request_id{};    // a UUIDv7: of two requests the later one has the greater id

    // "course/<id>"
    std::string subject() const { return subject_of_course(course_id); }
    void visit_fields(auto& fields)
    {
        fields.id("course_id", course_id);
        fields.uuid("request_id", request_id);
    }
};

} // namespace coursegate::events
