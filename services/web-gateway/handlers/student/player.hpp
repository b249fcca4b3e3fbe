// How a video gets into the player's iframe. "Watch" creates a single-use play link, of which only a hash is stored,
// and that link redirects the iframe to Boomstream. The student's access code appears only in that redirect, and in no
// log or browser history.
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

// Where the player's iframe is embedded: in the site, or in the Mini App.
enum class player_host
{
    site,
    app,
};

// The data of templates/player_frame.part.html for a student. The iframe loads `link`. If that is null, player.js
// requests a link.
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
// GET /app/play/{secret_id}: for the Mini App, whose frames carry no session; the link's secret authenticates the
// request.
async::task<http::response> app_play_route(gateway& app, http::request& request);

} // namespace coursegate::web_gateway
