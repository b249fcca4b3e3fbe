// The form of refusals that programs of an older system read (fulfilment's older_api.cpp has their routes).
#pragma once

#include "coursegate/http/server.hpp"

#include <string_view>

namespace coursegate::web_gateway {

// True below /api and for /health.
bool is_of_older_system(std::string_view path);

// Rewrites the body of a refusal to {"success": false, "error": "<the sentence>"}, and keeps its status and
// headers. A response below 400 stays as it is.
void word_for_older_system(http::response& answer);

// Makes `r` word its refusals so, whether the gateway or the daemon refuses. A daemon that hangs or answers
// nonsense gives 503, because those programs know no other sign of a fault.
void speak_as_older_system(http::route& r);

} // namespace coursegate::web_gateway
