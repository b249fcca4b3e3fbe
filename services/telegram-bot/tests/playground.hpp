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
#include "handlers/delivery/dispatcher.hpp"
#include "handlers/delivery/poller.hpp"
#include "handlers/delivery/sender.hpp"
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

inline async::task<response> echo(tools&, const turn& t)
{
    message m{escaped(t.update.text)};
    m.rows = {{{"again", button::kind::press, "again_1"}}};
    co_return response(m);
}
inline async::task<response> change(tools&, const turn& t)
{
    co_return response::in_place(t, {"pressed " + escaped(t.update.data)});
}
inline async::task<response> fail(tools&, const turn&)
{
    throw std::runtime_error("a bug");
    co_return response();
}
inline async::task<response> miss(tools&, const turn&)
{
    throw base::dependency_down("somebody is away");
    co_return response();
}
inline turn_handler find_handler(const tools&, turn& t)
{
    if (t.update.what == happened::pressed)
        return change;
    return t.update.text.starts_with("/fail") ? fail : t.update.text == "/miss" ? miss : echo;
}

struct wishes
{
    telegram_bot::limits limits{0, 0, 0};
    std::string token = sandbox_token;
    std::chrono::milliseconds lease = 1500ms;
    std::chrono::seconds patience = 600s;
    bool polls = true;
    bool handles = true;
    int tries = 8; // to send a message
};

// One process: its own connections and name.
struct instance
{
    instance(async::executor ex, const testkit::database& db, const std::string& url, std::string name,
        const wishes& w)
        : pool(ex, db.settings_as("telegram-bot")), web(ex, calling()), gateway(web, {}),
          telegram(web, url, {{"main", base::secret(w.token)}}), with{pool, gateway, catalogue,
                                                                     "https://course.example.org",
                                                                     {{"main", 0, "sandbox_bot", {}}}},
          messages(ex, with, telegram, sending(name, w)), turns(ex, with, find_handler, turning(name, w)),
          payments(pool, with, telegram), intake(ex, telegram, payments, turns),
          polls(ex, pool, telegram, intake,
              w.polls ? std::vector<std::string>{"main"} : std::vector<std::string>{}, polling(name, w)),
          handles(w.handles)
    {
        with.keys = &keys();
        add_billing_hooks(with.hooks);
    }

    static const base::keyring& keys()
    {
        static const base::keyring all{base::secret(base::to_base64(std::string(32, 'k')))};
        return all;
    }

    static http::client_settings calling()
    {
        http::client_settings s;
        s.circuit_open = 100ms;
        return s;
    }
    static sender_settings sending(const std::string& name, const wishes& w)
    {
        sender_settings s;
        s.instance = name;
        s.limits = w.limits;
        s.tries = w.tries;
        return s;
    }
    static dispatcher_settings turning(const std::string& name, const wishes& w)
    {
        dispatcher_settings s;
        s.instance = name;
        s.inbox_interval = 50ms;
        s.first_pause = 10ms;
        s.patience = w.patience;
        return s;
    }
    static poll_settings polling(const std::string& name, const wishes& w)
    {
        poll_settings s;
        s.instance = name;
        s.timeout = 5s;
        s.lease = w.lease;
        s.conflict = 100ms;
        return s;
    }

    async::task<void> start()
    {
        co_await pool.start();
        co_await messages.start();
        if (handles)
            co_await turns.start();
        co_await polls.start();
    }
    async::task<void> stop()
    {
        co_await polls.stop();
        co_await intake.stop();
        co_await turns.stop();
        co_await messages.stop();
        co_await pool.stop();
    }

    texts::catalogue catalogue;
    db::pool pool;
    http::client web;
    gateway_client gateway;
    telegram_client telegram;
    tools with;
    sender messages;
    dispatcher turns;
    checkout payments;
    update_intake intake;
    poller polls;
    bool handles;
};

class playground : public testkit::database
{
public:
    playground()
        : port(testkit::free_port()), sandbox({testkit::built_program("sandbox"), {},
                                          {{"PORT", std::to_string(port)}, {"ADMIN_PORT", "0"}}})
    {
        REQUIRE(sandbox.said("\"ready\"", 30s));
        sql("insert into telegram.bots (name, bot_id, username) values ('main', 8090000001, 'sandbox_bot')");
        limit(0, 0, 0);
        for (const auto who : {ann, bob, joe})
            control(
                "POST", "telegram/users", {{"user", who}, {"first_name", "A < B"}, {"language_code", "en"}});
    }

    std::string url() const { return "http://127.0.0.1:" + std::to_string(port); }

    json control(const std::string& method, const std::string& path, const json& body = nullptr)
    {
        boost::asio::io_context other;
        http::client web(other.get_executor());
        http::client_request r;
        r.method = method;
        r.url = url() + "/control/" + path;
        r.body = body.is_null() ? "" : body.dump();
        const auto heard = testkit::run(other, [&] { return web.send(r); });
        REQUIRE(heard.has_value());
        INFO(path << ": " << heard->body);
        REQUIRE(heard->status < 300);
        return heard->body.empty() ? json() : json::parse(heard->body);
    }
    // Telegram's own limits; 0: none.
    void limit(int per_second, int to_chat, int to_group)
    {
        control("PUT", "settings",
            {{"telegram_per_second", per_second}, {"telegram_chat_per_second", to_chat},
                {"telegram_group_per_minute", to_group}});
    }
    void send(std::int64_t who, const std::string& text)
    {
        control("POST", "telegram/send", {{"user", who}, {"text", text}});
    }
    json ledger() { return control("GET", "telegram/ledger"); }
    // What a chat was sent or had edited, in order.
    std::vector<std::string> heard(std::int64_t chat)
    {
        std::vector<std::string> out;
        const auto all = ledger();
        for (const auto& e : all["entries"])
            if (e["chat"] == chat && (e["deed"] == "sent" || e["deed"] == "edited"))
                out.push_back(e["text"]);
        return out;
    }

    instance& add(const wishes& w = {})
    {
        daemons.push_back(std::make_unique<instance>(
            loop.get_executor(), *this, url(), "instance " + std::to_string(daemons.size() + 1), w));
        return *daemons.back();
    }

    // Runs `body` beside the instances that were added.
    void play(testkit::scenario body, std::chrono::milliseconds limit = 60s)
    {
        testkit::run(
            loop,
            [&]() -> async::task<void> {
                for (auto& d : daemons)
                    co_await d->start();
                std::exception_ptr fault;
                try {
                    co_await body();
                }
                catch (...) {
                    fault = std::current_exception();
                }
                for (auto& d : daemons)
                    co_await d->stop();
                if (fault)
                    std::rethrow_exception(fault);
            },
            limit);
        daemons.clear();
    }
    async::task<void> until(std::function<bool()> done, std::chrono::milliseconds limit = 20s)
    {
        const bool came = co_await testkit::eventually_async(limit, std::move(done));
        CHECK(came);
    }

    int port;
    testkit::process sandbox;
    boost::asio::io_context loop;
    std::vector<std::unique_ptr<instance>> daemons;
};

inline new_message to(std::int64_t chat, const std::string& key, const std::string& text)
{
    new_message m;
    m.bot = "main";
    m.chat_id = chat;
    m.key = key;
    m.lane = lane::notice;
    m.what.html = text;
    return m;
}
inline new_message cast(std::int64_t chat, const std::string& key, const std::string& text)
{
    auto m = to(chat, key, text);
    m.lane = lane::broadcast;
    m.twice_if_unsure = false;
    return m;
}
// Messages that nobody asked for, straight into the ledger.
inline void tell(playground& p, const std::vector<new_message>& all)
{
    db::session session(p.settings_as("telegram-bot"));
    session.transact([&](db::transaction& tx) { say(tx, all); });
}

} // namespace coursegate::telegram_bot::test
