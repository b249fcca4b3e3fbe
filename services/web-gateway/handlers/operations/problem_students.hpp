// Lists the students whom a problem of the main job keeps from watching.
#pragma once

#include "handlers/middleware/gateway_context.hpp"

#include "coursegate/faults/faults.hpp"
#include "coursegate/site/visitor.hpp"

namespace coursegate::web_gateway {

// Empty if the problem has no such list.
std::string problem_students_path(const faults::fault& problem);

// Where `who` can write to the students who have to act; empty if there are none.
std::string problem_message_path(const faults::fault& problem, const visitor& who);

// GET /admin/problems/students?course=…&kind=…
async::task<http::response> problem_students_page(
    gateway& g, http::request& request, const site::visitor& who);

} // namespace coursegate::web_gateway
