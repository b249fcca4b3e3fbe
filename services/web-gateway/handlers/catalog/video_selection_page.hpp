// /admin/courses/{course_id}/media/select: lets the author choose a Boomstream video for each lesson. A video
// with the lesson's title is preselected.
#pragma once

#include "handlers/middleware/api_auth.hpp"
#include "handlers/middleware/page_auth.hpp"

namespace coursegate::web_gateway {

// GET: asks Boomstream, and changes nothing
async::task<http::response> media_choice_page(gateway& app, http::request& request, const visitor& viewer);
// POST: shows what the choice would change, as a pasted table does (media_import_pages.hpp)
async::task<http::response> media_choice_form(gateway& app, http::request& request, const visitor& viewer);

} // namespace coursegate::web_gateway
