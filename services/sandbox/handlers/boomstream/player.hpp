// play.boomstream.com. It plays the sample lessons of videos/. The demo and the tests reach it at localhost, which is
// another site than their 127.0.0.1.
//
// Each new device spends an activation: a new X-Device, or else a new browser and address. With the setting
// `player_cookie`, it is each visit without the cookie, and `required` also keeps such a visit locked.
#pragma once

#include "domain/simulation/world.hpp"
#include "handlers/middleware/fault_injector.hpp"

namespace coursegate::sandbox {

// GET /{code}?id_recovery=… and /player.html?code=…: HTTP 200 for a video that exists, playing or
// restricted, and 403 on a domain that is not allowed.
http::response show_player(world& state, const http::request& request, response_info& info);
// GET /{code}/config?id_recovery=…: mediaData is null without access; 404 for an unknown code.
http::response player_config(world& state, const http::request& request, response_info& info);

} // namespace coursegate::sandbox
