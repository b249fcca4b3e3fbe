// Free lessons: the author's page and the API.
#pragma once

#include "handlers/catalog/media_view.hpp"
#include "handlers/middleware/api_auth.hpp"
#include "handlers/middleware/page_auth.hpp"
#include "storage/catalog/free_lessons.hpp"

#include "coursegate/site/page_translator.hpp"

namespace coursegate::web_gateway {

// What keeps a free lesson from playing for visitors; empty if nothing does.
std::string free_lesson_blocker(const page_translator& tr, const media_view& view,
    const free_lesson_status& status, const lesson& lesson);

// GET, POST /admin/courses/{course_id}/lessons/{lesson_id}/free
async::task<http::response> free_lesson_settings_page(
    gateway& app, http::request& request, const visitor& viewer);
async::task<http::response> free_lesson_form(gateway& app, http::request& request, const visitor& viewer);
// GET, PUT /v1/courses/{course_id}/free-lessons
async::task<http::response> free_lessons_route(gateway& app, api_call& call);
async::task<http::response> put_free_lessons_route(gateway& app, api_call& call);

} // namespace coursegate::web_gateway
