// /admin: the staff commands of the bot.
#include "staff_fixture.hpp"

using namespace coursegate;
using namespace coursegate::telegram_bot;
using namespace coursegate::telegram_bot::tests;

namespace {

const std::string staff_anna = "0198f3a0-0000-7000-8000-000000000001";
const std::string request = "0198f3a0-0000-7000-8000-0000000000ff";

bool contains(const std::string& text, const std::string& part)
{
    return text.contains(part);
}

// What the gateway knows: Anna, whose lesson "Loops" is locked, and two causes of failure.
void stub_responses(staff_fixture& fixture)
{
    fixture.responses["GET /v1/today"] = nlohmann::json::parse(R"({"headline": "Today 2 are stuck", "lines": [
        {"sentence": "Anna <K> is stuck", "facts": "", "is_news": false, "actions": [{"label": "Help", "page": "/admin/x"}]}]})");
    fixture.responses["GET /v1/failures"] = nlohmann::json::parse(
        R"({"next_cursor": null, "failures": [
            {"course_id": 5, "provider_reason": "No such <subscription>", "needs_manual_action": true, "grants": 3, "people": 2,
             "since": "2026-01-02T03:04:05Z", "next_attempt_at": null},
            {"course_id": 6, "provider_reason": "", "needs_manual_action": false, "grants": 1, "people": 1,
             "since": "2026-01-02T03:04:05Z", "next_attempt_at": "2026-01-02T04:04:05Z"}]})");
    fixture.responses["GET /v1/dead-letters"] = nlohmann::json::parse(
        R"({"queues": [{"queue": "boomstream-grant.passes", "dead_letter_count": 2}]})");
    const auto student = nlohmann::json::parse(R"({"id": ")" + staff_anna + R"(", "email": "anna@example.org",
        "first_name": "Anna", "last_name": "<K>", "stepik_user_id": 900, "telegram_id": null, "role": "student",
        "locale": "ru", "has_boom_code": true, "boom_code_version": 1, "created_at": "2026-01-02T03:04:05Z",
        "telegram_username": "", "created_by": null, "courses": [5]})");
    fixture.responses["GET /v1/users"]["users"] = nlohmann::json::array({student});
    fixture.responses["GET /v1/users/" + staff_anna] = student;
    fixture.responses["GET /v1/users/" + staff_anna + "/lessons"] = nlohmann::json::parse(
        R"({"courses": [{"course_id": 5, "title": "Python <3", "lessons": [
            {"lesson_id": 501, "title": "Hello", "state": "open", "stage": "open", "sentence": "…"},
            {"lesson_id": 502, "title": "Loops", "state": "locked", "stage": "course_closed", "sentence": "…"}]}]})");
    fixture.responses["GET /v1/access-explanation"] =
        nlohmann::json::parse(R"({"open": false, "stage": "revoked",
        "user": {"user_id": ")" +
                              staff_anna + R"(", "email": "anna@example.org", "stepik_user_id": 900},
        "course": {"course_id": 5, "title": "Python <3", "state": "connected"},
        "lesson": {"lesson_id": 502, "title": "Loops", "module_title": "m"},
        "trail": {"rule": {"rule": "on_pass", "scope": "default", "scope_id": null},
            "progress": {"steps_passed": 1, "steps_total": 2, "latest_passed_at": null},
            "stepik": {"last_viewed": null, "last_read_at": null}, "media": [], "opens_on": null, "decision": null,
            "grants": [{"subscription_code": "S", "state": "revoked", "provider_reason": null, "next_attempt_at": null,
                "confirmed_at": null, "revoked_by": "Ivan", "revoke_reason": "cheated & lied"}]},
        "sentence": "A person has closed this lesson.",
        "student": {"sentence": "Your video is locked.", "action": "", "link": null, "language": "en"},
        "ops": {"queues": [], "events": [], "course_problems": ["The key is refused."], "provider_problems": []}})");
    fixture.responses["POST /v1/grants"] = {
        {"request_id", request}, {"poll_path", "/v1/requests/" + request}};
    fixture.responses["POST /v1/failures/retry"] =
        nlohmann::json::parse(R"({"requests": [{"user_id": "x", "lesson_id": 1, "request_id": "y"}]})");
    fixture.responses["GET /v1/requests/" + request] =
        nlohmann::json::parse(R"({"request_id": ")" + request +
                              R"(", "kind": "grant", "course_id": 5, "lesson_id": 502, "user_id": ")" +
                              staff_anna + R"(", "state": "done", "detail": null})");
}

const staff_fixture::call& last_gateway_call(const staff_fixture& fixture, const std::string& route)
{
    for (auto c = fixture.calls.rbegin(); c != fixture.calls.rend(); ++c)
        if (c->route == route)
            return *c;
    FAIL("nobody asked for " << route);
    return fixture.calls.front();
}

} // namespace

TEST_CASE("an author finds a student, sees why a lesson is locked, and unlocks it with a reason")
{
    staff_fixture fixture;
    const auto staff_id = fixture.add_staff(11, "author", 5);
    stub_responses(fixture);
    fixture.run_scenario([&]() -> async::task<void> {
        const auto today = co_await fixture.send_text(11, "/admin");
        const auto text = staff_fixture::text_of(today);
        CHECK(contains(text, "<b>Today 2 are stuck</b>\n\n1. Anna &lt;K&gt; is stuck"));
        CHECK_FALSE(contains(text, "All caught up"));
        CHECK(staff_fixture::button_data(today, "1. Help") == "https://school.example/admin/x");
        CHECK(last_gateway_call(fixture, "GET /v1/today").query.get("lang") == "en");

        co_await fixture.press_button(11, staff_fixture::button_data(today, "Find a student"));
        const auto card = co_await fixture.send_text(11, "anna k");
        CHECK(contains(staff_fixture::text_of(card), "The course is closed for this student."));
        CHECK(last_gateway_call(fixture, "GET /v1/users").query.get("q") == "anna k");
        CHECK(contains(staff_fixture::text_of(card), "Anna &lt;K&gt;"));
        CHECK(contains(staff_fixture::text_of(card), "1 of 2 lessons unlocked"));
        const auto lessons = co_await fixture.press_button(11, staff_fixture::button_data(card, "Python <3"));
        const auto access_details =
            co_await fixture.press_button(11, staff_fixture::button_data(lessons, "🔒 Loops"));
        CHECK(contains(staff_fixture::text_of(access_details), "Locked by Ivan: cheated &amp; lied"));
        CHECK(contains(staff_fixture::text_of(access_details), "The key is refused."));

        const auto reason =
            co_await fixture.press_button(11, staff_fixture::button_data(access_details, "Unlock"));
        CHECK(contains(staff_fixture::text_of(reason),
            "“Loops” will be unlocked for " + escape_html("anna@example.org")));
        CHECK(fixture.query_number("select count(*) from telegram.dialogues") == 1);
        const auto text_prompt = co_await fixture.send_text(11, "  was\nright ");
        CHECK(contains(staff_fixture::text_of(text_prompt), "message for the student"));
        CHECK(fixture.query_number("select count(*) from telegram.dialogues") == 1);
        const auto requested = co_await fixture.send_text(11, "Well done.");
        const auto& sent = last_gateway_call(fixture, "POST /v1/grants");
        CHECK(sent.actor_id == base::to_string(staff_id));
        CHECK(sent.key == fixture.last_key);
        CHECK(sent.body == nlohmann::json({{"user", staff_anna}, {"course", 5}, {"lesson", 502},
                               {"reason", "was right"}, {"message_to_student", "Well done."}}));
        CHECK(fixture.query_number("select count(*) from telegram.dialogues") == 0);

        const auto status_reply =
            co_await fixture.press_button(11, staff_fixture::button_data(requested, "Check status"));
        CHECK(contains(staff_fixture::text_of(status_reply), "the lesson is unlocked"));
    });
}

TEST_CASE("an unlock request that cannot complete immediately says what it is waiting for")
{
    staff_fixture fixture;
    fixture.add_staff(11, "author", 5);
    stub_responses(fixture);
    auto& media = fixture.responses["GET /v1/access-explanation"]["trail"]["media"];
    auto& student = fixture.responses["GET /v1/users/" + staff_anna];
    fixture.responses["GET /v1/requests/" + request]["state"] = "pending";
    const auto unlock_data = "staff_open_" + encode_short_uuid(*base::parse_uuid(staff_anna)) + "_5_502";
    const auto check_unlock_replies = [&](std::string requested,
                                          std::string later_status) -> async::task<void> {
        co_await fixture.press_button(11, unlock_data);
        const auto text_prompt = co_await fixture.send_text(11, "was ill");
        const auto reply =
            co_await fixture.press_button(11, staff_fixture::button_data(text_prompt, "Use default message"));
        CHECK_FALSE(last_gateway_call(fixture, "POST /v1/grants").body.contains("message_to_student"));
        CHECK(staff_fixture::text_of(reply) == "👌 Request submitted. " + requested + "\n");
        const auto later =
            co_await fixture.press_button(11, staff_fixture::button_data(reply, "Check status"));
        CHECK(staff_fixture::text_of(later) == "⏳ " + later_status + "\n");
    };
    fixture.run_scenario([&]() -> async::task<void> {
        const std::string no_video = "The video will unlock once it is added to the lesson.";
        co_await check_unlock_replies(no_video, no_video);
        media = nlohmann::json::parse(R"([{"part": 1, "subscription_code": null}])");
        const std::string no_subscription = "The video will unlock once it has a Boomstream subscription.";
        co_await check_unlock_replies(no_subscription, no_subscription);
        media[0]["subscription_code"] = "S";
        student["has_boom_code"] = false;
        const std::string no_code = "The video will unlock once the student has a Boomstream code.";
        co_await check_unlock_replies(no_code, no_code);
        student["has_boom_code"] = true;
        const std::string soon = "The video will unlock in a few seconds.";
        const std::string moves = "Still in progress.";
        co_await check_unlock_replies(soon, moves);
        fixture.responses["GET /v1/access-explanation"]["stage"] = "access_ended";
        const std::string ended = "The video will unlock once you extend the student’s access.";
        co_await check_unlock_replies(ended, ended);
        fixture.responses["GET /v1/access-explanation"]["stage"] = "course_closed";
        const std::string closed = "The video will unlock once you reopen the course for this student.";
        co_await check_unlock_replies(closed, closed);
    });
}

TEST_CASE("authorized staff retry failed grants with a reason")
{
    staff_fixture fixture;
    fixture.add_staff(11, "author", 5);
    fixture.add_staff(12, "support");
    fixture.add_staff(13, "ops");
    stub_responses(fixture);
    fixture.run_scenario([&]() -> async::task<void> {
        const auto problems_screen = co_await fixture.press_button(11, "staff_problems");
        CHECK(contains(staff_fixture::text_of(problems_screen), "No such &lt;subscription&gt;"));
        CHECK(staff_fixture::has_button(problems_screen, "Retry item 1"));
        CHECK(!staff_fixture::has_button(problems_screen, "Retry item 2")); // of another course
        CHECK(!staff_fixture::has_button(problems_screen, "Requeue"));
        const auto retry_data = staff_fixture::button_data(problems_screen, "Retry item 1");
        co_await fixture.press_button(11, retry_data);
        co_await fixture.send_text(11, "the subscription is there now");
        const auto& sent = last_gateway_call(fixture, "POST /v1/failures/retry");
        CHECK(sent.body.at("provider_reason") == "No such <subscription>");
        CHECK(sent.body.at("needs_manual_action") == true);

        const auto support = co_await fixture.press_button(12, "staff_problems");
        CHECK(!staff_fixture::has_button(support, "Retry"));
        const auto menu = co_await fixture.press_button(12, "staff_today");
        CHECK(!staff_fixture::has_button(menu, "Message students"));
        const auto ops = co_await fixture.press_button(13, "staff_problems");
        CHECK(staff_fixture::has_button(ops, "Requeue: boomstream-grant.passes"));

        // The cause is gone by the time somebody presses the old button.
        fixture.responses["GET /v1/failures"]["failures"] = nlohmann::json::array();
        const auto late = co_await fixture.press_button(11, retry_data);
        CHECK(contains(staff_fixture::text_of(late), "already been resolved"));
    });
}

TEST_CASE("students and groups are denied staff commands, and gateway errors are shown")
{
    staff_fixture fixture;
    fixture.add_person(1000, "anna@example.org", "ru");
    fixture.add_staff(12, "support");
    fixture.run_scenario([&]() -> async::task<void> {
        const auto rejection = co_await fixture.send_text(1000, "/admin");
        CHECK(contains(staff_fixture::text_of(rejection), "для тех, кто ведёт курс"));
        const auto stranger = co_await fixture.send_text(4711, "/admin");
        CHECK(contains(staff_fixture::text_of(stranger), "for course staff only"));
        update in_group;
        in_group.kind = update_kind::message;
        in_group.text = "/admin";
        in_group.chat_id = -5;
        in_group.is_group = true;
        const auto group = co_await fixture.handle_update(12, std::move(in_group));
        CHECK(contains(staff_fixture::text_of(group), "send me a direct message"));
        const auto gone = co_await fixture.press_button(12, "staff_student_AZjzoAAAcACAAAAAAAAAAQ");
        CHECK(contains(staff_fixture::text_of(gone), "no longer exists"));
        CHECK(fixture.calls.size() == 1);
    });
}

TEST_CASE("staff commands are unavailable until they are enabled on the site")
{
    staff_fixture fixture;
    const auto staff_id = base::to_string(fixture.add_staff(13, "admin"));
    fixture.add_staff(12, "support");
    stub_responses(fixture);
    fixture.run_scenario([&]() -> async::task<void> {
        CHECK(contains(staff_fixture::text_of(co_await fixture.send_text(13, "/admin")), "Today"));
        fixture.sql("update accounts.second_factors set bot_unlocked_until = now() where user_id = '" +
                    staff_id + "'");
        const auto calls_before = fixture.calls.size();
        for (const auto* callback_data : {"staff_today", "staff_find", "cast_new"}) {
            const auto closed = co_await fixture.press_button(13, callback_data);
            CHECK(contains(staff_fixture::text_of(closed), "Verify your identity on the site"));
            CHECK(staff_fixture::button_data(closed, "Verify on the site") ==
                  "https://school.example/profile/second-factor/bot");
        }
        CHECK(fixture.calls.size() == calls_before);
        // Has no second factor.
        CHECK(contains(staff_fixture::text_of(co_await fixture.send_text(12, "/admin")), "Today"));
        fixture.sql("update accounts.user_roles set bot_unlocked_until = null");
        CHECK(contains(staff_fixture::text_of(co_await fixture.send_text(12, "/admin")),
            "Verify your identity on the site"));
    });
}

TEST_CASE("each staff command and button checks the team member's permission", "[team]")
{
    staff_fixture fixture;
    stub_responses(fixture);
    const auto lesson = encode_short_uuid(*base::parse_uuid(staff_anna)) + "_5_502";
    const auto id = encode_short_uuid(*base::parse_uuid(request));
    const std::vector<std::string> of_students{"staff_problems", "staff_incident", "staff_again_x",
        "staff_find", "staff_student_" + lesson, "staff_lessons_" + lesson, "staff_lesson_" + lesson,
        "staff_open_" + lesson, "staff_close_" + lesson, "staff_neutral", "staff_order_" + id, "cast_new",
        "cast_passed_5", "cast_unpassed_5", "cast_to_5_everybody", "cast_edit_" + id, "cast_send_" + id,
        "cast_stop_" + id, "cast_show_" + id, "cast_list", "cast_ready_5_stuck", "cast_offer_" + id,
        "reply_" + id};
    const auto is_refused = [](const response& r) {
        return contains(staff_fixture::text_of(r), "do not have permission to do this");
    };
    fixture.run_scenario([&]() -> async::task<void> {
        std::int64_t telegram_id = 100;
        for (const auto right : slices::grantable_rights) {
            const std::string name(slices::to_string(right));
            INFO(name);
            const auto user = base::to_string(fixture.add_person(++telegram_id, name + "@example.org"));
            fixture.sql("insert into accounts.team_members (course_id, user_id, permissions) values (5, '" +
                        user + "', '{" + name + "}')");
            const auto locked = co_await fixture.send_text(telegram_id, "/admin");
            CHECK(staff_fixture::has_button(locked, "Verify on the site"));
            fixture.sql("update accounts.user_roles set bot_unlocked_until = 'infinity'");

            const bool helps = right == site::right::students;
            const auto menu = co_await fixture.send_text(telegram_id, "/admin");
            CHECK(staff_fixture::has_button(menu, "Refresh"));
            for (const auto* button : {"Find a student", "Problems", "Message students", "Recent broadcasts"})
                CHECK(staff_fixture::has_button(menu, button) == helps);
            fixture.calls.clear();
            for (const auto& data : of_students) {
                INFO(data);
                const auto resp = co_await fixture.press_button(telegram_id, data);
                CHECK(is_refused(resp) != helps);
            }
            const auto redrive = co_await fixture.press_button(telegram_id, "staff_back_x");
            CHECK(is_refused(redrive));
            CHECK(fixture.calls.empty() != helps);
        }

        // The permission is revoked while the prompt is active.
        co_await fixture.press_button(101, "staff_open_" + lesson);
        fixture.sql("update accounts.team_members set permissions = '{homework}'");
        const auto late = co_await fixture.send_text(101, "a reason");
        CHECK(is_refused(late));
    });
}
