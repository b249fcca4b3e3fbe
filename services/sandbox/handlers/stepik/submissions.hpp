// GET /api/submissions?step=S and /api/attempts?ids[]=A. Staff see everybody's, and others only their own.
// Only an attempt names its student. Every reply is "sandbox-private-answer", so that a test can search for leaks.
//
// The setting `submissions` decides what staff get: everything at once (listed), 403 (refused), only their own
// (filtered), each after ten minutes (delayed), or the oldest first whatever `order` says (misordered).
#pragma once

#include "coursegate/http/server.hpp"
#include "handlers/stepik/object_json.hpp"

namespace coursegate::sandbox {

http::response get_submissions(
    world& state, const stepik_objects& objects, const http::request& request, const caller& requester);
http::response get_attempts(
    world& state, const stepik_objects& objects, const http::request& request, const caller& requester);

} // namespace coursegate::sandbox
