#include "integrations/rewards/register.hpp"

#include "integrations/rewards/handlers/gift_lists.hpp"
#include "integrations/rewards/handlers/gifts.hpp"
#include "integrations/rewards/storage/gift_calls.hpp"
#include "integrations/rewards/storage/gift_lists.hpp"

namespace coursegate::telegram_bot {
namespace {

async::task<void> clean_up_gifts(db::pool& database)
{
    const auto body = [](db::transaction& tx) {
        stop_awaiting_gifts(tx);
        forget_old_gift_lists(tx);
    };
    co_await database.transact(body);
}

} // namespace

void register_rewards(
    runtime::slice_daemon& daemon, tools& with, telegram_client& telegram, const config& cfg)
{
    using namespace std::chrono_literals;
    const gift_tools giver{with, telegram, cfg.gift_stars_a_day};
    daemon.subscriptions().on<events::gift_wanted>(
        "telegram-bot.gifts", "telegram_bot.on_gift_wanted", on_gift_wanted{giver});
    daemon.every(5s, "look_after_gifts", [giver] { return look_after_gifts(giver); });
    daemon.every(1min, "look_for_late_gifts", [giver] { return look_for_late_gifts(giver); });
    daemon.every(cfg.gifts_poll, "read_gift_lists", [&] { return read_gift_lists(with, telegram); });
    daemon.every(1h, "clean_up_gifts", [&with] { return clean_up_gifts(with.db); });
}

} // namespace coursegate::telegram_bot
