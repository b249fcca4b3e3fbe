// The chart of Analytics that shows at which lessons students stop.
#pragma once

#include "storage/operations/analytics.hpp"

#include "coursegate/site/page_translator.hpp"

#include <nlohmann/json_fwd.hpp>

#include <vector>

namespace coursegate::web_gateway {

// null: the course has no students, or no lesson with tasks. `lessons` are in course order.
nlohmann::json drop_off_json(const site::page_translator& tr, std::int64_t course_id,
    const std::vector<lesson_stats>& lessons, const std::vector<last_passed>& furthest);

} // namespace coursegate::web_gateway
