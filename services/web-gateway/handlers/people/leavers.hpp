// /admin/courses/{course_id}/left: the students who left the course on Stepik and still have open videos, and
// one button that closes those videos.
#pragma once

#include "handlers/boundary/boundary.hpp"
#include "handlers/boundary/visitor.hpp"

namespace coursegate::web_gateway {

// GET and POST /admin/courses/{course_id}/left
async::task<http::response> leavers_page(gateway& g, http::request& request, const visitor& who);
async::task<http::response> close_leavers_form(gateway& g, http::request& request, const visitor& who);

// ---- For tools ----

// GET and POST /v1/courses/{course_id}/left
async::task<http::response> leavers_route(gateway& g, call& c);
async::task<http::response> close_leavers_route(gateway& g, call& c);

} // namespace coursegate::web_gateway
