// The other way in: Telegram calls us. A listener of its own, behind whatever ends TLS; each bot has its
// path, /telegram/<name>.
//
// A call is answered with 200 when its update is in the inbox, so a crash before that has Telegram call
// again. With the database away it is told 503, which means the same.
#pragma once

#include "handlers/delivery/update_intake.hpp"

#include "coursegate/async/batcher.hpp"
#include "coursegate/base/keyring.hpp"
#include "coursegate/http/server.hpp"

#include <map>
#include <string>
#include <vector>

namespace coursegate::telegram_bot {

// Which we give Telegram, and get back with each call: 64 hex digits, different for each bot.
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

    async::task<http::response> hear(const std::string& bot, const http::request& r);
    async::task<void> store(std::vector<call> all);

    db::pool& db_;
    update_intake& intake_;
    std::map<std::string, std::string> secrets_; // by the bot's name
    async::batcher<call> calls_;
};

} // namespace coursegate::telegram_bot
