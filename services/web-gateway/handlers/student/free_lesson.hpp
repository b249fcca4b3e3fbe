// The public page of a free lesson. Its player uses the access code of one Boomstream buyer that all visitors share,
// and that changes daily. That code unlocks this lesson's videos only. Both routes answer 404 unless the lesson plays
// for anonymous visitors now.
#pragma once

#include "handlers/middleware/page_auth.hpp"

namespace coursegate::web_gateway {

// GET /free/{course_id}/{lesson_id}
async::task<http::response> free_lesson_page(gateway& app, http::request& request);
// GET /free/{course_id}/{lesson_id}/poster: of its first video, as JPEG.
async::task<http::response> free_poster_route(gateway& app, http::request& request);

} // namespace coursegate::web_gateway
