// "Refresh progress": the waiting message is edited to show the result, in whichever order the two are stored.
#include "student_fixture.hpp"

using namespace coursegate;
using namespace coursegate::telegram_bot;
using namespace coursegate::telegram_bot::tests;

namespace {

http::response accepted_response(const base::uuid& id)
{
    return http::response::json(
        202, {{"request_id", base::to_string(id)}, {"estimate_seconds", 2}, {"waiting", 0}});
}

events::sync_completed sync_completed_event(
    const base::uuid& id, std::vector<std::int64_t> newly_passed_lesson_ids = {})
{
    events::sync_completed e;
    e.request_id = id;
    e.course_id = 5;
    e.stepik_user_id = 900;
    e.outcome = "checked";
    e.newly_passed_lesson_ids = std::move(newly_passed_lesson_ids);
    e.checked_at = base::now();
    return e;
}

std::string last_message(student_fixture& s)
{
    return s.query_value("select body from telegram.messages order by id desc limit 1");
}

} // namespace

TEST_CASE("a progress refresh shows its result in the same message", "[telegram]")
{
    student_fixture s;
    const auto id = base::new_uuid();
    s.responses.push_back(accepted_response(id));
    auto t = s.make_update(anna);
    const auto a = s.run_command(refresh_progress, t);
    CHECK(render_as_text(a) == "⏳ Refreshing your progress. About 2 seconds left.\n[← Home](courses)");
    CHECK(s.calls.back().body == R"({"course":5})");
    s.commit_response(t, a);
    CHECK(s.query_value("select count(*) from telegram.messages") == "1");

    s.pass_lesson(504);
    s.deliver_sync_completed(sync_completed_event(id, {504}));
    CHECK(s.query_value("select edited_message_key from telegram.messages order by id desc limit 1") ==
          a.replies.front().key);
    CHECK_THAT(last_message(s), Contains("🎉 Newly passed:\\n⏳ Tasks &amp; more"));
    s.deliver_sync_completed(sync_completed_event(id, {504}));
    CHECK(s.query_value("select count(*) from telegram.messages") == "2");
}

TEST_CASE("a refresh that finds nothing says so, and what is still missing", "[telegram]")
{
    student_fixture s;
    const auto id = base::new_uuid();
    s.responses.push_back(accepted_response(id));
    auto t = s.make_update(anna);
    t.update.kind = update_kind::button_pressed;
    t.update.data = "check_5_504";
    t.update.message_id = 42;
    const auto a = s.run_handler(refresh_progress, t);
    s.commit_response(t, a);
    s.deliver_sync_completed(sync_completed_event(id));
    CHECK(s.query_value("select edited_message_id from telegram.messages order by id desc limit 1") == "42");
    CHECK_THAT(last_message(s),
        Contains("No new progress on Stepik since the last sync.\\n"
                 "\\n"
                 "The video unlocks when you solve all tasks in “Tasks &amp; more”: 1 of 2 so far."));
}

TEST_CASE(
    "a refresh names the date for which a passed lesson waits, also if polling found the pass", "[telegram]")
{
    student_fixture s;
    s.sql("insert into catalog.unlock_dates values (5, 'lesson', 504, '2037-03-23 12:00Z', 'UTC')");
    s.pass_lesson(504);
    for (const auto& newly_passed : {std::vector<std::int64_t>{504}, std::vector<std::int64_t>{}}) {
        const auto id = base::new_uuid();
        s.responses.push_back(accepted_response(id));
        auto update = s.make_update(anna);
        s.commit_response(update, s.run_command(refresh_progress, update));
        s.deliver_sync_completed(sync_completed_event(id, newly_passed));
        CHECK_THAT(last_message(s),
            Contains("23 March 2037") && Contains(newly_passed.empty() ? "No new" : "Newly"));
    }
}

TEST_CASE("a student who navigated away keeps the menu and gets the result below it", "[telegram]")
{
    student_fixture s;
    const auto id = base::new_uuid();
    s.responses.push_back(accepted_response(id));
    for (const auto* data : {"check_5", "courses"}) {
        auto t = s.make_update(anna);
        s.commit_response(t, s.press_button(data, t));
    }
    s.deliver_sync_completed(sync_completed_event(id));
    CHECK(
        s.query_value(
            "select coalesce(edited_message_id, 0) || coalesce(edited_message_key, '') from telegram.messages"
            " order by id desc limit 1") == "0");
    CHECK_THAT(last_message(s), Contains("No new progress"));
}

TEST_CASE("a sync result that arrives before the request is stored is still shown", "[telegram]")
{
    student_fixture s;
    const auto id = base::new_uuid();
    s.responses.push_back(accepted_response(id));
    auto t = s.make_update(anna);
    const auto a = s.run_command(refresh_progress, t);
    s.deliver_sync_completed(sync_completed_event(id));
    CHECK(s.query_value("select count(*) from telegram.messages") == "0");
    s.commit_response(t, a);
    CHECK_THAT(last_message(s), Contains("No new progress"));
}

TEST_CASE("a missed sync result is shown with the next refresh", "[telegram]")
{
    student_fixture s;
    const auto lost = base::new_uuid();
    s.responses.push_back(accepted_response(lost));
    auto first = s.make_update(anna);
    const auto a = s.run_command(refresh_progress, first);
    s.commit_response(first, a);
    s.sql("update learning.lesson_progress set seen_at = now() - interval '1 hour'");
    s.pass_lesson(504);
    s.sql(R"(
    insert into learning.sync_requests (request_id, course_id, stepik_user_id, requested_by, requested_at,
        finished_at, outcome) values (')" +
          base::to_string(lost) + "', 5, 900, 'x', now() - interval '1 minute', now(), 'checked')");

    s.responses.push_back(accepted_response(base::new_uuid()));
    auto second = s.make_update(anna);
    s.commit_response(second, s.run_command(refresh_progress, second));
    CHECK(s.query_value("select edited_message_key from telegram.messages order by id desc limit 1") ==
          a.replies.front().key);
    CHECK_THAT(last_message(s), Contains("🎉 Newly passed:\\n⏳ Tasks &amp; more"));
}

TEST_CASE("a student whose progress cannot be refreshed sees the reason", "[telegram]")
{
    student_fixture s;
    s.responses.push_back(http::response::error(409, "no_stepik_account", "…"));
    CHECK_THAT(render_as_text(s.press_button("check_5")), Contains("Stepik is not connected."));
    s.responses.push_back(http::response::error(403, "forbidden", "…"));
    CHECK_THAT(
        render_as_text(s.press_button("check_5")), Contains("Something went wrong. Try again in a minute."));
}
