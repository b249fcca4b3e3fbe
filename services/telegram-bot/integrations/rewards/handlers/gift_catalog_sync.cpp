#include "integrations/rewards/handlers/gift_catalog_sync.hpp"

#include "integrations/rewards/clients/gift_api.hpp"
#include "integrations/rewards/clients/sticker_validation.hpp"
#include "integrations/rewards/storage/gift_catalog.hpp"

#include "coursegate/log/log.hpp"

#include <chrono>
#include <optional>
#include <utility>
#include <vector>

namespace coursegate::telegram_bot {
namespace {

constexpr std::chrono::seconds sticker_time_budget{10}; // per sync; the rest waits for the next

struct sticker_download
{
    std::string gift_id;
    sticker_kind kind{};
    std::string file_id;
};

// False: Telegram or the network failed, and the sticker is tried again with the next sync.
async::task<bool> fetch_sticker(
    bot_context& ctx, telegram_client& telegram, std::string bot, sticker_download download)
{
    const auto path = co_await fetch_file_path(telegram, bot, download.file_id);
    if (!path && !path.error().is_refused)
        co_return false;
    std::optional<sticker_file> file;
    if (path && is_plain_file_path(*path)) {
        const auto bytes = co_await telegram.download_file(bot, *path, max_sticker_bytes);
        if (!bytes && bytes.error().code != http::errc::too_large)
            co_return false;
        if (bytes)
            file = download.kind == sticker_kind::thumbnail ? validate_thumbnail(*bytes)
                                                            : validate_animation(*bytes);
    }
    if (!file)
        log::warning(
            "gift sticker rejected", {{"gift", download.gift_id}, {"kind", base::name_of(download.kind)}});
    co_await ctx.db.transact(
        [&](db::transaction& tx) { save_sticker(tx, download.gift_id, download.kind, file); });
    co_return true;
}

async::task<void> fetch_stickers(
    bot_context& ctx, telegram_client& telegram, std::string bot, const std::vector<listed_gift>& gifts)
{
    std::vector<sticker_download> downloads;
    downloads.reserve(2 * gifts.size());
    for (const auto& g : gifts)
        downloads.push_back({g.id, sticker_kind::thumbnail, g.thumbnail_file});
    for (const auto& g : gifts)
        downloads.push_back({g.id, sticker_kind::animation, g.animation_file});
    const auto stored_stickers =
        co_await ctx.db.read_once([](db::transaction& tx) { return known_stickers(tx); });
    const auto deadline = std::chrono::steady_clock::now() + sticker_time_budget;
    for (const auto& download : downloads) {
        if (download.file_id.empty() || stored_stickers.contains({download.gift_id, download.kind}) ||
            std::chrono::steady_clock::now() > deadline)
            continue;
        const bool is_decided = co_await fetch_sticker(ctx, telegram, bot, download);
        if (!is_decided)
            log::warning("could not download gift sticker",
                {{"gift", download.gift_id}, {"kind", base::name_of(download.kind)}});
    }
}

} // namespace

async::task<void> refresh_gift_catalog(bot_context& ctx, telegram_client& telegram, std::string bot)
{
    gift_catalog catalog;
    auto gifts = co_await fetch_available_gifts(telegram, bot);
    const auto balance = co_await fetch_star_balance(telegram, bot);
    if (gifts)
        catalog.gifts = std::move(*gifts);
    else
        log::warning("could not fetch gift catalog", {{"bot", bot}, {"error", gifts.error().reason}});
    if (balance)
        catalog.balance = *balance;
    else
        log::warning("could not fetch bot balance", {{"bot", bot}, {"error", balance.error().reason}});
    co_await ctx.db.transact([&](db::transaction& tx) { save_gift_catalog(tx, bot, catalog); });
    if (catalog.gifts)
        co_await fetch_stickers(ctx, telegram, bot, *catalog.gifts);
}

async::task<void> refresh_gift_catalogs(bot_context& ctx, telegram_client& telegram)
{
    for (const auto& b : ctx.bots)
        co_await refresh_gift_catalog(ctx, telegram, b.name);
}

} // namespace coursegate::telegram_bot
