// A course, a student and a bot for notification tests. Telegram's responses are written into the send queue as the
// sender would.
#pragma once

#include "handlers/notifications/email_hooks.hpp"
#include "handlers/notifications/notification_sender.hpp"
#include "handlers/notifications/unlocked_lessons.hpp"
#include "storage/notifications.hpp"

#include "clients/gateway_client.hpp"
#include "coursegate/db/transaction.hpp"
#include "coursegate/events/enums.hpp"
#include "coursegate/events/grant_issued.hpp"
#include "coursegate/testkit/database.hpp"
#include "coursegate/testkit/mail_server.hpp"
#include "coursegate/testkit/run.hpp"

#include <boost/asio/io_context.hpp>
#include <catch2/catch.hpp>

#include <functional>
#include <string>

namespace coursegate::telegram_bot::tests {

using namespace std::chrono_literals;
using events::call_priority;
using testkit::mail_server;

// Course 5 with lessons 501 to 509, and Anna, who talks to the bot.
class notification_fixture : public testkit::database
{
public:
    notification_fixture()
        : pool(loop.get_executor(), settings_as("telegram-bot")), web(loop.get_executor(), {})
    {
        sql(R"(
    insert into catalog.courses (course_id, title, source, stepik_client_id, stepik_client_secret_ciphertext,
        default_subscription) values (5, 'C++ & more', 'admin', 'x', 'x', 'GROUP');
    insert into learning.stepik_modules (course_id, module_id, position, title) values (5, 50, 1, 'm');
    insert into learning.stepik_lessons (course_id, lesson_id, module_id, position, title, steps_amount,
        gradable_steps, first_seen_at)
    select 5, n, 50, n, 'Lesson <' || n || '>', 3, 2, now()
    from generate_series(501, 509) n;insert into catalog.lesson_media (course_id, lesson_id, part, boom_media)
    select 5, n, 1, 'AAAAA' || n from generate_series(501, 509) n)");
        anna = add_student(900);
        run_on_loop([&] { return pool.start(); });
    }
    ~notification_fixture()
    {
        run_on_loop([&] { return pool.stop(); });
    }

    base::uuid add_student(std::int64_t number, const std::string& language = "en")
    {
        const auto id = base::new_uuid();
        const auto number_text = std::to_string(number);
        sql("insert into accounts.users (id, email, stepik_user_id, telegram_id, telegram_verified_at, locale) values ('" +
            base::to_string(id) + "', 's" + number_text + "@example.org', " + number_text + ", " +
            number_text + ", now(), '" + language +
            "'); insert into telegram.chats (bot, chat_id) values ('main', " + number_text + ")");
        return id;
    }

    std::int64_t count_rows(const std::string& from) { return query_number("select count(*) from " + from); }

    // As boomstream-grant does it: the grant's row, and its event.
    void unlock_lesson(std::int64_t lesson, call_priority priority = call_priority::fresh,
        const std::string& subscription = "GROUP")
    {
        unlock_lesson_for(anna, lesson, priority, subscription);
    }
    void unlock_lesson_for(const base::uuid& user_id, std::int64_t lesson,
        call_priority priority = call_priority::fresh, const std::string& subscription = "GROUP")
    {
        add_grant(user_id, lesson, priority, subscription);
        deliver_grant_event(user_id, lesson, priority);
    }
    void add_grant(const base::uuid& user_id, std::int64_t lesson,
        call_priority priority = call_priority::fresh, const std::string& subscription = "GROUP")
    {
        sql(R"(
    insert into access.grants (grant_id, user_id, course_id, lesson_id, subscription_code, boom_media,
        state, cause, priority, confirmed_at) values (gen_random_uuid(), ')" +
            base::to_string(user_id) + "', 5, " + std::to_string(lesson) + ", '" + subscription +
            "', 'x', 'confirmed', 'on_pass', '" + std::string(base::name_of(priority)) + "', now())");
        sql("insert into access.unlocks (user_id, course_id, lesson_id, basis, unlocked_at, is_sent) values ('" +
            base::to_string(user_id) + "', 5, " + std::to_string(lesson) + ", 'passed', now(), true)");
    }

    void deliver_grant_event(
        const base::uuid& user_id, std::int64_t lesson, call_priority priority = call_priority::fresh)
    {
        events::grant_issued event;
        event.grant_id = base::new_uuid();
        event.user_id = user_id;
        event.course_id = 5;
        event.lesson_id = lesson;
        event.subscription_code = "GROUP";
        event.cause = events::grant_cause::on_pass;
        event.priority = priority;
        event.queued_at = event.confirmed_at = base::now();
        events::subscriptions subs;
        subscribe_notifications(subs, ctx);
        const auto* entry = subs.find("telegram-bot.notifications", "grant_issued", 1);
        REQUIRE(entry);
        events::message_context context;
        context.envelope = events::wrap("boomstream-grant", event);
        run_on_loop([&]() -> async::task<void> {
            const auto verdict = co_await entry->handler(context);
            CHECK(verdict.what() == events::verdict::kind::ack);
        });
    }

    // Notification timing depends only on rows, so aging them simulates elapsed time.
    void advance_time(std::chrono::seconds duration)
    {
        const auto i = " - interval '" + std::to_string(duration.count()) + " s'";
        sql("update telegram.unlocked_lessons set enqueued_at = enqueued_at" + i +
            ";update telegram.notification_recipients set due_at = due_at" + i +
            ", notified_at = notified_at" + i + ";update telegram.mail_queue set due_at = due_at" + i +
            ", created_at = created_at" + i);
    }

    // Notifies all due students, as an instance does.
    void notify_due_students()
    {
        run_on_loop([&]() -> async::task<void> {
            bool has_more = true;
            while (has_more) {
                has_more = co_await pool.transact([&](db::transaction& tx) {
                    const auto recipient = claim_due_subscriber(tx);
                    if (recipient)
                        notify_student(tx, ctx, *recipient, has_mail);
                    return recipient.has_value();
                });
            }
        });
    }

    void simulate_send_outcome(const std::string& state)
    {
        sql("update telegram.messages set state = '" + state +
            "', done_at = now() where state = 'waiting' and priority = 1");
        run_on_loop([&]() -> async::task<void> {
            const auto results =
                co_await pool.transact([](db::transaction& tx) { return collect_delivery_results(tx); });
            CHECK(results.count > 0);
        });
    }

    void send_next_email(const mail_server& server)
    {
        run_on_loop([&]() -> async::task<void> {
            mail::settings settings;
            settings.url = base::secret(server.url());
            settings.from = "site@example.org";
            settings.site_url = ctx.site;
            mail::queue emails(loop.get_executor(), pool, settings, email_queue_hooks(ctx));
            co_await emails.send_next();
            co_await emails.stop();
        });
    }

    std::string last_message()
    {
        return query_value("select body::jsonb->>'text' from telegram.messages order by id desc limit 1");
    }

    void run_on_loop(testkit::scenario body)
    {
        loop.restart();
        testkit::run(loop, std::move(body), 60s);
    }

    boost::asio::io_context loop;
    db::pool pool;
    http::client web;
    gateway_client gateway{web, {}};
    texts::catalogue texts;
    bot_context ctx{pool, gateway, texts, "https://example.org", {{"main", 1, "our_bot", {}}}, true};
    bool has_mail = true;
    base::uuid anna{};
};

} // namespace coursegate::telegram_bot::tests
