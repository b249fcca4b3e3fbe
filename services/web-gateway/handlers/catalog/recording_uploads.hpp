// "Put it into a lesson" for the recording of a live stream. web-gateway makes the calls that need the course's key,
// and stage gets only the address to which it sends the file.
#pragma once

#include "handlers/boundary/boundary.hpp"
#include "handlers/boundary/visitor.hpp"

namespace coursegate::web_gateway {

// POST /admin/courses/{course_id}/media/upload
async::task<http::response> recording_upload_form(gateway& g, http::request& request, const visitor& who);
// POST /v1/courses/{course_id}/uploads
async::task<http::response> recording_upload_route(gateway& g, call& c);

// Looks at Boomstream for one file that stage has sent, and adds the video to its lesson once it is processed.
async::task<void> follow_uploads(gateway& g);

} // namespace coursegate::web_gateway
