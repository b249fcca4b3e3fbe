// GET /api/submissions?step=S and /api/attempts?ids[]=A. Staff see everybody's, and others only their own.
#pragma once

#include "coursegate/http/server.hpp"
#include "handlers/stepik/object_json.hpp"

namespace coursegate::sandbox {

http::response get_submissions(
    world& state, const stepik_objects& objects, const http::request& request, const caller& requester);
http::response get_attempts(
    world& state, const stepik_objects& objects, const http::request& request, const caller& requester);

} // namespace coursegate::sandbox
