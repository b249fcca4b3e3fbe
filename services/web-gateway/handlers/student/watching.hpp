// What a player reports to us while it plays: the page around it hears it from the player, and passes it on.
#pragma once

#include "handlers/boundary/gateway.hpp"

#include "coursegate/http/server.hpp"

namespace coursegate::web_gateway {

// POST /play/{secret_id}/watched, and the same below /app: a form with `played`, `position` and `length`, as
// domain/student/watch_history.hpp has them. The player's link is the proof, for a day. Answers where the video goes on:
// {"go_on_at": 760}.
async::task<http::response> watched_route(gateway& g, http::request& request);

} // namespace coursegate::web_gateway
