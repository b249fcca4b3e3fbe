// A small course and one student in it, for tests of what the rules say.
#pragma once

#include "course_builder.hpp"
#include "domain/plan/wanted_grants.hpp"

#include <catch2/catch.hpp>

#include <map>
#include <optional>

namespace coursegate::boomstream_grant::test {

using namespace std::chrono_literals;

// A course of two modules:  module 1: 11 (theory), 12, 13 · module 2: 21 (theory), 22 (theory), 23
inline constexpr std::int64_t sample_course_id = 7;
inline const base::time_point t0 = base::parse_iso8601("2026-03-01T12:00:00Z").value();

inline authored_course make_sample_course()
{
    authored_course out(sample_course_id);
    out.default_subscription = "SUB";
    out.add_lesson(11, 1, 0);
    out.add_lesson(12, 1, 3);
    out.add_lesson(13, 1, 2);
    out.add_lesson(21, 2, 0);
    out.add_lesson(22, 2, 0);
    out.add_lesson(23, 2, 1);
    for (const auto& l : out.lessons) {
        out.add_part(l.id, "MEDIA0" + std::to_string(l.id));
        out.media_first_seen[{l.id, "SUB"}] = t0 - 1000h;
    }
    return out;
}

inline student_account linked_student()
{
    student_account account;
    account.user_id = base::new_uuid();
    account.stepik_user_id = 900000101;
    account.has_code = true;
    account.boom_code_version = 1;
    account.linked_at = t0 - 500h;
    return account;
}

inline course_progress enrolled_progress(base::time_point joined = t0 - 100h)
{
    course_progress p;
    p.enrolled = enrollment{.joined_at = joined, .seen_at = t0 - 100h};
    return p;
}

inline pass passed_at(base::time_point seen_at, bool backfill = false)
{
    pass passed;
    passed.earliest_at = seen_at - 5min;
    passed.latest_at = seen_at;
    passed.seen_at = seen_at;
    passed.in_first_sweep = backfill;
    return passed;
}

// How a lesson was unlocked earlier: permanently, by a purchase, or both. `confirmed`: its grant is confirmed.
struct held_lesson_setup
{
    bool confirmed = false;
    base::time_point since{};
    bool is_permanent = true;
    bool is_bought = false;
};

inline const held_lesson_setup held_permanently{.confirmed = true, .since = t0 - 10h};
inline const held_lesson_setup held_by_purchase{
    .confirmed = true, .since = t0 - 1h, .is_permanent = false, .is_bought = true};

// A lesson's verdict, with the grants that a student who has none would get for it.
struct decided_lesson : courses::verdict
{
    std::string detail;
    std::vector<grant> grants;
};

struct world
{
    authored_course course = make_sample_course();
    student_account account = linked_student();
    course_progress progress = enrolled_progress();
    std::map<std::int64_t, held_lesson_setup> held;
    std::map<std::int64_t, courses::manual_request> manual;
    base::time_point now = t0;

    courses::held_lessons held_lessons() const
    {
        courses::held_lessons lessons;
        for (const auto& [lesson_id, lesson_access] : held) {
            auto& unlocks = lessons[lesson_id].unlocks;
            if (lesson_access.is_permanent)
                unlocks.push_back({.lesson_id = lesson_id, .unlocked_at = lesson_access.since});
            if (lesson_access.is_bought)
                unlocks.push_back(
                    {.lesson_id = lesson_id, .entitled_by = "shop", .unlocked_at = lesson_access.since});
        }
        for (const auto& [lesson_id, request] : manual)
            lessons[lesson_id].decision = request;
        return lessons;
    }

    lesson_decisions decide_all() const
    {
        const student_record student{.account = account, .progress = {{course.id, progress}}};
        grant_map grants;
        for (const auto& [lesson_id, lesson_access] : held)
            if (lesson_access.confirmed)
                grants[{{course.id, lesson_id}, "SUB"}] = {
                    .course_id = course.id, .lesson_id = lesson_id, .state = grant_state::confirmed};
        return decide_lessons(
            {student, {{course.id, course.settings()}}, now, grants}, {{course.id, held_lessons()}});
    }

    decided_lesson decision_for(std::int64_t lesson_id) const
    {
        const auto lessons = decide_all();
        const auto* lesson = find_decision(lessons, {course.id, lesson_id});
        REQUIRE(lesson != nullptr);
        decided_lesson result{lesson->verdict, lesson->published.detail, {}};
        const student_record student{.account = account, .progress = {{course.id, progress}}};
        for (const auto& wanted :
            wanted_grants({student, {{course.id, course.settings()}}, now, {}}, {*lesson}).wanted)
            result.grants.push_back(wanted.row);
        return result;
    }
};

inline void pass_lesson(world& world, std::int64_t id, base::time_point seen_at = t0 - 1h)
{
    world.progress.passed[id] = passed_at(seen_at);
}

inline courses::manual_request manual_grant()
{
    return {.kind = courses::manual_request_kind::grant,
        .requested_at = t0 - 1min,
        .actor = "anna",
        .reason = "because"};
}

inline courses::manual_request manual_lock()
{
    auto request = manual_grant();
    request.kind = courses::manual_request_kind::revoke;
    return request;
}

inline constexpr std::int64_t every_lesson = 0; // the lesson ID of an entitlement to the whole course

inline courses::entitlement gift_entitlement(
    std::int64_t lesson_id, std::optional<base::time_point> until = {})
{
    courses::entitlement entitlement;
    entitlement.lesson_id = lesson_id;
    entitlement.since = t0 - 2h;
    entitlement.until = until;
    entitlement.slice = "guest-list";
    entitlement.source = "17";
    return entitlement;
}

// Unlike a gift, it unlocks a lesson only when the lesson's own rule is met. It never expires.
inline courses::entitlement purchase_entitlement(std::int64_t lesson_id)
{
    auto entitlement = gift_entitlement(lesson_id);
    entitlement.slice = "shop";
    entitlement.follows_unlock_rules = true;
    return entitlement;
}

// Students who joined after `since` must buy the course. The sample student joined 100 hours before t0.
inline void require_purchase_since(world& world, base::time_point since = t0 - 200h)
{
    world.course.reserved = courses::reservation{since, "/shop"};
}

} // namespace coursegate::boomstream_grant::test
