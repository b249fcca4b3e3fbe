// play.boomstream.com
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
