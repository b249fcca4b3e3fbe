// Routes for post analytics, text export and approval in telegram-bot.
#pragma once

#include "handlers/context.hpp"
#include "storage/editor/posts.hpp"

#include <nlohmann/json_fwd.hpp>

namespace coursegate::publisher {

void register_analytics(wiring& wiring);

// The data of post_analytics.part.html and post_export.part.html, for the post's page.
void add_analytics_data(
    db::transaction& tx, const context& ctx, const post& post, const visitor& viewer, nlohmann::json& data);

// Internal to this folder.
void register_tracking_links(wiring& wiring);
void register_exports(wiring& wiring);
void register_approval(wiring& wiring);
nlohmann::json exports_data(db::transaction& tx, const context& ctx, const post& post, const visitor& viewer);

} // namespace coursegate::publisher
