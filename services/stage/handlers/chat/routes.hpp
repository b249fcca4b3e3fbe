// The chat of a stream: messages, reactions, and the batches that carry them to all viewers.
#pragma once

#include "domain/streams/stream.hpp"
#include "handlers/wiring.hpp"
#include "storage/chat/messages.hpp"

#include <nlohmann/json_fwd.hpp>

#include <string>
#include <vector>

namespace coursegate::stage {

void wire_chat(wiring& wiring);

// Sets data["chat"] for live_chat.part.html, if `viewer` may watch the show.
void add_chat_data(db::transaction& tx, const context& ctx, const stream& stream, const visitor& viewer,
    nlohmann::json& data, std::vector<std::string>& scripts);

// Internal to this folder.
std::vector<site::inner_route> chat_page_routes(const context& ctx);
std::vector<site::inner_route> chat_api_routes(const context& ctx);
// Throws `request_error` (not_found) if `viewer` may not watch the show {id} of the request's path.
chat_participant require_participant(
    db::transaction& tx, const http::request& request, const visitor& viewer);
// The stream {id} of the request's path. Throws as lock_stream_for_staff(), and takes no lock.
stream stream_for_moderation(db::transaction& tx, const http::request& request, const visitor& viewer);

} // namespace coursegate::stage
