// The routes on which a student takes an exam.
#pragma once

#include "handlers/context.hpp"

#include <vector>

namespace coursegate::rewards {

std::vector<site::inner_route> taking_pages(const context& d); // /exams/{id}, /sittings/{id}/…
std::vector<site::inner_route> taking_api(const context& d);   // /v1/me/exams…, /v1/me/sittings…

} // namespace coursegate::rewards
