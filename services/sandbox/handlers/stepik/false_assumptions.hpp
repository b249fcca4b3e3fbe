// How Stepik's API behaves under the setting `false_assumption`.
#pragma once

#include "coursegate/http/server.hpp"

#include <string_view>

namespace coursegate::sandbox {

// Changes the usual, uncompressed response to a GET, so that the assumption `id` is false.
void violate_stepik_assumption(std::string_view id, const http::request& request, http::response& response);

} // namespace coursegate::sandbox
