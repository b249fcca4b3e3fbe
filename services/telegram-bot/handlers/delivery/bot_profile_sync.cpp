#include "handlers/delivery/bot_profile_sync.hpp"

#include "clients/update_json.hpp"
#include "storage/bot_state.hpp"

#include "coursegate/base/encoding.hpp"
#include "coursegate/log/log.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <stdexcept>

namespace coursegate::telegram_bot {

using nlohmann::json;
using texts::msg;

namespace {

// Telegram shows the command list without a language code to users whose language has no list.
constexpr std::string_view fallback_language = "en";

// With this many calls in flight, a menu button keeps its old label for now, because replies need the connections.
constexpr std::size_t max_menu_button_calls = 16;

json webhook_parameters(const webhook& webhook)
{
    return {{"url", webhook.url}, {"secret_token", webhook.secret},
        {"allowed_updates", json::parse(allowed_updates_json())}};
}

} // namespace

bot_profile::bot_profile(
    async::executor ex, bot_context& ctx, telegram_client& telegram, profile_settings settings)
    : ctx_(ctx), telegram_(telegram), settings_(std::move(settings)), loops_(std::move(ex))
{}

async::task<void> bot_profile::start()
{
    // Start with the stored identities, in case Telegram is unreachable.
    const auto stored_bots = co_await ctx_.db.transact([this](db::transaction& tx) {
        save_bot_courses(tx, ctx_.bots);
        return list_known_bots(tx);
    });
    ctx_.localize_menu_button = [this](const update_context& update, const std::string& language) {
        localize_menu_button(update, language);
    };
    for (auto& app : ctx_.bots) {
        const auto stored_bot = std::ranges::find(stored_bots, app.name, &known_bot::name);
        if (stored_bot != stored_bots.end()) {
            app.id = stored_bot->id;
            app.username = stored_bot->username;
            profile_digests_[app.name] = stored_bot->profile_digest;
        }
        errors_[app.name] = "has not been verified with Telegram yet";
        loops_.spawn("bot profile", [this, &app] { return run_sync_loop(app); });
    }
}

async::task<void> bot_profile::stop()
{
    co_await loops_.close();
}

async::health bot_profile::check() const
{
    async::health out;
    for (const auto& [name, error] : errors_)
        if (!error.empty()) {
            out.ok = false;
            out.detail += (out.detail.empty() ? "" : "; ") + ("the bot '" + name + "' " + error);
        }
    return out;
}

async::task<void> bot_profile::run_sync_loop(bot& app)
{
    while (true) {
        std::string error;
        try {
            co_await fetch_identity(app);
            co_await upload_profile(app);
            co_await check_webhook(app);
        }
        catch (const std::exception& failure) {
            if (async::is_cancellation(failure))
                throw;
            error = failure.what();
        }
        if (!error.empty() && error != errors_[app.name])
            log::warning("bot health check failed", {{"bot", app.name}, {"error", error}});
        errors_[app.name] = error;
        co_await async::sleep_for(error.empty() ? settings_.check_interval : settings_.retry_interval);
    }
}

// The exception's text continues the sentence "the bot 'main' …" of check().
async::task<telegram_response> bot_profile::call_or_throw(
    const bot& app, std::string method, std::string body)
{
    auto api_response = co_await telegram_.call(app.name, method, std::move(body));
    if (!api_response)
        throw std::runtime_error("could not be checked: " + api_response.error().detail);
    if (api_response->is_token_rejected())
        throw std::runtime_error("has an invalid token: " + api_response->description);
    if (!api_response->ok)
        throw std::runtime_error("failed to call " + method + ": " + api_response->description);
    co_return std::move(*api_response);
}

async::task<void> bot_profile::fetch_identity(bot& app)
{
    const auto api_response = co_await call_or_throw(app, "getMe", "{}");
    const auto bot_user = json::parse(api_response.body)["result"];
    known_bot fetched{app.name, bot_user.value("id", std::int64_t{0}), bot_user.value("username", ""),
        profile_digests_[app.name]};
    if (fetched.id != app.id || fetched.username != app.username) {
        if (fetched.id != app.id)
            profile_digests_[app.name] = fetched.profile_digest = "";
        co_await ctx_.db.transact([&](db::transaction& tx) {
            save_bot(tx, fetched);
            save_bot_courses(tx, ctx_.bots);
        });
        log::info("bot registered", {{"bot", app.name}, {"username", fetched.username}});
    }
    app.id = fetched.id;
    app.username = fetched.username;
}

std::string bot_profile::menu_button_json(std::string_view language, std::int64_t chat_id) const
{
    json button{{"type", "commands"}};
    if (ctx_.has_mini_app)
        button = {{"type", "web_app"}, {"text", ctx_.texts.text(language, msg("Course"))},
            {"web_app", {{"url", ctx_.site + "/app"}}}};
    json out{{"menu_button", button}};
    if (chat_id != 0)
        out["chat_id"] = chat_id;
    return out.dump();
}

void bot_profile::localize_menu_button(const update_context& update, const std::string& language)
{
    if (!ctx_.has_mini_app || update.update.is_group ||
        loops_.running() >= ctx_.bots.size() + max_menu_button_calls)
        return;
    auto body = [this, bot = update.bot.name,
                    parameters = menu_button_json(language, update.update.chat_id)] {
        return set_menu_button(bot, parameters);
    };
    loops_.spawn("menu button", std::move(body));
}

async::task<void> bot_profile::set_menu_button(std::string bot, std::string parameters)
{
    const auto result = co_await telegram_.call(bot, "setChatMenuButton", std::move(parameters));
    if (!result || !result->ok)
        log::debug("could not update menu button",
            {{"bot", bot}, {"error", result ? result->description : result.error().detail}});
}

async::task<void> bot_profile::upload_profile(const bot& app)
{
    std::vector<std::pair<std::string, std::string>> calls; // method, parameters
    const auto commands_in = [this](std::string_view language) {
        auto out = json::array();
        for (const auto& [name, description] : settings_.commands)
            out.push_back({{"command", name}, {"description", ctx_.texts.text(language, description)}});
        return out;
    };
    for (const auto language : texts::languages) {
        const json localized{{"commands", commands_in(language)}, {"language_code", language}};
        calls.emplace_back("setMyCommands", localized.dump());
    }
    const json fallback{{"commands", commands_in(fallback_language)}};
    calls.emplace_back("setMyCommands", fallback.dump());
    // Telegram allows only one default label, for the chats without their own.
    const auto school_language =
        co_await ctx_.db.read_once([](db::transaction& tx) { return find_school_language(tx); });
    calls.emplace_back("setChatMenuButton", menu_button_json(school_language));
    const auto hook = settings_.webhooks.find(app.name);
    if (hook != settings_.webhooks.end() && !hook->second.url.empty())
        calls.emplace_back("setWebhook", webhook_parameters(hook->second).dump());

    std::string all_calls;
    for (const auto& [method, parameters] : calls)
        all_calls += method + parameters;
    known_bot uploaded{app.name, app.id, app.username, base::to_hex(base::sha256(all_calls))};
    if (uploaded.profile_digest == profile_digests_[app.name])
        co_return;
    for (const auto& [method, parameters] : calls)
        co_await call_or_throw(app, method, parameters);
    co_await ctx_.db.transact([&uploaded](db::transaction& tx) { save_bot(tx, uploaded); });
    profile_digests_[app.name] = uploaded.profile_digest;
}

// Another program may have changed or deleted the webhook. Telegram also reports here why it can't reach us.
async::task<void> bot_profile::check_webhook(const bot& app)
{
    const auto hook = settings_.webhooks.find(app.name);
    if (hook == settings_.webhooks.end() || hook->second.url.empty())
        co_return;
    const auto api_response = co_await call_or_throw(app, "getWebhookInfo", "{}");
    const auto info = json::parse(api_response.body)["result"];
    if (info.value("url", "") != hook->second.url)
        co_await call_or_throw(app, "setWebhook", webhook_parameters(hook->second).dump());
    // Telegram keeps the last error forever. Ignore an error that is old or predates our start.
    const auto error = info.value("last_error_message", "");
    const base::time_point last_error_at{
        std::chrono::seconds(info.value("last_error_date", std::int64_t{0}))};
    const bool is_recent =
        last_error_at > started_at_ && last_error_at > base::now() - std::chrono::minutes(5);
    if (!error.empty() && is_recent && info.value("pending_update_count", 0) > 0)
        throw std::runtime_error("is unreachable from Telegram: " + error);
}

} // namespace coursegate::telegram_bot
