// Renders a student's courses as a page. The templates read dashboard_view directly, for speed: a page has
// fifty lessons, and everybody opens this page.
#pragma once

#include "domain/course.hpp"

#include "coursegate/courses/dashboard_view.hpp"
#include "coursegate/http/server.hpp"
#include "coursegate/site/pages.hpp"

#include <cstdint>
#include <string>
#include <string_view>

namespace coursegate::web_gateway {

// The student whom a staff member views the site as.
struct viewed_student
{
    std::string path; // of the student in the admin area
    std::string email;
};
// The path of a lesson as that student sees it.
std::string lesson_path(const viewed_student& student, std::int64_t course_id, std::int64_t lesson_id);

http::response render_courses(const pages& renderer, const dashboard_view& dashboard,
    const reader& page_reader, const viewed_student* student = nullptr);

// templates/<part>.part.html: "courses", or "app_courses" for the Mini App.
std::string courses_html(
    const pages& renderer, std::string_view part, const dashboard_view& dashboard, const reader& page_reader);

} // namespace coursegate::web_gateway
