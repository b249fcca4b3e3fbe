// Reads our bots' identities from Telegram and configures them there: commands in three languages, the menu button
// (labelled in each chat's language), and the webhook if there is one. Only the token has to be set up manually at
// BotFather.
#pragma once

#include "clients/telegram_client.hpp"
#include "handlers/conversation/update_context.hpp"

#include "coursegate/async/component.hpp"
#include "coursegate/async/task_group.hpp"

#include <chrono>
#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace coursegate::telegram_bot {

struct webhook
{
    std::string url; // what Telegram calls; empty: the bot is polled
    std::string secret;
};

struct profile_settings
{
    std::vector<std::pair<std::string_view, std::string_view>> commands; // name, translation key
    std::map<std::string, webhook> webhooks;                             // by the bot's name
    std::chrono::milliseconds retry_interval{30'000};                    // after a failure
    std::chrono::milliseconds check_interval{60'000}; // between checks that the webhook is still ours
};

// Fills in `ctx.bots` and `ctx.localize_menu_button`. If a bot's token is wrong or Telegram can't be reached, the
// daemon is unready and that bot is retried; the other bots go on. A profile is sent only if it has changed, so a
// crash costs a few idempotent calls.
class bot_profile final : public async::component
{
public:
    bot_profile(async::executor ex, bot_context& ctx, telegram_client& telegram, profile_settings settings);

    std::string_view name() const override { return "bot-profile"; }
    async::task<void> start() override;
    async::task<void> stop() override;
    async::health check() const override;

private:
    async::task<void> run_sync_loop(bot& app);
    async::task<void> fetch_identity(bot& app);
    async::task<void> upload_profile(const bot& app);
    async::task<void> check_webhook(const bot& app);
    async::task<telegram_response> call_or_throw(const bot& app, std::string method, std::string body);
    std::string menu_button_json(std::string_view language, std::int64_t chat_id = 0) const; // 0: the default
    void localize_menu_button(const update_context& update, const std::string& language);
    async::task<void> set_menu_button(std::string bot, std::string parameters);

    bot_context& ctx_;
    telegram_client& telegram_;
    profile_settings settings_;
    std::map<std::string, std::string> profile_digests_; // by the bot's name
    std::map<std::string, std::string> errors_;          // by the bot's name
    const base::time_point started_at_ = base::now();
    async::task_group loops_;
};

} // namespace coursegate::telegram_bot
