// Publishes posts on schedule, updates them when facts change, and shows their delivery status per channel.
#pragma once

#include "handlers/context.hpp"
#include "storage/editor/posts.hpp"

#include <nlohmann/json_fwd.hpp>

namespace coursegate::publisher {

void register_sending(wiring& wiring);

// For post_outcomes.part.html on the post's page.
void add_sending_data(
    db::transaction& tx, const context& ctx, const post& post, const visitor& viewer, nlohmann::json& data);

} // namespace coursegate::publisher
