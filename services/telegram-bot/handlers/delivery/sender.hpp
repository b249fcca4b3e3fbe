// Sends queued messages, in order within each chat, as fast as Telegram accepts them.
//
// Claims, rate limits and pauses are in the database (storage/send_queue.hpp, which also describes crashes), so any
// number of instances share the same limits.
#pragma once

#include "clients/telegram_client.hpp"
#include "handlers/conversation/update_context.hpp"
#include "storage/send_queue.hpp"

#include "coursegate/async/background_loop.hpp"
#include "coursegate/async/component.hpp"
#include "coursegate/async/task_group.hpp"

#include <chrono>
#include <memory>
#include <string>
#include <vector>

namespace coursegate::telegram_bot {

struct sender_settings
{
    std::string instance;
    telegram_bot::rate_limits limits;
    std::size_t max_concurrent_calls = 96; // for each bot
    int max_attempts = 8;                  // of one message; failures during an outage do not count
};

class sender final : public async::component
{
public:
    sender(async::executor ex, bot_context& ctx, telegram_client& telegram, sender_settings settings);
    ~sender() override;

    std::string_view name() const override { return "sender"; }
    async::task<void> start() override;
    async::task<void> stop() override; // waits for the calls in flight
    async::health check() const override;

private:
    struct bot_state;
    struct send_result; // a message's outcome and its side effects

    async::task<void> run_send_loop(bot_state& state);
    async::task<void> sleep_ignoring_wakeups(bot_state& state, std::chrono::steady_clock::time_point until);
    async::task<void> release_claims(bot_state& state);
    async::task<std::chrono::microseconds> recover_orphaned();
    async::task<void> send_message(bot_state& state, outgoing_message outgoing);
    send_result handle_network_error(
        bot_state& state, const outgoing_message& outgoing, const base::error& error);
    send_result handle_api_error(
        bot_state& state, const outgoing_message& outgoing, const telegram_response& api_response);
    send_result retry_or_fail(
        bot_state& state, const outgoing_message& outgoing, std::string reason, bool is_delivery_unknown);
    void pause_until_reachable(bot_state& state);
    async::task<void> probe_until_reachable(bot_state& state);
    send_result handle_rate_limit(
        bot_state& state, const outgoing_message& outgoing, std::chrono::milliseconds pause);
    void record_results(db::transaction& tx, const std::vector<send_result>& results);

    async::executor executor_;
    bot_context& ctx_;
    telegram_client& telegram_;
    sender_settings settings_;
    std::vector<std::shared_ptr<bot_state>> bots_;
    bool stopping_ = false;
    async::task_group loops_;
    async::loop orphan_recovery_;
    std::chrono::steady_clock::time_point database_seen_at_;
    std::chrono::steady_clock::time_point recovery_starts_at_;
    async::task_group probes_; // probes whether Telegram is back
    async::task_group calls_;
};

} // namespace coursegate::telegram_bot
