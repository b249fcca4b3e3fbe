// Anna, known on Telegram, in a course that is in progress; for tests of the bot's replies to her and to unlinked
// users. Facts are written into the tables of the slices that own them; the gateway is a stub.
#pragma once

#include "clients/gateway_client.hpp"
#include "handlers/routes.hpp"
#include "handlers/students/progress_refresh.hpp"
#include "handlers/students/screens.hpp"
#include "integrations/billing/register.hpp"
#include "storage/outgoing_messages.hpp"
#include "storage/student_account_lookup.hpp"

#include "coursegate/base/encoding.hpp"
#include "coursegate/db/transaction.hpp"
#include "coursegate/events/sync_completed.hpp"
#include "coursegate/http/server.hpp"
#include "coursegate/slices/enabled_modules.hpp"
#include "coursegate/testkit/database.hpp"
#include "coursegate/testkit/run.hpp"

#include <boost/asio/io_context.hpp>
#include <catch2/catch.hpp>

#include <deque>
#include <functional>
#include <memory>
#include <string>
#include <vector>

namespace coursegate::telegram_bot::tests {

inline constexpr std::int64_t anna = 700;          // on Telegram
inline constexpr std::int64_t unlinked_user = 701; // has no account here

// A recorded gateway call.
struct recorded_call
{
    std::string route; // "PATCH /v1/me"
    std::string actor_id;
    std::string key;
    std::string body;
};

class student_fixture : public testkit::database
{
public:
    explicit student_fixture(const std::string& language = "en") : web_(loop_.get_executor())
    {
        auto s = settings_as("telegram-bot");
        s.connections = 2;
        pool_ = std::make_unique<db::pool>(loop_.get_executor(), s);
        start_gateway();
        run_on_loop([&]() -> async::task<void> {
            co_await pool_->start();
            co_await server_->start();
        });
        gateway_ = std::make_unique<gateway_client>(web_,
            gateway_settings{"http://127.0.0.1:" + std::to_string(server_->port()), base::secret("token")});
        ctx = std::make_unique<bot_context>(
            bot_context{*pool_, *gateway_, texts_, "https://site.example", {}, true});
        ctx->keys = &keys_;
        if (slices::is_enabled("billing"))
            add_billing_hooks(ctx->hooks);
        main.name = "main";
        main.username = "school_bot";
        subscribe_sync_results(subs_, *ctx);
        add_course(5, "C++ from the start");
        add_basics_module();
        add_anna(language);
    }
    ~student_fixture()
    {
        run_on_loop([&]() -> async::task<void> {
            co_await server_->stop();
            co_await pool_->stop();
        });
    }

    // --- Test data ---

    void add_course(std::int64_t id, const std::string& title)
    {
        const auto course_text = std::to_string(id);
        sql(R"(
    insert into catalog.courses (course_id, title, source, stepik_client_id, stepik_client_secret_ciphertext,
        default_subscription) values ()" +
            course_text + ", '" + title +
            "', 'admin', 'x', 'x', 'SUB');"
            "insert into learning.courses (course_id, structure_read_at, is_public) values (" +
            course_text +
            ", now(), true);"
            "insert into learning.course_health (course_id, ok, checked_at) values (" +
            course_text + ", true, now())");
    }

    // Lessons `first`, `first` + 1, … with a video each.
    void add_module(std::int64_t course, std::int64_t id, const std::string& title, std::int64_t first,
        const std::vector<std::string>& lessons, int tasks = 1)
    {
        const auto course_text = std::to_string(course);
        sql("insert into learning.stepik_modules values (" + course_text + ", " + std::to_string(id) + ", " +
            std::to_string(id) + ", '" + title + "', null)");
        for (std::size_t i = 0; i < lessons.size(); ++i) {
            const auto lesson_text = std::to_string(first + static_cast<std::int64_t>(i));
            sql("insert into learning.stepik_lessons values (" + course_text + ", " + lesson_text + ", " +
                std::to_string(id) + ", " + std::to_string(i + 1) + ", '" + lessons[i] + "', 5, " +
                std::to_string(tasks) +
                ", now(), null);"
                "insert into catalog.lesson_media (course_id, lesson_id, part, boom_media) values (" +
                course_text + ", " + lesson_text + ", 1, lpad('" + lesson_text + "', 8, '" +
                std::to_string(course) + "'))");
        }
        record_sync(course);
    }

    // The structure never changes without it.
    void record_sync(std::int64_t course)
    {
        sql("update learning.courses set structure_read_at = clock_timestamp() where course_id = " +
            std::to_string(course));
    }

    void enrol(std::int64_t course)
    {
        sql("insert into learning.enrollments (course_id, stepik_user_id, date_joined, last_read_at, "
            "first_seen_at, in_first_sweep, discovery_source) values (" +
            std::to_string(course) +
            ", 900, now() - interval '3 days', now(), now(), false, gen_random_uuid())");
    }

    void pass_lesson(std::int64_t lesson, std::int64_t course = 5)
    {
        sql("insert into learning.lesson_progress values (" + std::to_string(course) + ", 900, " +
            std::to_string(lesson) +
            ", true, 1, 1, '{}', now() - interval '5 minutes', now(), now(), false, gen_random_uuid())"
            " on conflict (course_id, stepik_user_id, lesson_id) do update set passed = true, seen_at = "
            "excluded.seen_at");
    }

    void grant_lesson(std::int64_t lesson, const std::string& state, const std::string& ago = "1 minute",
        std::int64_t course = 5)
    {
        sql(R"(
    insert into access.grants (grant_id, user_id, course_id, lesson_id, subscription_code, boom_media,
        state, cause, priority, confirmed_at) values (gen_random_uuid(), ')" +
            base::to_string(anna_id) + "', " + std::to_string(course) + ", " + std::to_string(lesson) +
            ", 'SUB', 'x', '" + state + "', 'on_pass', 'fresh', CASE WHEN '" + state +
            "' = 'confirmed' THEN now() - interval '" + ago + "' END)");
        sql("insert into access.unlocks (user_id, course_id, lesson_id, basis, unlocked_at, is_sent) values ('" +
            base::to_string(anna_id) + "', " + std::to_string(course) + ", " + std::to_string(lesson) +
            ", 'passed', now(), '" + state + "' in ('requested', 'confirmed'))");
    }

    // --- Chat input ---

    update_context make_update(std::int64_t telegram_id, const std::string& language = "en")
    {
        update update;
        update.id = ++last_update_;
        update.chat_id = update.from.id = telegram_id;
        update.from.first_name = telegram_id == anna ? "Anna <3" : "Bob";
        auto account =
            owner().transact([&](db::transaction& tx) { return find_student_by_telegram(tx, telegram_id); });
        texts::user_locale locale;
        locale.language = account ? account->locale.language : language;
        return {main, std::move(update), std::move(account), {}, texts::localizer(texts_, locale), {}};
    }

    response run_command(update_handler handler, update_context update, const std::string& argument = {})
    {
        update.update.kind = update_kind::message;
        update.argument = argument;
        return run_handler(handler, update);
    }
    response run_command(update_handler handler, const std::string& argument = {})
    {
        return run_command(handler, make_update(anna), argument);
    }

    // A button below message 42.
    response press_button(const std::string& data, update_context update)
    {
        update.update.kind = update_kind::button_pressed;
        update.update.data = data;
        update.update.message_id = 42;
        return run_handler(handler_for(*ctx, update), update);
    }
    response press_button(const std::string& data) { return press_button(data, make_update(anna)); }

    // As the dispatcher does it: messages, then writes.
    void commit_response(const update_context& update, const response& response)
    {
        auto body = [&](db::transaction& tx) {
            std::vector<new_message> messages;
            for (const auto& reply : response.replies) {
                new_message outgoing;
                outgoing.bot = update.bot.name;
                outgoing.chat_id = update.update.chat_id;
                outgoing.key = reply.key.empty() ? update.idempotency_key() : reply.key;
                outgoing.content = reply.content;
                outgoing.edited_message_id = reply.edited_message_id;
                encrypt_message_secret(outgoing, ctx->keys);
                messages.push_back(std::move(outgoing));
            }
            enqueue_messages(tx, messages);
            for (const auto& write : response.writes)
                write(tx);
        };
        run_on_loop([&]() -> async::task<void> { co_await pool_->transact(body); });
    }

    void deliver_sync_completed(const events::sync_completed& event)
    {
        events::message_context context;
        context.envelope = events::wrap("stepik-sync", event);
        const auto* entry = subs_.find("telegram-bot.notifications", "sync_completed", 1);
        REQUIRE(entry != nullptr);
        context.handler = entry->handler_name;
        run_on_loop([&]() -> async::task<void> {
            const auto verdict = co_await entry->handler(context);
            CHECK(verdict.what() == events::verdict::kind::ack);
        });
    }

    response run_handler(update_handler handler, const update_context& update)
    {
        return testkit::run(loop_, [&]() -> async::task<response> { return handler(*ctx, update); });
    }
    void run_on_loop(testkit::scenario body) { testkit::run(loop_, std::move(body)); }

    std::unique_ptr<bot_context> ctx;
    bot main;
    base::uuid anna_id{};

    // The gateway's next responses and its recorded calls. The default response is {}.
    std::deque<http::response> responses;
    std::vector<recorded_call> calls;

private:
    void start_gateway()
    {
        std::vector<http::route> routes;
        for (const auto* method : {"GET", "PATCH", "POST"})
            for (const auto* pattern : {"/v1/{a}", "/v1/{a}/{b}", "/v1/questions/{a}/answers"}) {
                http::route route;
                route.method = method;
                route.pattern = pattern;
                route.handler = [this](http::request& request) -> async::task<http::response> {
                    calls.push_back(
                        {request.method + " " + request.path, request.headers.get("X-Actor").value_or(""),
                            request.headers.get("Idempotency-Key").value_or(""), request.body});
                    if (responses.empty())
                        co_return http::response::json(200, nlohmann::json::object());
                    auto out = std::move(responses.front());
                    responses.pop_front();
                    co_return out;
                };
                routes.push_back(std::move(route));
            }
        http::server_settings s;
        s.access_log = false;
        server_ = std::make_unique<http::server>(loop_.get_executor(), s, std::move(routes));
    }

    // "Hello" is unlocked, "Loops" is unlocking, "Theory" comes with it, "Tasks" is locked with one task of two to go.
    void add_basics_module()
    {
        add_module(5, 50, "Basics", 501, {"Hello", "Loops"}, 3);
        sql(R"(
    insert into learning.stepik_lessons values (5, 503, 50, 3, 'Theory', 2, 0, now(), null),
      (5, 504, 50, 4, 'Tasks & more', 4, 2, now(), null);
    insert into learning.stepik_steps values (5, 7005, 504, 4, 'code', true, '-infinity', null);insert into
      catalog.lesson_media (course_id, lesson_id, part, boom_media) values
      (5, 503, 1, 'THEORY01'), (5, 504, 1, 'TASKS001'), (5, 501, 2, 'HELLO002'))");
        record_sync(5);
    }

    void add_anna(const std::string& language)
    {
        anna_id = base::new_uuid();
        sql(R"(
    insert into accounts.users (id, email, first_name, stepik_user_id,
        telegram_id, telegram_verified_at, locale) values (')" +
            base::to_string(anna_id) + "', 'anna@example.org', 'Anna', 900, 700, now(), '" + language + "')");
        enrol(5);
        pass_lesson(501);
        grant_lesson(501, "confirmed");
        pass_lesson(502);
        grant_lesson(502, "requested");
        sql(R"(
    insert into learning.lesson_progress values (5, 900, 504, false, 1, 2, '{7005}', null, null, null,
        false, null))");
    }

    base::keyring keys_{base::secret(base::to_base64(std::string(32, 'k')))};
    boost::asio::io_context loop_;
    texts::catalogue texts_;
    std::unique_ptr<db::pool> pool_;
    http::client web_;
    std::unique_ptr<http::server> server_;
    std::unique_ptr<gateway_client> gateway_;
    events::subscriptions subs_;
    std::int64_t last_update_ = 1000;
};

// Renders a message as text, followed by its buttons and their values.
inline std::string render_as_text(const message& message)
{
    auto out = message.html;
    for (const auto& row : message.rows) {
        out += "\n";
        for (const auto& b : row)
            out += "[" + b.text + "](" + b.value + ")";
    }
    return out;
}

inline std::string render_as_text(const response& response)
{
    std::string out;
    for (const auto& s : response.replies)
        out += (out.empty() ? "" : "\n---\n") + render_as_text(s.content);
    return out;
}

using Catch::Contains;

} // namespace coursegate::telegram_bot::tests
