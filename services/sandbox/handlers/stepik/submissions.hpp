// GET /api/submissions?step=S and /api/attempts?ids[]=A. Staff see everybody's, and others only their own.
#pragma once

#include "coursegate/http/server.hpp"
#include "handlers/stepik/object_json.hpp"

namespace coursegate::sandbox {

http::response get_submissions(
    world& w, const stepik_objects& objects, const http::request& r, const caller& c);
http::response get_attempts(world& w, const stepik_objects& objects, const http::request& r, const caller& c);

} // namespace coursegate::sandbox
