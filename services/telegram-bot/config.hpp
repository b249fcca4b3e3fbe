// The daemon's own settings from the environment, in addition to those common to all daemons.
#pragma once

#include "clients/gateway_client.hpp"
#include "domain/bot.hpp"
#include "domain/rate_limits.hpp"

#include "coursegate/base/secret.hpp"
#include "coursegate/mail/mail.hpp"
#include "coursegate/runtime/environment.hpp"
#include "coursegate/site/inner_server.hpp"

#include <chrono>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

namespace coursegate::telegram_bot {

struct config
{
    std::string telegram_url;
    std::string telegram_links;                  // what the pages' links to bots begin with
    std::vector<bot> bots;                       // those with a token; if none, the daemon sends only mail
    std::map<std::string, base::secret> tokens;  // by the bot's name
    std::map<std::string, std::string> webhooks; // by the bot's name; those without one are polled
    int webhook_port = 0;
    telegram_bot::rate_limits limits;
    std::chrono::milliseconds gifts_poll{60'000};
    std::int64_t gift_stars_a_day = 0;
    std::string site; // APP_URL
    std::string stepik_url;
    bool has_mini_app = false;
    gateway_settings gateway;
    std::optional<coursegate::mail::settings> mail;
    coursegate::site::inner_settings inner; // the pages and the API of broadcasts
};

// Errors are collected in `env`; the caller ends with env.throw_if_errors(), which throws one base::bad_configuration
// naming all.
config read_config(runtime::environment& env);

} // namespace coursegate::telegram_bot
