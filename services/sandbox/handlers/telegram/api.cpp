#include "handlers/telegram/api.hpp"

#include "domain/string_helpers.hpp"
#include "domain/telegram/api_error.hpp"
#include "domain/telegram/url_validation.hpp"
#include "handlers/telegram/arguments.hpp"
#include "handlers/telegram/input_object_parsing.hpp"
#include "handlers/telegram/methods.hpp"
#include "handlers/telegram/object_json.hpp"

#include "coursegate/base/error.hpp"
#include "coursegate/base/text.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <array>
#include <cctype>
#include <chrono>
#include <fstream>

namespace coursegate::sandbox {

using json = nlohmann::ordered_json;
using std::chrono::steady_clock;
using telegram::api_error;
using telegram::bad_request;

namespace {

constexpr int max_poll_seconds = 50;                        // seconds
constexpr std::size_t max_response_bytes = 4 * 1024 * 1024; // bytes of getUpdates

std::string serialize_json(const json& body)
{
    return body.dump(-1, ' ', false, json::error_handler_t::replace);
}

http::response ok_response(json result, const std::string& description = {})
{
    json body{{"ok", true}, {"result", std::move(result)}};
    if (!description.empty())
        body["description"] = description;
    return http::response::text(200, serialize_json(body), "application/json");
}

http::response bot_error_response(const api_error& error)
{
    json body{{"ok", false}, {"error_code", error.code}, {"description", error.what()}};
    if (error.retry_after > 0)
        body["parameters"] = {{"retry_after", error.retry_after}};
    if (error.migrate_to != 0)
        body["parameters"] = {{"migrate_to_chat_id", error.migrate_to}};
    auto out = http::response::text(error.code, serialize_json(body), "application/json");
    if (error.retry_after > 0)
        out.headers.set("Retry-After", std::to_string(error.retry_after));
    return out;
}

// "/bot123:secret/getMe" and "/bot123:secret/test/getMe" → "123:secret", "getMe"
std::pair<std::string, std::string> split_token_and_method(const std::string& path)
{
    constexpr std::string_view begin = "/bot";
    const auto token_end = std::min(path.find('/', 1), path.size());
    const auto method = path.rfind('/') + 1;
    return {path.substr(begin.size(), token_end - begin.size()),
        method > token_end ? path.substr(method) : std::string()};
}

std::string poll_wait_key(const telegram::bot& bot)
{
    return "updates " + std::to_string(bot.id);
}

} // namespace

struct telegram_api::impl
{
    using bot = telegram::bot;
    using arguments = telegram_arguments;

    impl(world& simulated, wait_registry& waits, telegram_webhooks& sender)
        : state(simulated), messenger(simulated.messenger), waiting(waits), webhooks(sender),
          renderer(messenger)
    {}

    // Updates -----------------------------------------------------------------------------------------------

    // Without a list, the allowed types stay as they were; an empty list means the default types.
    void set_allowed_updates(bot& bot, const arguments& input)
    {
        auto types = read_update_types(input.text("allowed_updates"));
        if (types)
            bot.allowed = types->empty() ? std::nullopt : std::move(types);
    }

    // Repeated conflicts are answered late, so that two instances of a bot do not fight at full speed.
    async::task<http::response> conflict_response(std::int64_t id, std::string description)
    {
        constexpr std::chrono::milliseconds late{3000};
        auto* const bot = messenger.find_bot(id);
        const auto scaled = late / state.settings.telegram_time_scale;
        const bool is_late = bot != nullptr && state.now() < bot->polling.conflict_at;
        if (bot != nullptr && !is_late)
            bot->polling.conflict_at = state.now() + scaled;
        const auto timeout = is_late ? scaled : std::chrono::milliseconds(0);
        const auto waited = co_await waiting.wait(timeout);
        static_cast<void>(waited);
        const api_error out(409, "Conflict: " + description);
        co_return bot_error_response(out);
    }

    async::task<http::response> get_updates(std::int64_t id, arguments input)
    {
        auto* bot = messenger.find_bot(id);
        if (bot->webhook)
            co_return co_await conflict_response(id,
                "can't use getUpdates method while webhook is active; use "
                "deleteWebhook to delete the webhook first");
        constexpr std::int64_t any_offset = 0x7FFFFFFF;
        auto offset = static_cast<std::int32_t>(input.integer("offset", 0, -any_offset, any_offset));
        const auto timeout = static_cast<int>(input.integer("timeout", 0, 0, max_poll_seconds));
        set_allowed_updates(*bot, input);
        const auto scale = state.settings.telegram_time_scale;
        const auto plan = bot->polling.plan_poll(
            offset, static_cast<int>(input.integer("limit", 100, 1, 100)), timeout, state.now(), scale);
        const auto own_call = bot->polling.call;
        const std::chrono::milliseconds max_wait =
            plan.must_wait ? std::chrono::milliseconds(3000) / scale : std::chrono::seconds(timeout);
        const auto end = steady_clock::now() + max_wait;

        while (true) {
            offset = bot->updates.apply_offset(offset, state.now());
            const auto left = std::chrono::ceil<std::chrono::milliseconds>(end - steady_clock::now());
            if (!bot->updates.waiting().empty() || left.count() <= 0) {
                if (bot->polling.waiting == own_call)
                    bot->polling.waiting = 0;
                co_return updates_response(*bot, plan.limit);
            }
            if (bot->polling.waiting != own_call)
                terminate_long_poll(*bot, telegram::polling().conflict_message);
            bot->polling.waiting = own_call;
            auto outcome = co_await waiting.wait(left, poll_wait_key(*bot));
            if (outcome == wait_registry::outcome::notified) // let simultaneous updates join the response
                outcome = co_await waiting.wait(std::chrono::milliseconds(2));

            bot = messenger.find_bot(id); // the sandbox may have been reset
            if (outcome == wait_registry::outcome::stopped || bot == nullptr) {
                const api_error restart(500, "Internal Server Error: restart");
                co_return bot_error_response(restart);
            }
            if (bot->polling.waiting != own_call)
                co_return co_await conflict_response(id, bot->polling.conflict_message);
        }
    }

    http::response updates_response(const bot& bot, int limit) const
    {
        std::string body = R"({"ok":true,"result":[)";
        int count = 0;
        for (const auto& [number, update] : bot.updates.waiting()) {
            if (count == limit || body.size() > max_response_bytes)
                break;
            body += (count++ == 0 ? "" : ",") + serialize_json(renderer.update_json(update, bot));
        }
        return http::response::text(200, body + "]}", "application/json");
    }

    // Ends a waiting getUpdates call with a conflict.
    void terminate_long_poll(bot& bot, std::string description)
    {
        if (bot.polling.waiting == 0)
            return;
        bot.polling.waiting = 0;
        bot.polling.conflict_message = std::move(description);
        waiting.notify(poll_wait_key(bot));
    }

    json set_webhook(bot& bot, const arguments& input, std::string& description)
    {
        const auto url = input.text("url");
        if (url.empty())
            return delete_webhook(bot, input, description);
        if (state.now() <
            bot.webhook_set_at + std::chrono::milliseconds(1000) / state.settings.telegram_time_scale)
            throw telegram::too_many_requests(1);
        telegram::webhook hook;
        hook.url = url;
        hook.secret = input.text("secret_token");
        hook.ip = input.text("ip_address");
        hook.max_connections = static_cast<int>(input.integer("max_connections", 40, 1, 100));
        if (hook.secret.size() > 256)
            throw bad_request("secret token is too long");
        const bool is_plain = std::ranges::all_of(
            hook.secret, [](unsigned char c) { return std::isalnum(c) != 0 || c == '_' || c == '-'; });
        if (!is_plain)
            throw bad_request("secret token contains unallowed characters");
        const auto link = telegram::validate_link("webhook URL", url, state.settings.telegram_local);
        if (!state.settings.telegram_local) {
            static constexpr std::array ports{443, 80, 88, 8443};
            if (link.scheme != "https")
                throw bad_request("bad webhook: An HTTPS URL must be provided for webhook");
            if (std::ranges::find(ports, link.port) == ports.end())
                throw bad_request("bad webhook: Webhook can be set up only on ports 80, 88, 443 or 8443");
        }

        bot.webhook_set_at = state.now();
        set_allowed_updates(bot, input);
        if (input.flag("drop_pending_updates"))
            bot.updates.clear();
        const bool is_same =
            bot.webhook && bot.webhook->url == hook.url && bot.webhook->secret == hook.secret &&
            bot.webhook->max_connections == hook.max_connections && bot.webhook->ip == hook.ip;
        description = is_same ? "Webhook is already set" : "Webhook was set";
        if (is_same)
            return true;
        terminate_long_poll(bot, "terminated by setWebhook request");
        bot.webhook = std::move(hook);
        webhooks.on_webhook_changed(bot);
        return true;
    }

    json delete_webhook(bot& bot, const arguments& input, std::string& description)
    {
        if (input.flag("drop_pending_updates"))
            bot.updates.clear();
        description = bot.webhook ? "Webhook was deleted" : "Webhook is already deleted";
        bot.webhook.reset();
        webhooks.on_webhook_changed(bot);
        return true;
    }

    json webhook_info(bot& bot)
    {
        const auto seconds = [](base::time_point time) {
            return std::chrono::duration_cast<std::chrono::seconds>(time.time_since_epoch()).count();
        };
        bot.updates.drop_expired(state.now());
        json out{{"url", bot.webhook ? bot.webhook->url : ""}, {"has_custom_certificate", false},
            {"pending_update_count", bot.updates.waiting().size()}};
        if (bot.webhook) {
            const auto& hook = *bot.webhook;
            if (hook.last_error_at) {
                out["last_error_date"] = seconds(*hook.last_error_at);
                out["last_error_message"] = hook.last_error;
            }
            out["max_connections"] = hook.max_connections;
            out["ip_address"] = hook.ip.empty() ? "<unknown>" : hook.ip;
        }
        if (bot.allowed)
            out["allowed_updates"] = *bot.allowed;
        return out;
    }

    http::response run_method(bot& bot, const std::string& name, const arguments& input)
    {
        std::string description;
        if (name == "setwebhook" || name == "deletewebhook") {
            const auto result = name == "setwebhook" ? set_webhook(bot, input, description)
                                                     : delete_webhook(bot, input, description);
            return ok_response(result, description);
        }
        if (name == "getwebhookinfo")
            return ok_response(webhook_info(bot));
        for (const auto* methods :
            {&profile_methods(), &message_methods(), &chat_methods(), &star_methods(), &gift_methods()})
            if (const auto known = methods->find(name); known != methods->end())
                return ok_response(known->second(state, bot, input));
        throw api_error(404, "Not Found: method not found");
    }

    bot& authenticate_bot(const std::string& token)
    {
        if (token.empty() || token.front() == '0' || token.size() > 80 || !token.contains(':'))
            throw api_error(401, "Unauthorized: invalid token specified");
        auto* const bot = messenger.find_bot(std::string_view(token));
        if (bot == nullptr)
            throw api_error(401, "Unauthorized");
        if (state.now() < bot->logged_out_until)
            throw api_error(400, "Logged out");
        if (!bot->awake_since)
            bot->awake_since = state.now();
        return *bot;
    }

    // Runs the method in a webhook's response. The result is not reported to the bot.
    void run_webhook_reply_method(bot& bot, const std::string& body)
    try {
        const auto input = arguments::from_json_body(body);
        const auto name = base::to_lower(input.text("method"));
        static constexpr std::array excluded_methods{"deletewebhook", "setwebhook", "close", "logout", ""};
        if (!name.starts_with("get") && std::ranges::find(excluded_methods, name) == excluded_methods.end())
            run_method(bot, name, input);
    }
    catch (const api_error&) {
    }

    void defer_call(bot& caller, base::time_point until, const std::string& name, const arguments& input)
    {
        caller.late_calls.emplace(
            until, [this, name, input](bot& current_bot) { run_method(current_bot, name, input); });
    }

    // Runs before each call of the bot, which therefore can't tell that there is no timer. The results are discarded.
    void run_deferred_calls(bot& bot)
    {
        while (!bot.late_calls.empty() && bot.late_calls.begin()->first <= state.now()) {
            const auto due = bot.late_calls.extract(bot.late_calls.begin());
            try {
                due.mapped()(bot);
            }
            catch (const api_error&) {
            }
        }
    }

    void log_request(const http::request& request, const std::string& method)
    {
        if (!request_log.is_open())
            return;
        nlohmann::json line{
            {"method", method}, {"user_agent", request.headers.get("User-Agent").value_or("")}};
        if (request.headers.get("Content-Type") == "application/json")
            line["json"] = request.body;
        else
            line["form"] = arguments::from_request(request).form_fields();
        request_log << line.dump(-1, ' ', false, nlohmann::json::error_handler_t::replace) << '\n'
                    << std::flush;
    }

    std::ofstream request_log;
    world& state;
    telegram::messenger& messenger;
    wait_registry& waiting;
    telegram_webhooks& webhooks;
    telegram_json renderer;
};

telegram_api::telegram_api(world& state, wait_registry& waiting, telegram_webhooks& webhooks)
    : impl_(std::make_unique<impl>(state, waiting, webhooks))
{
    state.messenger.on_update = [&](const telegram::bot& bot) {
        waiting.notify(poll_wait_key(bot));
        webhooks.wake(bot);
    };
    webhooks.on_reply = [self = impl_.get()](telegram::bot& bot, const std::string& body) {
        self->run_webhook_reply_method(bot, body);
    };
}

telegram_api::~telegram_api() = default;

void telegram_api::log_requests_to(const std::string& path)
{
    impl_->request_log.open(path, std::ios::app);
    if (!impl_->request_log)
        throw base::bad_configuration("SANDBOX_TELEGRAM_LOG is set to " + path + ", which is not writable");
}

bool telegram_api::is_bot_api_path(const http::request& request)
{
    return request.path.starts_with("/bot") || request.path.starts_with("/file/bot");
}

async::task<http::response> telegram_api::handle_method_call(
    const http::request& request, response_info& info)
{
    std::optional<api_error> refused; // a catch block can't co_await
    try {
        const auto [token, path_method] = split_token_and_method(request.path);
        impl_->log_request(request, path_method);
        auto& bot = impl_->authenticate_bot(token);
        auto input = telegram_arguments::from_request(request);
        const auto name = base::to_lower(path_method.empty() ? input.text("method") : path_method);
        info.detail = "@" + impl_->messenger.find_account(bot.id)->username;
        if (input.has("chat_id"))
            info.detail += " → " + input.text("chat_id");
        impl_->run_deferred_calls(bot);
        if (info.done_at) {
            impl_->defer_call(bot, *info.done_at, name, input);
            co_return http::response();
        }
        if (name != "getupdates")
            co_return impl_->run_method(bot, name, input);
        co_return co_await impl_->get_updates(bot.id, std::move(input));
    }
    catch (const api_error& error) {
        refused = error;
    }
    info.failed = true;
    co_return bot_error_response(*refused);
}

http::response telegram_api::serve_file_download(const http::request& request, response_info&) const
try {
    const auto [token, id] = split_token_and_method(request.path.substr(std::string_view("/file").size()));
    impl_->authenticate_bot(token);
    const auto file = impl_->messenger.find_file(id);
    if (!file)
        throw api_error(404, "Not Found");
    return http::response::text(200, file->bytes, "application/octet-stream");
}
catch (const api_error& error) {
    return bot_error_response(error);
}

} // namespace coursegate::sandbox
