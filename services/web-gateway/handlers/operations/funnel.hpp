// How many come how far in a course, module by module, and where they stop.
#pragma once

#include "domain/course.hpp"
#include "storage/operations/numbers.hpp"

#include "coursegate/site/page_words.hpp"

#include <nlohmann/json_fwd.hpp>

#include <optional>
#include <vector>

namespace coursegate::web_gateway {

// The funnel of numbers.html, and the lessons where most give up. `structure` in course order.
nlohmann::json funnel_json(const site::page_words& words, std::int64_t course_id,
    const std::vector<lesson>& structure, const std::vector<last_passed>& furthest);

// What the lesson, or the module, that people gave up in means in terms of the last lesson that they passed; neither: they never
// passed one. Empty where the course has no such thing.
std::vector<std::int64_t> passed_before_giving_up(const std::vector<lesson>& structure,
    const std::optional<std::int64_t>& lesson_id, const std::optional<std::int64_t>& module_id);

} // namespace coursegate::web_gateway
