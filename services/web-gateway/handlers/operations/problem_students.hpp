// Lists the students who cannot watch a video because of a problem with syncing or unlocking.
#pragma once

#include "handlers/middleware/gateway_context.hpp"

#include "coursegate/faults/faults.hpp"
#include "coursegate/site/visitor.hpp"

namespace coursegate::web_gateway {

// The kind for students who cannot finish a lesson's tasks. It is not a problem on the Health page, because nothing is
// broken. Today links to it.
inline constexpr std::string_view stuck_on_tasks = "stuck_on_tasks";

std::string students_path_of(std::int64_t course_id, std::string_view kind);

// Empty if the problem has no such list.
std::string problem_students_path(const faults::fault& problem);

// Where `viewer` can write to the students who have to act; empty if there are none.
std::string problem_message_path(const faults::fault& problem, const visitor& viewer);

// GET /admin/problems/students?course=…&kind=…
async::task<http::response> problem_students_page(
    gateway& app, http::request& request, const site::visitor& viewer);

} // namespace coursegate::web_gateway
