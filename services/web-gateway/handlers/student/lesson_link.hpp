// The link that an author puts into a lesson on Stepik. Regular polling may take minutes to reach a student of a
// large course, so a click requests an immediate sync of that student. The lesson's page then updates itself.
//
// The link requests a student's sync at most once in 3 s and 60 times an hour, and never for an unlocked lesson.
#pragma once

#include "handlers/middleware/page_auth.hpp"

namespace coursegate::web_gateway {

// Adds the lesson's link to `page` as the parameter `next`, so that the student returns to the lesson after connecting
// Stepik. Empty if `page` is empty.
std::string with_return_to_lesson(const std::string& page, std::int64_t course_id, std::int64_t lesson_id);

// GET /go/{course_id}/{lesson_id}: requests the student's results, and redirects to the lesson. A visitor who is not
// in the course is told how to join it; that page updates itself with ?update=1, which requests nothing. Throws
// `request_error` (lesson_not_found) if the course has no such lesson.
async::task<http::response> lesson_link_page(gateway& app, http::request& request, const visitor& viewer);

} // namespace coursegate::web_gateway
