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
    notification_fixture s;
    s.sql(R"(
    insert into learning.enrollments (course_id, stepik_user_id, date_joined, last_read_at, first_seen_at,
        in_first_sweep, discovery_source) values (5, 900, now(), now(), now(), false, gen_random_uuid());insert into
      learning.lesson_progress (course_id, stepik_user_id, lesson_id, passed, steps_passed,
        steps_total, missing_steps, earliest_passed_at, latest_passed_at, seen_at, backfill)
    values (5, 900, 501, true, 2, 2, '{}', now() - interval '8.5 s', now(), now(), false))");
    s.unlock_lesson(501);
    s.deliver_grant_event(s.anna, 501);
    s.notify_due_students();
    CHECK(s.count_rows("telegram.messages") == 0); // waits to batch other unlocks
    s.advance_time(3s);
    s.notify_due_students();
    REQUIRE(s.count_rows("telegram.messages where bot = 'main' and chat_id = 900 and priority = 1") == 1);
    CHECK(s.last_message() == "🎬 <b>The video for “Lesson &lt;501&gt;” is unlocked</b>");
    CHECK(
        s.query_value("select body from telegram.messages").find("https://example.org/app/watch/501/next") !=
        std::string::npos);
    CHECK(s.count_rows("telegram.v_notifications") == 0);

    s.simulate_send_outcome("sent");
    CHECK(
        s.query_value("select lesson_id || ' ' || channel from telegram.v_notifications") == "501 telegram");
    REQUIRE(s.count_rows("telegram.outbox where type = 'notification_sent'") == 1);
    const auto event = nlohmann::json::parse(s.query_value("select body from telegram.outbox"));
    CHECK(event["data"]["user_id"] == base::to_string(s.anna));
    CHECK(event["data"]["lesson_ids"] == nlohmann::json{501});

    s.deliver_grant_event(s.anna, 501);
    s.advance_time(1h);
    s.notify_due_students();
    CHECK(s.count_rows("telegram.messages") == 1);
    CHECK(s.count_rows("telegram.notification_recipients where due_at is not null") == 0);

    s.sql(R"(
    insert into learning.lesson_progress (course_id, stepik_user_id, lesson_id, passed, steps_passed, steps_total, missing_steps,
        earliest_passed_at, latest_passed_at, seen_at, backfill)
    select 5, 900, n, true, 2, 2, '{}', now(), now(), now(), false from generate_series(502, 509) n)");
    s.unlock_lesson(509);
    s.advance_time(3s);
    s.notify_due_students();
    CHECK(s.last_message().starts_with("🎉 <b>You have completed “C++ &amp; more”!</b>"));
    CHECK(s.count_rows("telegram.messages") == 3); // the video is announced separately
    CHECK(s.count_rows("telegram.messages where body like '%Start with%/watch/501/next%/watch/509/next%'") ==
          1);
}

TEST_CASE("course completion is announced once to a student whose videos were already unlocked")
{
    notification_fixture s;
    const auto passes = [&](int from, int to, bool is_old = false) {
        s.sql(R"(
    insert into learning.lesson_progress (course_id, stepik_user_id, lesson_id, passed, steps_passed, steps_total, missing_steps,
        earliest_passed_at, latest_passed_at, seen_at, backfill)
    select 5, 900, n, true, 2, 2, '{}', now(), now(), now(), false from generate_series()" +
              std::to_string(from) + ", " + std::to_string(to) + ") n on conflict do nothing");
        events::lesson_passed e;
        e.course_id = 5;
        e.stepik_user_id = 900;
        e.lesson_id = to;
        e.latest_passed_at = e.seen_at = base::now();
        e.backfill = is_old;
        events::subscriptions subs;
        subscribe_notifications(subs, s.ctx);
        const auto* entry = subs.find("telegram-bot.notifications", "lesson_passed", 1);
        REQUIRE(entry);
        events::message_context context;
        context.envelope = events::wrap("stepik-sync", e);
        s.run_on_loop([&]() -> async::task<void> { co_await entry->handler(context); });
        s.notify_due_students();
        return s.count_rows("telegram.messages");
    };
    s.sql(R"(
    insert into learning.enrollments (course_id, stepik_user_id, date_joined, last_read_at, first_seen_at,
        in_first_sweep, discovery_source) values (5, 900, now(), now(), now(), false, gen_random_uuid()))");
    for (int lesson = 501; lesson <= 509; ++lesson)
        s.add_grant(s.anna, lesson);

    CHECK(passes(501, 508) == 0);
    CHECK(passes(509, 509, true) == 0);
    CHECK(passes(509, 509) == 1);
    CHECK(passes(509, 509) == 1);
    CHECK(s.last_message().starts_with("🎉 <b>You have completed"));
    CHECK(
        s.count_rows("telegram.messages where body::text like '%https://example.org/app/finished/5%'") == 1);
}

TEST_CASE("videos that unlock within a minute come in one message, in the order of the course")
{
    notification_fixture s;
    s.unlock_lesson(502);
    s.advance_time(3s);
    s.notify_due_students();
    CHECK(s.count_rows("telegram.messages") == 1);
    s.unlock_lesson(505);
    s.unlock_lesson(503);
    s.advance_time(30s);
    s.notify_due_students();
    CHECK(s.count_rows("telegram.messages") == 1);
    s.advance_time(30s);
    s.notify_due_students();
    CHECK(s.count_rows("telegram.messages") == 2);
    CHECK(
        s.last_message() == "🎬 <b>2 new videos unlocked</b>\n\n• Lesson &lt;503&gt;\n• Lesson &lt;505&gt;");
    CHECK(s.count_rows(
              "telegram.messages where body like '%/app/watch/503/next%' and body not like '%/watch/505%'") ==
          1);
}

TEST_CASE("a video that unlocks on its date is announced by name, behind the notifications of new passes")
{
    notification_fixture s;
    s.sql("insert into catalog.unlock_dates values (5, 'lesson', 501, now() - interval '1 minute', 'UTC')");
    s.unlock_lesson(501);
    CHECK(s.count_rows("telegram.notification_recipients where is_urgent") == 0);
    s.advance_time(3s);
    s.notify_due_students();
    CHECK(s.last_message() == "🎬 <b>The video for “Lesson &lt;501&gt;” is unlocked</b>");
    CHECK(s.query_value("select priority from telegram.messages") == "2");
}

TEST_CASE("a lesson is announced when all its parts are unlocked, but not if it was locked manually")
{
    notification_fixture s;
    s.sql("insert into catalog.lesson_media (course_id, lesson_id, part, boom_media, subscription_code)"
          " values (5, 501, 2, 'BBBBBBBB', 'SECOND')");
    s.unlock_lesson(501);
    s.unlock_lesson(502);
    s.sql(R"(
    update access.grants set state = 'revoked', revoked_by = 'user/1', revocation_kind = 'manual' where lesson_id = 502;
    delete from access.unlocks where lesson_id = 502)");
    s.advance_time(5s);
    s.notify_due_students();
    CHECK(s.count_rows("telegram.messages") == 0);
    CHECK(s.query_value("select skip_reason from telegram.unlocked_lessons where lesson_id = 502") ==
          "locked before notification");
    s.unlock_lesson(501, "fresh", "SECOND");
    s.advance_time(3s);
    s.notify_due_students();
    CHECK(s.last_message().find("Lesson &lt;501&gt;") != std::string::npos);
}

TEST_CASE("no notification is sent after the student has left the course or access has expired")
{
    notification_fixture s;
    const std::string change = GENERATE(as<std::string>{},
        "insert into learning.enrollments (course_id, stepik_user_id, last_read_at, first_seen_at, in_first_sweep, "
        "discovery_source, left_at) values (5, 900, now(), now(), false, gen_random_uuid(), now())",
        "update catalog.courses set access_until = now()");
    s.unlock_lesson(501);
    s.sql(change);
    s.advance_time(3s);
    s.notify_due_students();
    CHECK(s.count_rows("telegram.messages") == 0);
    CHECK(s.count_rows("telegram.unlocked_lessons where skip_reason is not null") == 1);
}

TEST_CASE("a student with unlocked videos gets one expiry reminder, by the bot or else by email")
{
    notification_fixture s;
    const auto query = [&] {
        s.run_on_loop([&]() -> async::task<void> {
            const auto more = co_await s.pool.transact([&](db::transaction& tx) {
                return send_expiry_reminders(tx, s.ctx, s.has_mail, std::nullopt);
            });
            CHECK_FALSE(more);
        });
    };
    const auto boris = s.add_student(901, "ru");
    s.add_student(902); // nothing is open there
    s.add_grant(s.anna, 501);
    s.add_grant(s.anna, 502);
    s.add_grant(boris, 501);
    s.sql("update catalog.courses set access_until = now() + interval '8 days'");
    query();
    CHECK(s.count_rows("telegram.notifications") == 0);

    // The students' own end replaces the course's, whether it is earlier or later.
    s.sql("insert into accounts.student_expiries select id, 5, now() + interval '9 days' from accounts.users;"
          "update catalog.courses set access_until = now() + interval '1 day'");
    query();
    CHECK(s.count_rows("telegram.notifications") == 0);
    s.sql("delete from accounts.student_expiries");
    const auto [of_course, own] =
        GENERATE(table<std::string, std::string>({{"-1", "2"}, {"1", "2"}, {"2", "1"}, {"8", "1"}}));
    s.sql("insert into accounts.student_expiries select id, 5, now() + interval '" + own +
          " days' from accounts.users;"
          "update catalog.courses set access_until = now() + interval '" +
          of_course +
          " days';"
          "update telegram.chats set unreachable_at = now() where chat_id = 901");
    query();
    query();
    CHECK(s.count_rows("telegram.notifications") == 2);
    CHECK(s.count_rows("telegram.messages") == 1);
    CHECK(s.last_message().starts_with("⏳ <b>Your access to the videos in “C++ &amp; more” expires on "));
    CHECK(
        s.query_value("select subject from telegram.mail_queue").find("Видео курса «C++ & more» закроются") !=
        std::string::npos);
    s.simulate_send_outcome("refused");
    query();
    query();
    CHECK(s.count_rows("telegram.notifications where channel = 'email' and state = 'waiting'") ==
          2); // the email to the second one, too
    CHECK(s.count_rows("telegram.outbox") == 0);
}

TEST_CASE("a student who passed many lessons before they had videos gets only one course summary")
{
    notification_fixture s;
    for (int lesson = 501; lesson <= 507; ++lesson)
        s.unlock_lesson(lesson, "backfill");
    s.advance_time(60s);
    s.notify_due_students();
    CHECK(s.count_rows("telegram.messages") == 0);
    s.advance_time(61s);
    s.notify_due_students();
    REQUIRE(s.count_rows("telegram.messages") == 1);
    CHECK(s.last_message() == "🎬 <b>7 videos in “C++ &amp; more” are unlocked for you</b>");
    s.simulate_send_outcome("sent");
    s.unlock_lesson(508, "backfill");
    s.advance_time(1h);
    s.notify_due_students();
    CHECK(s.count_rows("telegram.messages") == 1);
    s.unlock_lesson(509); // a fresh unlock
    s.advance_time(3s);
    s.notify_due_students();
    CHECK(s.count_rows("telegram.messages") == 2);
}

TEST_CASE("a user who has blocked the bot is notified by email, once")
{
    notification_fixture s;
    const mail_server server;
    s.unlock_lesson(501);
    s.advance_time(3s);
    s.notify_due_students();
    s.sql("update telegram.chats set unreachable_at = now()"); // as the sender records a 403
    s.simulate_send_outcome("dropped");
    s.notify_due_students();
    CHECK(s.count_rows("telegram.messages") == 1);
    s.send_next_email(server);
    s.send_next_email(server); // there is none
    REQUIRE(server.emails().size() == 1);
    const auto email = server.emails()[0];
    CHECK(email.find("To: <s900@example.org>") != std::string::npos);
    CHECK(email.find("https://example.org/lessons/501") != std::string::npos);
    CHECK(email.find("https://example.org/profile") != std::string::npos); // how to switch it off
    CHECK(s.query_value("select string_agg(channel, ' ') from telegram.v_notifications") == "email");

    // The bot is not tried again.
    s.unlock_lesson(502);
    s.advance_time(61s);
    s.notify_due_students();
    CHECK(s.count_rows("telegram.messages") == 1);
    CHECK(s.count_rows("telegram.notifications where channel = 'email'") == 2);
    // The student writes to the bot, which then notifies them again.
    s.sql("update telegram.chats set unreachable_at = null");
    s.unlock_lesson(503);
    s.advance_time(61s);
    s.notify_due_students();
    CHECK(s.count_rows("telegram.messages") == 2);
}

TEST_CASE("a user who blocked one bot is notified by another, and rejected notifications are emailed")
{
    notification_fixture s;
    s.ctx.bots.push_back({"video", 2, "video_bot", {5}});
    s.sql("insert into telegram.chats (bot, chat_id) values ('video', 900)");
    s.unlock_lesson(501);
    s.advance_time(3s);
    s.notify_due_students();
    s.sql("update telegram.chats set unreachable_at = now() where bot = 'main'");
    s.simulate_send_outcome("dropped");
    s.notify_due_students();
    CHECK(s.query_value("select string_agg(bot, ' ' order by id) from telegram.messages") == "main video");
    s.simulate_send_outcome("refused");
    s.notify_due_students();
    CHECK(s.count_rows("telegram.messages") == 2);
    CHECK(s.count_rows("telegram.notifications where channel = 'email' and state = 'waiting'") == 1);
}

TEST_CASE("without a bot users are notified by email, unless they opted out")
{
    notification_fixture s;
    s.ctx.bots.clear();
    s.unlock_lesson(501);
    const auto boris = s.add_student(901);
    s.sql("update accounts.users set notify_by_email = false where stepik_user_id = 901");
    s.unlock_lesson_for(boris, 501);
    s.advance_time(3s);
    s.notify_due_students();
    CHECK(s.query_value("select string_agg(user_id::text, ' ') from telegram.notifications") ==
          base::to_string(s.anna));
    // Somebody changes their mind before it is sent.
    s.sql("update accounts.users set notify_by_email = false");
    const mail_server server;
    s.send_next_email(server);
    CHECK(server.emails().empty());
    CHECK(s.query_value("select state from telegram.notifications") == "failed");
}

TEST_CASE("notifications are held during quiet hours and sent together afterwards")
{
    notification_fixture s;
    s.sql(R"(
    update accounts.users set time_zone = 'Asia/Tokyo',
      quiet_from = (now() at time zone 'Asia/Tokyo' - interval '2 hours')::time,
      quiet_to = (now() at time zone 'Asia/Tokyo' + interval '2 hours')::time)");
    s.unlock_lesson(501);
    s.advance_time(3s);
    s.notify_due_students();
    s.unlock_lesson(502);
    s.advance_time(61s);
    s.notify_due_students();
    CHECK(s.count_rows("telegram.messages") == 0);
    CHECK(
        s.count_rows(
            "telegram.notification_recipients where due_at between now() + interval '118 min' and now() + interval '121 "
            "min'") == 1);
    s.sql("update accounts.users set quiet_to = (now() at time zone 'Asia/Tokyo' - interval '1 hour')::time");
    s.advance_time(2h + 1min);
    s.notify_due_students();
    REQUIRE(s.count_rows("telegram.messages") == 1);
    CHECK(s.last_message().find("2 new videos unlocked") != std::string::npos);
}

TEST_CASE("a notification stores the recipient's next quiet hours in case it is delayed")
{
    notification_fixture s;
    s.sql(R"(
    update accounts.users set time_zone = 'UTC',
      quiet_from = (now() at time zone 'UTC' + interval '2 hours')::time,
      quiet_to = (now() at time zone 'UTC' + interval '4 hours')::time)");
    s.unlock_lesson(501);
    s.advance_time(3s);
    s.notify_due_students();
    CHECK(s.count_rows(
              "telegram.messages where quiet_from between now() + interval '118 min' and now() + "
              "interval '121 min'"
              " and quiet_until between now() + interval '238 min' and now() + interval '241 min'") == 1);
}

TEST_CASE("data of deleted accounts is erased, and other accounts are kept")
{
    notification_fixture s;
    s.unlock_lesson(501);
    s.advance_time(3s);
    s.notify_due_students();
    s.sql("insert into telegram.telegram_users (telegram_id, first_name, updated_at) values"
          " (1, 'Silent', now() - interval '31 days'), (2, 'New', now())");
    const auto put_away_all = [&] {
        s.run_on_loop([&]() -> async::task<void> { co_await purge_old_data(s.ctx); });
        return s.query_value(R"(
    select concat_ws(' ', (select count(*) from telegram.unlocked_lessons),
        (select count(*) from telegram.notifications), (select count(*) from telegram.notification_recipients),
        (select string_agg(first_name, ',') from telegram.telegram_users)))");
    };
    CHECK(put_away_all() == "1 1 1 New");
    const auto anna_changes = [&] {
        auto body = [&](db::transaction& tx) {
            runtime::apply_hooks(tx, {.erase = erase_deleted_users}, s.anna);
        };
        s.run_on_loop([&]() -> async::task<void> { co_await s.ctx.db.transact(body); });
        return s.count_rows("telegram.notifications");
    };
    CHECK(anna_changes() == 1);
    s.sql("update accounts.users set deleted_at = now()");
    CHECK(anna_changes() == 0);
    CHECK(put_away_all() == "0 0 0 New");
}

TEST_CASE("an email with an unknown outcome does not count as delivered")
{
    notification_fixture s;
    s.ctx.bots.clear();
    s.unlock_lesson(501);
    s.advance_time(3s);
    s.notify_due_students();
    const mail_server server({{{"text", ""}}, {{"text", ""}}});
    s.send_next_email(server);
    CHECK(s.query_value("select state from telegram.notifications") == "waiting");
    s.advance_time(1min);
    s.send_next_email(server);
    CHECK(s.query_value("select state from telegram.notifications") == "unconfirmed");
    CHECK(s.count_rows("telegram.outbox") == 0);
}

TEST_CASE("a notification is in the student's language")
{
    const auto language = GENERATE(std::string("ru"), std::string("uk"));
    notification_fixture s;
    const auto boris = s.add_student(901, language);
    s.unlock_lesson_for(boris, 501);
    s.unlock_lesson_for(boris, 502);
    s.advance_time(3s);
    s.notify_due_students();
    CHECK(s.last_message().find(language == "ru" ? "Открылось 2 видео" : "Відкрилося 2 відео") !=
          std::string::npos);
}

TEST_CASE("several instances notify each student once")
{
    notification_fixture s;
    constexpr int students = 60;
    for (int n = 1; n <= students; ++n) {
        const auto who = s.add_student(1000 + n);
        s.unlock_lesson_for(who, 501);
        s.unlock_lesson_for(who, 502);
    }
    s.advance_time(3s);
    s.run_on_loop([&]() -> async::task<void> {
        notification_sender one(s.loop.get_executor(), s.ctx, std::nullopt);
        notification_sender two(s.loop.get_executor(), s.ctx, std::nullopt);
        co_await one.start();
        co_await two.start();
        const bool written = co_await testkit::eventually_async(
            30s, [&] { return s.count_rows("telegram.messages") == students; });
        CHECK(written);
        s.sql("update telegram.messages set state = 'sent', done_at = now()");
        const bool notified = co_await testkit::eventually_async(
            30s, [&] { return s.count_rows("telegram.v_notifications") == 2 * students; });
        CHECK(notified);
        CHECK(one.check().ok);
        co_await one.stop();
        co_await two.stop();
    });
    CHECK(s.count_rows("telegram.messages") == students);
    CHECK(s.count_rows("telegram.outbox") == students);
}

TEST_CASE("one student who can't be notified does not keep the others waiting")
{
    notification_fixture s;
    const auto boris = s.add_student(901);
    s.unlock_lesson_for(boris, 501);
    s.sql("alter table telegram.messages add constraint nothing_for_boris check (chat_id <> 901)");
    s.advance_time(10s);
    s.unlock_lesson(501);
    s.advance_time(3s);
    s.run_on_loop([&]() -> async::task<void> {
        notification_sender sender(s.loop.get_executor(), s.ctx, std::nullopt);
        co_await sender.start();
        const bool notified =
            co_await testkit::eventually_async(30s, [&] { return s.count_rows("telegram.messages") == 1; });
        CHECK(notified);
        co_await sender.stop();
    });
    CHECK(
        s.query_value(
            "select user_id from telegram.notification_recipients where due_at > now() + interval '40 s'") ==
        base::to_string(boris));
}

TEST_CASE("the account owner is notified immediately and once when staff create a sign-in link")
{
    notification_fixture s;
    s.sql("update accounts.users set notify_by_telegram = false, quiet_from = '00:00', quiet_to = '23:59'");
    events::sign_in_link_issued e;
    e.user_id = s.anna;
    events::subscriptions subs;
    subscribe_notifications(subs, s.ctx);
    const auto* entry = subs.find("telegram-bot.notifications", "sign_in_link_issued", 1);
    REQUIRE(entry);
    events::message_context context;
    context.envelope = events::wrap("web-gateway", e);
    for (int i = 0; i < 2; ++i)
        s.run_on_loop([&]() -> async::task<void> {
            const auto verdict = co_await entry->handler(context);
            CHECK(verdict.what() == events::verdict::kind::ack);
        });
    CHECK(s.count_rows(
              "telegram.messages where chat_id = 900 and body::text like '%sign out of all devices%'") == 1);
}

TEST_CASE("the bot announces a changed sign-in method once if email cannot reach the user")
{
    notification_fixture s;
    s.sql(R"(
    insert into accounts.security_alerts (notification_id, user_id, telegram_id, language, changes, due_at, notified_at, by_telegram)
    select gen_random_uuid(), id, 900, 'en',
      '[{"text": "API key created: {name}", "with": {"name": "a <key>"}}]', now(), now(), by_telegram
    from accounts.users, (values (true), (false)) as v (by_telegram) where telegram_id = 900)");
    for (int i = 0; i < 2; ++i)
        s.run_on_loop([&]() -> async::task<void> { co_await notify_sign_in_changes(s.ctx); });
    REQUIRE(s.count_rows("telegram.messages") == 1);
    CHECK(s.last_message().find("• API key created: a &lt;key&gt;") != std::string::npos);
}

TEST_CASE("an email waits while the student is on the site, and announces only unopened videos", "[telegram]")
{
    notification_fixture s;
    s.sql(R"(
    update accounts.users set telegram_id = null, telegram_verified_at = null;
    insert into accounts.requests (request_id, kind, course_id, stepik_user_id, actor)
    values (gen_random_uuid(), 'sync', 5, 900, 'student'))");
    s.unlock_lesson(501);
    s.unlock_lesson(502);
    s.advance_time(2min);
    s.notify_due_students();
    CHECK(s.count_rows("telegram.mail_queue") == 0);

    s.sql(
        "insert into accounts.lesson_views (course_id, lesson_id, user_id) select 5, 501, id from accounts.users;"
        "insert into accounts.playback_positions (user_id, course_id, lesson_id, part, ended_at)"
        " select id, 5, 501, 1, now() from accounts.users");
    s.advance_time(4min);
    s.notify_due_students();
    REQUIRE(s.count_rows("telegram.mail_queue") == 1);
    using Catch::Contains;
    CHECK_THAT(s.query_value("select q::text from telegram.mail_queue q"),
        Contains("Lesson <502>") && Contains("Course: C++ & more") && !Contains("Lesson <501>"));
}
