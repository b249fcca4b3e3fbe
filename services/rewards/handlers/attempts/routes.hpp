// The routes on which a student takes an exam.
#pragma once

#include "handlers/context.hpp"

#include <vector>

namespace coursegate::rewards {

std::vector<site::inner_route> attempt_page_routes(const context& ctx); // /exams/{id}, /attempts/{id}/…
std::vector<site::inner_route> attempt_api_routes(const context& ctx);  // /v1/me/exams…, /v1/me/attempts…

} // namespace coursegate::rewards
