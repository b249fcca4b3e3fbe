// A course with users, a stub gateway and a simulated chat, for tests of staff commands. Facts are written into the
// tables of the slices that own them.
#pragma once

#include "clients/gateway_client.hpp"
#include "domain/callback_data.hpp"
#include "handlers/routes.hpp"
#include "storage/outgoing_messages.hpp"

#include "coursegate/db/transaction.hpp"
#include "coursegate/http/server.hpp"
#include "coursegate/testkit/database.hpp"
#include "coursegate/testkit/run.hpp"

#include <boost/asio/io_context.hpp>
#include <catch2/catch.hpp>
#include <nlohmann/json.hpp>

#include <map>
#include <memory>
#include <string>
#include <vector>

namespace coursegate::telegram_bot::tests {

using namespace std::chrono_literals;

class staff_fixture : public testkit::database
{
public:
    struct call
    {
        std::string route; // "POST /v1/grants"
        std::string actor_id, key;
        http::query query;
        nlohmann::json body;
    };

    staff_fixture()
        : pool(loop.get_executor(), settings_as("telegram-bot")), web(loop.get_executor()),
          server(loop.get_executor(), quiet_server_settings(), routes())
    {
        bots.push_back({"main", 1, "school_bot", {}});
        sql(R"(
    insert into catalog.courses (course_id, title, source, stepik_client_id, stepik_client_secret_ciphertext)
    values (5, 'Python <3', 'admin', 'x', 'x'), (6, 'Another', 'admin', 'x', 'x'))");
    }

    // Runs `body` with the database and the gateway up.
    void run_scenario(testkit::scenario body)
    {
        testkit::run(
            loop,
            [&]() -> async::task<void> {
                co_await server.start();
                co_await pool.start();
                gateway_settings settings;
                settings.url = "http://127.0.0.1:" + std::to_string(server.port());
                settings.token = base::secret("token-of-the-bot");
                gateway = std::make_unique<gateway_client>(web, settings);
                ctx = std::unique_ptr<bot_context>(
                    new bot_context{pool, *gateway, catalogue, "https://school.example", bots, true});
                std::exception_ptr error;
                try {
                    co_await body();
                }
                catch (...) {
                    error = std::current_exception();
                }
                co_await pool.stop();
                co_await server.stop();
                if (error)
                    std::rethrow_exception(error);
            },
            120s);
    }

    // --- Users. Those with a Telegram id have a chat with the bot. ---

    base::uuid add_person(
        std::int64_t telegram_id, const std::string& email, const std::string& language = "en")
    {
        const auto id = base::new_uuid();
        sql("insert into accounts.users (id, email, telegram_id, telegram_verified_at, stepik_user_id, locale) values ('" +
            base::to_string(id) + "', '" + email + "', " + std::to_string(telegram_id) + ", now(), " +
            std::to_string(telegram_id) + ", '" + language +
            "');"
            "insert into telegram.chats (bot, chat_id) values ('main', " +
            std::to_string(telegram_id) + ")");
        return id;
    }
    base::uuid add_staff(std::int64_t telegram_id, const std::string& role, std::int64_t course_id = 0,
        const std::string& language = "en")
    {
        const auto id =
            add_person(telegram_id, role + std::to_string(telegram_id) + "@example.org", language);
        sql("insert into accounts.user_roles (user_id, role, course_id, bot_unlocked_until) values ('" +
            base::to_string(id) + "', '" + role + "', " +
            (course_id == 0 ? "null" : std::to_string(course_id)) + ", 'infinity')");
        if (role == "admin") // has enabled the commands on the site
            sql("insert into accounts.second_factors (user_id, secret_ciphertext, confirmed_at, bot_unlocked_until) values ('" +
                base::to_string(id) + "', '', now(), 'infinity')");
        return id;
    }
    // Students from .. to - 1 of a course, seen on Stepik today.
    void add_students(int from, int to, std::int64_t course_id = 5)
    {
        const auto range =
            "generate_series(" + std::to_string(from) + ", " + std::to_string(to - 1) + ") AS n";
        sql("insert into accounts.users (id, email, telegram_id, telegram_verified_at, stepik_user_id) select gen_random_uuid(),"
            " 's' || n || '@example.org', n, now(), n from " +
            range +
            ";"
            "insert into telegram.chats (bot, chat_id) select 'main', n from " +
            range +
            ";"
            "insert into learning.enrollments (course_id, stepik_user_id, last_viewed, last_read_at, "
            "first_seen_at,"
            " in_first_sweep, discovery_source) select " +
            std::to_string(course_id) + ", n, now(), now(), now(), false, gen_random_uuid() from " + range);
    }

    // --- Chat input ---

    async::task<response> press_button(std::int64_t telegram_id, std::string data)
    {
        update update;
        update.kind = update_kind::button_pressed;
        update.data = std::move(data);
        update.message_id = 700;
        co_return co_await handle_update(telegram_id, std::move(update));
    }
    async::task<response> send_text(std::int64_t telegram_id, std::string text)
    {
        update update;
        update.kind = update_kind::message;
        update.text = std::move(text);
        co_return co_await handle_update(telegram_id, std::move(update));
    }

    // Handles one update as the dispatcher does: messages and writes in one transaction. Every reply must be within
    // Telegram's limits.
    async::task<response> handle_update(std::int64_t telegram_id, update incoming)
    {
        incoming.id = ++last_update;
        incoming.chat_id = incoming.chat_id == 0 ? telegram_id : incoming.chat_id;
        incoming.from.id = telegram_id;
        auto sender_state = co_await pool.transact([&](db::transaction& tx) {
            return std::pair(
                find_student_by_telegram(tx, telegram_id), find_active_prompt(tx, "main", incoming.chat_id));
        });
        const auto locale = sender_state.first ? sender_state.first->locale : texts::user_locale{"en", "UTC"};
        update_context update{bots.front(), std::move(incoming), sender_state.first, sender_state.second,
            texts::localizer(catalogue, locale), {}};
        const auto handle = handler_for(*ctx, update);
        REQUIRE(handle != nullptr);
        auto out = co_await handle(*ctx, update);
        for (const auto& s : out.replies)
            check_telegram_limits(s.content);
        co_await pool.transact([&](db::transaction& tx) {
            for (const auto& w : out.writes)
                w(tx);
        });
        last_key = update.idempotency_key();
        co_return out;
    }

    static void check_telegram_limits(const message& message)
    {
        INFO(message.html);
        CHECK(truncate_text(message.html, max_message_length) == message.html);
        CHECK(!message.html.empty());
        for (const auto& row : message.rows) {
            CHECK(!row.empty());
            for (const auto& button : row) {
                INFO(button.text << " → " << button.value);
                CHECK(!button.text.empty());
                CHECK((button.action != button::kind::callback || button.value.size() <= max_callback_bytes));
            }
        }
    }

    // The data of the first button whose text has `part`; fails where there is none.
    static std::string button_data(const response& response, const std::string& part)
    {
        for (const auto& s : response.replies)
            for (const auto& row : s.content.rows)
                for (const auto& b : row)
                    if (b.text.contains(part))
                        return b.value;
        FAIL("no button says " << part);
        return {};
    }
    static bool has_button(const response& response, const std::string& part)
    {
        for (const auto& s : response.replies)
            for (const auto& row : s.content.rows)
                for (const auto& b : row)
                    if (b.text.contains(part))
                        return true;
        return false;
    }
    static std::string text_of(const response& response)
    {
        std::string out;
        for (const auto& s : response.replies)
            out += s.content.html + "\n";
        return out;
    }

    boost::asio::io_context loop;
    db::pool pool;
    http::client web;
    texts::catalogue catalogue;
    std::vector<bot> bots;
    std::map<std::string, nlohmann::json> responses; // "GET /v1/failures"; without one it is 404 not_found
    std::vector<call> calls;
    std::string last_key; // of the last update
    std::unique_ptr<gateway_client> gateway;
    std::unique_ptr<bot_context> ctx;

private:
    static http::server_settings quiet_server_settings()
    {
        http::server_settings s;
        s.access_log = false;
        return s;
    }

    std::vector<http::route> routes()
    {
        std::vector<http::route> out;
        for (const auto* method : {"GET", "POST"})
            for (const auto* pattern : {"/v1/{a}", "/v1/{a}/{b}", "/v1/{a}/{b}/{c}"}) {
                http::route route;
                route.method = method;
                route.pattern = pattern;
                route.handler = [this](http::request& request) { return handle_gateway_call(request); };
                out.push_back(std::move(route));
            }
        return out;
    }

    async::task<http::response> handle_gateway_call(http::request& request)
    {
        call recorded;
        recorded.route = request.method + " " + request.path;
        recorded.actor_id = request.headers.get("X-Actor").value_or("");
        recorded.key = request.headers.get("Idempotency-Key").value_or("");
        recorded.query = request.query;
        recorded.body = request.body.empty() ? nlohmann::json() : nlohmann::json::parse(request.body);
        const auto found = responses.find(recorded.route);
        calls.push_back(std::move(recorded));
        if (found == responses.end())
            co_return http::response::error(404, "not_found", "There is no such thing.");
        co_return http::response::json(request.method == "GET" ? 200 : 202, found->second);
    }

    http::server server;
    std::int64_t last_update = 1000;
};

} // namespace coursegate::telegram_bot::tests
