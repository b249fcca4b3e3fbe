// How a video gets into its frame. "Watch" creates a link (a row with its hash), which redirects the frame to Boomstream
// once. The student's code appears in no page, log or history of ours, only in that one response to the frame.
//
// player.js posts the form into the frame, so the link is created and used in one request. It chooses the link's secret
// itself, because it cannot read the response. Without the script, the lesson's page loads the link in its frame. That
// secret is an HMAC of the row's id under our key, so the page can be shown without storing it.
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

// The data of templates/player_frame.part.html for a student. `link`: what the frame loads; null: player.js asks for that.
nlohmann::json earned_frame_json(const gateway& app, const std::string& title, const play_link* link);

// POST /lessons/{id}/watch with `course` and `part`: makes the link to that part. With its secret in `link`, the response
// is that of the link itself. Else it redirects to the lesson with the player in it, or with `window=1` to the link.
async::task<http::response> watch_form(gateway& app, http::request& request, const visitor& viewer);
// POST /app/lessons/{id}/watch: the same with `link`. Else it returns {"url": the link}, which is empty if the lesson is
// locked.
async::task<http::response> app_watch_form(gateway& app, http::request& request, const visitor& viewer);

// GET /play/{secret_id}: the frame's request. Open to anybody, because the response is shown inside the
// frame, where a redirect to the sign-in page makes no sense.
async::task<http::response> play_route(gateway& app, http::request& request);
// GET /app/play/{secret_id}: for the Mini App, whose frames carry no session; the link itself is the proof.
async::task<http::response> app_play_route(gateway& app, http::request& request);

} // namespace coursegate::web_gateway
