#include "config.hpp"

#include "coursegate/base/url.hpp"
#include "coursegate/runtime/bot_token.hpp"
#include "coursegate/runtime/mail_settings.hpp"

#include <algorithm>
#include <cctype>
#include <charconv>
#include <cmath>

namespace coursegate::telegram_bot {
namespace {

constexpr const char* public_bot_api = "https://api.telegram.org";

// https://core.telegram.org/bots/api#setwebhook. A Bot API server of one's own takes any URL.
bool is_accepted_as_webhook(std::string_view text)
{
    const auto url = base::split_url(text);
    return url.scheme == "https" && (url.port.empty() || url.port == "443" || url.port == "80" ||
                                        url.port == "88" || url.port == "8443");
}

std::vector<std::string> split_comma_list(const std::string& list)
{
    std::vector<std::string> out;
    for (std::size_t position = 0; position < list.size();) {
        const auto comma = std::min(list.find(',', position), list.size());
        auto item = list.substr(position, comma - position);
        std::erase(item, ' ');
        if (!item.empty())
            out.push_back(item);
        position = comma + 1;
    }
    return out;
}

std::vector<std::int64_t> read_course_ids(
    runtime::environment& env, const std::string& name, const std::string& bot_label)
{
    std::vector<std::int64_t> out;
    for (const auto& item : split_comma_list(env.text(name,
             "comma-separated Stepik IDs of the courses that " + bot_label + " serves; empty: all", "")))
    {
        std::int64_t id = 0;
        const auto* const end = item.data() + item.size();
        if (std::from_chars(item.data(), end, id).ptr != end || id <= 0)
            env.add_error(name + ": '" + item + "' is not a valid course ID");
        else
            out.push_back(id);
    }
    return out;
}

// "dev" → TELEGRAM_BOT_DEV_TOKEN
std::string env_prefix(const std::string& bot)
{
    if (bot == "main")
        return "TELEGRAM_BOT_";
    auto out = "TELEGRAM_BOT_" + bot + "_";
    std::ranges::transform(
        out, out.begin(), [](unsigned char c) { return static_cast<char>(std::toupper(c)); });
    return out;
}

void read_bot_settings(runtime::environment& env, config& out, const std::string& name,
    const std::string& bot_label, bool required)
{
    const auto prefix = env_prefix(name);
    const auto token = runtime::read_bot_token(
        env, prefix + "TOKEN", "token of " + bot_label + ", from @BotFather", required);
    bot app;
    app.name = name;
    app.courses = read_course_ids(env, prefix + "COURSES", bot_label);
    const auto webhook = env.url(prefix + "WEBHOOK_URL",
        "public HTTPS URL of the webhook /telegram/" + name +
            " on TELEGRAM_WEBHOOK_PORT; empty: " + bot_label + " uses long polling",
        "");
    if (token.empty())
        return;
    if (!webhook.empty() && out.telegram_url == public_bot_api && !is_accepted_as_webhook(webhook))
        env.add_error(
            prefix +
            "WEBHOOK_URL must begin with https:// and use port 443, 80, 88 or 8443; leave it empty to poll");
    out.bots.push_back(app);
    out.tokens.emplace(name, token);
    if (!webhook.empty())
        out.webhooks.emplace(name, webhook);
}

void read_bots(runtime::environment& env, config& out)
{
    read_bot_settings(env, out, "main", "the bot", /*required=*/false);
    read_bot_settings(env, out, "video", "the video bot", /*required=*/false);
    const auto names = env.text("TELEGRAM_BOTS",
        "comma-separated names of additional bots; 'dev' is configured by TELEGRAM_BOT_DEV_TOKEN, "
        "…_COURSES and …_WEBHOOK_URL",
        "");
    std::vector<std::string> bot_names{"main", "video"};
    for (const auto& name : split_comma_list(names)) {
        const bool is_name = std::ranges::all_of(
            name, [](unsigned char c) { return std::islower(c) != 0 || std::isdigit(c) != 0; });
        if (!is_name || std::ranges::find(bot_names, name) != bot_names.end()) {
            env.add_error(
                "TELEGRAM_BOTS: '" + name + "' must be a unique name of lowercase letters and digits");
            continue;
        }
        bot_names.push_back(name);
        read_bot_settings(env, out, name, "the bot '" + name + "'", /*required=*/true);
    }
    for (std::size_t i = 0; i < out.bots.size(); ++i)
        for (std::size_t j = 0; j < i; ++j)
            if (out.tokens.at(out.bots[i].name) == out.tokens.at(out.bots[j].name))
                env.add_error(
                    "the bots '" + out.bots[j].name + "' and '" + out.bots[i].name + "' have the same token");
}

} // namespace

config read_config(runtime::environment& env)
{
    config out;
    out.telegram_url =
        env.url("TELEGRAM_API_URL", "for tests: base URL of the Telegram Bot API", public_bot_api);
    const auto web =
        env.url("TELEGRAM_WEB_URL", "for tests: URL of Telegram Web, which may embed the Mini App in a frame",
            "https://web.telegram.org");
    // When the sandbox simulates Telegram, t.me would lead to somebody else's bot of that name.
    out.telegram_links = web.contains("telegram.org") ? "https://t.me" : web;
    read_bots(env, out);
    out.webhook_port = static_cast<int>(env.integer("TELEGRAM_WEBHOOK_PORT",
        "port to listen on for Telegram webhooks; 0: any free port", 0, 65535, 8443));
    out.limits.per_second = env.number("TELEGRAM_MESSAGES_PER_SECOND",
        "for tests: maximum messages per second per bot, across all instances; 0: no limit", 0, 100'000,
        out.limits.per_second);
    out.limits.chat_per_second = env.number("TELEGRAM_CHAT_MESSAGES_PER_SECOND",
        "for tests: maximum messages per second per chat, after a burst of three; 0: no limit", 0, 100'000,
        out.limits.chat_per_second);
    out.limits.group_per_minute = env.number("TELEGRAM_GROUP_MESSAGES_PER_MINUTE",
        "for tests: maximum messages per minute per group; 0: no separate limit", 0, 1'000'000,
        out.limits.group_per_minute);
    out.gifts_poll = std::chrono::milliseconds(std::lround(
        1000 * env.number("GIFTS_POLL_SECONDS",
                   "for tests: seconds between refreshes of the gift catalog and balance of each bot", 0.1,
                   120, 60)));
    out.gift_stars_a_day = env.integer("GIFTS_MAX_STARS_PER_DAY",
        "maximum Stars a bot can spend on gifts per day, overriding limits set by authors", 0, 10'000'000,
        500);

    out.site = env.url("APP_URL", "public URL of the site, for links and the Mini App", "");
    // Telegram opens Mini Apps only over https; the local sandbox also opens them over http.
    out.has_mini_app =
        out.site.starts_with("https://") || (!out.site.empty() && out.telegram_url.starts_with("http://"));
    out.stepik_url = env.url("STEPIK_URL", "for tests: Stepik base URL", "https://stepik.org");
    out.gateway.url = env.url("GATEWAY_URL", "URL of the web-gateway API", "http://127.0.0.1:8080");
    out.inner = site::read_inner_settings(env);
    out.gateway.token = out.inner.token;
    out.mail = runtime::read_mail_settings(env, out.site, "notifications to users without Telegram");
    env.reject_known_secrets({out.telegram_url});
    return out;
}

} // namespace coursegate::telegram_bot
