// How a video gets into its frame. "Watch" creates a link (a row with its hash), the lesson's page loads the
// link in a frame, and the frame is redirected to Boomstream once. The link is an HMAC of the row's id under
// our key, so the page can be shown without storing the link. The student's code appears in no page, log or
// history of ours, only in that one response to the frame.
//
// Where the frame cannot work, the student asks for a link that opens in a window of its own instead.
#pragma once

#include "handlers/middleware/page_auth.hpp"
#include "storage/student/play_links.hpp"

#include <string>

namespace coursegate::web_gateway {

// What surrounds the frame.
enum class player_host
{
    site,
    app,
};

// The data of templates/player_frame.part.html for a student's link.
nlohmann::json earned_frame_json(
    const gateway& g, player_host where, const play_link& link, const std::string& title);

// POST /lessons/{id}/watch with `course` and `part`: makes the link to that part, and redirects to the lesson with the
// player in it. With `window=1` it redirects to the link. A script that accepts JSON gets what app_watch_form returns.
async::task<http::response> watch_form(gateway& g, http::request& request, const visitor& who);
// POST /app/lessons/{id}/watch: returns {"url": the link, "html": its frame}. Both are empty if the lesson is locked.
async::task<http::response> app_watch_form(gateway& g, http::request& request, const visitor& who);

// GET /play/{secret_id}: the frame's request. Open to anybody, because the response is shown inside the
// frame, where a redirect to the sign-in page makes no sense.
async::task<http::response> play_route(gateway& g, http::request& request);
// GET /app/play/{secret_id}: for the Mini App, whose frames carry no session; the link itself is the proof.
async::task<http::response> app_play_route(gateway& g, http::request& request);

} // namespace coursegate::web_gateway
