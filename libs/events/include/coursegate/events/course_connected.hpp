// course_connected: an author connected a course or changed its keys, or the gateway started with a course
// in its environment.
// Published by web-gateway; read by stepik-sync, boomstream-grant, web-gateway's feed.
#pragma once

#include "coursegate/events/enums.hpp"
#include "coursegate/events/field_codec.hpp"

namespace coursegate::events {

struct course_connected
{
    static constexpr std::string_view type = "course_connected";
    static constexpr int version = 1;

    std::int64_t course_id = 0; // Stepik's id of the course
    course_source source{};

    // "course/<id>"
    std::string subject() const { return subject_of_course(course_id); }
    void visit_fields(auto& fields)
    {
        fields.id("course_id", course_id);
        fields.one_of("source", source);
    }
};

} // namespace coursegate::events
