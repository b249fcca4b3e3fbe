// Sends, edits and deletes posts in channels. storage/channel_posts.hpp has the queue, and describes crashes.
//
// A channel gets one call a second and 20 a minute, after the bot's replies. A manually deleted post stays deleted.
//
// sendMessage has no idempotency key, and a bot cannot list posts. So after a lost response the bot silently forwards
// unknown message IDs to the user who added it, looks for the URL of the post's button or for a plain post's text, and
// deletes the copies. Probing by editing would overwrite the author's own posts. If the search is inconclusive, as with
// protected content, staff are asked.
#pragma once

#include "clients/telegram_client.hpp"
#include "domain/bot.hpp"
#include "integrations/publisher/storage/channel_posts.hpp"

#include "coursegate/async/background_loop.hpp"
#include "coursegate/async/component.hpp"
#include "coursegate/async/task_group.hpp"
#include "coursegate/events/subscriptions.hpp"

#include <chrono>
#include <string>
#include <vector>

namespace coursegate::telegram_bot {

class post_sender final : public async::component
{
public:
    post_sender(async::executor ex, db::pool& database, telegram_client& telegram,
        const std::vector<bot>& bots, const rate_limits& limits);

    // Stores each post_requested. After a crash the event comes again, and a stored revision changes nothing.
    void subscribe(events::subscriptions& subscriptions);

    std::string_view name() const override { return "posts"; }
    async::task<void> start() override { return loop_.start(); }
    async::task<void> stop() override; // waits for the calls in flight
    async::health check() const override { return loop_.check(); }

private:
    async::task<std::chrono::microseconds> process_due_calls();
    async::task<void> execute_post_call(post_call call, std::chrono::steady_clock::time_point claimed_at);

    db::pool& database_;
    telegram_client& telegram_;
    std::vector<std::string> bots_;
    rate_limits limits_;
    async::loop loop_;
    async::task_group calls_;
};

} // namespace coursegate::telegram_bot
