// Progress reports of a video player: the page around the player receives them and posts them to us.
#pragma once

#include "handlers/middleware/gateway_context.hpp"

#include "coursegate/http/server.hpp"

namespace coursegate::web_gateway {

// POST /play/{secret_id}/watched, and the same below /app: a form with `played`, `position` and `length`, as
// in domain/student/watch_history.hpp. The player's link authorises it, for a day. Answers with the position
// to resume at: {"go_on_at": 760}.
async::task<http::response> watch_progress_route(gateway& app, http::request& request);

} // namespace coursegate::web_gateway
