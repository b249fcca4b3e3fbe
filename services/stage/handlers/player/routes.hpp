// The viewer's page /live/{id}, the list /live, and the notification that a stream has begun.
//
// After a break the origin may restart its playlist, which hls.js does not always survive. So a stall of two seconds
// starts a new player. iPhones use their own player, some seconds further behind, as does every browser if the build
// could not fetch hls.js.
#pragma once

#include "domain/streams/stream.hpp"
#include "handlers/wiring.hpp"

#include <nlohmann/json_fwd.hpp>

#include <string>
#include <vector>

namespace coursegate::stage {

void wire_player(wiring& wiring);

// Sets data["player"] for live_player.part.html and adds its script. The partial goes inside an element with
// data-live="<show_id>", on a route that `uses` video. Only for someone who may watch.
void add_player_data(db::transaction& tx, const context& ctx, const stream& stream, const visitor& viewer,
    nlohmann::json& data, std::vector<std::string>& scripts);

} // namespace coursegate::stage
