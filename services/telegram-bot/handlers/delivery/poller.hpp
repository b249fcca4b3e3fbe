// Long polling: one instance asks Telegram for each bot's updates, and stores them before it asks for more.
#pragma once

#include "handlers/delivery/update_intake.hpp"

#include "coursegate/async/component.hpp"
#include "coursegate/async/task_group.hpp"
#include "coursegate/db/lease.hpp"

#include <chrono>
#include <memory>
#include <string>
#include <vector>

namespace coursegate::telegram_bot {

struct poll_settings
{
    std::string instance;
    std::chrono::seconds timeout{25}; // how long Telegram holds a poll open; at most 50 s
    std::chrono::milliseconds lease{9000};
    std::chrono::milliseconds conflict_delay{3000}; // after a 409: another process polls this bot
};

// Leadership for each bot is a row lease ("poll/<bot>"). Updates and the new offset are committed only while
// the lease is held, so an instance that lost it unnoticed stores nothing.
//
// Crash before that commit: Telegram sends the same updates to the next poller, because only the next call
// confirms them. Crash after it: the updates are in the inbox, and duplicates change nothing.
class poller final : public async::component
{
public:
    // `db`: a pool that handlers don't use. In Telegram's queue a checkout waits behind all messages, so messages must
    // be stored at once, however busy the handlers are. `bots`: those without a webhook.
    poller(async::executor ex, db::pool& db, telegram_client& telegram, update_intake& intake,
        std::vector<std::string> bots, poll_settings settings);
    ~poller() override;

    std::string_view name() const override { return "polling"; }
    async::task<void> start() override;
    async::task<void> stop() override; // releases the leases
    // Not ok when Telegram has not given a successful response for longer than a poll may take.
    async::health check() const override;

private:
    struct bot_state;

    async::task<void> run_leader_election(bot_state& state);
    async::task<void> stop_polling(bot_state& state);
    async::task<void> run_poll_loop(bot_state& state);
    async::task<std::chrono::milliseconds> poll_once(bot_state& state);
    async::task<bool> store_update_batch(bot_state& state, std::vector<received_update> updates);
    async::task<std::chrono::milliseconds> handle_poll_error(
        bot_state& state, const telegram_response& api_response);
    std::chrono::seconds time_since_last_poll(const bot_state& state) const;

    async::executor executor_;
    db::pool& db_;
    telegram_client& telegram_;
    update_intake& intake_;
    poll_settings settings_;
    std::vector<std::unique_ptr<bot_state>> bots_;
    async::task_group loops_;
};

} // namespace coursegate::telegram_bot
