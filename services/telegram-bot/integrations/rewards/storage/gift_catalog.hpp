// What each bot can buy, its balance, and the gifts' stickers. rewards reads them through views.
#pragma once

#include "integrations/rewards/domain/gift.hpp"

#include "coursegate/base/enums.hpp"
#include "coursegate/db/pool.hpp"

#include <chrono>
#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

namespace coursegate::telegram_bot {

struct gift_catalog
{
    std::optional<std::vector<listed_gift>> gifts{}; // nullopt: the read failed
    std::optional<std::int64_t> balance{};           // Stars; likewise
    std::chrono::steady_clock::time_point started_at = std::chrono::steady_clock::now();
};
// Stores the reading unless a later one is stored, and publishes gift_list_changed if readers see a change.
void save_gift_catalog(db::transaction& tx, const std::string& bot, const gift_catalog& catalog);

// Column: telegram.gift_stickers.kind.
BOOST_DEFINE_ENUM_CLASS(sticker_kind, thumbnail, animation)

// The (gift id, kind) of the stickers that need no download: they are stored, or were rejected within a day.
std::set<std::pair<std::string, sticker_kind>> known_stickers(db::transaction& tx);
// `file` nullopt: it was rejected.
void save_sticker(db::transaction& tx, const std::string& gift_id, sticker_kind kind,
    const std::optional<sticker_file>& file);

// Deletes the lists of bots that no instance has read for three days.
void purge_old_gift_catalogs(db::transaction& tx);

} // namespace coursegate::telegram_bot
