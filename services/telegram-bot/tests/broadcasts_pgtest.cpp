// Broadcasts to students. The test simulates the sender by setting the outcome of queued messages. In
// telegram.messages, priority 0 is a reply and 2 a broadcast.
#include "staff_fixture.hpp"

#include "handlers/broadcasts/broadcast_actions.hpp"
#include "handlers/broadcasts/broadcaster.hpp"
#include "storage/broadcast_recipients.hpp"

using namespace coursegate;
using namespace coursegate::telegram_bot;
using namespace coursegate::telegram_bot::tests;

namespace {

constexpr std::int64_t author = 11;

// Goes from "/admin" to the send confirmation, and returns it.
async::task<response> draft_broadcast_to_all(staff_fixture& fixture, std::string text)
{
    const auto courses = co_await fixture.press_button(author, "cast_new");
    const auto text_wanted =
        co_await fixture.press_button(author, staff_fixture::button_data(courses, "All students"));
    CHECK(staff_fixture::text_of(text_wanted).contains("Markdown"));
    co_return co_await fixture.send_text(author, std::move(text));
}

// Sends up to `limit` of the messages that wait, as the daemon's sender would.
void simulate_sending(staff_fixture& fixture, int limit, const std::string& state = "sent")
{
    fixture.sql("update telegram.messages set state = '" + state +
                "', message_id = id, done_at = now() where id in (select id"
                " from telegram.messages where priority = 2 and state = 'waiting' order by id limit " +
                std::to_string(limit) + ")");
}

std::int64_t count_in_state(staff_fixture& fixture, const std::string& state)
{
    return fixture.query_number("select count(*) from telegram.broadcasts where state = '" + state + "'");
}

} // namespace

TEST_CASE("an author previews a broadcast, and each student gets it once")
{
    staff_fixture fixture;
    fixture.add_staff(author, "author", 5);
    fixture.add_students(1000, 1200);
    fixture.add_students(3000, 3010, 6); // another course
    fixture.sql(R"(
    update telegram.chats set unreachable_at = now() where chat_id = 1000;
    update accounts.users set notify_by_telegram = false where telegram_id = 1001;
    delete from telegram.chats where chat_id = 1002;
    update telegram.chats set is_group = true where chat_id = 1003;
    update accounts.users set time_zone = 'UTC', quiet_from = (now() at time zone 'UTC' - interval '2 hours')::time,
      quiet_to = (now() at time zone 'UTC' + interval '2 hours')::time where telegram_id = 1004)");
    fixture.run_scenario([&]() -> async::task<void> {
        const auto confirmation = co_await draft_broadcast_to_all(fixture, "A <b>new</b> lesson & more");
        REQUIRE(confirmation.replies.size() == 2);
        const std::string expected_text =
            "<b>Python &lt;3</b>\n\nA &lt;b&gt;new&lt;/b&gt; lesson &amp; more\n\nReply to: author11@example.org";
        CHECK(confirmation.replies[0].content.html == expected_text);
        CHECK(confirmation.replies[1].content.html.contains("200 students: 196 via Telegram, 4 unreachable"));
        CHECK(fixture.query_number("select count(*) from telegram.messages") == 0);

        broadcaster worker(fixture.loop.get_executor(), *fixture.ctx);
        co_await worker.start();
        const auto send = staff_fixture::button_data(confirmation, "Send");
        co_await fixture.press_button(author, send);
        co_await fixture.press_button(author, send); // a second press sends nothing
        CHECK(fixture.query_value("select string_agg(body::json->'data'->>'action', ',') from telegram.outbox"
                                  " where type = 'audit_entry_created'") == "broadcast.send");
        // One has blocked the bot meanwhile, one can't be reached for another reason.
        const bool has_started = co_await testkit::eventually_async(10s, [&] {
            return fixture.query_number("select count(*) from telegram.messages where priority = 2") > 1;
        });
        REQUIRE(has_started);
        CHECK(fixture.query_value("select body from telegram.messages where priority = 2 limit 1")
                .contains("new&lt;/b&gt; lesson"));
        simulate_sending(fixture, 1, "refused");
        fixture.sql(
            "update telegram.chats set unreachable_at = now() where chat_id = (select chat_id from telegram.messages"
            " where priority = 2 and state = 'waiting' order by id limit 1)");
        simulate_sending(fixture, 1, "refused");
        const bool has_finished = co_await testkit::eventually_async(30s, [&] {
            simulate_sending(fixture, 50);
            return count_in_state(fixture, "done") == 1;
        });
        CHECK(has_finished);
        co_await worker.stop();

        CHECK(
            fixture.query_value(
                "select concat_ws(' ', recipient_count, sent_count, bot_blocked_count, failed_count) from telegram.broadcasts") ==
            "200 194 1 1");
        CHECK(fixture.query_number("select count(*) from telegram.messages where priority = 2") == 196);
        CHECK(fixture.query_number(
                  "select count(distinct chat_id) from telegram.messages where priority = 2") == 196);
        CHECK(
            fixture.query_number(
                "select count(*) from telegram.messages where priority = 2 and resend_if_unconfirmed") == 0);
        CHECK(
            fixture.query_value(
                "select string_agg(chat_id::text, ' ') from telegram.messages where not_before > now() + interval '1 hour'") ==
            "1004"); // sleeps
        // The confirmation message is edited to show the result.
        CHECK(fixture
                .query_value(
                    "select body from telegram.messages where priority = 0 and key like '%/progress/%' order by id "
                    "desc limit 1")
                .contains("Sent: 194 via Telegram, 5 unreachable, 1 failed or unconfirmed"));
        const auto last = co_await fixture.press_button(author, "cast_list");
        CHECK(staff_fixture::text_of(last).contains("194 of 200"));
        CHECK(staff_fixture::text_of(last).contains(escape_html("author11@example.org")));
    });
}

TEST_CASE("another instance resumes an interrupted broadcast without duplicates")
{
    staff_fixture fixture;
    fixture.add_staff(author, "author", 5);
    fixture.add_students(1000, 1500);
    fixture.run_scenario([&]() -> async::task<void> {
        const auto confirmation = co_await draft_broadcast_to_all(fixture, "Hello");
        {
            broadcaster first(fixture.loop.get_executor(), *fixture.ctx);
            co_await first.start();
            co_await fixture.press_button(author, staff_fixture::button_data(confirmation, "Send"));
            const bool half = co_await testkit::eventually_async(30s, [&] {
                simulate_sending(fixture, 40);
                return fixture.query_number("select sent_count from telegram.broadcasts") > 200;
            });
            CHECK(half);
            co_await first.stop();
        }
        // As after a kill: the dead instance still holds the lease, and the last batch has no outcomes.
        fixture.sql("update telegram.leases set holder = 'dead', held_until = now() + interval '1 second'");
        simulate_sending(fixture, 20);
        broadcaster second(fixture.loop.get_executor(), *fixture.ctx);
        co_await second.start();
        const bool has_finished = co_await testkit::eventually_async(30s, [&] {
            simulate_sending(fixture, 40);
            return count_in_state(fixture, "done") == 1;
        });
        CHECK(has_finished);
        co_await second.stop();
        CHECK(
            fixture.query_value(
                "select concat_ws(' ', recipient_count, sent_count) from telegram.broadcasts") == "500 500");
        CHECK(fixture.query_number("select count(*) from telegram.messages where priority = 2") == 500);
    });
}

TEST_CASE("a broadcast that is stopped sends nothing more")
{
    staff_fixture fixture;
    fixture.add_staff(author, "author", 5);
    fixture.add_students(1000, 2000);
    fixture.run_scenario([&]() -> async::task<void> {
        const auto confirmation = co_await draft_broadcast_to_all(fixture, "Oops");
        broadcaster worker(fixture.loop.get_executor(), *fixture.ctx);
        co_await worker.start();
        const auto in_progress =
            co_await fixture.press_button(author, staff_fixture::button_data(confirmation, "Send"));
        const bool some = co_await testkit::eventually_async(10s, [&] {
            return fixture.query_number("select count(*) from telegram.messages where priority = 2") > 20;
        });
        REQUIRE(some);
        // Nothing is sent, so at most two seconds' worth is queued.
        CHECK(fixture.query_number("select count(*) from telegram.messages where priority = 2") <= 60);
        simulate_sending(fixture, 20);
        fixture.sql(R"(
    update telegram.messages set state = 'sending' where id in (select id from telegram.messages where
        priority = 2 and state = 'waiting' order by id limit 2))");
        co_await fixture.press_button(author, staff_fixture::button_data(in_progress, "Stop"));
        CHECK(fixture.query_number(
                  "select count(*) from telegram.messages where priority = 2 and state = 'waiting'") == 0);
        // The two in flight cannot be cancelled. One arrives and is counted; the other is rate limited and not
        // retried.
        fixture.sql("update telegram.messages set state = 'sent', done_at = now() where id ="
                    " (select min(id) from telegram.messages where state = 'sending')");
        fixture.sql("update telegram.messages set state = 'waiting' where state = 'sending'");
        const bool stopped =
            co_await testkit::eventually_async(10s, [&] { return count_in_state(fixture, "stopped") == 1; });
        CHECK(stopped);
        co_await worker.stop();
        CHECK(fixture.query_number("select sent_count from telegram.broadcasts") == 21);
        CHECK(fixture.query_number(
                  "select count(*) from telegram.messages where priority = 2 and state in ('waiting', "
                  "'sending')") == 0);
    });
}

TEST_CASE("a broadcast can be stopped while its recipients are being chosen")
{
    staff_fixture fixture;
    fixture.add_staff(author, "author", 5);
    fixture.add_students(1000, 1010);
    fixture.run_scenario([&]() -> async::task<void> {
        const auto confirmation = co_await draft_broadcast_to_all(fixture, "Oops");
        fixture.sql("select pg_advisory_lock(hashtextextended('telegram.resolve_recipients', 0))");
        broadcaster worker(fixture.loop.get_executor(), *fixture.ctx);
        co_await worker.start();
        const auto in_progress =
            co_await fixture.press_button(author, staff_fixture::button_data(confirmation, "Send"));
        const auto is_choosing = [&] {
            return fixture.query_number(
                       "select count(*) from pg_stat_activity"
                       " where datname = current_database() and wait_event = 'advisory'") == 1;
        };
        const bool has_begun = co_await testkit::eventually_async(30s, is_choosing);
        CHECK(has_begun);
        co_await fixture.press_button(author, staff_fixture::button_data(in_progress, "Stop"));
        CHECK(count_in_state(fixture, "stopping") == 1);
        CHECK(is_choosing());
        fixture.sql("select pg_advisory_unlock_all()");
        const bool stopped =
            co_await testkit::eventually_async(30s, [&] { return count_in_state(fixture, "stopped") == 1; });
        CHECK(stopped);
        co_await worker.stop();
        CHECK(fixture.query_number("select count(*) from telegram.messages where priority = 2") == 0);
    });
}

TEST_CASE("only a course's author and admins write to its students")
{
    staff_fixture fixture;
    fixture.add_staff(author, "author", 5);
    fixture.add_staff(12, "support");
    fixture.add_staff(13, "author", 6);
    fixture.add_students(1000, 1010);
    fixture.run_scenario([&]() -> async::task<void> {
        for (const std::int64_t telegram_id : {12, 13, 1000}) {
            const auto rejection = co_await fixture.press_button(telegram_id, "cast_to_5_everybody");
            CHECK(rejection.writes.empty());
        }
        // The author loses the role before pressing "send".
        const auto confirmation = co_await draft_broadcast_to_all(fixture, "Hello");
        fixture.sql("update accounts.user_roles set course_id = 6 where course_id = 5");
        const auto rejection =
            co_await fixture.press_button(author, staff_fixture::button_data(confirmation, "Send"));
        CHECK(rejection.writes.empty());
        CHECK(count_in_state(fixture, "draft") == 1);
    });
}

TEST_CASE("a photo is not broadcast: the author is asked for text, and the prompt stays active")
{
    staff_fixture fixture;
    fixture.add_staff(author, "author", 5);
    fixture.add_students(1000, 1010);
    fixture.run_scenario([&]() -> async::task<void> {
        const auto courses = co_await fixture.press_button(author, "cast_new");
        co_await fixture.press_button(author, staff_fixture::button_data(courses, "All students"));
        update photo;
        photo.kind = update_kind::message;
        const auto rejection = co_await fixture.handle_update(author, std::move(photo));
        CHECK(staff_fixture::text_of(rejection) == "I can only read text. Please send a text message.\n");
        const auto confirmation = co_await fixture.send_text(author, "Hello");
        CHECK(staff_fixture::text_of(confirmation).contains("10 students: 10 via Telegram"));
    });
}

TEST_CASE("a broadcast can be for those who have not passed a lesson, or were not seen lately")
{
    staff_fixture fixture;
    fixture.add_staff(author, "author", 5);
    fixture.add_students(1000, 1010);
    fixture.sql(R"(
    insert into learning.stepik_modules (course_id, module_id, position, title)
    values (5, 1, 1, 'm');insert into learning.stepik_lessons (course_id, lesson_id, module_id, position,
        title, steps_amount,
        gradable_steps, first_seen_at) values (5, 501, 1, 1, 'Loops & more', 3, 2, now());
    insert into learning.lesson_progress (course_id, stepik_user_id, lesson_id, passed, steps_passed,
        steps_total,
        missing_steps, backfill) select 5, n, 501, n < 1003, 1, 2, '{}', false
    from generate_series(1000, 1005) as n;
    update learning.enrollments set last_viewed = now() - interval '8 days' where stepik_user_id < 1002)");
    fixture.run_scenario([&]() -> async::task<void> {
        const auto audience_prompt = co_await fixture.press_button(author, "cast_new_5");
        CHECK(staff_fixture::has_button(audience_prompt, "All students: 10"));
        CHECK(staff_fixture::has_button(audience_prompt, "7 days: 2"));
        const auto lessons = co_await fixture.press_button(
            author, staff_fixture::button_data(audience_prompt, "Have not passed"));
        co_await fixture.press_button(author, staff_fixture::button_data(lessons, "Loops & more"));
        const auto confirmation = co_await fixture.send_text(author, "You can do it");
        CHECK(staff_fixture::text_of(confirmation).contains("Have not passed “Loops &amp; more” yet"));
        CHECK(staff_fixture::text_of(confirmation).contains("7 students: 7 via Telegram"));
        // Telegram's apps cut what is too long: neither the beginning nor the rest is taken for the message.
        co_await fixture.press_button(author, staff_fixture::button_data(confirmation, "Rewrite message"));
        const auto beginning = co_await fixture.send_text(author, std::string(3001, 'x'));
        CHECK(staff_fixture::text_of(beginning).contains("too long. The limit is 3,000 characters"));
        const auto second_part_reply = co_await fixture.send_text(author, "the rest");
        CHECK(staff_fixture::text_of(second_part_reply).contains("I am a bot"));
        co_await fixture.press_button(author, staff_fixture::button_data(beginning, "Rewrite message"));
        const auto retry_reply = co_await fixture.send_text(author, "Short");
        CHECK(retry_reply.replies.size() == 2);
        // Former students get no message either.
        fixture.sql("update learning.enrollments set left_at = now() where stepik_user_id = 1008;"
                    "update learning.enrollments set is_teacher = true where stepik_user_id = 1009");
        const auto fewer = co_await fixture.press_button(author, "cast_new_5");
        CHECK(staff_fixture::has_button(fewer, "All students: 8"));
        fixture.sql("update catalog.courses set access_until = now()");
        const auto nobody = co_await fixture.press_button(author, "cast_new_5");
        CHECK(staff_fixture::has_button(nobody, "All students: 0"));
    });
}

TEST_CASE(
    "a guest is a student, but is reached in Telegram only after accepting the course", "[with-guest-list]")
{
    staff_fixture fixture;
    fixture.add_students(1000, 1003);
    fixture.sql(R"(
    delete from learning.enrollments where stepik_user_id > 1000;
    insert into guests.guests (guest_id, course_id, email, user_id)
      select id, 5, email, id from accounts.users where telegram_id in (1000, 1001))");
    const auto routes = [&] {
        return fixture.query_value(R"(
    select string_agg(concat_ws(' ', chat_id, coalesce(nullif(bot, ''), 'email'), case when is_stranger then 'limited' end), ', ' order by chat_id)
    from telegram.delivery_routes(array(select id from accounts.users where telegram_id < 1002), '{5, 5}', '{5}', null, false,
      '{main}', true))");
    };
    CHECK(routes() == "1000 main, 1001 email limited");
    // A view from before the account was verified does not count: the author could have made it.
    fixture.sql(
        "insert into accounts.lesson_views (course_id, lesson_id, user_id, last_at) select 5, 501, id, '2020-01-01' from accounts.users");
    CHECK(routes() == "1000 main, 1001 email limited");
    fixture.sql("update accounts.lesson_views set last_at = now()");
    CHECK(routes() == "1000 main, 1001 main");
}

TEST_CASE("a broadcast leaves out the students who have blocked its course or its author")
{
    staff_fixture fixture;
    fixture.add_staff(author, "author", 5);
    fixture.add_students(1000, 1010);
    fixture.sql(R"(
    insert into accounts.blocked_senders select id, 'course/5' from accounts.users where telegram_id = 1001;
    insert into accounts.blocked_senders select id, 'course/6' from accounts.users where telegram_id = 1002;
    insert into accounts.blocked_senders select s.id, 'user/' || a.id from accounts.users s, accounts.users a
      where s.telegram_id = 1003 and a.telegram_id = 11)");
    fixture.run_scenario([&]() -> async::task<void> {
        const auto confirmation = co_await draft_broadcast_to_all(fixture, "News");
        broadcaster worker(fixture.loop.get_executor(), *fixture.ctx);
        co_await worker.start();
        const auto send = staff_fixture::button_data(confirmation, "Send");
        co_await fixture.press_button(author, send);
        auto is_done = [&] {
            simulate_sending(fixture, 50);
            return count_in_state(fixture, "done") == 1;
        };
        const bool has_finished = co_await testkit::eventually_async(30s, is_done);
        CHECK(has_finished);
        co_await worker.stop();
    });
    CHECK(fixture.query_value(
              "select string_agg(chat_id::text, ' ' order by chat_id) from telegram.broadcast_recipients"
              " where outcome = 'declined'") == "1001 1003");
}

namespace {

// Students 1000 to 1009 are stuck at the lesson "Loops", the last of two. The recipients of odd numbers have no bot.
void add_stuck_students(staff_fixture& fixture)
{
    fixture.add_students(1000, 1010);
    fixture.sql(R"(
    insert into learning.stepik_modules (course_id, module_id, position, title) values (5, 1, 1, 'm');
    insert into learning.stepik_lessons (course_id, lesson_id, module_id, position, title, steps_amount, gradable_steps,
        first_seen_at) values (5, 500, 1, 1, 'Start', 3, 2, now()), (5, 501, 1, 2, 'Loops', 3, 2, now());
    insert into learning.lesson_progress (course_id, stepik_user_id, lesson_id, passed, steps_passed, steps_total,
        missing_steps, backfill) select 5, n, 501, false, 1, 2, '{}', false from generate_series(1000, 1009) n;
    insert into accounts.at_risk_students select 'stuck', 5, n, now() from generate_series(1000, 1009) n;
    delete from telegram.chats where chat_id >= 1000 and chat_id % 2 = 1)");
}

async::task<void> run_broadcasts_to_completion(staff_fixture& fixture)
{
    broadcaster worker(fixture.loop.get_executor(), *fixture.ctx);
    co_await worker.start();
    auto is_done = [&] {
        simulate_sending(fixture, 100);
        fixture.sql("update telegram.mail_queue set state = 'sent'");
        return count_in_state(fixture, "accepted") + count_in_state(fixture, "sending") == 0;
    };
    const bool has_finished = co_await testkit::eventually_async(30s, is_done);
    CHECK(has_finished);
    co_await worker.stop();
}

} // namespace

TEST_CASE("the default message reaches each stuck student by bot or email, in their language and after their "
          "quiet hours")
{
    staff_fixture fixture;
    fixture.add_staff(author, "author", 5);
    add_stuck_students(fixture);
    fixture.sql(R"(
    update accounts.users set first_name = 'Ann', locale = 'en' where telegram_id in (1000, 1001);
    update accounts.users set marketing_consent_text = 'yes', marketing_consent_changed_at = now() where telegram_id = 1001;
    update accounts.users set muted_topics = '{news}' where telegram_id = 1003;
    insert into accounts.at_risk_students values ('no_account', 5, 1), ('no_account', 5, 2), ('no_account', 6, 3);
    update accounts.users set time_zone = 'UTC', quiet_from = (now() at time zone 'UTC' - interval '2 hours')::time,
      quiet_to = (now() at time zone 'UTC' + interval '2 hours')::time where telegram_id = 1005)");
    const auto mail_to = [&](const std::string& number, const std::string& column) {
        return fixture.query_value("select " + column +
                                   " from telegram.mail_queue q join accounts.users u on u.id = user_id"
                                   " where telegram_id = " +
                                   number);
    };
    fixture.run_scenario([&]() -> async::task<void> {
        fixture.ctx->has_mail = true;
        const auto audience_prompt = co_await fixture.press_button(author, "cast_new_5");
        const auto reply = co_await fixture.press_button(
            author, staff_fixture::button_data(audience_prompt, "Stuck for a week: 10"));
        const auto confirmation =
            co_await fixture.press_button(author, staff_fixture::button_data(reply, "message template"));
        CHECK_THAT(staff_fixture::text_of(confirmation),
            Catch::Contains("10 students: 5 via Telegram, 4 by email, 1 unreachable"));
        for (const auto& screen :
            {staff_fixture::text_of(audience_prompt), staff_fixture::text_of(confirmation)})
            CHECK_THAT(
                screen, Catch::Contains("2 students on Stepik have no account here yet, and are left out."));
        const auto offer = co_await fixture.press_button(
            author, staff_fixture::button_data(confirmation, "marketing message"));
        CHECK_THAT(
            staff_fixture::text_of(offer), Catch::Contains("5 via Telegram, 1 by email, 4 unreachable"));
        co_await fixture.press_button(author, staff_fixture::button_data(offer, "marketing message"));
        co_await fixture.press_button(author, staff_fixture::button_data(confirmation, "Send"));

        // 1002 turns out to have blocked the bot.
        broadcaster first(fixture.loop.get_executor(), *fixture.ctx);
        co_await first.start();
        auto is_queued = [&] {
            return fixture.query_number("select count(*) from telegram.mail_queue") == 4;
        };
        const bool queued = co_await testkit::eventually_async(10s, is_queued);
        CHECK(queued);
        co_await first.stop();
        CHECK_THAT(fixture.query_value("select body from telegram.messages where chat_id = 1000"),
            Catch::Contains("Hello, Ann!") && Catch::Contains("/app/lessons/501?course=5") &&
                Catch::Contains("/block-sender?token="));
        fixture.sql("update telegram.chats set unreachable_at = now() where chat_id = 1002;"
                    "update telegram.messages set state = 'refused', done_at = now() where chat_id = 1002");
        co_await run_broadcasts_to_completion(fixture);
    });
    CHECK(
        fixture.query_value(
            "select concat_ws(' ', recipient_count, sent_count, sent_by_email_count, opted_out_count, bot_blocked_count) from telegram.broadcasts") ==
        "10 9 5 1 0");
    CHECK_THAT(mail_to("1001", "subject || body"),
        Catch::StartsWith("Python <3: Need a hand?Hello, Ann!\n\nIt looks like “Loops”") &&
            Catch::Contains("https://school.example/lessons/501"));
    CHECK_THAT(
        mail_to("1002", "subject || body"), Catch::StartsWith("Python <3: Нужна помощь?Здравствуйте!\n"));
    CHECK(mail_to("1005", "(due_at > now() + interval '1 hour')::text") == "true");
    CHECK(mail_to("1007", "(due_at > now())::text") == "false");
}

TEST_CASE("a message to all contacts skips a student whose course is closed, and a personal one does not")
{
    staff_fixture fixture;
    fixture.add_students(1000, 1002);
    broadcast message;
    message.courses = {5};
    message.target_audience = {audience::kind::filtered, 0, "contacts"};
    db::session session{fixture.settings_as("telegram-bot")};
    const auto recipients = [&] {
        return session.transact(
            [&](db::transaction& tx) { return preview_broadcast(tx, message, {}).reach.total(); });
    };
    const auto before = recipients();
    fixture.sql(
        "insert into accounts.course_closures select id, 5 from accounts.users where telegram_id = 1000");
    CHECK(recipients() == before - 1);
    message.student =
        base::parse_uuid(fixture.query_value("select user_id from accounts.course_closures")).value();
    CHECK(recipients() == 1);
}

TEST_CASE("a broadcast skips a bounced address, and an alias of a mailbox that has opted out")
{
    staff_fixture fixture;
    fixture.add_students(1000, 1002);
    fixture.sql(
        "update accounts.users set email = 'ann+1@example.org', created_by = 'user/bob', email_verified_at = null where telegram_id = 1000;"
        "update accounts.users set email = 'ann@example.org', email_verified_at = now() where telegram_id = 1001");
    const auto is_reachable = [&] {
        return fixture.query_number(
                   "select count(bot) from accounts.users, telegram.delivery_route(id, 5, null, false, '{}', true)"
                   " where telegram_id = 1000") == 1;
    };
    CHECK(is_reachable());
    fixture.sql(GENERATE(as<std::string>(),
        "insert into telegram.mail_bounces select id, md5(email) from accounts.users where telegram_id = 1000",
        "insert into accounts.blocked_senders select id, 'course/5' from accounts.users where telegram_id = 1001",
        "update accounts.users set muted_topics = '{news}' where telegram_id = 1001"));
    CHECK_FALSE(is_reachable());
    fixture.sql("update accounts.users set email = 'other@example.org' where telegram_id = 1000");
    CHECK(is_reachable());
}

TEST_CASE("an automated message is sent once for each trigger, within the daily limit for people who never "
          "signed in")
{
    staff_fixture fixture;
    const auto writer = fixture.add_staff(author, "author", 5);
    add_stuck_students(fixture);
    // An author made the accounts 2000 to 2059, and nobody has signed in to them. 2059 was last seen a year ago,
    // long before the course was paused. 2058 has waited for three of the last five weeks.
    fixture.add_students(2000, 2060);
    fixture.sql(R"(
    update accounts.users set telegram_id = null, telegram_verified_at = null, stepik_id_scope_course_ids = '{5}' where stepik_user_id >= 2000;
    update learning.enrollments set last_viewed = now() - interval '15 days' where stepik_user_id >= 2000;
    update learning.enrollments set last_viewed = now() - interval '1 year' where stepik_user_id = 2059;
    update learning.enrollments set last_viewed = now() - interval '36 days' where stepik_user_id = 2058;
    insert into accounts.student_waits select 5, n, now() - interval '36 days', now() - interval '15 days'
      from generate_series(2058, 2059) n;
    insert into accounts.at_risk_students select 'away', 5, n, now() from generate_series(2000, 2059) n)");
    const auto sent_to = [&](const std::string& audience) {
        return fixture.query_number(
            "select coalesce(sum(recipient_count), 0) from telegram.broadcasts where audience = '" +
            audience + "'");
    };
    fixture.run_scenario([&]() -> async::task<void> {
        fixture.ctx->has_mail = true;
        bool is_enabled = false;
        auto switch_all = [&](db::transaction& tx) {
            site::actor by;
            by.principal = "user/" + base::to_string(writer);
            for (const auto trigger : automation_triggers)
                set_automated_message(tx, *fixture.ctx, by, {5, trigger, is_enabled, {}, {}, false, writer},
                    default_message(fixture.catalogue, trigger, "uk"));
        };
        auto poll_again = [&](std::string change) -> async::task<void> {
            fixture.sql(change + "; update telegram.automated_messages set checked_at = '-infinity'");
            co_await send_automated_messages(*fixture.ctx);
        };
        co_await fixture.pool.transact(switch_all);
        co_await poll_again("select 1");
        CHECK(fixture.query_number("select count(*) from telegram.broadcasts") == 0);
        is_enabled = true;
        fixture.sql("update catalog.courses set state = 'paused', archived_at = now()");
        co_await fixture.pool.transact(switch_all);
        co_await poll_again("select 1");
        CHECK(fixture.query_number("select count(*) from telegram.broadcasts") == 0);
        co_await poll_again("update catalog.courses set state = 'connected', archived_at = null");
        CHECK(
            fixture.query_number(
                "select count(*) from telegram.automated_messages where body is null and subject is null") ==
            3);
        CHECK(std::vector{sent_to("stuck"), sent_to("away"), sent_to("finishing")} ==
              std::vector<std::int64_t>{10, 50, 0});
        co_await poll_again("update telegram.broadcasts set started_at = now() - interval '25 hours'");
        CHECK(std::vector{sent_to("stuck"), sent_to("away")} == std::vector<std::int64_t>{10, 59});
        // 1000 has passed "Loops", and is stuck at the only other lesson.
        co_await poll_again("update learning.lesson_progress set passed = true where stepik_user_id = 1000");
        CHECK(std::vector{sent_to("stuck"), sent_to("finishing")} == std::vector<std::int64_t>{11, 1});
        co_await run_broadcasts_to_completion(fixture);
        CHECK(fixture.query_number("select sum(sent_count) from telegram.broadcasts") == 71);

        const auto leaver =
            base::parse_uuid(fixture.query_value("select id from accounts.users where stepik_user_id = 1001"))
                .value();
        co_await fixture.pool.transact([&](db::transaction& tx) { erase_recipient(tx, leaver); });
        for (const std::string table :
            {"v_personal_data", "automated_message_deliveries", "unsolicited_notifications", "mail_queue"})
            CHECK(fixture.query_number("select count(*) from telegram." + table + " where user_id = '" +
                                       base::to_string(leaver) + "'") == 0);
    });
}
