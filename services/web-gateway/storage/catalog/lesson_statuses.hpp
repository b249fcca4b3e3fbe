// What only the staff see of lessons and their videos.
#pragma once

#include "coursegate/db/pool.hpp"

#include <cstdint>
#include <map>
#include <string>
#include <vector>

namespace coursegate::web_gateway {

struct lesson_problem
{
    std::int64_t lesson_id = 0;
    std::string kind;          // a kind of problem that slice.json declares
    std::int64_t students = 0; // who have earned the video
};

std::vector<lesson_problem> list_lesson_problems(db::transaction& tx, std::int64_t course_id);

// By video code. A video that has not been checked yet has none.
std::map<std::string, std::string> load_boomstream_titles(db::transaction& tx, std::int64_t course_id);

} // namespace coursegate::web_gateway
