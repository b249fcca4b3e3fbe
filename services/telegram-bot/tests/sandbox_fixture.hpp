// A database, the sandbox as Telegram, and instances of the daemon's machinery with a few handlers of the test's
// own: echo, and some that fail. The sandbox is a process of its own, so calls to its control API may block.
#pragma once

#include "clients/gateway_client.hpp"
#include "coursegate/async/signal.hpp"
#include "coursegate/base/encoding.hpp"
#include "coursegate/db/transaction.hpp"
#include "coursegate/testkit/database.hpp"
#include "coursegate/testkit/process.hpp"
#include "coursegate/testkit/run.hpp"
#include "handlers/delivery/poller.hpp"
#include "handlers/delivery/sender.hpp"
#include "handlers/delivery/update_dispatcher.hpp"
#include "integrations/billing/register.hpp"

#include <boost/asio/io_context.hpp>
#include <catch2/catch.hpp>
#include <nlohmann/json.hpp>

#include <functional>
#include <memory>
#include <string>
#include <vector>

namespace coursegate::telegram_bot::test {

using namespace std::chrono_literals;
using nlohmann::json;

inline constexpr const char* sandbox_token = "8090000001:sandbox-bot-token-known-to-everyone";
inline constexpr std::int64_t ann = 7'000'000'001, bob = 7'000'000'002, joe = 7'000'000'003;

inline async::task<response> echo_handler(bot_context&, const update_context& update)
{
    message reply{escape_html(update.update.text)};
    reply.rows = {{{"again", button::kind::callback, "again_1"}}};
    co_return response(reply);
}
inline async::task<response> edit_handler(bot_context&, const update_context& update)
{
    co_return response::edit_or_send(update, {"pressed " + escape_html(update.update.data)});
}
inline async::task<response> failing_handler(bot_context&, const update_context&)
{
    throw std::runtime_error("a bug");
    co_return response();
}
inline async::task<response> dependency_down_handler(bot_context&, const update_context&)
{
    throw base::dependency_down("somebody is away");
    co_return response();
}
inline update_handler find_handler(const bot_context&, update_context& update)
{
    if (update.update.kind == update_kind::button_pressed)
        return edit_handler;
    return update.update.text.starts_with("/fail") ? failing_handler
           : update.update.text == "/miss"         ? dependency_down_handler
                                                   : echo_handler;
}

struct instance_options
{
    telegram_bot::rate_limits limits{0, 0, 0};
    std::string token = sandbox_token;
    std::chrono::milliseconds lease = 1500ms;
    std::chrono::seconds dependency_timeout = 600s;
    bool polls = true;
    bool handles_updates = true;
    int attempt_count = 8; // to send a message
};

// One process: its own connections and name.
struct instance
{
    instance(async::executor ex, const testkit::database& db, const std::string& url, std::string name,
        const instance_options& options)
        : pool(ex, db.settings_as("telegram-bot")), web(ex, make_http_settings()), gateway(web, {}),
          telegram(web, url, {{"main", base::secret(options.token)}}),
          ctx{pool, gateway, catalogue, "https://course.example.org", {{"main", 0, "sandbox_bot", {}}}},
          messages(ex, ctx, telegram, make_sender_settings(name, options)),
          updates(ex, ctx, find_handler, make_dispatcher_settings(name, options)),
          payments(pool, ctx, telegram), intake(ex, telegram, payments, updates),
          polls(ex, pool, telegram, intake,
              options.polls ? std::vector<std::string>{"main"} : std::vector<std::string>{},
              make_poll_settings(name, options)),
          handles_updates(options.handles_updates)
    {
        ctx.keys = &keys();
        add_billing_hooks(ctx.hooks);
    }

    static const base::keyring& keys()
    {
        static const base::keyring keyring{base::secret(base::to_base64(std::string(32, 'k')))};
        return keyring;
    }

    static http::client_settings make_http_settings()
    {
        http::client_settings s;
        s.circuit_open = 100ms;
        return s;
    }
    static sender_settings make_sender_settings(const std::string& name, const instance_options& options)
    {
        sender_settings settings;
        settings.instance = name;
        settings.limits = options.limits;
        settings.max_attempts = options.attempt_count;
        return settings;
    }
    static dispatcher_settings make_dispatcher_settings(
        const std::string& name, const instance_options& options)
    {
        dispatcher_settings settings;
        settings.instance = name;
        settings.inbox_interval = 50ms;
        settings.initial_backoff = 10ms;
        settings.dependency_timeout = options.dependency_timeout;
        return settings;
    }
    static poll_settings make_poll_settings(const std::string& name, const instance_options& options)
    {
        poll_settings settings;
        settings.instance = name;
        settings.timeout = 5s;
        settings.lease = options.lease;
        settings.conflict_delay = 100ms;
        return settings;
    }

    async::task<void> start()
    {
        co_await pool.start();
        co_await messages.start();
        if (handles_updates)
            co_await updates.start();
        co_await polls.start();
    }
    async::task<void> stop()
    {
        co_await polls.stop();
        co_await intake.stop();
        co_await updates.stop();
        co_await messages.stop();
        co_await pool.stop();
    }

    texts::catalogue catalogue;
    db::pool pool;
    http::client web;
    gateway_client gateway;
    telegram_client telegram;
    bot_context ctx;
    sender messages;
    dispatcher updates;
    checkout_handler payments;
    update_intake intake;
    poller polls;
    bool handles_updates;
};

class sandbox_fixture : public testkit::database
{
public:
    sandbox_fixture()
        : port(testkit::free_port()), sandbox({testkit::built_program_path("sandbox"), {},
                                          {{"PORT", std::to_string(port)}, {"ADMIN_PORT", "0"}}})
    {
        REQUIRE(sandbox.wait_for_output("\"ready\"", 30s));
        sql("insert into telegram.bots (name, bot_id, username) values ('main', 8090000001, 'sandbox_bot')");
        set_rate_limits(0, 0, 0);
        for (const auto telegram_id : {ann, bob, joe})
            call_sandbox_control("POST", "telegram/users",
                {{"user", telegram_id}, {"first_name", "A < B"}, {"language_code", "en"}});
    }

    std::string url() const { return "http://127.0.0.1:" + std::to_string(port); }

    json call_sandbox_control(const std::string& method, const std::string& path, const json& body = nullptr)
    {
        boost::asio::io_context control_loop;
        http::client web(control_loop.get_executor());
        http::client_request request;
        request.method = method;
        request.url = url() + "/control/" + path;
        request.body = body.is_null() ? "" : body.dump();
        const auto api_result = testkit::run(control_loop, [&] { return web.send(request); });
        REQUIRE(api_result.has_value());
        INFO(path << ": " << api_result->body);
        REQUIRE(api_result->status < 300);
        return api_result->body.empty() ? json() : json::parse(api_result->body);
    }
    // Telegram's own limits; 0: none.
    void set_rate_limits(int per_second, int to_chat, int to_group)
    {
        call_sandbox_control("PUT", "settings",
            {{"telegram_per_second", per_second}, {"telegram_chat_per_second", to_chat},
                {"telegram_group_per_minute", to_group}});
    }
    void send_text_as_user(std::int64_t telegram_id, const std::string& text)
    {
        call_sandbox_control("POST", "telegram/send", {{"user", telegram_id}, {"text", text}});
    }
    json telegram_log() { return call_sandbox_control("GET", "telegram/ledger"); }
    // What a chat was sent or had edited, in order.
    std::vector<std::string> received_texts(std::int64_t chat)
    {
        std::vector<std::string> out;
        const auto ledger = telegram_log();
        for (const auto& e : ledger["entries"])
            if (e["chat"] == chat && (e["action"] == "sent" || e["action"] == "edited"))
                out.push_back(e["text"]);
        return out;
    }

    instance& add_instance(const instance_options& options = {})
    {
        daemons.push_back(std::make_unique<instance>(
            loop.get_executor(), *this, url(), "instance " + std::to_string(daemons.size() + 1), options));
        return *daemons.back();
    }

    // Runs `body` beside the instances that were added.
    void run_scenario(testkit::scenario body, std::chrono::milliseconds limit = 60s)
    {
        testkit::run(
            loop,
            [&]() -> async::task<void> {
                for (auto& d : daemons)
                    co_await d->start();
                std::exception_ptr error;
                try {
                    co_await body();
                }
                catch (...) {
                    error = std::current_exception();
                }
                for (auto& d : daemons)
                    co_await d->stop();
                if (error)
                    std::rethrow_exception(error);
            },
            limit);
        daemons.clear();
    }
    async::task<void> wait_until(std::function<bool()> condition, std::chrono::milliseconds limit = 20s)
    {
        const bool is_satisfied = co_await testkit::eventually_async(limit, std::move(condition));
        CHECK(is_satisfied);
    }

    int port;
    testkit::process sandbox;
    boost::asio::io_context loop;
    std::vector<std::unique_ptr<instance>> daemons;
};

inline new_message make_notification_message(
    std::int64_t chat, const std::string& key, const std::string& text)
{
    new_message outgoing;
    outgoing.bot = "main";
    outgoing.chat_id = chat;
    outgoing.key = key;
    outgoing.priority = message_priority::notification;
    outgoing.content.html = text;
    return outgoing;
}
inline new_message make_broadcast_message(std::int64_t chat, const std::string& key, const std::string& text)
{
    auto outgoing = make_notification_message(chat, key, text);
    outgoing.priority = message_priority::broadcast;
    outgoing.resend_if_unconfirmed = false;
    return outgoing;
}
// Puts messages directly into the send queue, without an update.
inline void add_to_send_queue(sandbox_fixture& fixture, const std::vector<new_message>& messages)
{
    db::session session(fixture.settings_as("telegram-bot"));
    session.transact([&](db::transaction& tx) { enqueue_messages(tx, messages); });
}

} // namespace coursegate::telegram_bot::test
