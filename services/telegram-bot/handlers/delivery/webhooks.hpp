// The alternative to polling: Telegram calls us. This is a separate listener behind the TLS terminator; each
// bot has its own path, /telegram/<name>.
//
// A call gets 200 only once its update is in the inbox, so after an earlier crash Telegram calls again. If
// the database is down, the call gets 503, and Telegram also calls again.
#pragma once

#include "handlers/delivery/update_intake.hpp"

#include "coursegate/async/batcher.hpp"
#include "coursegate/base/keyring.hpp"
#include "coursegate/http/server.hpp"

#include <map>
#include <string>
#include <vector>

namespace coursegate::telegram_bot {

// The secret that we give Telegram and get back with each call: 64 hex digits, different for each bot.
std::string webhook_secret(const base::keyring& keys, const std::string& bot);

class webhooks
{
public:
    webhooks(
        async::executor ex, db::pool& db, update_intake& intake, std::map<std::string, std::string> secrets);

    std::vector<http::route> routes();

private:
    struct call
    {
        std::string bot;
        std::vector<new_update> updates;
    };

    async::task<http::response> handle_request(const std::string& bot, const http::request& request);
    async::task<void> store_update_batch(std::vector<call> calls);

    db::pool& db_;
    update_intake& intake_;
    std::map<std::string, std::string> secrets_; // by the bot's name
    // Without batches, 2 cores give 800 replies a second by webhook instead of 2,000.
    async::batcher<call> calls_;
};

} // namespace coursegate::telegram_bot
