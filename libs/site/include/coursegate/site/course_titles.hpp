// Course titles for staff pages. The daemon's slice.json must list catalog.v_course_titles under `reads`.
#pragma once

#include "coursegate/db/pool.hpp"

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace coursegate::site {

struct course_title
{
    std::int64_t course_id = 0;
    std::string title; // the course's id if it has no title
};

// Sorted by title. `course_ids` limits the result to these courses, in the form that staff_rights returns.
std::vector<course_title> course_titles(
    db::transaction& tx, const std::optional<std::vector<std::int64_t>>& course_ids = {});

// The same without archived courses, for a form that creates something.
std::vector<course_title> active_course_titles(
    db::transaction& tx, const std::optional<std::vector<std::int64_t>>& course_ids);

// The title of a course in `all`, or its id.
std::string find_course_title(const std::vector<course_title>& all, std::int64_t course_id);

} // namespace coursegate::site
