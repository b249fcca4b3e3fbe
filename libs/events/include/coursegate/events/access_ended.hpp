// access_ended: a course's videos have reached the end of their access period. Nothing else happens at that
// moment. Published by web-gateway; read by boomstream-grant, web-gateway's feed.
#pragma once

#include "coursegate/events/field_codec.hpp"

namespace coursegate::events {

struct access_ended
{
    static constexpr std::string_view type = "access_ended";
    static constexpr int version = 1;

    std::int64_t course_id = 0;      // Stepik's id of the course
    base::time_point access_until{}; // the end of access, as the author set it

    // "course/<id>"
    std::string subject() const { return subject_of_course(course_id); }
    void visit_fields(auto& fields)
    {
        fields.id("course_id", course_id);
        fields.time("access_until", access_until);
    }
};

} // namespace coursegate::events
