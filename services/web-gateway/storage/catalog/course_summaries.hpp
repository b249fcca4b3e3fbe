// What the staff see of a course in its header and in the list of courses.
#pragma once

#include "coursegate/db/pool.hpp"

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace coursegate::web_gateway {

struct course_summary
{
    std::string cover{}; // the path of its cover, or else of its first poster; may be empty
    int lessons = 0;
    int students = 0;
    std::optional<base::time_point> synced_at{};
};

course_summary load_course_summary(db::transaction& tx, std::int64_t course_id);

// The address stands in for an author without a name.
std::vector<std::string> list_author_names(db::transaction& tx, std::int64_t course_id);

} // namespace coursegate::web_gateway
