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
    student anna;

    explicit one_lesson(courses::rule_kind rule, call_priority named)
    {
        course.add_lesson(11, 1, 2);
        course.add_part(11, "MEDIA011", "SUB11");
        course.media_first_seen[{11, "SUB11"}] = now - std::chrono::hours(24 * 30);
        course.add_rule("course", 7, rule, 7);

        anna.who.user_id = base::new_uuid();
        anna.who.stepik_user_id = 101;
        anna.who.has_code = true;
        anna.who.boom_code_version = 1;
        anna.who.since = now - std::chrono::hours(24 * 20);
        anna.priority = named;
        enrollment e;
        e.joined_at = e.seen_at = now - std::chrono::hours(24 * 7);
        anna.done[7].enrolled = e;
    }

    void pass_lesson()
    {
        pass p;
        p.before = p.seen_at = now;
        anna.done[7].passed.emplace(11, p);
    }

    plan run_reconcile() const
    {
        const auto settings = course.settings();
        return reconcile(anna, {{7, &settings}}, now, base::new_uuid);
    }

    // Stores only the unlocks of a plan, as if its grants had been withdrawn since.
    void record_unlocks() { store_unlocks(anna.done[7].history, run_reconcile()); }

    void hold(std::int64_t course_id, std::int64_t lesson_id)
    {
        anna.done[course_id].history.unlocks.push_back({.lesson_id = lesson_id});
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
        for (const auto& added : run_reconcile().grants)
            out.push_back(added.lesson_id);
        return out;
    }

    void given_grant(grant_state state, call_priority priority)
    {
        grant g;
        g.id = base::new_uuid();
        g.course_id = 7;
        g.lesson_id = 11;
        g.subscription = "SUB11";
        g.boom_media = "MEDIA011";
        g.state = state;
        g.priority = priority;
        anna.grants.push_back(g);
        buyer b;
        b.id = base::new_uuid();
        b.course_id = 7;
        b.subscription = "SUB11";
        b.boom_media = "MEDIA011";
        b.priority = priority;
        b.boom_code_version = anna.who.boom_code_version;
        anna.buyers.push_back(b);
    }
};

} // namespace

TEST_CASE("a new pass has fresh priority, even when a sweep found it")
{
    one_lesson w(courses::rule_kind::on_pass, call_priority::backfill);
    w.pass_lesson();
    const auto p = w.run_reconcile();
    REQUIRE(p.grants.size() == 1);
    CHECK(p.grants[0].priority == call_priority::fresh);
    REQUIRE(p.buyers.size() == 1);
    CHECK(p.buyers[0].priority == call_priority::fresh);
}

TEST_CASE("a newly due after_days lesson has fresh priority, however the student was marked")
{
    const one_lesson w(courses::rule_kind::after_days, call_priority::backfill);
    const auto p = w.run_reconcile();
    REQUIRE(p.grants.size() == 1);
    CHECK(p.grants[0].priority == call_priority::fresh);
}

TEST_CASE("bulk unlocks by a rule are queued behind new passes")
{
    const one_lesson w(courses::rule_kind::on_enrollment, call_priority::backfill);
    const auto p = w.run_reconcile();
    REQUIRE(p.grants.size() == 1);
    CHECK(p.grants[0].priority == call_priority::backfill);
}

TEST_CASE("a backfill grant gets fresh priority when a new pass needs it")
{
    for (const auto state : {grant_state::pending, grant_state::failed}) {
        one_lesson w(courses::rule_kind::on_pass, call_priority::fresh);
        w.given_grant(state, call_priority::backfill);
        w.pass_lesson();
        const auto p = w.run_reconcile();
        REQUIRE(p.prioritized.size() == 1);
        CHECK(p.prioritized[0] == w.anna.grants[0].id);
        REQUIRE(p.rescheduled.size() == 1); // its call with it
        CHECK(p.rescheduled[0].priority == call_priority::fresh);
    }
    one_lesson w(courses::rule_kind::on_pass, call_priority::fresh);
    w.given_grant(grant_state::pending, call_priority::fresh);
    w.pass_lesson();
    CHECK(w.run_reconcile().prioritized.empty());
}

TEST_CASE("a stricter rule withdraws a waiting grant and its unlock, unless its call has been attempted")
{
    one_lesson w(courses::rule_kind::on_pass, call_priority::fresh);
    w.pass_lesson();
    w.record_unlocks();
    const bool was_attempted = GENERATE(false, true);
    if (was_attempted)
        send_unlocks(w.anna.done[7].history, 11);
    w.given_grant(grant_state::pending, call_priority::fresh);
    w.course.add_rule("lesson", 11, courses::rule_kind::manual);
    w.course.state = GENERATE(courses::course_state::connected, courses::course_state::paused);
    CHECK(w.run_reconcile().withdrawn.empty() == was_attempted);
    CHECK(w.run_reconcile().withdrawn_unlocks.empty() == was_attempted);
}

TEST_CASE("a video moves to another lesson with the student who waits for its code")
{
    one_lesson w(courses::rule_kind::on_pass, call_priority::fresh);
    w.pass_lesson();
    w.record_unlocks();
    w.move_video(11, 12);
    CHECK(w.lessons_granted() == std::vector<std::int64_t>{12});

    w.record_unlocks();
    w.move_video(12, 13);
    w.course.add_part(12, "MEDIA012", "SUB11");
    CHECK(w.lessons_granted() == std::vector<std::int64_t>{12, 13});
}

TEST_CASE("the buyer of one lesson gets its moved video, until the purchase ends")
{
    one_lesson w(courses::rule_kind::on_pass, call_priority::fresh);
    auto& purchase = w.anna.done[7].entitlements.emplace_back();
    purchase.lesson_id = 11;
    purchase.slice = "shop";
    const auto before_move = w.run_reconcile();
    w.move_video(11, 12);
    CHECK(w.lessons_granted().empty()); // bought after the move

    store_unlocks(w.anna.done[7].history, before_move);
    const auto granted = w.run_reconcile().grants;
    REQUIRE(granted.size() == 1);
    CHECK(granted[0].lesson_id == 12);
    CHECK(granted[0].entitled_by == "shop");

    w.anna.done[7].entitlements.clear();
    CHECK(w.lessons_granted().empty());
}

TEST_CASE("a buyer that waits in a paused course moves to a running course that needs it too")
{
    one_lesson w(courses::rule_kind::on_pass, call_priority::fresh);
    w.course.state = courses::course_state::paused;
    authored_course other(8);
    other.add_lesson(21, 1, 2);
    other.add_part(21, "MEDIA021", "SUB11");
    w.course.sightings["SUB11"] = other.sightings["SUB11"] = sighting::current_key;
    for (int i = 0; i < 2; ++i)
        w.given_grant(grant_state::pending, call_priority::fresh);
    w.anna.grants.back().course_id = 8;
    w.anna.grants.back().lesson_id = 21;
    w.anna.buyers.resize(1);
    w.pass_lesson();
    w.anna.done[8].enrolled = w.anna.done[7].enrolled;
    w.anna.done[8].passed.emplace(21, w.anna.done[7].passed.at(11));
    const auto paused = w.course.settings();
    const auto running = other.settings();
    const auto p = reconcile(w.anna, {{7, &paused}, {8, &running}}, now, base::new_uuid);
    CHECK(p.buyers_to_drop.size() == 1);
    REQUIRE(p.buyers.size() == 1);
    CHECK(p.buyers[0].course_id == 8);
}

TEST_CASE("a live buyer moves to a running course when its own is paused, has ended or does not need it")
{
    const std::string own = GENERATE("running", "paused", "ended", "unneeded");
    CAPTURE(own);
    one_lesson w(courses::rule_kind::on_pass, call_priority::fresh);
    if (own == "paused")
        w.course.state = courses::course_state::paused;
    if (own == "ended")
        w.course.access_until = now - std::chrono::hours(1);
    authored_course other(8);
    other.add_lesson(21, 1, 2);
    other.add_part(21, "MEDIA021", "SUB11");
    other.sightings["SUB11"] = sighting::current_key;
    for (int i = 0; i < 2; ++i)
        w.given_grant(grant_state::confirmed, call_priority::fresh);
    w.anna.grants.front().course_id = 8;
    w.anna.grants.front().lesson_id = 21;
    w.anna.buyers.resize(1);
    w.hold(7, 11);
    w.hold(8, 21);
    w.anna.buyers[0].state = buyer_state::live;
    w.anna.buyers[0].course_id = own == "unneeded" ? 6 : 7;
    const auto first = w.course.settings();
    const auto second = other.settings();
    const auto p = reconcile(w.anna, {{7, &first}, {8, &second}}, now, base::new_uuid);
    REQUIRE(p.course_changes.size() == (own == "running" ? 0U : 1U));
    for (const auto& change : p.course_changes)
        CHECK(change.course_id == 8);
}

TEST_CASE("a subscription shared by two courses uses the key of the course that has not ended")
{
    one_lesson w(courses::rule_kind::on_pass, call_priority::fresh);
    w.course.access_until = now - std::chrono::hours(1);
    authored_course other(8);
    other.add_lesson(21, 1, 2);
    other.add_part(21, "MEDIA021", "SUB11");
    for (const std::int64_t course : {7, 8}) {
        w.given_grant(grant_state::confirmed, call_priority::fresh);
        w.anna.grants.back().course_id = course;
        w.anna.grants.back().lesson_id = course == 7 ? 11 : 21;
    }
    w.hold(7, 11);
    w.hold(8, 21);
    w.anna.buyers.clear(); // Boomstream has lost it
    const auto ended = w.course.settings();
    const auto running = other.settings();
    const auto p = reconcile(w.anna, {{7, &ended}, {8, &running}}, now, base::new_uuid);
    REQUIRE(p.buyers.size() == 1);
    CHECK(p.buyers[0].course_id == 8);
}
