// The student menu, from /start to a lesson.
#include "student_fixture.hpp"

#include <map>
#include <set>

using namespace coursegate;
using namespace coursegate::telegram_bot;
using namespace coursegate::telegram_bot::tests;

namespace {

std::vector<std::string> numbered_titles(const std::string& name, int count)
{
    std::vector<std::string> out;
    for (int i = 1; i <= count; ++i)
        out.push_back(name + " " + std::to_string(i));
    return out;
}

// Confirms the pending grants, because the menu would show a video that is unlocking as the next step.
void finish_unlocking(student_fixture& fixture)
{
    fixture.sql(
        "update access.grants set state = 'confirmed', confirmed_at = now() where state = 'requested'");
    fixture.grant_lesson(503, "confirmed");
}

} // namespace

TEST_CASE("/start shows the student's name, progress and next lesson", "[telegram][with-all]")
{
    const std::map<std::string, std::string> expected{
        {"en", "👋 Hello, Anna &lt;3!\n"
               "\n"
               "📚 <b>C++ from the start</b>\n"
               "Passed 2 of 3 lessons with tasks · 3 videos unlocked\n"
               "\n"
               "👉 Next: <b>Tasks &amp; more</b>, step 4 on Stepik\n"
               "[👉 Tasks & more](lesson_5_504)\n"
               "[📂 All modules](back_5_1)\n"
               "[🔄 Refresh progress](check_5)\n"
               "[☰ Menu](home)"},
        {"ru", "👋 Здравствуйте, Anna &lt;3!\n\n📚 <b>C++ from the start</b>\n"
               "Пройдено 2 из 3 уроков с заданиями · 3 видео открыты\n\n👉 Дальше: <b>Tasks &amp; more</b>"
               ", шаг 4 на Stepik\n"
               "[👉 Tasks & more](lesson_5_504)\n[📂 Все модули](back_5_1)\n"
               "[🔄 Обновить прогресс](check_5)\n"
               "[☰ Меню](home)"},
        {"uk", "👋 Вітаю, Anna &lt;3!\n\n📚 <b>C++ from the start</b>\n"
               "Пройдено 2 з 3 уроків із завданнями · 3 відео відкрито\n\n👉 Далі: <b>Tasks &amp; more</b>"
               ", крок 4 на Stepik\n"
               "[👉 Tasks & more](lesson_5_504)\n[📂 Усі модулі](back_5_1)\n"
               "[🔄 Оновити прогрес](check_5)\n"
               "[☰ Меню](home)"}};
    student_fixture fixture;
    fixture.sql("update access.grants set confirmed_at = now() - interval '2 days' where lesson_id = 501");
    CHECK_THAT(render_as_text(fixture.run_command(handle_start)),
        Contains("👉 Next: <b>Loops</b>\n[▶️ Watch](https://site.example/app/watch/502/next)"));
    finish_unlocking(fixture);
    for (const auto& [language, text] : expected) {
        fixture.sql("update accounts.users set locale = '" + language + "'");
        CHECK(render_as_text(fixture.run_command(handle_start)) == text);
    }
}

TEST_CASE("Home begins with what is next, and Library lists what the person has", "[telegram][with-rewards]")
{
    student_fixture fixture;
    fixture.sql("update access.grants set confirmed_at = now() - interval '2 days' where lesson_id = 501");
    fixture.ctx->app_pages = {"/exams/{id}"};
    fixture.sql(R"(
    create or replace view accounts.v_home_item_users as select 'rewards'::text as slice, id as user_id from accounts.users;
    create or replace view accounts.v_home_items as select 'rewards'::text as slice, id as user_id, 'exam'::text as kind,
      5::bigint as course_id, 'Final <1>'::text as title, '/exams/7'::text as path, null::timestamptz as since,
      null::timestamptz as until, null::text as time_zone, false as is_at_venue from accounts.users)");
    const std::string exam = "Final <1>](https://site.example/app/exams/7)\n";
    CHECK_THAT(render_as_text(fixture.press_button("home")),
        Contains("Final &lt;1&gt;\n\n📚") &&
            Contains("/watch/502/next)\n[Take exam · " + exam)); // not urgent
    CHECK_THAT(render_as_text(fixture.press_button("library")),
        Contains("[📚 C++ from the start](back_5_1)\n[🎬 My videos](my)") &&
            Contains("Exam: Final &lt;1&gt;") && Contains("[Home](home)[• Library]"));
    for (const auto* tab : {"home", "library"}) {
        auto in_group = fixture.make_update(anna);
        in_group.update.is_group = true;
        CHECK_THAT(render_as_text(fixture.press_button(tab, std::move(in_group))), !Contains("Final"));
    }
    fixture.main.courses = {6}; // another author's bot
    for (const auto* tab : {"home", "library"})
        CHECK_THAT(render_as_text(fixture.press_button(tab)), !Contains("Final"));

    fixture.main.courses = {};
    fixture.sql("update accounts.users set stepik_user_id = null");
    CHECK_THAT(render_as_text(fixture.press_button("home")), Contains(exam) && !Contains("Stepik"));
}

TEST_CASE("the commands begin with the tabs, and a newcomer is offered the catalog", "[telegram][with-all]")
{
    student_fixture fixture;
    CHECK_THAT(render_as_text(fixture.run_command(show_help)),
        Contains(
            "\n\n/home · Home\n/library · Library\n/catalog · Catalog\n/help · Help\n/profile · Profile\n") &&
            Contains("Tickets"));
    CHECK_THAT(render_as_text(fixture.run_command(handle_start, fixture.make_update(unlinked_user))),
        Contains("[Catalog](https://site.example/app/shop)"));
    fixture.ctx->has_mini_app = false;
    CHECK_THAT(render_as_text(fixture.run_command(show_catalog)),
        Contains("[Open catalog](https://site.example/shop)"));
}

TEST_CASE("a module shows each lesson with its icon, and a lesson shows the next action", "[telegram]")
{
    student_fixture fixture;
    const auto module = fixture.press_button("sec_5_50_1");
    CHECK(module.replies.front().edited_message_id == 42); // the message with the button is edited
    CHECK(render_as_text(module) == "📂 <b>Basics</b>\n"
                                    "C++ from the start\n"
                                    "Passed 2 of 3 lessons with tasks · 1 video unlocked\n"
                                    "\n"
                                    "<i>✅ passed and unlocked · 🔓 unlocked · ⏳ unlocking · 🔒 locked</i>\n"
                                    "[✅ Hello](lesson_5_501)\n"
                                    "[⏳ Loops](lesson_5_502)\n"
                                    "[⏳ Theory](lesson_5_503)\n"
                                    "[🔒 Tasks & more](lesson_5_504)\n"
                                    "[← C++ from the start](back_5_1)");
    CHECK(render_as_text(fixture.press_button("back_5_1")) ==
          "📚 <b>C++ from the start</b>\nPassed 2 of 3 lessons with tasks · 1 video unlocked\n"
          "[Basics · 2/3](sec_5_50_1)\n[← Home](courses)");

    CHECK(render_as_text(fixture.press_button("lesson_5_504")) ==
          "🔒 <b>Tasks &amp; more</b>\n"
          "Basics · C++ from the start\n"
          "\n"
          "The video unlocks when you solve all tasks in “Tasks &amp; more”: 1 of 2 so far.\n"
          "👉 Solve step 4 of this lesson on Stepik.\n"
          "[View lesson on Stepik](https://stepik.org/lesson/504/step/4)[In the "
          "app](https://site.example/app/lessons/504)\n"
          "[🔄 Refresh progress](check_5_504)\n"
          "[← Basics](sec_5_50_1)");
    CHECK_THAT(render_as_text(fixture.press_button("lesson_5_502")), Contains("[🔄 Refresh](lesson_5_502)"));
}

TEST_CASE("the menu counts watched lessons for a student without Stepik", "[telegram][with-guest-list]")
{
    student_fixture fixture;
    fixture.sql(R"(
    update accounts.users set stepik_user_id = null;
    insert into guests.guests (guest_id, course_id, email, user_id) select id, 5, email, id from accounts.users;
    insert into accounts.playback_positions (user_id, course_id, lesson_id, part, ended_at)
      select id, 5, 501, part, now() from accounts.users, catalog.lesson_media where lesson_id = 501)");
    CHECK_THAT(render_as_text(fixture.run_command(handle_start)),
        Contains("Watched 1 of 4 lessons") && Contains("With Stepik, you can also solve tasks"));
}

TEST_CASE("a student who must buy the course first is directed to the shop", "[telegram]")
{
    student_fixture fixture;
    fixture.sql(
        "create or replace view access.v_reserved_courses as select 'shop'::text as slice, 5::bigint as course_id,"
        " '2020-01-01'::timestamptz as since, '/shop?course=5'::text as path, null::bigint[] as free_lessons");
    CHECK(render_as_text(fixture.press_button("lesson_5_504")) ==
          "🔒 <b>Tasks &amp; more</b>\n"
          "Basics · C++ from the start\n"
          "\n"
          "Buy to unlock the video for “Tasks &amp; more”.\n"
          "[🛒 Buy](https://site.example/shop?course=5&lesson=504)\n"
          "[View lesson on Stepik](https://stepik.org/lesson/504)[In the "
          "app](https://site.example/app/lessons/504)\n"
          "[🔄 Refresh progress](check_5_504)\n"
          "[← Basics](sec_5_50_1)");
}

TEST_CASE("an unlocked lesson has a button for each video, and no code", "[telegram]")
{
    student_fixture fixture;
    const auto in_app = render_as_text(fixture.press_button("lesson_5_501"));
    CHECK_THAT(in_app, Contains("[▶️ Part 1](https://site.example/app/watch/501/1)\n"
                                "[▶️ Part 2](https://site.example/app/watch/501/2)\n"));
    CHECK_THAT(in_app, !Contains("HELLO002"));

    // Telegram opens the Mini App in private chats only.
    auto in_group = fixture.make_update(anna);
    in_group.update.is_group = true;
    const auto card = fixture.press_button("lesson_5_501", std::move(in_group));
    CHECK_THAT(render_as_text(card), Contains("[▶️ Part 2](https://site.example/lessons/501#part-2)"));
    for (const auto& row : card.replies.front().content.rows)
        for (const auto& b : row)
            CHECK(b.action != button::kind::web_app);

    fixture.ctx->has_mini_app = false;
    fixture.sql("delete from catalog.lesson_media where boom_media = 'HELLO002'");
    CHECK_THAT(render_as_text(fixture.press_button("lesson_5_501")),
        Contains("[▶️ Watch](https://site.example/lessons/501)"));
}

TEST_CASE("any lesson is three taps from the beginning, in one message", "[telegram]")
{
    student_fixture fixture;
    fixture.add_course(6, "Python");
    fixture.add_module(6, 60, "Long", 601, numbered_titles("Exercise", 100));
    for (int i = 1; i <= 13; ++i)
        fixture.add_module(6, 60 + i, "Module " + std::to_string(i), 800 + i, {"Lesson"});
    fixture.enrol(6);

    std::set<std::int64_t> found;
    std::set<std::string> pressed;
    std::vector<std::string> next;
    const auto collect_buttons = [&](const response& reply) {
        for (const auto& row : reply.replies.front().content.rows)
            for (const auto& button : row) {
                if (button.action != button::kind::callback)
                    continue;
                CHECK(button.value.size() <= max_callback_bytes);
                if (button.value.starts_with("lesson_"))
                    found.insert(std::stoll(button.value.substr(button.value.rfind('_') + 1)));
                else if (!button.value.starts_with("check") && button.value != "profile" &&
                         pressed.insert(button.value).second)
                    next.push_back(button.value);
            }
    };
    collect_buttons(fixture.run_command(handle_start));
    for (int tap = 1; tap <= 2; ++tap)
        for (const auto& data : std::exchange(next, {}))
            collect_buttons(fixture.press_button(data));
    CHECK(found.size() == 117); // the third tap opens one of them
    CHECK_THAT(render_as_text(fixture.press_button("sec_6_60_4")),
        Contains("[1](sec_6_60_1)[2](sec_6_60_2)[3](sec_6_60_3)[· 4 ·](sec_6_60_4)"));
    // There were two pages once.
    CHECK_THAT(render_as_text(fixture.press_button("back_6_2")), Contains("(sec_6_73_1)"));
}

TEST_CASE("a button of an outdated menu still works, or says why not and where to go on", "[telegram]")
{
    student_fixture fixture;
    fixture.add_course(7, "Closed");
    fixture.add_module(7, 70, "Secret", 701, {"Never"});
    fixture.main.courses = {5};
    for (const auto* data : {"back_7", "sec_7_70_1", "lesson_7_701", "back_99", "lesson_x_y", "sec"})
        CHECK(render_as_text(fixture.press_button(data)) ==
              "This course is no longer available.\n[← Home](courses)");
    CHECK_THAT(render_as_text(fixture.press_button("sec_5_99_1")),
        Contains("This module is no longer in the course. Here are the current modules:"));
    // It had more pages then.
    CHECK_THAT(render_as_text(fixture.press_button("sec_5_50_9")), Contains("(lesson_5_504)"));

    fixture.sql("update learning.stepik_lessons set removed_at = now() where lesson_id in (501, 504)");
    fixture.record_sync(5);
    // What is open stays open.
    CHECK_THAT(render_as_text(fixture.press_button("lesson_5_501")), Contains("▶️"));
    CHECK(render_as_text(fixture.press_button("lesson_5_504")) ==
          "This lesson is no longer in the course. The author may have moved or removed it.\n"
          "[← C++ from the start](back_5)");
    fixture.sql("delete from catalog.lesson_media where lesson_id = 504;"
                "update catalog.lesson_media set former_lesson_ids = '{504}' where lesson_id = 502");
    CHECK(render_as_text(fixture.press_button("lesson_5_504")) ==
          render_as_text(fixture.press_button("lesson_5_502")));
    CHECK_THAT(render_as_text(fixture.press_button("video_5")), Contains("This button is from an old menu"));
}

TEST_CASE("an unlinked user sees the course without progress, and how to link an account", "[telegram]")
{
    student_fixture fixture;
    fixture.responses.push_back(http::response::json(
        200, {{"url", nullptr}, {"can_link_by_email", true}, {"can_link_by_phone", false}}));
    const auto hello = render_as_text(fixture.run_command(handle_start, fixture.make_update(unlinked_user)));
    CHECK_THAT(hello, Contains("👋 Hello, Bob!\n\nPass a lesson on Stepik"));
    CHECK_THAT(hello, Contains("(link_email)"));
    CHECK(std::ranges::count(hello, '[') == 2); // and one to browse
    CHECK_THAT(render_as_text(fixture.press_button("courses", fixture.make_update(unlinked_user))),
        Contains("[Basics](sec_5_50_1)"));

    const auto module =
        render_as_text(fixture.press_button("sec_5_50_1", fixture.make_update(unlinked_user)));
    CHECK(module == "📂 <b>Basics</b>\nC++ from the start\n[Hello](lesson_5_501)\n[Loops](lesson_5_502)\n"
                    "[Theory](lesson_5_503)\n[Tasks & more](lesson_5_504)\n[← C++ from the start](back_5_1)");
    const auto card =
        render_as_text(fixture.press_button("lesson_5_501", fixture.make_update(unlinked_user)));
    CHECK_THAT(card, Contains("Link your account to see your unlocked lessons."));
    CHECK_THAT(card, Contains("[🔗 Sign in with Stepik](link_stepik_501)"));
    CHECK_THAT(card, !Contains("site.example"));

    fixture.sql(
        GENERATE("update learning.courses set is_public = false", "delete from catalog.lesson_media"));
    for (const auto* data : {"courses", "back_5", "sec_5_50_1", "lesson_5_501"})
        CHECK_THAT(
            render_as_text(fixture.press_button(data, fixture.make_update(unlinked_user))), !Contains("C++"));
    CHECK_THAT(
        render_as_text(fixture.run_command(handle_start, fixture.make_update(unlinked_user), "lesson_501")),
        Contains("(link_stepik_501)") && !Contains("C++"));
}

TEST_CASE("a user who is not enrolled sees the public view and the reason", "[telegram]")
{
    student_fixture fixture;
    fixture.sql("delete from learning.enrollments; truncate access.grants, access.unlocks");
    CHECK_THAT(render_as_text(fixture.run_command(handle_start)),
        Contains("You are not enrolled in any of our courses on Stepik yet."));
    CHECK_THAT(render_as_text(fixture.press_button("lesson_5_501")),
        Contains("[View course on Stepik](https://stepik.org/course/5)"));
    fixture.sql("update accounts.users set stepik_user_id = null");
    CHECK_THAT(render_as_text(fixture.run_command(handle_start)),
        Contains("Connect Stepik once") && Contains("[🔗 Connect Stepik](link_stepik_0)"));
}

TEST_CASE("a student of a free course is asked to connect Stepik", "[telegram][free]")
{
    student_fixture fixture;
    finish_unlocking(fixture);
    const auto connect = Contains("[🔗 Connect Stepik](link_stepik_");
    CHECK_THAT(render_as_text(fixture.run_command(handle_start)), !connect);
    fixture.sql("update learning.courses set progress_source = 'student_tokens'");
    CHECK_THAT(render_as_text(fixture.run_command(handle_start)),
        connect && Contains("Your unlocked videos remain available."));
    CHECK_THAT(
        render_as_text(fixture.press_button("lesson_5_504")), connect && Contains("(link_stepik_504)"));
    CHECK_THAT(render_as_text(fixture.press_button("lesson_5_501")), !connect);
    fixture.sql("delete from learning.enrollments; truncate access.grants, access.unlocks");
    CHECK_THAT(render_as_text(fixture.run_command(handle_start)), connect && Contains("Connect Stepik once"));
}

TEST_CASE("a link to a lesson opens its card, whichever course it is in", "[telegram]")
{
    student_fixture fixture;
    CHECK_THAT(render_as_text(fixture.run_command(handle_start, "lesson_504")),
        Contains("🔒 <b>Tasks &amp; more</b>"));
    CHECK_THAT(render_as_text(fixture.run_command(handle_start, "lesson_999")),
        Contains("This lesson is not in any of your courses."));

    fixture.add_course(6, "Python");
    fixture.add_module(6, 60, "Basics", 501, {"Hello"});
    fixture.enrol(6);
    CHECK_THAT(render_as_text(fixture.run_command(handle_start, "lesson_501")),
        Contains("[C++ from the start](lesson_5_501)\n[Python](lesson_6_501)"));
    // Its page has to know which one is meant.
    CHECK_THAT(render_as_text(fixture.press_button("lesson_5_501")),
        Contains("(https://site.example/app/lessons/501?course=5)"));
}

TEST_CASE("/my shows the newest video first, /why one lesson for each reason, /next what to do", "[telegram]")
{
    student_fixture fixture;
    fixture.add_module(5, 51, "Practice", 601, numbered_titles("Exercise", 12));
    for (int i = 0; i < 9; ++i) {
        fixture.pass_lesson(601 + i);
        fixture.grant_lesson(601 + i, "confirmed", std::to_string(100 - i) + " minutes");
    }
    const auto my_videos = render_as_text(fixture.run_command(show_my_videos));
    CHECK_THAT(my_videos,
        Contains(
            "🎬 <b>10 videos unlocked</b>\nNewest first.\n[✅ Hello](lesson_5_501)\n[✅ Exercise 9](lesson_5_609)\n"));
    CHECK_THAT(my_videos, Contains("[· 1 ·](my_1)[2](my_2)"));
    CHECK_THAT(render_as_text(fixture.press_button("my_2")),
        Contains("[✅ Exercise 2](lesson_5_602)\n[✅ Exercise 1](lesson_5_601)\n"));

    const auto locked = render_as_text(fixture.run_command(show_locked_lessons));
    CHECK_THAT(locked,
        Contains("<b>Lessons still locked</b>\n"
                 "\n"
                 "🔒 The video unlocks when you solve all tasks in “Tasks &amp; more”: 1 of 2 so far.\n"
                 "👉 Solve step 4 of this lesson on Stepik.\n"
                 "<i>3 more lessons are locked for the same reason.</i>\n"
                 "\n"
                 "⏳ The video for “Loops”"));
    CHECK_THAT(locked, !Contains("Exercise 11"));

    finish_unlocking(fixture);
    CHECK_THAT(render_as_text(fixture.run_command(show_next_lesson)),
        Contains("[View lesson on Stepik](https://stepik.org/lesson/504/step/4)"));
    fixture.sql("update learning.lesson_progress set passed = true");
    for (const auto l : {504, 610, 611, 612}) {
        fixture.pass_lesson(l);
        fixture.grant_lesson(l, "confirmed");
    }
    fixture.sql("update access.grants set confirmed_at = now() - interval '2 days'");
    CHECK_THAT(render_as_text(fixture.run_command(handle_start)),
        Contains("🎉 <b>Course completed!</b>\n"
                 "\n👉 Next: <b>Hello</b>\n"
                 "[▶️ Watch](https://site.example/app/watch/501/next)"));
    CHECK_THAT(render_as_text(fixture.run_command(show_next_lesson)),
        Contains("[▶️ Part 1](https://site.example/app/watch/501/1)"));
    fixture.sql(
        "insert into accounts.playback_positions (user_id, course_id, lesson_id, part, ended_at) select u.id, m.course_id, m.lesson_id, "
        "m.part, now() from accounts.users u, catalog.lesson_media m");
    CHECK_THAT(render_as_text(fixture.run_command(show_next_lesson)),
        Contains("You have passed all available lessons"));
    fixture.sql(
        "update learning.lesson_progress set passed = false where lesson_id = 504;"
        "delete from access.grants where lesson_id = 504; delete from access.unlocks where lesson_id = 504;"
        " update catalog.courses set state = 'paused'");
    CHECK_THAT(render_as_text(fixture.run_command(show_next_lesson)), Contains("nothing to do right now"));
}

TEST_CASE("the bot shows the access expiry date both before and after it", "[telegram]")
{
    student_fixture fixture;
    const std::string end = GENERATE("catalog.courses", "accounts.student_expiries");
    if (end == "accounts.student_expiries") // It replaces the course's date, which has passed.
        fixture.sql("insert into accounts.student_expiries select id, 5, '2099-01-01' from accounts.users;"
                    "update catalog.courses set access_until = '2026-01-01'");
    fixture.sql("update " + end + " set access_until = now() + interval '1 day'");
    CHECK_THAT(render_as_text(fixture.run_command(handle_start)),
        Contains("1 video unlocked\n⏳ Videos available until "));
    fixture.sql("update " + end + " set access_until = '2026-01-05 12:00+00'");
    CHECK_THAT(render_as_text(fixture.run_command(handle_start)),
        Contains("0 videos unlocked\n⏳ Video access expired on 5 January 2026"));
    CHECK_THAT(render_as_text(fixture.run_command(show_my_videos)),
        Contains("Access to the videos in “C++ from the start” expired on 5 January 2026."));
    fixture.add_course(6, "Python");
    fixture.enrol(6);
    CHECK_THAT(render_as_text(fixture.press_button("courses")),
        Contains("⏳ Video access expired on 5 January 2026"));
}

TEST_CASE("the bot shows the author's message about a closed course", "[telegram]")
{
    student_fixture fixture;
    fixture.sql("insert into accounts.course_closures (user_id, course_id, message_to_student)"
                " select id, 5, 'Write to me.' from accounts.users");
    const std::string sentence = "The author has closed “C++ from the start” for you. Write to me.";
    const auto menu = render_as_text(fixture.run_command(handle_start));
    CHECK_THAT(menu, Contains("0 videos unlocked") && Contains(sentence) && !Contains("Next:"));
    CHECK_THAT(render_as_text(fixture.run_command(show_my_videos)), Contains(sentence));
}

TEST_CASE("/why lists lessons separately when the author's messages differ", "[telegram]")
{
    student_fixture fixture;
    fixture.sql(
        "insert into accounts.requests (request_id, kind, user_id, course_id, lesson_id, actor, message_to_student)"
        " select gen_random_uuid(), 'revoke', id, 5, lesson, 'x', case lesson when 502 then 'The payment came back.' end"
        " from accounts.users, unnest(array[501, 502]) lesson");
    const auto locked = render_as_text(fixture.run_command(show_locked_lessons));
    CHECK_THAT(locked, Contains("The video for “Hello” is locked."));
    CHECK_THAT(locked, Contains("Access to the video for “Loops” was revoked: The payment came back."));
}

TEST_CASE("any text from an unlinked user gets the offer to link an account", "[telegram]")
{
    student_fixture fixture;
    for (const auto* text : {"привет", "ann@example.org", "504-573-487"}) {
        auto update = fixture.make_update(unlinked_user);
        update.update.kind = update_kind::message;
        update.update.text = text;
        const auto output = render_as_text(fixture.run_handler(handler_for(*fixture.ctx, update), update));
        CHECK_THAT(output, Contains("Link your account to see your lessons") && !Contains("/home"));
    }
}

TEST_CASE("a command works in capital letters", "[telegram]")
{
    student_fixture fixture;
    auto update = fixture.make_update(anna);
    update.update.kind = update_kind::message;
    update.update.text = "/Lang";
    CHECK(handler_for(*fixture.ctx, update) == choose_language);
}

TEST_CASE("photos or a voice message get one help reply", "[telegram]")
{
    student_fixture fixture;
    for (int photo = 0; photo < 3; ++photo) {
        auto update = fixture.make_update(anna);
        update.update.kind = update_kind::message;
        update.update.album = "13";
        const auto a = fixture.run_handler(handler_for(*fixture.ctx, update), update);
        CHECK_THAT(render_as_text(a), Contains("I can only read text") && Contains("/home"));
        fixture.commit_response(update, a);
    }
    CHECK(fixture.query_value("select count(*) from telegram.messages") == "1");

    auto in_group = fixture.make_update(anna);
    in_group.update.kind = update_kind::message;
    in_group.update.is_group = true;
    CHECK(handler_for(*fixture.ctx, in_group) == nullptr);
    in_group.update.phone = "380501234567"; // for the others there
    CHECK(handler_for(*fixture.ctx, in_group) == nullptr);
}

TEST_CASE("eight digits from an unlinked user count as the verification code, even after other screens",
    "[telegram]")
{
    student_fixture fixture;
    auto update = fixture.make_update(4711);
    update.update.kind = update_kind::message;
    update.update.text = "1234 5678";
    CHECK(handler_for(*fixture.ctx, update) == handle_linking_input);
    update.update.text = "1234 567";
    CHECK(handler_for(*fixture.ctx, update) == search_lessons);
    auto annas = fixture.make_update(anna);
    annas.update.kind = update_kind::message;
    annas.update.text = "12345678";
    CHECK(handler_for(*fixture.ctx, annas) == search_lessons);
}

TEST_CASE("/help names every command", "[telegram][with-all]")
{
    student_fixture fixture;
    const auto text = render_as_text(fixture.run_command(show_help));
    for (const auto* name :
        {"/home", "/next", "/my", "/why", "/check", "/site", "/notify", "/lang", "/stop", "/paysupport"})
        CHECK_THAT(text, Contains(name));
    CHECK_THAT(text, !Contains("/admin"));
    fixture.sql("insert into accounts.user_roles (user_id, role) select id, 'support' from accounts.users");
    CHECK_THAT(render_as_text(fixture.run_command(show_help)), Contains("/admin"));
}

TEST_CASE("/help shows the FAQ and forwards an unlinked user's question", "[telegram][help]")
{
    student_fixture fixture;
    fixture.sql(R"(insert into accounts.faq_entries values
      (gen_random_uuid(), 'school', 1, 'Who?', 'We'), (gen_random_uuid(), 'course/6', 1, 'Six?', 'No'),
      (gen_random_uuid(), 'course/5', 1, 'How <long>?', '<b> https://a.test/x https://a.test@evil.test'))");
    const auto rows = fixture.run_command(show_help).replies.at(0).content.rows;
    REQUIRE(rows.size() == 5);
    CHECK(rows[0][0].text + rows[1][0].text + rows[2][0].value == "How <long>?Who?ask");
    CHECK_THAT(render_as_text(fixture.press_button(rows[0][0].value)),
        Contains("<b>How &lt;long&gt;?</b>\n\n&lt;b&gt; https://a.test/x " +
                 escape_html("https://a.test@evil.test") + "\n[✉️ Contact support](ask_5)"));

    fixture.add_course(6, "Python");
    // Anna has one course.
    CHECK_THAT(render_as_text(fixture.press_button("ask")), Contains("Send your question."));
    fixture.add_module(6, 60, "Basics", 601, {"Hello"});
    auto update = fixture.make_update(unlinked_user);
    CHECK_THAT(render_as_text(fixture.press_button("ask", update)),
        Contains("[Python](ask_6)") && Contains("[Something else](ask_school)"));
    fixture.commit_response(update, fixture.press_button("ask_6", update));
    ++update.update.id;
    update.update.kind = update_kind::message;
    update.update.text = "How much?";
    update.update.is_caption = GENERATE(false, true);
    update.prompt = chat_prompt{"main", unlinked_user, unlinked_user, "ask.text",
        fixture.query_value("select data from telegram.dialogues")};
    const auto id = base::to_string(base::new_uuid());
    fixture.responses.push_back(http::response::json(201, {{"question_id", id}}));
    const auto sent = fixture.run_handler(handler_for(*fixture.ctx, update), update);
    CHECK_THAT(render_as_text(sent), Contains("You will get a reply in this chat"));
    CHECK((render_as_text(sent).contains("left out the attachment")) == update.update.is_caption);
    CHECK_THAT(fixture.calls.back().body, Contains("How much?"));
    CHECK(fixture.calls.back().route + fixture.calls.back().key ==
          "POST /v1/chat-questions" + update.idempotency_key());
    CHECK_THAT(fixture.calls.back().body, Contains(R"("course_id":6)") && Contains(R"("telegram_id":701)"));
    fixture.commit_response(update, sent);
    // The next message continues it.
    CHECK_THAT(fixture.query_value("select data from telegram.dialogues"), Contains(id));
    CHECK_THAT(render_as_text(fixture.press_button("reply_x")), Contains("for course staff only"));
}

TEST_CASE("a question from a lesson's card names that lesson", "[telegram][help]")
{
    student_fixture fixture;
    fixture.sql("insert into catalog.access_rules values (5, 'lesson', 504, 'manual')");
    CHECK_THAT(
        render_as_text(fixture.press_button("lesson_5_504")), Contains("Contact the author](ask_5_504)"));
    const auto update = fixture.make_update(anna);
    fixture.commit_response(update, fixture.press_button("ask_5_504", update));
    CHECK_THAT(
        fixture.query_value("select data from telegram.dialogues"), Contains("lesson_id") && Contains("504"));
}

TEST_CASE("a typed text finds lessons by title", "[telegram]")
{
    student_fixture fixture;
    auto text_update = fixture.make_update(anna);
    text_update.update.text = "MORE task";
    CHECK_THAT(render_as_text(fixture.run_command(search_lessons, text_update)),
        Contains("Tasks & more](lesson_5_504)") && !Contains("lesson_5_501"));
}

TEST_CASE("any other typed text can be sent to support with one tap", "[telegram]")
{
    student_fixture fixture;
    const auto next_update = [&] {
        auto update = fixture.make_update(anna);
        if (fixture.query_number("select count(*) from telegram.dialogues") > 0)
            update.prompt =
                chat_prompt{"main", anna, anna, fixture.query_value("select step from telegram.dialogues"),
                    fixture.query_value("select data from telegram.dialogues")};
        return update;
    };
    const auto type = [&](std::int64_t message_id, const std::string& text) {
        auto update = next_update();
        update.update.kind = update_kind::message;
        update.update.message_id = message_id;
        update.update.text = text;
        const auto reply = fixture.run_handler(handler_for(*fixture.ctx, update), update);
        fixture.commit_response(update, reply);
        return render_as_text(reply);
    };
    CHECK_THAT(type(7, "Where is my receipt?"),
        Contains("[✉️ Send this to support](ask_draft_7)") && !Contains("/library"));
    CHECK_THAT(type(8, "My video does not open"), Contains("(ask_draft_8)"));
    // The older button must not send the newer text.
    CHECK_THAT(
        render_as_text(fixture.press_button("ask_draft_7", next_update())), Contains("Send your question."));
    CHECK(fixture.calls.empty());

    fixture.responses.push_back(
        http::response::json(201, {{"question_id", base::to_string(base::new_uuid())}}));
    const auto button_update = next_update();
    const auto sent = fixture.press_button("ask_draft_8", button_update);
    CHECK_THAT(render_as_text(sent), Contains("Sent."));
    fixture.commit_response(button_update, sent);
    fixture.press_button("ask_draft_8", next_update());
    REQUIRE(fixture.calls.size() == 1);
    CHECK_THAT(fixture.calls[0].body,
        Contains(R"("text":"My video does not open")") && Contains(R"("course_id":5)"));
}
