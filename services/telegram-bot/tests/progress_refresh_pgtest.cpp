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
    events::sync_completed event;
    event.request_id = id;
    event.course_id = 5;
    event.stepik_user_id = 900;
    event.outcome = events::sync_outcome::checked;
    event.newly_passed_lesson_ids = std::move(newly_passed_lesson_ids);
    event.checked_at = base::now();
    return event;
}

std::string last_message(student_fixture& fixture)
{
    return fixture.query_value("select body from telegram.messages order by id desc limit 1");
}

} // namespace

TEST_CASE("a progress refresh shows its result in the same message", "[telegram]")
{
    student_fixture fixture;
    const auto id = base::new_uuid();
    fixture.responses.push_back(accepted_response(id));
    auto update = fixture.make_update(anna);
    const auto reply = fixture.run_command(refresh_progress, update);
    CHECK(render_as_text(reply) == "⏳ Refreshing your progress. About 2 seconds left.\n[← Home](courses)");
    CHECK(fixture.calls.back().body == R"({"course":5})");
    fixture.commit_response(update, reply);
    CHECK(fixture.query_value("select count(*) from telegram.messages") == "1");

    fixture.pass_lesson(504);
    fixture.deliver_sync_completed(sync_completed_event(id, {504}));
    CHECK(fixture.query_value("select edited_message_key from telegram.messages order by id desc limit 1") ==
          reply.replies.front().key);
    CHECK_THAT(last_message(fixture), Contains("🎉 Newly passed:\\n⏳ Tasks &amp; more"));
    fixture.deliver_sync_completed(sync_completed_event(id, {504}));
    CHECK(fixture.query_value("select count(*) from telegram.messages") == "2");
}

TEST_CASE("a refresh that finds nothing says so, and what is still missing", "[telegram]")
{
    student_fixture fixture;
    const auto id = base::new_uuid();
    fixture.responses.push_back(accepted_response(id));
    auto update = fixture.make_update(anna);
    update.update.kind = update_kind::button_pressed;
    update.update.data = "check_5_504";
    update.update.message_id = 42;
    const auto a = fixture.run_handler(refresh_progress, update);
    fixture.commit_response(update, a);
    fixture.deliver_sync_completed(sync_completed_event(id));
    CHECK(fixture.query_value("select edited_message_id from telegram.messages order by id desc limit 1") ==
          "42");
    CHECK_THAT(last_message(fixture),
        Contains("No new progress on Stepik since the last sync.\\n"
                 "\\n"
                 "The video unlocks when you solve all tasks in “Tasks &amp; more”: 1 of 2 so far."));
}

TEST_CASE(
    "a refresh names the date for which a passed lesson waits, also if polling found the pass", "[telegram]")
{
    student_fixture fixture;
    fixture.sql("insert into catalog.unlock_dates values (5, 'lesson', 504, '2037-03-23 12:00Z', 'UTC')");
    fixture.pass_lesson(504);
    for (const auto& newly_passed : {std::vector<std::int64_t>{504}, std::vector<std::int64_t>{}}) {
        const auto id = base::new_uuid();
        fixture.responses.push_back(accepted_response(id));
        auto update = fixture.make_update(anna);
        fixture.commit_response(update, fixture.run_command(refresh_progress, update));
        fixture.deliver_sync_completed(sync_completed_event(id, newly_passed));
        CHECK_THAT(last_message(fixture),
            Contains("23 March 2037") && Contains(newly_passed.empty() ? "No new" : "Newly"));
    }
}

TEST_CASE("a student who navigated away keeps the menu and gets the result below it", "[telegram]")
{
    student_fixture fixture;
    const auto id = base::new_uuid();
    fixture.responses.push_back(accepted_response(id));
    for (const auto* data : {"check_5", "courses"}) {
        auto t = fixture.make_update(anna);
        fixture.commit_response(t, fixture.press_button(data, t));
    }
    fixture.deliver_sync_completed(sync_completed_event(id));
    CHECK(
        fixture.query_value(
            "select coalesce(edited_message_id, 0) || coalesce(edited_message_key, '') from telegram.messages"
            " order by id desc limit 1") == "0");
    CHECK_THAT(last_message(fixture), Contains("No new progress"));
}

TEST_CASE("a sync result that arrives before the request is stored is still shown", "[telegram]")
{
    student_fixture fixture;
    const auto id = base::new_uuid();
    fixture.responses.push_back(accepted_response(id));
    auto update = fixture.make_update(anna);
    const auto reply = fixture.run_command(refresh_progress, update);
    fixture.deliver_sync_completed(sync_completed_event(id));
    CHECK(fixture.query_value("select count(*) from telegram.messages") == "0");
    fixture.commit_response(update, reply);
    CHECK_THAT(last_message(fixture), Contains("No new progress"));
}

TEST_CASE("a missed sync result is shown with the next refresh", "[telegram]")
{
    student_fixture fixture;
    const auto lost = base::new_uuid();
    fixture.responses.push_back(accepted_response(lost));
    auto first = fixture.make_update(anna);
    const auto reply = fixture.run_command(refresh_progress, first);
    fixture.commit_response(first, reply);
    fixture.sql("update learning.lesson_progress set seen_at = now() - interval '1 hour'");
    fixture.pass_lesson(504);
    fixture.sql(R"(
    insert into learning.sync_requests (request_id, course_id, stepik_user_id, requested_by, requested_at,
        finished_at, outcome) values (')" +
                base::to_string(lost) + "', 5, 900, 'x', now() - interval '1 minute', now(), 'checked')");

    fixture.responses.push_back(accepted_response(base::new_uuid()));
    auto second = fixture.make_update(anna);
    fixture.commit_response(second, fixture.run_command(refresh_progress, second));
    CHECK(fixture.query_value("select edited_message_key from telegram.messages order by id desc limit 1") ==
          reply.replies.front().key);
    CHECK_THAT(last_message(fixture), Contains("🎉 Newly passed:\\n⏳ Tasks &amp; more"));
}

TEST_CASE("a student whose progress cannot be refreshed sees the reason", "[telegram]")
{
    student_fixture fixture;
    fixture.responses.push_back(http::response::error(409, "no_stepik_account", "…"));
    CHECK_THAT(render_as_text(fixture.press_button("check_5")), Contains("Stepik is not connected."));
    fixture.responses.push_back(http::response::error(403, "forbidden", "…"));
    CHECK_THAT(render_as_text(fixture.press_button("check_5")),
        Contains("Something went wrong. Try again in a minute."));
}
