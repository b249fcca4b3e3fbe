// The buttons beside a video or a lesson that has a problem.
//
// A lesson that was added on Stepik after the course was connected, or whose earned video was removed, is a
// problem until it gets a video or the author selects "Needs no video". Videos can move only to a lesson that
// has none, and not while a replacement is awaited.
#pragma once

#include "handlers/middleware/page_auth.hpp"

namespace coursegate::web_gateway {

// POST /admin/courses/{course_id}/media/remedy. `action` is add_to_subscription (with `video`), move (with `lesson` and
// `to_lesson`) or needs_no_video (with `lesson`, or `lesson_<ID>` for each of several).
async::task<http::response> video_remedy_form(gateway& app, http::request& request, const visitor& viewer);

} // namespace coursegate::web_gateway
