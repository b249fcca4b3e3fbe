// structure_sync_due: it is time to read a course's structure again.
// Published by stepik-sync; read by stepik-sync.
#pragma once

#include "coursegate/events/field_codec.hpp"

namespace coursegate::events {

struct structure_sync_due
{
    static constexpr std::string_view type = "structure_sync_due";
    static constexpr int version = 1;

    std::int64_t course_id = 0; // Stepik's id of the course
    // The leader's term when it scheduled this event. Only for the log: an event with an older term is still
    // handled.
    std::int64_t term = 0;

    // "course/<id>"
    std::string subject() const { return subject_of_course(course_id); }
    void visit_fields(auto& fields)
    {
        fields.id("course_id", course_id);
        fields.number("term", term);
    }
};

} // namespace coursegate::events
