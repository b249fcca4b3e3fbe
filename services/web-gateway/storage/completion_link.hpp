// The page that a student shares after completing a course.
#pragma once

#include "coursegate/base/uuid.hpp"
#include "coursegate/db/pool.hpp"

#include <cstdint>
#include <string>

namespace coursegate::web_gateway {

struct completion_link
{
    std::string path{};
    std::string publish_path{}; // if the page is still private, a POST here makes it public
};

// The student's newest valid certificate, else the course's sales page, else the front page.
completion_link find_completion_link(db::transaction& tx, const base::uuid& user_id, std::int64_t course_id);

} // namespace coursegate::web_gateway
