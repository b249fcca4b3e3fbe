// Notifications about unlocked videos.
#include "notification_fixture.hpp"

#include "handlers/delivery/cleanup_and_backlog_metrics.hpp"
#include "handlers/notifications/expiry_reminders.hpp"
#include "handlers/notifications/sign_in_alerts.hpp"
#include "storage/sender_identities.hpp"

#include "coursegate/events/lesson_passed.hpp"
#include "coursegate/events/sign_in_link_issued.hpp"
#include "coursegate/runtime/account_hooks.hpp"

#include <nlohmann/json.hpp>

using namespace coursegate;
using namespace coursegate::telegram_bot;
using namespace coursegate::telegram_bot::tests;

TEST_CASE("an unlocked video is announced once, however often its grants and events arrive")
{
    notification_fixture fixture;
    fixture.sql(R"(
    insert into learning.enrollments (course_id, stepik_user_id, date_joined, last_read_at, first_seen_at,
        in_first_sweep, discovery_source) values (5, 900, now(), now(), now(), false, gen_random_uuid());insert into
      learning.lesson_progress (course_id, stepik_user_id, lesson_id, passed, steps_passed,
        steps_total, missing_steps, earliest_passed_at, latest_passed_at, seen_at, backfill)
    values (5, 900, 501, true, 2, 2, '{}', now() - interval '8.5 s', now(), now(), false))");
    fixture.unlock_lesson(501);
    fixture.deliver_grant_event(fixture.anna, 501);
    fixture.notify_due_students();
    CHECK(fixture.count_rows("telegram.messages") == 0); // waits to batch other unlocks
    fixture.advance_time(3s);
    fixture.notify_due_students();
    REQUIRE(
        fixture.count_rows("telegram.messages where bot = 'main' and chat_id = 900 and priority = 1") == 1);
    CHECK(fixture.last_message() == "🎬 <b>The video for “Lesson &lt;501&gt;” is unlocked</b>");
    CHECK(fixture.query_value("select body from telegram.messages")
            .contains("https://example.org/app/watch/501/next"));
    CHECK(fixture.count_rows("telegram.v_notifications") == 0);

    fixture.simulate_send_outcome("sent");
    CHECK(fixture.query_value("select lesson_id || ' ' || channel from telegram.v_notifications") ==
          "501 telegram");
    REQUIRE(fixture.count_rows("telegram.outbox where type = 'notification_sent'") == 1);
    const auto event = nlohmann::json::parse(fixture.query_value("select body from telegram.outbox"));
    CHECK(event["data"]["user_id"] == base::to_string(fixture.anna));
    CHECK(event["data"]["lesson_ids"] == nlohmann::json{501});

    fixture.deliver_grant_event(fixture.anna, 501);
    fixture.advance_time(1h);
    fixture.notify_due_students();
    CHECK(fixture.count_rows("telegram.messages") == 1);
    CHECK(fixture.count_rows("telegram.notification_recipients where due_at is not null") == 0);

    fixture.sql(R"(
    insert into learning.lesson_progress (course_id, stepik_user_id, lesson_id, passed, steps_passed, steps_total, missing_steps,
        earliest_passed_at, latest_passed_at, seen_at, backfill)
    select 5, 900, n, true, 2, 2, '{}', now(), now(), now(), false from generate_series(502, 509) n)");
    fixture.unlock_lesson(509);
    fixture.advance_time(3s);
    fixture.notify_due_students();
    CHECK(fixture.last_message().starts_with("🎉 <b>You have completed “C++ &amp; more”!</b>"));
    CHECK(fixture.count_rows("telegram.messages") == 3); // the video is announced separately
    CHECK(fixture.count_rows(
              "telegram.messages where body like '%Start with%/watch/501/next%/watch/509/next%'") == 1);
}

TEST_CASE("course completion is announced once to a student whose videos were already unlocked")
{
    notification_fixture fixture;
    const auto passes = [&](int from, int to, bool is_old = false) {
        fixture.sql(R"(
    insert into learning.lesson_progress (course_id, stepik_user_id, lesson_id, passed, steps_passed, steps_total, missing_steps,
        earliest_passed_at, latest_passed_at, seen_at, backfill)
    select 5, 900, n, true, 2, 2, '{}', now(), now(), now(), false from generate_series()" +
                    std::to_string(from) + ", " + std::to_string(to) + ") n on conflict do nothing");
        events::lesson_passed event;
        event.course_id = 5;
        event.stepik_user_id = 900;
        event.lesson_id = to;
        event.latest_passed_at = event.seen_at = base::now();
        event.backfill = is_old;
        events::subscriptions subs;
        subscribe_notifications(subs, fixture.ctx);
        const auto* entry = subs.find("telegram-bot.notifications", "lesson_passed", 1);
        REQUIRE(entry);
        events::message_context context;
        context.envelope = events::wrap("stepik-sync", event);
        fixture.run_on_loop([&]() -> async::task<void> { co_await entry->handler(context); });
        fixture.notify_due_students();
        return fixture.count_rows("telegram.messages");
    };
    fixture.sql(R"(
    insert into learning.enrollments (course_id, stepik_user_id, date_joined, last_read_at, first_seen_at,
        in_first_sweep, discovery_source) values (5, 900, now(), now(), now(), false, gen_random_uuid()))");
    for (int lesson = 501; lesson <= 509; ++lesson)
        fixture.add_grant(fixture.anna, lesson);

    CHECK(passes(501, 508) == 0);
    CHECK(passes(509, 509, /*is_old=*/true) == 0);
    CHECK(passes(509, 509) == 1);
    CHECK(passes(509, 509) == 1);
    CHECK(fixture.last_message().starts_with("🎉 <b>You have completed"));
    CHECK(fixture.count_rows(
              "telegram.messages where body::text like '%https://example.org/app/finished/5%'") == 1);
}

TEST_CASE("videos that unlock within a minute come in one message, in the order of the course")
{
    notification_fixture fixture;
    fixture.unlock_lesson(502);
    fixture.advance_time(3s);
    fixture.notify_due_students();
    CHECK(fixture.count_rows("telegram.messages") == 1);
    fixture.unlock_lesson(505);
    fixture.unlock_lesson(503);
    fixture.advance_time(30s);
    fixture.notify_due_students();
    CHECK(fixture.count_rows("telegram.messages") == 1);
    fixture.advance_time(30s);
    fixture.notify_due_students();
    CHECK(fixture.count_rows("telegram.messages") == 2);
    CHECK(fixture.last_message() ==
          "🎬 <b>2 new videos unlocked</b>\n\n• Lesson &lt;503&gt;\n• Lesson &lt;505&gt;");
    CHECK(fixture.count_rows(
              "telegram.messages where body like '%/app/watch/503/next%' and body not like '%/watch/505%'") ==
          1);
}

TEST_CASE("a video that unlocks on its date is announced by name, behind the notifications of new passes")
{
    notification_fixture fixture;
    fixture.sql(
        "insert into catalog.unlock_dates values (5, 'lesson', 501, now() - interval '1 minute', 'UTC')");
    fixture.unlock_lesson(501);
    CHECK(fixture.count_rows("telegram.notification_recipients where is_urgent") == 0);
    fixture.advance_time(3s);
    fixture.notify_due_students();
    CHECK(fixture.last_message() == "🎬 <b>The video for “Lesson &lt;501&gt;” is unlocked</b>");
    CHECK(fixture.query_value("select priority from telegram.messages") == "2");
}

TEST_CASE("a lesson is announced when all its parts are unlocked, but not if it was locked manually")
{
    notification_fixture fixture;
    fixture.sql("insert into catalog.lesson_media (course_id, lesson_id, part, boom_media, subscription_code)"
                " values (5, 501, 2, 'BBBBBBBB', 'SECOND')");
    fixture.unlock_lesson(501);
    fixture.unlock_lesson(502);
    fixture.sql(R"(
    update access.grants set state = 'revoked', revoked_by = 'user/1', revocation_kind = 'manual' where lesson_id = 502;
    delete from access.unlocks where lesson_id = 502)");
    fixture.advance_time(5s);
    fixture.notify_due_students();
    CHECK(fixture.count_rows("telegram.messages") == 0);
    CHECK(fixture.query_value("select skip_reason from telegram.unlocked_lessons where lesson_id = 502") ==
          "locked before notification");
    fixture.unlock_lesson(501, events::call_priority::fresh, "SECOND");
    fixture.advance_time(3s);
    fixture.notify_due_students();
    CHECK(fixture.last_message().contains("Lesson &lt;501&gt;"));
}

TEST_CASE("no notification is sent after the student has left the course or access has expired")
{
    notification_fixture fixture;
    const std::string change = GENERATE(as<std::string>{},
        "insert into learning.enrollments (course_id, stepik_user_id, last_read_at, first_seen_at, in_first_sweep, "
        "discovery_source, left_at) values (5, 900, now(), now(), false, gen_random_uuid(), now())",
        "update catalog.courses set access_until = now()");
    fixture.unlock_lesson(501);
    fixture.sql(change);
    fixture.advance_time(3s);
    fixture.notify_due_students();
    CHECK(fixture.count_rows("telegram.messages") == 0);
    CHECK(fixture.count_rows("telegram.unlocked_lessons where skip_reason is not null") == 1);
}

TEST_CASE("a student with unlocked videos gets one expiry reminder, by the bot or else by email")
{
    notification_fixture fixture;
    const auto send_reminders_now = [&] {
        fixture.run_on_loop([&]() -> async::task<void> {
            const auto more = co_await fixture.pool.transact([&](db::transaction& tx) {
                return send_expiry_reminders(tx, fixture.ctx, fixture.has_mail, std::nullopt);
            });
            CHECK_FALSE(more);
        });
    };
    const auto boris = fixture.add_student(901, "ru");
    fixture.add_student(902); // nothing is open there
    fixture.add_grant(fixture.anna, 501);
    fixture.add_grant(fixture.anna, 502);
    fixture.add_grant(boris, 501);
    fixture.sql("update catalog.courses set access_until = now() + interval '8 days'");
    send_reminders_now();
    CHECK(fixture.count_rows("telegram.notifications") == 0);

    // The students' own end replaces the course's, whether it is earlier or later.
    fixture.sql(
        "insert into accounts.student_expiries select id, 5, now() + interval '9 days' from accounts.users;"
        "update catalog.courses set access_until = now() + interval '1 day'");
    send_reminders_now();
    CHECK(fixture.count_rows("telegram.notifications") == 0);
    fixture.sql("delete from accounts.student_expiries");
    const auto [course_days_left, student_days_left] =
        GENERATE(table<std::string, std::string>({{"-1", "2"}, {"1", "2"}, {"2", "1"}, {"8", "1"}}));
    fixture.sql("insert into accounts.student_expiries select id, 5, now() + interval '" + student_days_left +
                " days' from accounts.users;"
                "update catalog.courses set access_until = now() + interval '" +
                course_days_left +
                " days';"
                "update telegram.chats set unreachable_at = now() where chat_id = 901");
    send_reminders_now();
    send_reminders_now();
    CHECK(fixture.count_rows("telegram.notifications") == 2);
    CHECK(fixture.count_rows("telegram.messages") == 1);
    CHECK(fixture.last_message().starts_with(
        "⏳ <b>Your access to the videos in “C++ &amp; more” expires on "));
    CHECK(fixture.query_value("select subject from telegram.mail_queue")
            .contains("Видео курса «C++ & more» закроются"));
    fixture.simulate_send_outcome("refused");
    send_reminders_now();
    send_reminders_now();
    // The email to the second one, too.
    CHECK(fixture.count_rows("telegram.notifications where channel = 'email' and state = 'waiting'") == 2);
    CHECK(fixture.count_rows("telegram.outbox") == 0);
}

TEST_CASE("a student who passed many lessons before they had videos gets only one course summary")
{
    notification_fixture fixture;
    for (int lesson = 501; lesson <= 507; ++lesson)
        fixture.unlock_lesson(lesson, events::call_priority::backfill);
    fixture.advance_time(60s);
    fixture.notify_due_students();
    CHECK(fixture.count_rows("telegram.messages") == 0);
    fixture.advance_time(61s);
    fixture.notify_due_students();
    REQUIRE(fixture.count_rows("telegram.messages") == 1);
    CHECK(fixture.last_message() == "🎬 <b>7 videos in “C++ &amp; more” are unlocked for you</b>");
    fixture.simulate_send_outcome("sent");
    fixture.unlock_lesson(508, events::call_priority::backfill);
    fixture.advance_time(1h);
    fixture.notify_due_students();
    CHECK(fixture.count_rows("telegram.messages") == 1);
    fixture.unlock_lesson(509); // a fresh unlock
    fixture.advance_time(3s);
    fixture.notify_due_students();
    CHECK(fixture.count_rows("telegram.messages") == 2);
}

TEST_CASE("a user who has blocked the bot is notified by email, once")
{
    notification_fixture fixture;
    const mail_server server;
    fixture.unlock_lesson(501);
    fixture.advance_time(3s);
    fixture.notify_due_students();
    fixture.sql("update telegram.chats set unreachable_at = now()"); // as the sender records a 403
    fixture.simulate_send_outcome("dropped");
    fixture.notify_due_students();
    CHECK(fixture.count_rows("telegram.messages") == 1);
    fixture.send_next_email(server);
    fixture.send_next_email(server); // there is none
    REQUIRE(server.emails().size() == 1);
    const auto email = server.emails()[0];
    CHECK(email.contains("To: <s900@example.org>"));
    CHECK(email.contains("https://example.org/lessons/501"));
    CHECK(email.contains("https://example.org/profile")); // how to switch it off
    CHECK(fixture.query_value("select string_agg(channel, ' ') from telegram.v_notifications") == "email");

    // The bot is not tried again.
    fixture.unlock_lesson(502);
    fixture.advance_time(61s);
    fixture.notify_due_students();
    CHECK(fixture.count_rows("telegram.messages") == 1);
    CHECK(fixture.count_rows("telegram.notifications where channel = 'email'") == 2);
    // The student writes to the bot, which then notifies them again.
    fixture.sql("update telegram.chats set unreachable_at = null");
    fixture.unlock_lesson(503);
    fixture.advance_time(61s);
    fixture.notify_due_students();
    CHECK(fixture.count_rows("telegram.messages") == 2);
}

TEST_CASE("a user who blocked one bot is notified by another, and rejected notifications are emailed")
{
    notification_fixture fixture;
    fixture.ctx.bots.push_back({"video", 2, "video_bot", {5}});
    fixture.sql("insert into telegram.chats (bot, chat_id) values ('video', 900)");
    fixture.unlock_lesson(501);
    fixture.advance_time(3s);
    fixture.notify_due_students();
    fixture.sql("update telegram.chats set unreachable_at = now() where bot = 'main'");
    fixture.simulate_send_outcome("dropped");
    fixture.notify_due_students();
    CHECK(fixture.query_value("select string_agg(bot, ' ' order by id) from telegram.messages") ==
          "main video");
    fixture.simulate_send_outcome("refused");
    fixture.notify_due_students();
    CHECK(fixture.count_rows("telegram.messages") == 2);
    CHECK(fixture.count_rows("telegram.notifications where channel = 'email' and state = 'waiting'") == 1);
}

TEST_CASE("without a bot users are notified by email, unless they opted out")
{
    notification_fixture fixture;
    fixture.ctx.bots.clear();
    fixture.unlock_lesson(501);
    const auto boris = fixture.add_student(901);
    fixture.sql("update accounts.users set notify_by_email = false where stepik_user_id = 901");
    fixture.unlock_lesson_for(boris, 501);
    fixture.advance_time(3s);
    fixture.notify_due_students();
    CHECK(fixture.query_value("select string_agg(user_id::text, ' ') from telegram.notifications") ==
          base::to_string(fixture.anna));
    // Somebody changes their mind before it is sent.
    fixture.sql("update accounts.users set notify_by_email = false");
    const mail_server server;
    fixture.send_next_email(server);
    CHECK(server.emails().empty());
    CHECK(fixture.query_value("select state from telegram.notifications") == "failed");
}

TEST_CASE("notifications are held during quiet hours and sent together afterwards")
{
    notification_fixture fixture;
    fixture.sql(R"(
    update accounts.users set time_zone = 'Asia/Tokyo',
      quiet_from = (now() at time zone 'Asia/Tokyo' - interval '2 hours')::time,
      quiet_to = (now() at time zone 'Asia/Tokyo' + interval '2 hours')::time)");
    fixture.unlock_lesson(501);
    fixture.advance_time(3s);
    fixture.notify_due_students();
    fixture.unlock_lesson(502);
    fixture.advance_time(61s);
    fixture.notify_due_students();
    CHECK(fixture.count_rows("telegram.messages") == 0);
    CHECK(
        fixture.count_rows(
            "telegram.notification_recipients where due_at between now() + interval '118 min' and now() + interval '121 "
            "min'") == 1);
    fixture.sql(
        "update accounts.users set quiet_to = (now() at time zone 'Asia/Tokyo' - interval '1 hour')::time");
    fixture.advance_time(2h + 1min);
    fixture.notify_due_students();
    REQUIRE(fixture.count_rows("telegram.messages") == 1);
    CHECK(fixture.last_message().contains("2 new videos unlocked"));
}

TEST_CASE("a notification stores the recipient's next quiet hours in case it is delayed")
{
    notification_fixture fixture;
    fixture.sql(R"(
    update accounts.users set time_zone = 'UTC',
      quiet_from = (now() at time zone 'UTC' + interval '2 hours')::time,
      quiet_to = (now() at time zone 'UTC' + interval '4 hours')::time)");
    fixture.unlock_lesson(501);
    fixture.advance_time(3s);
    fixture.notify_due_students();
    CHECK(fixture.count_rows(
              "telegram.messages where quiet_from between now() + interval '118 min' and now() + "
              "interval '121 min'"
              " and quiet_until between now() + interval '238 min' and now() + interval '241 min'") == 1);
}

TEST_CASE("data of deleted accounts is erased, and other accounts are kept")
{
    notification_fixture fixture;
    fixture.unlock_lesson(501);
    fixture.advance_time(3s);
    fixture.notify_due_students();
    fixture.sql("insert into telegram.telegram_users (telegram_id, first_name, updated_at) values"
                " (1, 'Silent', now() - interval '31 days'), (2, 'New', now())");
    const auto purge_and_count = [&] {
        fixture.run_on_loop([&]() -> async::task<void> { co_await purge_old_data(fixture.ctx); });
        return fixture.query_value(R"(
    select concat_ws(' ', (select count(*) from telegram.unlocked_lessons),
        (select count(*) from telegram.notifications), (select count(*) from telegram.notification_recipients),
        (select string_agg(first_name, ',') from telegram.telegram_users)))");
    };
    CHECK(purge_and_count() == "1 1 1 New");
    const auto deliver_account_event = [&] {
        auto body = [&](db::transaction& tx) {
            runtime::apply_hooks(tx, {.erase = erase_deleted_users}, fixture.anna);
        };
        fixture.run_on_loop([&]() -> async::task<void> { co_await fixture.ctx.db.transact(body); });
        return fixture.count_rows("telegram.notifications");
    };
    CHECK(deliver_account_event() == 1);
    fixture.sql("update accounts.users set deleted_at = now()");
    CHECK(deliver_account_event() == 0);
    CHECK(purge_and_count() == "0 0 0 New");
}

TEST_CASE("an email with an unknown outcome does not count as delivered")
{
    notification_fixture fixture;
    fixture.ctx.bots.clear();
    fixture.unlock_lesson(501);
    fixture.advance_time(3s);
    fixture.notify_due_students();
    // The server twice drops the connection after it has received the email, instead of replying.
    const mail_server server({{{"text", ""}}, {{"text", ""}}});
    fixture.send_next_email(server);
    CHECK(fixture.query_value("select state from telegram.notifications") == "waiting");
    fixture.advance_time(1min);
    fixture.send_next_email(server);
    CHECK(fixture.query_value("select state from telegram.notifications") == "unconfirmed");
    CHECK(fixture.count_rows("telegram.outbox") == 0);
}

TEST_CASE("a notification is in the student's language")
{
    const auto language = GENERATE(std::string("ru"), std::string("uk"));
    notification_fixture fixture;
    const auto boris = fixture.add_student(901, language);
    fixture.unlock_lesson_for(boris, 501);
    fixture.unlock_lesson_for(boris, 502);
    fixture.advance_time(3s);
    fixture.notify_due_students();
    CHECK(fixture.last_message().contains(language == "ru" ? "Открылось 2 видео" : "Відкрилося 2 відео"));
}

TEST_CASE("several instances notify each student once")
{
    notification_fixture fixture;
    constexpr int students = 60;
    for (int n = 1; n <= students; ++n) {
        const auto user_id = fixture.add_student(1000 + n);
        fixture.unlock_lesson_for(user_id, 501);
        fixture.unlock_lesson_for(user_id, 502);
    }
    fixture.advance_time(3s);
    fixture.run_on_loop([&]() -> async::task<void> {
        notification_sender sender(fixture.loop.get_executor(), fixture.ctx, std::nullopt);
        notification_sender two(fixture.loop.get_executor(), fixture.ctx, std::nullopt);
        co_await sender.start();
        co_await two.start();
        const bool written = co_await testkit::eventually_async(
            30s, [&] { return fixture.count_rows("telegram.messages") == students; });
        CHECK(written);
        fixture.sql("update telegram.messages set state = 'sent', done_at = now()");
        const bool notified = co_await testkit::eventually_async(
            30s, [&] { return fixture.count_rows("telegram.v_notifications") == 2 * students; });
        CHECK(notified);
        CHECK(sender.check().ok);
        co_await sender.stop();
        co_await two.stop();
    });
    CHECK(fixture.count_rows("telegram.messages") == students);
    CHECK(fixture.count_rows("telegram.outbox") == students);
}

TEST_CASE("one student who can't be notified does not keep the others waiting")
{
    notification_fixture fixture;
    const auto boris = fixture.add_student(901);
    fixture.unlock_lesson_for(boris, 501);
    fixture.sql("alter table telegram.messages add constraint nothing_for_boris check (chat_id <> 901)");
    fixture.advance_time(10s);
    fixture.unlock_lesson(501);
    fixture.advance_time(3s);
    fixture.run_on_loop([&]() -> async::task<void> {
        notification_sender sender(fixture.loop.get_executor(), fixture.ctx, std::nullopt);
        co_await sender.start();
        const bool notified = co_await testkit::eventually_async(
            30s, [&] { return fixture.count_rows("telegram.messages") == 1; });
        CHECK(notified);
        co_await sender.stop();
    });
    CHECK(
        fixture.query_value(
            "select user_id from telegram.notification_recipients where due_at > now() + interval '40 s'") ==
        base::to_string(boris));
}

TEST_CASE("the account owner is notified immediately and once when staff create a sign-in link")
{
    notification_fixture fixture;
    fixture.sql(
        "update accounts.users set notify_by_telegram = false, quiet_from = '00:00', quiet_to = '23:59'");
    events::sign_in_link_issued event;
    event.user_id = fixture.anna;
    events::subscriptions subs;
    subscribe_notifications(subs, fixture.ctx);
    const auto* entry = subs.find("telegram-bot.notifications", "sign_in_link_issued", 1);
    REQUIRE(entry);
    events::message_context context;
    context.envelope = events::wrap("web-gateway", event);
    for (int i = 0; i < 2; ++i)
        fixture.run_on_loop([&]() -> async::task<void> {
            const auto verdict = co_await entry->handler(context);
            CHECK(verdict.what() == events::verdict::kind::ack);
        });
    CHECK(fixture.count_rows(
              "telegram.messages where chat_id = 900 and body::text like '%sign out of all devices%'") == 1);
}

TEST_CASE("the bot announces a changed sign-in method once if email cannot reach the user")
{
    notification_fixture fixture;
    fixture.sql(R"(
    insert into accounts.security_alerts (notification_id, user_id, telegram_id, language, changes, due_at, notified_at, by_telegram)
    select gen_random_uuid(), id, 900, 'en',
      '[{"text": "API key created: {name}", "with": {"name": "a <key>"}}]', now(), now(), by_telegram
    from accounts.users, (values (true), (false)) as v (by_telegram) where telegram_id = 900)");
    for (int i = 0; i < 2; ++i)
        fixture.run_on_loop([&]() -> async::task<void> { co_await notify_sign_in_changes(fixture.ctx); });
    REQUIRE(fixture.count_rows("telegram.messages") == 1);
    CHECK(fixture.last_message().contains("• API key created: a &lt;key&gt;"));
}

TEST_CASE("an email waits while the student is on the site, and announces only unopened videos", "[telegram]")
{
    notification_fixture fixture;
    fixture.sql(R"(
    update accounts.users set telegram_id = null, telegram_verified_at = null;
    insert into accounts.requests (request_id, kind, course_id, stepik_user_id, actor)
    values (gen_random_uuid(), 'sync', 5, 900, 'student'))");
    fixture.unlock_lesson(501);
    fixture.unlock_lesson(502);
    fixture.advance_time(2min);
    fixture.notify_due_students();
    CHECK(fixture.count_rows("telegram.mail_queue") == 0);

    fixture.sql(
        "insert into accounts.lesson_views (course_id, lesson_id, user_id) select 5, 501, id from accounts.users;"
        "insert into accounts.playback_positions (user_id, course_id, lesson_id, part, ended_at)"
        " select id, 5, 501, 1, now() from accounts.users");
    fixture.advance_time(4min);
    fixture.notify_due_students();
    REQUIRE(fixture.count_rows("telegram.mail_queue") == 1);
    using Catch::Contains;
    CHECK_THAT(fixture.query_value("select q::text from telegram.mail_queue q"),
        Contains("Lesson <502>") && Contains("Course: C++ & more") && !Contains("Lesson <501>"));
}
