// How the product and the providers name what a history speaks of.
#pragma once

#include "step.hpp"

#include <cstdint>

namespace coursegate::histories {

inline constexpr std::int64_t stepik_user_id = 900;

inline std::int64_t id_of(course_name course)
{
    return 1 + static_cast<int>(course);
}

inline std::int64_t id_of(lesson_name lesson)
{
    return 11 + static_cast<int>(lesson);
}

inline std::string code_of(video_name video)
{
    return "VIDEO00" + std::to_string(1 + static_cast<int>(video));
}

inline lesson_name lesson_with_id(std::int64_t lesson_id)
{
    return static_cast<lesson_name>(lesson_id - id_of(lesson_name::A1));
}

inline std::string boomstream_key(int number)
{
    return "Boomstream key " + std::to_string(number);
}

} // namespace coursegate::histories
