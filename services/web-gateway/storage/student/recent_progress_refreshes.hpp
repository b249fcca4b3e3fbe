// The recent requests to read one student's results on Stepik.
#pragma once

#include "coursegate/db/pool.hpp"

#include <cstdint>

namespace coursegate::web_gateway {

struct recent_refreshes
{
    int in_last_hour = 0;        // in all courses
    bool is_in_cooldown = false; // stepik-sync would refuse another request for this course now
};

recent_refreshes load_recent_refreshes(
    db::transaction& tx, std::int64_t stepik_user_id, std::int64_t course_id);

} // namespace coursegate::web_gateway
