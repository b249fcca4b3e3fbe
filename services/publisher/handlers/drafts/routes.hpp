// Texts and backgrounds that a language model proposes for a post. Without MODEL_URL no page offers any.
#pragma once

#include "handlers/context.hpp"
#include "storage/editor/posts.hpp"

#include <nlohmann/json_fwd.hpp>

namespace coursegate::publisher {

void register_drafts(wiring& wiring);

// The data of post_drafts.part.html.
void add_drafts_data(
    db::transaction& tx, const context& ctx, const post& post, const visitor& viewer, nlohmann::json& data);

} // namespace coursegate::publisher
