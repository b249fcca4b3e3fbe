// The buttons beside a video or a lesson that has a problem.
#pragma once

#include "handlers/middleware/page_auth.hpp"

namespace coursegate::web_gateway {

// POST /admin/courses/{course_id}/media/remedy. `action` is add_to_subscription (with `video`), move (with `lesson` and
// `to_lesson`) or needs_no_video (with `lesson`, or `lesson_<ID>` for each of several).
async::task<http::response> video_remedy_form(gateway& app, http::request& request, const visitor& who);

} // namespace coursegate::web_gateway
