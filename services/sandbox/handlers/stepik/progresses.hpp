// GET /api/progresses?ids[]=77-STEP: the caller's own progress in steps.
#pragma once

#include "coursegate/http/server.hpp"
#include "domain/simulation/world.hpp"

namespace coursegate::sandbox {

// Omits the steps of courses in which `account` is not enrolled, and ids of any other type.
http::response get_own_progress(world& state, const http::request& request, std::int64_t account);

} // namespace coursegate::sandbox
