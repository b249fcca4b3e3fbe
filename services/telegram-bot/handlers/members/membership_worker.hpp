// Admits users with channel access, and removes those who lost it. Runs on every instance. The steps of one call, and
// what a crash after each does:
//
//   1. The claim stores the intent and marks the status uncertain.  After 12 s any instance calls getChatMember.
//   2. Telegram is called, once.                                    The same, which shows whether the call took effect.
//   3. The response is stored.                                      The next step is due, for any instance.
//
// Removal is getChatMember, banChatMember, unbanChatMember, and a message that commits with the last step. The ban
// expires within an hour. Its expiry time distinguishes it from a manual ban, which is kept.
#pragma once

#include "clients/telegram_client.hpp"
#include "handlers/conversation/update_context.hpp"
#include "storage/membership_queue.hpp"

#include "coursegate/async/background_loop.hpp"
#include "coursegate/async/component.hpp"
#include "coursegate/async/task_group.hpp"

#include <chrono>
#include <string_view>

namespace coursegate::telegram_bot {

// Lives on one executor.
class membership_worker final : public async::component
{
public:
    membership_worker(async::executor ex, bot_context& ctx, telegram_client& telegram);

    std::string_view name() const override { return "members"; }
    async::task<void> start() override { return loops_.start(); }
    async::task<void> stop() override;
    async::health check() const override { return loops_.check(); }

private:
    async::task<std::chrono::microseconds> sweep_due_channels();
    async::task<std::chrono::microseconds> process_steps();
    async::task<void> execute_step(member_step step);

    bot_context& ctx_;
    telegram_client& telegram_;
    async::loops loops_;
    async::loop& steps_;
    async::task_group calls_;
    int running_calls_ = 0;
    // Until this time the loop polls every second, because a retry or the end of a pause may come due.
    std::chrono::steady_clock::time_point busy_until_{};
};

} // namespace coursegate::telegram_bot
