#include "coursegate/courses/access_explanation.hpp"
#include "coursegate/courses/access_trail.hpp"
#include "coursegate/courses/staff_explanation.hpp"

#include <catch2/catch.hpp>

#include <functional>

using namespace coursegate;
using namespace coursegate::courses;
using namespace std::chrono_literals;

namespace {

const auto noon = *base::parse_iso8601("2026-03-01T12:00:00Z");

constexpr std::int64_t always_open_module = 99;

// A student who has done everything but the tasks of the lesson.
access_trail make_trail()
{
    access_trail trail;
    trail.now = noon;
    trail.student.user_id = base::new_uuid();
    trail.student.email = "anna@example.org";
    trail.student.stepik_user_id = 900;
    trail.student.has_code = true;
    trail.course.id = 247644;
    trail.course.title = "Course";
    trail.course.state = courses::course_state::connected;
    trail.lesson.id = 7;
    trail.lesson.title = "Loops";
    trail.lesson.gradable_steps = 3;
    lesson previous;
    previous.id = 6;
    previous.title = "Conditions";
    trail.previous = previous;
    trail.rule.rule = rule_kind::on_pass;
    media_part part;
    part.lesson_id = 7;
    part.boom_media = "AAAAAAAA";
    part.subscription_code = "SUB1";
    trail.media.push_back(part);
    trail.enrollment.emplace();
    trail.enrollment->joined_at = noon - 24h * 3;
    trail.progress.emplace();
    trail.progress->steps_passed = 1;
    trail.progress->steps_total = 3;
    trail.reading.emplace();
    trail.provider.emplace();
    return trail;
}

trail_grant& add_grant(access_trail& trail, grant_state state, std::string subscription = "SUB1")
{
    trail_grant grant;
    grant.subscription_code = std::move(subscription);
    grant.state = state;
    trail.grants.push_back(grant);
    return trail.grants.back();
}

// Evaluates the access verdict for the trail's lesson, together with the previous lesson.
void evaluate_trail(access_trail& trail)
{
    std::vector<lesson> structure;
    student_status student_facts;
    if (trail.previous) {
        structure.push_back(*trail.previous);
        student_facts.lessons.emplace_back();
    }
    structure.push_back(trail.lesson);
    std::vector<access_rule> rules;
    if (trail.rule.scope)
        rules.push_back({rule_scope::lesson, trail.lesson.id, trail.rule.rule, trail.rule.days});
    rules.push_back({rule_scope::module, always_open_module, rule_kind::always, {}});
    student_facts.has_account = trail.student.user_id.has_value();
    student_facts.stepik_user_id = trail.student.stepik_user_id;
    student_facts.has_code = trail.student.has_code;
    student_facts.is_closed = trail.closure.has_value();
    if (trail.enrollment) {
        student_facts.joined_at = trail.enrollment->joined_at;
        student_facts.has_left = trail.enrollment->left_at.has_value();
        student_facts.teaches = trail.enrollment->is_teacher;
    }
    auto& status = student_facts.lessons.emplace_back();
    status.passed = trail.progress && trail.progress->passed;
    status.in_review = trail.progress && trail.progress->in_review;
    for (const auto& grant : trail.grants) {
        if (grant.state == grant_state::requested || grant.state == grant_state::confirmed)
            status.unlocks = {{.lesson_id = trail.lesson.id}};
        status.confirmed = status.confirmed || grant.state == grant_state::confirmed;
    }
    if (trail.decision && trail.decision->reason.ends_with("_manually"))
        status.manual = trail.decision->open ? manual_override::granted : manual_override::locked;
    else if (!trail.grants.empty() && trail.grants.back().state == grant_state::revoked)
        status.manual = manual_override::locked;
    trail.verdict = evaluate_access(
        trail.course, unlock_conditions_of(structure, rules, trail.media), student_facts, trail.now)
                        .back();
}

access_explanation explain(
    const char* language, const access_trail& trail, stage current_stage, std::string_view link_stepik = {})
{
    static const texts::catalogue all;
    return explain_access(texts::localizer(all, {language}), trail, current_stage, {}, link_stepik);
}

void send_for_review(access_trail& trail)
{
    trail.progress->missing = {{.position = 2, .max_submissions = 1, .submissions = 1, .is_in_review = true}};
    trail.progress->in_review = true;
}

// The lesson has no tasks, and its predecessor is unlocked.
void begin_theory_at(access_trail& trail, base::time_point begins_at)
{
    trail.lesson.gradable_steps = 0;
    trail.lesson.begins_at = begins_at;
    trail.previous->module_id = always_open_module;
}

struct row
{
    const char* when;
    std::function<void(access_trail&)> change;
    stage expected;
};

} // namespace

TEST_CASE("a lesson is at exactly one stage")
{
    const std::vector<row> rows{
        {"tasks are missing", [](access_trail&) {}, stage::steps_missing},
        {"the last task waits for its review", send_for_review, stage::waiting_for_review},
        {"a review goes on after the module has ended",
            [](access_trail& trail) {
                send_for_review(trail);
                trail.lesson.closes_at = noon;
            },
            stage::waiting_for_review},
        {"a task sent for review is enough in this course",
            [](access_trail& trail) {
                send_for_review(trail);
                trail.course.unlock_on_review = true;
            },
            stage::being_decided},
        {"no attempts are left",
            [](access_trail& trail) { trail.progress->missing = {{.max_submissions = 3, .submissions = 3}}; },
            stage::no_attempts_left},
        {"one attempt is left",
            [](access_trail& trail) { trail.progress->missing = {{.max_submissions = 3, .submissions = 2}}; },
            stage::steps_missing},
        {"the module has not begun",
            [](access_trail& trail) {
                trail.progress.reset();
                trail.lesson.begins_at = noon + 1s;
            },
            stage::tasks_not_open},
        {"the module has ended", [](access_trail& trail) { trail.lesson.closes_at = noon; },
            stage::tasks_closed},
        {"dates never take a pass away",
            [](access_trail& trail) {
                trail.progress->passed = true;
                trail.lesson.begins_at = noon + 1s;
            },
            stage::being_decided},
        {"a lesson without tasks waits for its module",
            [](access_trail& trail) { begin_theory_at(trail, noon + 1s); }, stage::tasks_not_open},
        {"the author's rule ignores the module's date",
            [](access_trail& trail) {
                begin_theory_at(trail, noon + 1s);
                trail.rule = {rule_kind::on_enrollment, rule_scope::lesson, 7};
            },
            stage::being_decided},
        {"nothing of the lesson was ever read", [](access_trail& trail) { trail.progress.reset(); },
            stage::steps_missing},
        {"tasks are missing and Stepik can't be read", [](access_trail& trail) { trail.reading->ok = false; },
            stage::stepik_unreadable},
        {"the student's own token is missing",
            [](access_trail& trail) { trail.student.courses_to_connect = {trail.course.id}; },
            stage::not_connected},
        {"Stepik was never read", [](access_trail& trail) { trail.reading.reset(); },
            stage::stepik_unreadable},
        {"the lesson is passed", [](access_trail& trail) { trail.progress->passed = true; },
            stage::being_decided},
        {"a passed lesson does not care whether Stepik can be read now",
            [](access_trail& trail) {
                trail.progress->passed = true;
                trail.reading->ok = false;
            },
            stage::being_decided},
        {"there is no video", [](access_trail& trail) { trail.media.clear(); }, stage::no_video},
        {"there is no subscription", [](access_trail& trail) { trail.media[0].subscription_code.reset(); },
            stage::no_subscription},
        {"the course's subscription stands in",
            [](access_trail& trail) {
                trail.media[0].subscription_code.reset();
                trail.course.default_subscription = "SUB9";
            },
            stage::steps_missing},
        {"there is no account", [](access_trail& trail) { trail.student.user_id.reset(); },
            stage::no_account},
        {"there is no code", [](access_trail& trail) { trail.student.has_code = false; }, stage::no_code},
        {"the account is not linked", [](access_trail& trail) { trail.student.stepik_user_id.reset(); },
            stage::no_stepik_account},
        {"the course is paused",
            [](access_trail& trail) { trail.course.state = courses::course_state::paused; },
            stage::course_paused},
        {"the student is not in the course", [](access_trail& trail) { trail.enrollment.reset(); },
            stage::not_enrolled},
        {"nobody knows whether the student is in the course",
            [](access_trail& trail) {
                trail.enrollment.reset();
                trail.reading->ok = false;
            },
            stage::stepik_unreadable},
        {"the author opens by hand",
            [](access_trail& trail) { trail.rule = {rule_kind::manual, rule_scope::lesson, 7, {}}; },
            stage::waits_for_author},
        {"the rule is always",
            [](access_trail& trail) { trail.rule = {rule_kind::always, rule_scope::lesson, 7, {}}; },
            stage::being_decided},
        {"the rule is on_enrollment",
            [](access_trail& trail) { trail.rule = {rule_kind::on_enrollment, rule_scope::lesson, 7, {}}; },
            stage::being_decided},
        {"some days have to go by",
            [](access_trail& trail) {
                trail.rule = {rule_kind::after_days, rule_scope::lesson, 7, {}};
                trail.rule.days = 7;
            },
            stage::waits_for_days},
        {"the days went by",
            [](access_trail& trail) {
                trail.rule = {rule_kind::after_days, rule_scope::lesson, 7, {}};
                trail.rule.days = 3;
            },
            stage::being_decided},
        {"it opens with the one before it",
            [](access_trail& trail) { trail.rule = {rule_kind::with_previous, rule_scope::lesson, 7, {}}; },
            stage::waits_for_previous},
        {"the one before it is open, or on its way",
            [](access_trail& trail) {
                trail.rule = {rule_kind::with_previous, rule_scope::lesson, 7, {}};
                trail.previous->module_id = always_open_module;
            },
            stage::waits_for_previous},
        {"it was decided to be open with the one before it",
            [](access_trail& trail) {
                trail.rule = {rule_kind::with_previous, rule_scope::lesson, 7, {}};
                trail.previous->module_id = always_open_module;
                trail.decision.emplace();
                trail.decision->open = true;
            },
            stage::being_decided},
        {"it opens with the one before it, although it was passed",
            [](access_trail& trail) {
                trail.rule = {rule_kind::with_previous, rule_scope::lesson, 7, {}};
                trail.progress->passed = true;
            },
            stage::waits_for_previous},
        {"it has no tasks, goes with the one before it by default, and counts as passed",
            [](access_trail& trail) {
                trail.lesson.gradable_steps = 0;
                trail.progress->passed = true;
            },
            stage::being_decided},
        {"an always open lesson asks for no Stepik account",
            [](access_trail& trail) {
                trail.rule = {rule_kind::always, rule_scope::lesson, 7, {}};
                trail.student.stepik_user_id.reset();
                trail.enrollment.reset();
            },
            stage::being_decided},
        {"nobody can pass it, and the author wants it passed",
            [](access_trail& trail) {
                trail.lesson.gradable_steps = 0;
                trail.rule = {rule_kind::on_pass, rule_scope::lesson, 7, {}};
            },
            stage::cannot_be_passed},
        {"the lesson is gone from Stepik", [](access_trail& trail) { trail.lesson.is_removed = true; },
            stage::not_in_course},
        {"the lesson is gone, and never had a video",
            [](access_trail& trail) {
                trail.lesson.is_removed = true;
                trail.media.clear();
            },
            stage::not_in_course},
        {"a person closed it before anything was opened",
            [](access_trail& trail) {
                trail.decision.emplace();
                trail.decision->reason = "locked_manually";
                trail.decision->note = "not paid";
            },
            stage::revoked},
        {"a person opened it against the rule, and it is on its way",
            [](access_trail& trail) {
                trail.decision.emplace();
                trail.decision->open = true;
                trail.decision->reason = "granted_manually";
            },
            stage::being_decided},
        {"there is none before it",
            [](access_trail& trail) {
                trail.rule = {rule_kind::with_previous, rule_scope::lesson, 7, {}};
                trail.previous.reset();
            },
            stage::being_decided},
        {"the grant is pending",
            [](access_trail& trail) {
                trail.progress->passed = true;
                add_grant(trail, grant_state::pending);
            },
            stage::pending},
        {"the grant is pending, and today's rule would not open it",
            [](access_trail& trail) { add_grant(trail, grant_state::pending); }, stage::steps_missing},
        {"the grant is pending, and the course was paused",
            [](access_trail& trail) {
                trail.progress->passed = true;
                trail.course.state = courses::course_state::paused;
                add_grant(trail, grant_state::pending);
            },
            stage::course_paused},
        {"the grant is requested", [](access_trail& trail) { add_grant(trail, grant_state::requested); },
            stage::requested},
        {"the grant failed and is tried again",
            [](access_trail& trail) {
                trail.progress->passed = true;
                add_grant(trail, grant_state::failed).next_attempt_at = noon + 5min;
            },
            stage::retrying},
        {"the grant failed for good",
            [](access_trail& trail) {
                trail.progress->passed = true;
                add_grant(trail, grant_state::failed);
            },
            stage::needs_author},
        {"the grant is confirmed", [](access_trail& trail) { add_grant(trail, grant_state::confirmed); },
            stage::open},
        {"what is open stays open whatever else changed",
            [](access_trail& trail) {
                add_grant(trail, grant_state::confirmed);
                trail.course.state = courses::course_state::paused;
                trail.reading->ok = false;
                trail.enrollment.reset();
                trail.rule = {rule_kind::manual, rule_scope::lesson, 7, {}};
            },
            stage::open},
        {"the course's access has ended",
            [](access_trail& trail) {
                add_grant(trail, grant_state::confirmed);
                trail.course.access_until = noon;
            },
            stage::access_ended},
        {"the course is closed for the student, whatever else holds",
            [](access_trail& trail) {
                add_grant(trail, grant_state::confirmed);
                trail.progress->passed = true;
                trail.course.access_until = noon;
                trail.course.archived_at = noon;
                trail.closure = course_closure{noon, "Write to me."};
            },
            stage::course_closed},
        {"its end is to come",
            [](access_trail& trail) {
                add_grant(trail, grant_state::confirmed);
                trail.course.access_until = noon + 1s;
            },
            stage::open},
        {"the student has left the course",
            [](access_trail& trail) {
                trail.progress->passed = true;
                trail.enrollment->left_at = noon;
            },
            stage::left_course},
        {"what is open stays open for who has left",
            [](access_trail& trail) {
                add_grant(trail, grant_state::confirmed);
                trail.enrollment->left_at = noon;
            },
            stage::open},
        {"the student has to buy it first, passed or not",
            [](access_trail& trail) {
                trail.progress->passed = true;
                trail.course.reserved = reservation{noon - 24h * 5, "/shop?course=247644"};
            },
            stage::purchase_required},
        {"the student joined before it was sold",
            [](access_trail& trail) { trail.course.reserved = reservation{noon, "/shop"}; },
            stage::steps_missing},
        {"the student teaches the course", [](access_trail& trail) { trail.enrollment->is_teacher = true; },
            stage::teaches},
        {"one of two parts is still on its way",
            [](access_trail& trail) {
                trail.media.push_back(trail.media[0]);
                trail.media[1].subscription_code = "SUB2";
                add_grant(trail, grant_state::confirmed);
                add_grant(trail, grant_state::requested, "SUB2");
            },
            stage::requested},
        {"the second part was never asked for",
            [](access_trail& trail) {
                trail.media.push_back(trail.media[0]);
                trail.media[1].subscription_code = "SUB2";
                add_grant(trail, grant_state::confirmed);
                trail.progress->passed = true;
            },
            stage::being_decided},
        {"a video of an open lesson has no code of its own yet",
            [](access_trail& trail) {
                auto& g = add_grant(trail, grant_state::confirmed);
                g.has_group_code = false;
                g.videos = {"REPLACED"};
            },
            stage::pending},
        {"the former group plays the video while the move has failed",
            [](access_trail& trail) {
                add_grant(trail, grant_state::confirmed, "FORMER").videos = {trail.media[0].boom_media};
                add_grant(trail, grant_state::failed);
            },
            stage::open},
        {"the former group never had the video",
            [](access_trail& trail) {
                add_grant(trail, grant_state::confirmed, "FORMER").videos = {"REPLACED"};
                add_grant(trail, grant_state::pending);
            },
            stage::pending},
        {"a person closed it",
            [](access_trail& trail) {
                add_grant(trail, grant_state::revoked);
                trail.progress->passed = true;
            },
            stage::revoked},
        {"a person closed it and the video is gone",
            [](access_trail& trail) {
                add_grant(trail, grant_state::revoked);
                trail.media.clear();
            },
            stage::revoked},
    };
    for (const auto& row : rows) {
        auto trail = make_trail();
        row.change(trail);
        evaluate_trail(trail);
        INFO(row.when);
        CHECK(to_string(stage_of(trail)) == to_string(row.expected));
        // Every stage has an explanation in each language, with no unfilled placeholder.
        for (const auto* language : {"ru", "uk", "en"}) {
            const auto explanation = explain(language, trail, stage_of(trail));
            CHECK_FALSE(explanation.sentence.empty());
            CHECK_FALSE(explanation.action.empty());
            CHECK((explanation.sentence + explanation.action).find_first_of("{}") == std::string::npos);
            static const texts::catalogue all;
            const auto to_staff =
                " " + explain_access_to_staff(texts::localizer(all, {language}), trail, stage_of(trail));
            for (const auto* second_person :
                {" You", " you", " Вы ", " вы ", " Ви ", " ви ", " вас", " вам", " Ваш", " ваш"})
                CHECK_THAT(to_staff, !Catch::Contains(second_person));
        }
    }
}

TEST_CASE("a teacher with permission gets a link to unlock lessons for themselves")
{
    auto trail = make_trail();
    trail.enrollment->is_teacher = true;
    const auto without_permission = explain("en", trail, stage::teaches);
    CHECK(without_permission.sentence == "You teach this course, so Stepik does not track your progress.");
    CHECK(without_permission.action == "Ask the course author to unlock lessons for you.");
    CHECK_FALSE(without_permission.link);
    trail.may_open_own = true;
    const auto with_permission = explain("en", trail, stage::teaches);
    CHECK(with_permission.action == "Grant yourself access to the lessons you need.");
    CHECK(with_permission.link ==
          "/admin/students/" + base::to_string(*trail.student.user_id) + "#course-247644");
}

TEST_CASE("a student who has to buy gets a link to the shop")
{
    auto trail = make_trail();
    trail.course.reserved = reservation{noon, "/shop?course=247644"};
    const auto explanation = explain("ru", trail, stage::purchase_required);
    CHECK(explanation.sentence == "Купите, чтобы открыть видео урока «Loops».");
    CHECK(explanation.action == "Купить");
    CHECK(explanation.link == "/shop?course=247644&lesson=" + std::to_string(trail.lesson.id));
}

TEST_CASE("after access expires the student sees the expiry date")
{
    auto trail = make_trail();
    trail.course.access_until = noon - 24h;
    trail.rule = {rule_kind::after_days, rule_scope::lesson, 7, 30}; // whose date is another one
    CHECK(explain("en", trail, stage::access_ended).sentence ==
          "Access to the videos in “Course” expired on 2026-02-28.");
}

TEST_CASE("the student sees their progress and the next step")
{
    auto trail = make_trail();
    trail_progress::missing_step step;
    step.step_id = 4711;
    step.position = 4;
    trail.progress->missing.push_back(step);
    const auto explanation = explain("en", trail, stage::steps_missing);
    CHECK(explanation.sentence == "The video unlocks when you solve all tasks in “Loops”: 1 of 3 so far.");
    CHECK(explanation.action == "Solve step 4 of this lesson on Stepik.");
    CHECK(explanation.link == "https://stepik.org/lesson/7/step/4");

    trail.progress->missing.front().position.reset();
    const auto vaguer = explain("en", trail, stage::steps_missing);
    CHECK(vaguer.action == "Solve the tasks in this lesson on Stepik.");
    CHECK(vaguer.link == "https://stepik.org/lesson/7");
}

TEST_CASE("the student sees the note for them, and never the internal reason")
{
    auto trail = make_trail();
    auto& g = add_grant(trail, grant_state::revoked);
    g.revoked_by = "user/018f3c6e-7a1b-7c22-9d1e-0a4b5c6d7e01";
    g.revoke_reason = "copied the solutions";
    trail.decision.emplace();
    trail.decision->reason = "locked_manually";
    trail.decision->by = "olga";
    trail.decision->note = "copied the solutions";
    evaluate_trail(trail);
    for (const auto* language : {"en", "ru", "uk"}) {
        const auto explanation = explain(language, trail, stage::revoked);
        CHECK((explanation.sentence + explanation.action).find_first_of("{}") == std::string::npos);
        CHECK((explanation.sentence + explanation.action).find("copied") == std::string::npos);
        CHECK((explanation.sentence + explanation.action).find("olga") == std::string::npos);
    }
    CHECK(explain("en", trail, stage::revoked).sentence == "The video for “Loops” is locked.");
    CHECK(describe_decision(trail, *trail.decision) == "revoked by olga: copied the solutions");
    trail.decision->message_to_student = "please write to me";
    CHECK(explain("en", trail, stage::revoked).sentence ==
          "Access to the video for “Loops” was revoked: please write to me");
}

TEST_CASE("a manual grant can include a note for the student")
{
    auto trail = make_trail();
    add_grant(trail, grant_state::confirmed);
    trail.decision.emplace();
    trail.decision->open = true;
    trail.decision->reason = "granted_manually";
    trail.decision->note = "was ill";
    evaluate_trail(trail);
    CHECK(explain("en", trail, stage::open).sentence == "The video for “Loops” is unlocked.");
    trail.decision->message_to_student = "Welcome back.";
    CHECK(explain("en", trail, stage::open).sentence == "The video for “Loops” is unlocked. Welcome back.");
}

TEST_CASE("the advice to contact the author includes the contact")
{
    struct contact_case
    {
        std::string contact, shown, link;
    };
    auto trail = make_trail();
    for (const auto& [contact, shown, link] :
        {contact_case{"anna+py@example.org", ": anna+py@example.org", "mailto:anna%2Bpy@example.org"},
            contact_case{"@anna_ivanova", ": @anna_ivanova", "https://t.me/anna_ivanova"},
            contact_case{"https://vk.me/anna", ": vk.me/anna", "https://vk.me/anna"},
            contact_case{"", ".", "/help/ask?course=247644&lesson=7"}})
    {
        trail.course.contact = contact;
        for (const auto current_stage :
            {stage::revoked, stage::waits_for_author, stage::cannot_be_passed, stage::needs_author})
        {
            const auto explanation = explain("en", trail, current_stage);
            CHECK(explanation.action == "Contact the course author" + shown);
            CHECK(explanation.link == link);
            CHECK(explanation.to_author);
        }
        CHECK(explain("en", trail, stage::no_code).link == link);
    }
    CHECK_FALSE(explain("en", trail, stage::steps_missing).to_author);
}

TEST_CASE("a student without a Stepik account is told how to connect one")
{
    const auto trail = make_trail();
    const std::string profile = "https://example.org/profile/identities";
    const auto self = explain("en", trail, stage::no_stepik_account, profile);
    CHECK(self.action == "Connect Stepik");
    CHECK(self.link == profile);
    const auto by_admin = explain("en", trail, stage::no_stepik_account);
    CHECK(by_admin.action == "Ask a site admin to link your Stepik account.");
    CHECK_FALSE(by_admin.link);
}

TEST_CASE("the student sees the minutes until the next retry")
{
    auto trail = make_trail();
    add_grant(trail, grant_state::failed).next_attempt_at = noon + 4min + 1s;
    CHECK(explain("en", trail, stage::retrying).sentence.contains("in 5 min"));
    trail.grants[0].next_attempt_at = noon - 1min;
    CHECK(explain("en", trail, stage::retrying).sentence.contains("in 1 min"));
}

TEST_CASE("the student sees the unlock date and the prerequisite lesson")
{
    auto trail = make_trail();
    trail.rule = {rule_kind::after_days, rule_scope::lesson, 7, {}};
    trail.rule.days = 7;
    CHECK(explain("en", trail, stage::waits_for_days).sentence ==
          "The video for “Loops” unlocks on 2026-03-05.");
    const auto waiting = explain("ru", trail, stage::waits_for_previous);
    CHECK(waiting.action == "Пройдите урок «Conditions» на Stepik.");
    CHECK(waiting.link == "https://stepik.org/lesson/6");
}

TEST_CASE("a pending grant explains that Boomstream is not responding, and claims no pass that is missing")
{
    auto trail = make_trail();
    add_grant(trail, grant_state::pending);
    CHECK_THAT(explain("en", trail, stage::pending).sentence, Catch::StartsWith("The video for"));
    trail.provider->ok = false;
    CHECK_THAT(explain("en", trail, stage::pending).sentence, Catch::Contains("waiting for a connection"));
    trail.progress->passed = true;
    CHECK(explain("en", trail, stage::pending).sentence.contains("Boomstream is not responding"));
}

TEST_CASE("a title with braces is shown as it is")
{
    auto t = make_trail();
    t.lesson.title = "{total} {x";
    CHECK(explain("en", t, stage::no_video).sentence == "“{total} {x” has no video yet.");
}

TEST_CASE("the step that is offered can be solved now")
{
    auto trail = make_trail();
    trail.progress->missing = {{.position = 1, .is_in_review = true},
        {.position = 2, .max_submissions = 1, .submissions = 1}, {.position = 3, .is_reviewed = true},
        {.position = 4}};
    const auto explanation = explain("en", trail, stage::steps_missing);
    CHECK(explanation.action == "Solve step 4 of this lesson on Stepik.");
    CHECK_THAT(explanation.sentence, Catch::Contains("You have no attempts left for step 2"));

    trail.progress->missing = {{.position = 3, .is_reviewed = true}};
    CHECK_THAT(explain("en", trail, stage::steps_missing).sentence,
        Catch::EndsWith("Step 3 counts as solved only after its review."));
}

TEST_CASE("a lesson without tasks is decided again when its module begins")
{
    auto trail = make_trail();
    begin_theory_at(trail, noon + 1h);
    evaluate_trail(trail);
    CHECK(trail.verdict.opens_at == noon + 1h);
    trail.now = noon + 1h;
    evaluate_trail(trail);
    CHECK(trail.verdict.open);
}

TEST_CASE("a video is not promised for a date after the end of access")
{
    auto trail = make_trail();
    trail.verdict.reason = reason::scheduled;
    trail.verdict.not_before = noon + 48h;
    trail.course.access_until = noon + 49h;
    CHECK(explain("en", trail, stage::scheduled).action == "It will unlock automatically.");
    trail.course.access_until = noon + 24h;
    const auto explanation = explain("en", trail, stage::scheduled);
    CHECK_THAT(explanation.sentence, Catch::EndsWith("but your access ends before that."));
    CHECK(explanation.to_author);
}

TEST_CASE("a lesson's date does not contradict the state of its tasks")
{
    auto trail = make_trail();
    trail.verdict.not_before = noon + 48h;
    trail.lesson.begins_at = noon + 24h;
    trail.lesson.closes_at = noon;
    CHECK_THAT(
        explain("en", trail, stage::tasks_not_open).sentence, Catch::StartsWith("The video will not unlock"));
    for (const auto state : {stage::no_attempts_left, stage::tasks_closed})
        CHECK_THAT(
            explain("en", trail, state).sentence, Catch::EndsWith("only the author can unlock its video."));
}
