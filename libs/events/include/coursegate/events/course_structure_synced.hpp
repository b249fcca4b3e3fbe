// course_structure_synced: the course's modules, lessons and steps were read from Stepik and differ from
// what was known (or were read for the first time).
// Published by stepik-sync; read by boomstream-grant, web-gateway's feed.
#pragma once

#include "coursegate/events/field_codec.hpp"

namespace coursegate::events {

struct course_structure_synced
{
    static constexpr std::string_view type = "course_structure_synced";
    static constexpr int version = 1;

    std::int64_t course_id = 0; // Stepik's id of the course
    int modules = 0;            // modules (Stepik's sections) in the course
    int lessons = 0;            // lessons in the course
    int steps = 0;              // steps in the course, gradable or not
    // Lessons without any gradable step: nobody can pass them.
    std::vector<std::int64_t> lessons_without_tasks{};
    std::vector<std::int64_t> added_lesson_ids{}; // lessons that were not there at the last reading
    // Lessons that are now in another module or at another position.
    std::vector<std::int64_t> moved_lesson_ids{};
    // Lessons that are gone from the course; progress and grants are kept.
    std::vector<std::int64_t> removed_lesson_ids{};

    // "course/<id>"
    std::string subject() const { return subject_of_course(course_id); }
    void visit_fields(auto& fields)
    {
        fields.id("course_id", course_id);
        fields.count("module_count", modules);
        fields.count("lesson_count", lessons);
        fields.count("step_count", steps);
        fields.ids("lessons_without_tasks", lessons_without_tasks);
        fields.ids("added_lesson_ids", added_lesson_ids);
        fields.ids("moved_lesson_ids", moved_lesson_ids);
        fields.ids("removed_lesson_ids", removed_lesson_ids);
    }
};

} // namespace coursegate::events
