#include "config.hpp"
#include "coursegate/base/error.hpp"

#include <catch2/catch.hpp>

#include <string>
#include <utility>
#include <vector>

using namespace coursegate;
using namespace coursegate::telegram_bot;

namespace {

using variables = std::vector<std::pair<std::string, std::string>>;

std::string config_errors(variables given)
{
    runtime::environment env(std::move(given));
    read_config(env);
    try {
        env.throw_if_errors();
    }
    catch (const base::bad_configuration& e) {
        return e.what();
    }
    return "";
}

} // namespace

TEST_CASE("each bot is configured with its own courses and update delivery method")
{
    runtime::environment env(variables{{"TELEGRAM_BOT_TOKEN", "1:aaaa"},
        {"TELEGRAM_BOT_VIDEO_TOKEN", "2:bbbb"}, {"TELEGRAM_BOT_VIDEO_COURSES", "247644, 5"},
        {"TELEGRAM_BOTS", "dev"}, {"TELEGRAM_BOT_DEV_TOKEN", "3:cccc"},
        {"TELEGRAM_BOT_DEV_WEBHOOK_URL", "https://bot.example.org/telegram/dev"},
        {"GATEWAY_TOKEN", "long-enough-token"}, {"APP_URL", "https://course.example.org"}});
    const auto cfg = read_config(env);
    CHECK_NOTHROW(env.throw_if_errors());
    REQUIRE(cfg.bots.size() == 3);
    CHECK(cfg.bots[1].courses == std::vector<std::int64_t>{247644, 5});
    CHECK(cfg.bots[2].name == "dev");
    CHECK(cfg.tokens.at("dev").expose() == "3:cccc");
    CHECK(cfg.webhooks.size() == 1);
    CHECK(cfg.has_mini_app);
}

TEST_CASE("the daemon runs without a bot, for email only")
{
    CHECK(config_errors({{"GATEWAY_TOKEN", "long-enough-token"}}).empty());
    CHECK(config_errors({{"GATEWAY_TOKEN", "long-enough-token"}, {"SMTP_URL", "smtps://u:p@mail.example.org"},
                            {"MAIL_FROM", "a@example.org"}, {"APP_URL", "https://course.example.org"}})
            .empty());
}

TEST_CASE("a token for Telegram's test environment is rejected")
{
    const auto output = config_errors({{"TELEGRAM_BOT_TOKEN", "1:aaaa/test"}});
    CHECK(output.contains("TELEGRAM_BOT_TOKEN: expected a token"));
}

TEST_CASE("all configuration errors are reported together")
{
    const auto output =
        config_errors({{"TELEGRAM_BOT_TOKEN", "1:aaaa"}, {"TELEGRAM_BOT_VIDEO_TOKEN", "1:aaaa"},
            {"TELEGRAM_BOT_COURSES", "x"}, {"TELEGRAM_BOTS", "main,Dev"}, {"MAIL_FROM", "a@example.org"}});
    for (const auto* part : {"same token", "'x' is not a valid course ID", "'main' must be a unique name",
             "'Dev'", "GATEWAY_TOKEN", "SMTP_URL is missing"})
        CHECK(output.contains(part));
}
