// lesson_media_changed: videos were attached to lessons, moved or taken away.
// Published by web-gateway; read by boomstream-grant, web-gateway's feed.
#pragma once

#include "coursegate/events/field_codec.hpp"

namespace coursegate::events {

struct lesson_media_changed
{
    static constexpr std::string_view type = "lesson_media_changed";
    static constexpr int version = 1;

    std::int64_t course_id = 0;             // Stepik's id of the course
    std::vector<std::int64_t> lesson_ids{}; // Stepik's ids of the lessons whose videos changed

    // "course/<id>"
    std::string subject() const { return subject_of_course(course_id); }
    void visit_fields(auto& fields)
    {
        fields.id("course_id", course_id);
        fields.ids("lesson_ids", lesson_ids);
    }
};

} // namespace coursegate::events
