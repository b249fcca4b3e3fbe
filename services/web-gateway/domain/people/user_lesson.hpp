// One lesson of one student, as the subject of a change of access.
#pragma once

#include "coursegate/base/uuid.hpp"

#include <cstdint>

namespace coursegate::web_gateway {

struct user_lesson
{
    base::uuid user_id{};
    std::int64_t lesson_id = 0;
};

} // namespace coursegate::web_gateway
