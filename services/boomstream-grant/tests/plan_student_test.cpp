// Priorities and unlocks in a plan. random_history_test.cpp covers the rest of planning.
#include "course_builder.hpp"
#include "stored_unlocks.hpp"

#include <catch2/catch.hpp>

using namespace coursegate;
using namespace coursegate::boomstream_grant;
using namespace std::chrono_literals;

namespace {

const auto now = base::parse_iso8601("2026-03-01T12:00:00Z").value();

// A course of one lesson, whose video is old, and a student who joined it a week ago.
struct one_lesson
{
    authored_course course{7};
    std::optional<authored_course> other_course;
    student_record anna;

    explicit one_lesson(courses::rule_kind rule, call_priority marked_priority)
    {
        course.add_lesson(11, 1, 2);
        course.add_part(11, "MEDIA011", "SUB11");
        course.media_first_seen[{11, "SUB11"}] = now - std::chrono::hours(24 * 30);
        course.add_rule(courses::rule_scope::course, 7, rule, 7);

        anna.account.user_id = base::new_uuid();
        anna.account.stepik_user_id = 101;
        anna.account.has_code = true;
        anna.account.boom_code_version = 1;
        anna.account.linked_at = now - std::chrono::hours(24 * 20);
        anna.priority = marked_priority;
        enrollment e;
        e.joined_at = e.seen_at = now - std::chrono::hours(24 * 7);
        anna.progress[7].enrolled = e;
    }

    void pass_lesson()
    {
        pass p;
        p.latest_at = p.seen_at = now;
        anna.progress[7].passed.emplace(11, p);
    }

    plan make_plan() const
    {
        course_map courses{{7, course.settings()}};
        if (other_course)
            courses[8] = other_course->settings();
        return plan_student(anna, courses, now, base::new_uuid);
    }

    // It has lesson 21, whose video is in the same subscription.
    authored_course& add_other_course()
    {
        other_course.emplace(8);
        other_course->add_lesson(21, 1, 2);
        other_course->add_part(21, "MEDIA021", "SUB11");
        return *other_course;
    }

    // Stores only the unlocks of a plan, as if its grants had been withdrawn since.
    void record_unlocks() { store_unlocks(anna.progress[7].history, make_plan()); }

    void add_unlock(std::int64_t course_id, std::int64_t lesson_id)
    {
        anna.progress[course_id].history.unlocks.push_back({.lesson_id = lesson_id});
    }

    void move_video(std::int64_t from, std::int64_t to)
    {
        course.media.erase(from);
        course.add_lesson(to, 1, 2);
        course.add_part(to, "MEDIA011", "SUB11");
        course.moves.push_back({from, to, now + std::chrono::microseconds(course.moves.size())});
    }

    std::vector<std::int64_t> lessons_granted() const
    {
        std::vector<std::int64_t> out;
        for (const auto& added : make_plan().grants.saved)
            out.push_back(added.lesson_id);
        return out;
    }

    grant& given_grant(
        grant_state state, call_priority priority = call_priority::fresh, lesson_key lesson = {7, 11})
    {
        const auto video = "MEDIA0" + std::to_string(lesson.lesson_id);
        return anna.grants[{lesson, "SUB11"}] = {.grant_id = base::new_uuid(),
                   .course_id = lesson.course_id,
                   .lesson_id = lesson.lesson_id,
                   .subscription_code = "SUB11",
                   .boom_media = video,
                   .videos = {video},
                   .scopes = {whole_group},
                   .priority = priority,
                   .state = state};
    }

    void given_buyer(buyer stored)
    {
        stored.buyer_id = base::new_uuid();
        stored.subscription_code = "SUB11";
        stored.boom_media = "MEDIA011";
        stored.boom_code_version = anna.account.boom_code_version;
        stored.ends_at = no_expiry_date();
        add_buyer(anna.buyers, stored);
    }
};

} // namespace

TEST_CASE("a new pass has fresh priority, even when a sweep found it")
{
    one_lesson fixture(courses::rule_kind::on_pass, call_priority::backfill);
    fixture.pass_lesson();
    const auto plan = fixture.make_plan();
    REQUIRE(plan.grants.saved.size() == 1);
    CHECK(plan.grants.saved[0].priority == call_priority::fresh);
    REQUIRE(plan.buyers.added.size() == 1);
    CHECK(plan.buyers.added[0].row.priority == call_priority::fresh);
}

TEST_CASE("a newly due after_days lesson has fresh priority, however the student was marked")
{
    const one_lesson fixture(courses::rule_kind::after_days, call_priority::backfill);
    const auto p = fixture.make_plan();
    REQUIRE(p.grants.saved.size() == 1);
    CHECK(p.grants.saved[0].priority == call_priority::fresh);
}

TEST_CASE("bulk unlocks by a rule are queued behind new passes")
{
    const one_lesson fixture(courses::rule_kind::on_enrollment, call_priority::backfill);
    const auto p = fixture.make_plan();
    REQUIRE(p.grants.saved.size() == 1);
    CHECK(p.grants.saved[0].priority == call_priority::backfill);
}

TEST_CASE("a backfill grant gets fresh priority when a new pass needs it")
{
    one_lesson fixture(courses::rule_kind::on_pass, call_priority::fresh);
    const auto before = GENERATE(call_priority::backfill, call_priority::fresh);
    const int failures = GENERATE(0, 1);
    fixture.given_grant(failures > 0 ? grant_state::failed : grant_state::pending, before);
    fixture.given_buyer({.course_id = 7, .priority = before, .due_at = now, .failures = failures});
    fixture.pass_lesson();
    const auto plan = fixture.make_plan();
    CHECK(plan.grants.after.at({{7, 11}, "SUB11"}).priority == call_priority::fresh);
    // Its call is rescheduled with that priority too.
    REQUIRE(plan.buyers.rescheduled.size() == (before == call_priority::backfill ? 1U : 0U));
    for (const auto& next_call : plan.buyers.rescheduled)
        CHECK(next_call.priority == call_priority::fresh);
}

TEST_CASE("a stricter rule withdraws a waiting grant and its unlock, unless its call has been attempted")
{
    one_lesson fixture(courses::rule_kind::on_pass, call_priority::fresh);
    fixture.pass_lesson();
    fixture.record_unlocks();
    const bool was_attempted = GENERATE(false, true);
    if (was_attempted)
        send_unlocks(fixture.anna.progress[7].history, 11);
    fixture.given_grant(grant_state::pending);
    fixture.course.add_rule(courses::rule_scope::lesson, 11, courses::rule_kind::manual);
    fixture.course.state = GENERATE(courses::course_state::connected, courses::course_state::paused);
    CHECK(fixture.make_plan().grants.deleted.empty() == was_attempted);
    CHECK(fixture.make_plan().unlocks.withdrawn.empty() == was_attempted);
}

TEST_CASE("a video moves to another lesson with the student who waits for its code")
{
    one_lesson fixture(courses::rule_kind::on_pass, call_priority::fresh);
    fixture.pass_lesson();
    fixture.record_unlocks();
    fixture.move_video(11, 12);
    CHECK(fixture.lessons_granted() == std::vector<std::int64_t>{12});

    fixture.record_unlocks();
    fixture.move_video(12, 13);
    fixture.course.add_part(12, "MEDIA012", "SUB11");
    CHECK(fixture.lessons_granted() == std::vector<std::int64_t>{12, 13});
}

TEST_CASE("the buyer of one lesson gets its moved video, until the purchase ends")
{
    one_lesson fixture(courses::rule_kind::on_pass, call_priority::fresh);
    auto& purchase = fixture.anna.progress[7].entitlements.emplace_back();
    purchase.lesson_id = 11;
    purchase.slice = "shop";
    const auto before_move = fixture.make_plan();
    fixture.move_video(11, 12);
    CHECK(fixture.lessons_granted().empty()); // bought after the move

    store_unlocks(fixture.anna.progress[7].history, before_move);
    const auto granted = fixture.make_plan().grants.saved;
    REQUIRE(granted.size() == 1);
    CHECK(granted[0].lesson_id == 12);
    CHECK(granted[0].entitled_by == "shop");

    fixture.anna.progress[7].entitlements.clear();
    CHECK(fixture.lessons_granted().empty());
}

TEST_CASE("a buyer that waits in a paused course moves to a running course that needs it too")
{
    one_lesson fixture(courses::rule_kind::on_pass, call_priority::fresh);
    fixture.course.state = courses::course_state::paused;
    auto& other = fixture.add_other_course();
    fixture.course.sightings["SUB11"] = other.sightings["SUB11"] = sighting::current_key;
    fixture.given_grant(grant_state::pending);
    fixture.given_grant(grant_state::pending, call_priority::fresh, {8, 21});
    fixture.given_buyer({.course_id = 7, .due_at = now});
    fixture.pass_lesson();
    fixture.anna.progress[8].enrolled = fixture.anna.progress[7].enrolled;
    fixture.anna.progress[8].passed.emplace(21, fixture.anna.progress[7].passed.at(11));
    const auto plan = fixture.make_plan();
    CHECK(plan.buyers.dropped.size() == 1);
    REQUIRE(plan.buyers.added.size() == 1);
    CHECK(plan.buyers.added[0].row.course_id == 8);
}

TEST_CASE("a live buyer moves to a running course when its own is paused, has ended or does not need it")
{
    const std::string own_course = GENERATE("running", "paused", "ended", "unneeded");
    CAPTURE(own_course);
    one_lesson fixture(courses::rule_kind::on_pass, call_priority::fresh);
    if (own_course == "paused")
        fixture.course.state = courses::course_state::paused;
    if (own_course == "ended")
        fixture.course.access_until = now - std::chrono::hours(1);
    auto& other = fixture.add_other_course();
    other.sightings["SUB11"] = sighting::current_key;
    fixture.given_grant(grant_state::confirmed);
    fixture.given_grant(grant_state::confirmed, call_priority::fresh, {8, 21});
    fixture.add_unlock(7, 11);
    fixture.add_unlock(8, 21);
    fixture.given_buyer({.course_id = own_course == "unneeded" ? 6 : 7, .state = buyer_state::live});
    const auto p = fixture.make_plan();
    REQUIRE(p.buyers.new_courses.size() == (own_course == "running" ? 0U : 1U));
    for (const auto& [buyer_id, course_id] : p.buyers.new_courses)
        CHECK(course_id == 8);
}

TEST_CASE("a subscription shared by two courses uses the key of the course that has not ended")
{
    one_lesson fixture(courses::rule_kind::on_pass, call_priority::fresh);
    fixture.course.access_until = now - std::chrono::hours(1);
    fixture.add_other_course();
    fixture.given_grant(grant_state::confirmed);
    fixture.given_grant(grant_state::confirmed, call_priority::fresh, {8, 21});
    fixture.add_unlock(7, 11);
    fixture.add_unlock(8, 21);
    const auto p = fixture.make_plan(); // Boomstream has lost the buyer.
    REQUIRE(p.buyers.added.size() == 1);
    CHECK(p.buyers.added[0].row.course_id == 8);
}

TEST_CASE("a response from Boomstream does not make a backfill grant urgent")
{
    one_lesson fixture(courses::rule_kind::on_enrollment, call_priority::fresh);
    fixture.anna.is_for_response = GENERATE(false, true);
    fixture.given_grant(grant_state::pending, call_priority::backfill);
    fixture.given_buyer({.course_id = 7, .priority = call_priority::backfill, .due_at = now});
    CHECK(fixture.make_plan().buyers.rescheduled.empty() == fixture.anna.is_for_response);
}
