// The Telegram gift catalog of a bot: its change history, its images, and who is notified of new gifts.
#pragma once

#include "storage/gifts/bot_spending_access.hpp"
#include "storage/gifts/row_mappings.hpp"

#include <map>
#include <optional>
#include <string>
#include <vector>

namespace coursegate::rewards::gifts {

// In Telegram's order; empty if the bot has no fresh reading.
std::vector<gift> load_catalog(db::transaction& tx, const bot& app);

// Records each difference between the bot's current catalog and the last recorded one, and returns the new gifts. The
// caller has locked the bot.
std::vector<gift> record_catalog_changes(db::transaction& tx, const bot& app);

// The newest first. `before` is a change_id.
std::vector<catalog_change> list_catalog_changes(
    db::transaction& tx, const bot& app, std::optional<std::int64_t> before, std::optional<int> limit);

// Deletes catalog changes older than 90 days. Each gift keeps its newest such row, so it is never new again.
void purge_old_catalog_changes(db::transaction& tx);

struct sticker_names
{
    std::string thumbnail, animation; // SHA-256 in hex; empty: none
};
std::map<std::string, sticker_names> stickers_by_gift(db::transaction& tx);

struct sticker
{
    std::string content_type, content;
};
// Throws request_error (not_found).
sticker load_sticker(db::transaction& tx, const std::string& sha256);

std::vector<base::uuid> list_catalog_watchers(db::transaction& tx, const bot& app);
void set_catalog_watcher(db::transaction& tx, const bot& app, const base::uuid& user_id, bool is_enabled);

} // namespace coursegate::rewards::gifts
