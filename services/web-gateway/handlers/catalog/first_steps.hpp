// What leads the author of a new course from its keys to the first student who watches: a list whose lines lead on and tick
// themselves. It goes away with the last tick, or when its author puts it away.
#pragma once

#include "domain/course.hpp"
#include "handlers/boundary/visitor.hpp"
#include "storage/catalog/first_steps.hpp"
#include "storage/learning.hpp"

#include "coursegate/site/page_words.hpp"

#include <nlohmann/json_fwd.hpp>

#include <optional>

namespace coursegate::web_gateway {

// For templates/first_steps.part.html; null when nothing is left to do.
nlohmann::json first_steps_json(const page_words& words, const gateway& g, const course& c,
    const first_steps& steps, const std::optional<course_health>& reading);

// POST /admin/courses/{course_id}/first-steps: puts them away.
async::task<http::response> first_steps_form(gateway& g, http::request& request, const visitor& who);

} // namespace coursegate::web_gateway
