// Stream analytics, the viewer list, and ratings.
#pragma once

#include "domain/streams/stream.hpp"
#include "handlers/wiring.hpp"

#include <nlohmann/json_fwd.hpp>

#include <string>
#include <vector>

namespace coursegate::stage {

void wire_analytics(wiring& wiring);

std::vector<site::inner_route> viewer_list_routes(const context& ctx);
std::vector<site::inner_route> rating_routes(const context& ctx);

// Sets data["rating"] for live_rating.part.html, if the visitor may rate the stream.
void add_rating_data(db::transaction& tx, const stream& stream, const visitor& viewer, nlohmann::json& data);

} // namespace coursegate::stage
