// Routes that serve a post's poster and accept its background image.
#pragma once

#include "handlers/context.hpp"
#include "storage/editor/posts.hpp"

#include <nlohmann/json_fwd.hpp>

#include <string>

namespace coursegate::publisher {

void register_posters(wiring& wiring);

// The query parameter `token` that opens the poster of a draft without a sign-in, until the draft's next change.
// Telegram needs it to show the poster to an approver.
std::string poster_access_token(const context& ctx, const post& post);

// Sets data["picture"] for post_background.part.html.
void add_posters_data(
    db::transaction& tx, const context& ctx, const post& post, const visitor& viewer, nlohmann::json& data);

} // namespace coursegate::publisher
