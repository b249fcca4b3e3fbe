// Where a link to a deleted lesson leads.
#pragma once

#include "coursegate/courses/syllabus.hpp"

#include <algorithm>
#include <cstdint>

namespace coursegate::courses {

// The lesson that now has the video of `lesson_id`, if that lesson is deleted and its video was moved. Otherwise
// `lesson_id`: a lesson that is still in the course keeps its own page.
inline std::int64_t lesson_or_successor(const syllabus& outline, std::int64_t lesson_id)
{
    const auto position = outline.index_by_lesson.find(lesson_id);
    if (position == outline.index_by_lesson.end())
        return lesson_id;
    if (const auto& named = outline.lessons.at(position->second);
        !named.lesson.is_removed || !named.media.empty())
        return lesson_id;
    for (const auto& entry : outline.lessons)
        for (const auto& video : entry.media)
            if (std::ranges::count(video.former_lesson_ids, lesson_id) > 0)
                return entry.lesson.id;
    return lesson_id;
}

} // namespace coursegate::courses
