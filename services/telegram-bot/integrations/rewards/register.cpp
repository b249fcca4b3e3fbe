#include "integrations/rewards/register.hpp"

#include "integrations/rewards/handlers/gift_catalog_sync.hpp"
#include "integrations/rewards/handlers/gift_sender.hpp"
#include "integrations/rewards/storage/gift_catalog.hpp"
#include "integrations/rewards/storage/gift_purchases.hpp"

namespace coursegate::telegram_bot {
namespace {

async::task<void> clean_up_gifts(db::pool& database)
{
    co_await database.transact([](db::transaction& tx) {
        expire_unconfirmed_gifts(tx);
        purge_old_gift_catalogs(tx);
    });
}

} // namespace

void register_rewards(
    runtime::slice_daemon& daemon, bot_context& ctx, telegram_client& telegram, const config& cfg)
{
    using namespace std::chrono_literals;
    const gift_context gift_ctx{ctx, telegram, cfg.gift_stars_a_day};
    daemon.subscriptions().on<events::gift_requested>(
        "telegram-bot.gifts", "telegram_bot.on_gift_requested", on_gift_requested{gift_ctx});
    daemon.run_when(
        gift_is_unsettled, "look_after_gifts", [gift_ctx] { return process_pending_gifts(gift_ctx); });
    daemon.run_periodically(1min, "reconcile-gifts", [gift_ctx] { return reconcile_late_gifts(gift_ctx); });
    daemon.run_periodically(
        cfg.gifts_poll, "read_gift_lists", [&] { return refresh_gift_catalogs(ctx, telegram); });
    daemon.run_periodically(1h, "clean_up_gifts", [&ctx] { return clean_up_gifts(ctx.db); });
}

} // namespace coursegate::telegram_bot
