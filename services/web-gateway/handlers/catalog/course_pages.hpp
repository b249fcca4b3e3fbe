// /admin/courses: the courses that a staff member may see, and the header that all pages of a course share.
#pragma once

#include "domain/course.hpp"
#include "handlers/middleware/page_auth.hpp"
#include "storage/access_grants.hpp"
#include "storage/catalog/course_summaries.hpp"
#include "storage/stepik_progress.hpp"

#include "coursegate/site/page_translator.hpp"

#include <nlohmann/json_fwd.hpp>

namespace coursegate::web_gateway {

// GET /admin/courses
async::task<http::response> admin_courses_page(gateway& app, http::request& request, const visitor& viewer);

std::string path_of_course(std::int64_t course_id);
// The summary of unenrolled students who still have access, and the page that lists them
// (handlers/people/former_students).
std::string unenrolled_page_path(std::int64_t course_id);
std::string unenrolled_summary(const page_translator& tr, int people);
// Sentences that each begin with "Stepik: " or "Boomstream: ".
std::vector<std::string> connection_problems(const page_translator& tr,
    const std::optional<course_health>& sync_health, const std::optional<provider_health>& provider);

// What the head of every page about a course shows (course_header.part.html).
nlohmann::json course_header_json(
    const gateway& app, const course& course, std::string_view current_path, const visitor& viewer);
// The same with the cover and the figures.
nlohmann::json course_header_json(const gateway& app, const course& course, const course_summary& summary,
    std::string_view current_path, const visitor& viewer);
nlohmann::json course_summary_json(const page_translator& tr, const course_summary& summary);
// The head of a form about one lesson (course_lesson_header.part.html).
nlohmann::json lesson_header_json(const gateway& app, const course& course, const course_summary& summary,
    const lesson& lesson, const visitor& viewer);

} // namespace coursegate::web_gateway
