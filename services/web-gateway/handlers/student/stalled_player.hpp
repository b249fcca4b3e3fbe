// Helps a student whose player has not started.
#pragma once

#include "handlers/middleware/page_auth.hpp"

namespace coursegate::web_gateway {

// POST /play/{secret_id}, and the same below /app. Requests a repair (request_playback_repair in
// storage/work_requests.hpp), and returns 202 while that runs; the page then asks again. The result is 200 with
// {"sentence", "remedy", "is_failure", "lacks_devices"}. `remedy` names the button that the sentence recommends: "retry",
// "window" or "contact". `is_failure` means that the cause is known.
//
// The page sends `automatic=1` when it asks by itself, and leaves that out when the student presses "Try again". 404: the
// link is unknown, unused or another session's.
async::task<http::response> stalled_player_route(gateway& app, http::request& request);

} // namespace coursegate::web_gateway
