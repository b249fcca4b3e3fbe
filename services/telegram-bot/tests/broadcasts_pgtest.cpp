// An author writes to students. The sender is played by the test: it says what became of what lies in the
// ledger.
#include "staff_world.hpp"

#include "handlers/broadcasts/broadcaster.hpp"

using namespace coursegate;
using namespace coursegate::telegram_bot;
using namespace coursegate::telegram_bot::tests;

namespace {

constexpr std::int64_t author = 11;

// From "/admin" to the question whether to send it; returns that.
async::task<response> write_to_everybody(staff_world& w, std::string text)
{
    const auto courses = co_await w.press(author, "cast_new");
    const auto text_wanted = co_await w.press(author, staff_world::button_of(courses, "everybody"));
    CHECK(staff_world::text_of(text_wanted).find("plain text") != std::string::npos);
    co_return co_await w.write(author, std::move(text));
}

// Sends up to `most` of the messages that wait, as the daemon's sender would.
void let_out(staff_world& w, int most, const std::string& state = "sent")
{
    w.sql("update telegram.messages set state = '" + state +
          "', message_id = id, done_at = now() where id in (select id"
          " from telegram.messages where lane = 2 and state = 'waiting' order by id limit " +
          std::to_string(most) + ")");
}

std::int64_t of_state(staff_world& w, const std::string& state)
{
    return w.number("select count(*) from telegram.broadcasts where state = '" + state + "'");
}

} // namespace

TEST_CASE("an author sees the message as it will look, and each student gets it once")
{
    staff_world w;
    w.add_staff(author, "author", 5);
    w.add_students(1000, 1200);
    w.add_students(3000, 3010, 6); // another course
    w.sql(R"(
    update telegram.chats set gone_at = now() where chat_id = 1000;
    update accounts.users set notice_telegram = false where telegram_id = 1001;
    delete from telegram.chats where chat_id = 1002;
    update telegram.chats set is_group = true where chat_id = 1003;
    update accounts.users set time_zone = 'UTC', quiet_from = (now() at time zone 'UTC' - interval '2 hours')::time,
      quiet_to = (now() at time zone 'UTC' + interval '2 hours')::time where telegram_id = 1004)");
    w.play([&]() -> async::task<void> {
        const auto ask = co_await write_to_everybody(w, "A <b>new</b> lesson & more");
        REQUIRE(ask.replies.size() == 2);
        const std::string seen = "<b>Python &lt;3</b>\n\nA &lt;b&gt;new&lt;/b&gt; lesson &amp; more";
        CHECK(ask.replies[0].what.html == seen);
        CHECK(ask.replies[1].what.html.find("196 people get it") != std::string::npos);
        CHECK(w.number("select count(*) from telegram.messages") == 0);

        broadcaster b(w.loop.get_executor(), *w.with);
        co_await b.start();
        const auto send = staff_world::button_of(ask, "Send");
        co_await w.press(author, send);
        co_await w.press(author, send); // a second press sends nothing
        CHECK(w.one("select string_agg(body::json->'data'->>'what', ',') from telegram.outbox"
                    " where type = 'audit_noted'") == "broadcast.send");
        // One has blocked the bot meanwhile, one can't be reached for another reason.
        const bool began = co_await testkit::eventually_async(
            10s, [&] { return w.number("select count(*) from telegram.messages where lane = 2") > 1; });
        REQUIRE(began);
        CHECK(
            w.one("select body from telegram.messages where lane = 2 limit 1").find("new&lt;/b&gt; lesson") !=
            std::string::npos);
        let_out(w, 1, "refused");
        w.sql(
            "update telegram.chats set gone_at = now() where chat_id = (select chat_id from telegram.messages"
            " where lane = 2 and state = 'waiting' order by id limit 1)");
        let_out(w, 1, "refused");
        const bool done = co_await testkit::eventually_async(30s, [&] {
            let_out(w, 50);
            return of_state(w, "done") == 1;
        });
        CHECK(done);
        co_await b.stop();

        CHECK(w.one("select concat_ws(' ', recipients, sent, gone, failed) from telegram.broadcasts") ==
              "196 194 1 1");
        CHECK(w.number("select count(*) from telegram.messages where lane = 2") == 196);
        CHECK(w.number("select count(distinct chat_id) from telegram.messages where lane = 2") == 196);
        CHECK(w.number("select count(*) from telegram.messages where lane = 2 and twice_if_unsure") == 0);
        CHECK(
            w.one(
                "select string_agg(chat_id::text, ' ') from telegram.messages where not_before > now() + interval '1 hour'") ==
            "1004"); // sleeps
        // The message with "send" becomes how it went.
        CHECK(
            w.one("select body from telegram.messages where lane = 0 and key like '%/progress/%' order by id "
                  "desc limit 1")
                .find("Sent to 194 people") != std::string::npos);
        const auto last = co_await w.press(author, "cast_list");
        CHECK(staff_world::text_of(last).find("194 of 196") != std::string::npos);
        CHECK(staff_world::text_of(last).find(escaped("author11@example.org")) != std::string::npos);
    });
}

TEST_CASE("a broadcast that was cut off is carried on by another instance, without doubles")
{
    staff_world w;
    w.add_staff(author, "author", 5);
    w.add_students(1000, 1500);
    w.play([&]() -> async::task<void> {
        const auto ask = co_await write_to_everybody(w, "Hello");
        {
            broadcaster first(w.loop.get_executor(), *w.with);
            co_await first.start();
            co_await w.press(author, staff_world::button_of(ask, "Send"));
            const bool half = co_await testkit::eventually_async(30s, [&] {
                let_out(w, 40);
                return w.number("select sent from telegram.broadcasts") > 200;
            });
            CHECK(half);
            co_await first.stop();
        }
        // As after a kill: the lease is still the dead one's, and the last portion lies there unsettled.
        w.sql("update telegram.leases set holder = 'dead', held_until = now() + interval '1 second'");
        let_out(w, 20);
        broadcaster second(w.loop.get_executor(), *w.with);
        co_await second.start();
        const bool done = co_await testkit::eventually_async(30s, [&] {
            let_out(w, 40);
            return of_state(w, "done") == 1;
        });
        CHECK(done);
        co_await second.stop();
        CHECK(w.one("select concat_ws(' ', recipients, sent) from telegram.broadcasts") == "500 500");
        CHECK(w.number("select count(*) from telegram.messages where lane = 2") == 500);
    });
}

TEST_CASE("a broadcast that is stopped sends nothing more")
{
    staff_world w;
    w.add_staff(author, "author", 5);
    w.add_students(1000, 2000);
    w.play([&]() -> async::task<void> {
        const auto ask = co_await write_to_everybody(w, "Oops");
        broadcaster b(w.loop.get_executor(), *w.with);
        co_await b.start();
        const auto under_way = co_await w.press(author, staff_world::button_of(ask, "Send"));
        const bool some = co_await testkit::eventually_async(
            10s, [&] { return w.number("select count(*) from telegram.messages where lane = 2") > 20; });
        REQUIRE(some);
        // Nothing goes out, so no more is put in than would within two seconds.
        CHECK(w.number("select count(*) from telegram.messages where lane = 2") <= 60);
        let_out(w, 20);
        w.sql(R"(
    update telegram.messages set state = 'sending' where id in (select id from telegram.messages where
        lane = 2 and state = 'waiting' order by id limit 2))");
        co_await w.press(author, staff_world::button_of(under_way, "Stop"));
        CHECK(w.number("select count(*) from telegram.messages where lane = 2 and state = 'waiting'") == 0);
        // The two on their way can't be held back. One arrives and is counted; for the other Telegram wants a
        // pause, and it is not tried again.
        w.sql("update telegram.messages set state = 'sent', done_at = now() where id ="
              " (select min(id) from telegram.messages where state = 'sending')");
        w.sql("update telegram.messages set state = 'waiting' where state = 'sending'");
        const bool stopped =
            co_await testkit::eventually_async(10s, [&] { return of_state(w, "stopped") == 1; });
        CHECK(stopped);
        co_await b.stop();
        CHECK(w.number("select sent from telegram.broadcasts") == 21);
        CHECK(w.number("select count(*) from telegram.messages where lane = 2 and state in ('waiting', "
                       "'sending')") == 0);
    });
}

TEST_CASE("only a course's author and admins write to its students")
{
    staff_world w;
    w.add_staff(author, "author", 5);
    w.add_staff(12, "support");
    w.add_staff(13, "author", 6);
    w.add_students(1000, 1010);
    w.play([&]() -> async::task<void> {
        for (const std::int64_t who : {12, 13, 1000}) {
            const auto no = co_await w.press(who, "cast_to_5_everybody");
            CHECK(no.writes.empty());
        }
        // An author who wrote it, and is none any more when "send" is pressed.
        const auto ask = co_await write_to_everybody(w, "Hello");
        w.sql("update accounts.user_roles set course_id = 6 where course_id = 5");
        const auto no = co_await w.press(author, staff_world::button_of(ask, "Send"));
        CHECK(no.writes.empty());
        CHECK(of_state(w, "draft") == 1);
    });
}

TEST_CASE("a photo is not sent to anybody: its author is asked for words, and the question stays open")
{
    staff_world w;
    w.add_staff(author, "author", 5);
    w.add_students(1000, 1010);
    w.play([&]() -> async::task<void> {
        const auto courses = co_await w.press(author, "cast_new");
        co_await w.press(author, staff_world::button_of(courses, "everybody"));
        update photo;
        photo.what = happened::message;
        const auto no = co_await w.take(author, std::move(photo));
        CHECK(staff_world::text_of(no) == "I understand text only: write it in words, please.\n");
        const auto ask = co_await w.write(author, "Hello");
        CHECK(staff_world::text_of(ask).find("10 people get it") != std::string::npos);
    });
}

TEST_CASE("a broadcast can be for those who have not passed a lesson, or were not seen lately")
{
    staff_world w;
    w.add_staff(author, "author", 5);
    w.add_students(1000, 1010);
    w.sql(R"(
    insert into learning.stepik_modules (course_id, module_id, position, title)
    values (5, 1, 1, 'm');insert into learning.stepik_lessons (course_id, lesson_id, module_id, position,
        title, steps_amount,
        gradable_steps, first_seen_at) values (5, 501, 1, 1, 'Loops & more', 3, 2, now());
    insert into learning.lesson_progress (course_id, stepik_user_id, lesson_id, passed, steps_passed,
        steps_total,
        missing_steps, backfill) select 5, n, 501, n < 1003, 1, 2, '{}', false
    from generate_series(1000, 1005) as n;
    update learning.enrolments set last_viewed = now() - interval '8 days' where stepik_user_id < 1002)");
    w.play([&]() -> async::task<void> {
        const auto whom = co_await w.press(author, "cast_new_5");
        CHECK(staff_world::has_button(whom, "everybody: 10"));
        CHECK(staff_world::has_button(whom, "7 days: 2"));
        CHECK(staff_world::has_button(whom, "30 days: 0"));
        const auto lessons = co_await w.press(author, staff_world::button_of(whom, "have not passed"));
        co_await w.press(author, staff_world::button_of(lessons, "Loops & more"));
        const auto ask = co_await w.write(author, "You can do it");
        CHECK(staff_world::text_of(ask).find("have not passed “Loops &amp; more” yet") != std::string::npos);
        CHECK(staff_world::text_of(ask).find("7 people get it") != std::string::npos);
        // Telegram's apps cut what is too long: neither the beginning nor the rest is taken for the message.
        co_await w.press(author, staff_world::button_of(ask, "Write it anew"));
        const auto beginning = co_await w.write(author, std::string(3001, 'x'));
        CHECK(staff_world::text_of(beginning).find("too long: 3,000 characters") != std::string::npos);
        const auto rest = co_await w.write(author, "the rest");
        CHECK(staff_world::text_of(rest).find("/courses") != std::string::npos);
        co_await w.press(author, staff_world::button_of(beginning, "Write it anew"));
        const auto again = co_await w.write(author, "Short");
        CHECK(again.replies.size() == 2);
        // Nor is anybody written to who is no student of the course any more.
        w.sql("update learning.enrolments set left_at = now() where stepik_user_id = 1008;"
              "update learning.enrolments set is_teacher = true where stepik_user_id = 1009");
        const auto fewer = co_await w.press(author, "cast_new_5");
        CHECK(staff_world::has_button(fewer, "everybody: 8"));
        w.sql("update catalog.courses set access_until = now()");
        const auto nobody = co_await w.press(author, "cast_new_5");
        CHECK(staff_world::has_button(nobody, "everybody: 0"));
    });
}

TEST_CASE("a broadcast leaves out the students who have blocked its course or its writer")
{
    staff_world w;
    w.add_staff(author, "author", 5);
    w.add_students(1000, 1010);
    w.sql(R"(
    insert into accounts.refused_senders select id, 'course/5' from accounts.users where telegram_id = 1001;
    insert into accounts.refused_senders select id, 'course/6' from accounts.users where telegram_id = 1002;
    insert into accounts.refused_senders select s.id, 'user/' || a.id from accounts.users s, accounts.users a
      where s.telegram_id = 1003 and a.telegram_id = 11)");
    w.play([&]() -> async::task<void> {
        const auto ask = co_await write_to_everybody(w, "News");
        broadcaster b(w.loop.get_executor(), *w.with);
        co_await b.start();
        const auto send = staff_world::button_of(ask, "Send");
        co_await w.press(author, send);
        auto is_done = [&] {
            let_out(w, 50);
            return of_state(w, "done") == 1;
        };
        const bool done = co_await testkit::eventually_async(30s, is_done);
        CHECK(done);
        co_await b.stop();
    });
    CHECK(w.one("select string_agg(chat_id::text, ' ' order by chat_id) from telegram.broadcast_recipients"
                " where outcome = 'declined'") == "1001 1003");
}
