// Every rule and every reason, as a table.
#include "sample_course.hpp"

#include <functional>
#include <vector>

using namespace coursegate;
using namespace coursegate::boomstream_grant;
using namespace coursegate::boomstream_grant::test;

namespace {

// One case of the table: how the sample world differs, and the expected decision for one lesson.
struct table_row
{
    const char* name;
    std::function<void(world&)> set_up;
    std::int64_t lesson;
    bool open;
    reason expected_reason;
};

const std::vector<table_row> rule_cases{
    // on_pass
    {"a lesson with tasks opens when it is passed", [](world& world) { pass_lesson(world, 12); }, 12, true,
        reason::passed},
    {"a lesson with tasks is closed until it is passed", [](world&) {}, 12, false, reason::not_passed},
    {"passing another lesson does not open it", [](world& world) { pass_lesson(world, 12); }, 13, false,
        reason::not_passed},
    {"a lesson without tasks never opens under its own on_pass rule",
        [](world& world) {
            world.course.add_rule(courses::rule_scope::lesson, 11, courses::rule_kind::on_pass);
        },
        11, false, reason::cannot_be_passed},
    {"under a course-wide on_pass rule, theory still opens with the lesson before it",
        [](world& world) {
            world.course.add_rule(courses::rule_scope::course, sample_course_id, courses::rule_kind::on_pass);
            pass_lesson(world, 13);
        },
        21, true, reason::with_previous},

    // with_previous, the default for theory
    {"theory at the start of the course opens on enrollment", [](world&) {}, 11, true, reason::enrolled},
    {"theory at the start is closed to who is not enrolled", [](world& world) { world.progress = {}; }, 11,
        false, reason::not_enrolled},
    {"theory opens with the lesson before it, across modules", [](world& world) { pass_lesson(world, 13); },
        21, true, reason::with_previous},
    {"a chain of theory follows", [](world& world) { pass_lesson(world, 13); }, 22, true,
        reason::with_previous},
    {"theory is closed while the lesson before it is", [](world& world) { pass_lesson(world, 12); }, 21,
        false, reason::previous_not_open},
    {"a lesson that lost its tasks stays passed",
        [](world& world) {
            world.course.lessons[2].gradable_steps = 0;
            pass_lesson(world, 13);
        },
        13, true, reason::passed},
    {"a vanished lesson is nobody's predecessor",
        [](world& world) {
            world.course.lessons[2].is_removed = true;
            pass_lesson(world, 12);
        },
        21, true, reason::with_previous},
    {"with_previous also applies to a lesson with tasks",
        [](world& world) {
            world.course.add_rule(courses::rule_scope::lesson, 13, courses::rule_kind::with_previous);
            pass_lesson(world, 12);
        },
        13, true, reason::with_previous},
    {"theory follows a lesson opened by hand", [](world& world) { world.manual[13] = manual_grant(); }, 21,
        true, reason::with_previous},
    {"theory does not follow a lesson closed by hand",
        [](world& world) {
            pass_lesson(world, 13);
            world.manual[13] = manual_lock();
        },
        21, false, reason::previous_not_open},
    {"theory follows a lesson that stays open", [](world& world) { world.held[13] = held_permanently; }, 21,
        true, reason::with_previous},

    // always, on_enrollment
    {"always opens to every account",
        [](world& world) {
            world.course.add_rule(courses::rule_scope::lesson, 12, courses::rule_kind::always);
            world.progress = {};
        },
        12, true, reason::always},
    {"always needs no Stepik account",
        [](world& world) {
            world.course.add_rule(courses::rule_scope::lesson, 12, courses::rule_kind::always);
            world.progress = {};
            world.account.stepik_user_id.reset();
        },
        12, true, reason::always},
    {"on_enrollment opens to who is enrolled",
        [](world& world) {
            world.course.add_rule(courses::rule_scope::module, 2, courses::rule_kind::on_enrollment);
        },
        23, true, reason::enrolled},
    {"on_enrollment is closed to others",
        [](world& world) {
            world.course.add_rule(courses::rule_scope::module, 2, courses::rule_kind::on_enrollment);
            world.progress = {};
        },
        23, false, reason::not_enrolled},

    // after_days
    {"after_days is closed before the day",
        [](world& world) {
            world.course.add_rule(courses::rule_scope::lesson, 12, courses::rule_kind::after_days, 5);
        },
        12, false, reason::too_early},
    {"after_days opens on the day",
        [](world& world) {
            world.course.add_rule(courses::rule_scope::lesson, 12, courses::rule_kind::after_days, 5);
            world.progress = enrolled_progress(t0 - 120h);
        },
        12, true, reason::days_passed},
    {"after 0 days is at once",
        [](world& world) {
            world.course.add_rule(courses::rule_scope::lesson, 12, courses::rule_kind::after_days, 0);
        },
        12, true, reason::days_passed},
    {"after_days does not count for who is not enrolled",
        [](world& world) {
            world.course.add_rule(courses::rule_scope::lesson, 12, courses::rule_kind::after_days, 0);
            world.progress = {};
        },
        12, false, reason::not_enrolled},

    // the manual rule, and manual requests
    {"manual waits for the author, passed or not",
        [](world& world) {
            world.course.add_rule(courses::rule_scope::lesson, 12, courses::rule_kind::manual);
            pass_lesson(world, 12);
        },
        12, false, reason::waits_for_author},
    {"a person opens what the rule would not", [](world& world) { world.manual[12] = manual_grant(); }, 12,
        true, reason::granted_manually},
    {"a closed lesson stays closed though it is passed",
        [](world& world) {
            pass_lesson(world, 12);
            world.manual[12] = manual_lock();
        },
        12, false, reason::locked_manually},
    {"a person opens a lesson the course does not have",
        [](world& world) {
            world.manual[99] = manual_grant();
            world.course.add_part(99, "MEDIA099");
        },
        99, true, reason::granted_manually},

    // which rule counts
    {"lesson beats module",
        [](world& world) {
            world.course.add_rule(courses::rule_scope::lesson, 23, courses::rule_kind::always);
            world.course.add_rule(courses::rule_scope::module, 2, courses::rule_kind::manual);
        },
        23, true, reason::always},
    {"module beats course",
        [](world& world) {
            world.course.add_rule(courses::rule_scope::course, sample_course_id, courses::rule_kind::manual);
            world.course.add_rule(courses::rule_scope::module, 2, courses::rule_kind::always);
        },
        23, true, reason::always},
    {"the course's rule reaches every lesson",
        [](world& world) {
            world.course.add_rule(courses::rule_scope::course, sample_course_id, courses::rule_kind::manual);
        },
        11, false, reason::waits_for_author},
    {"another module's rule does not apply",
        [](world& world) {
            world.course.add_rule(courses::rule_scope::module, 1, courses::rule_kind::always);
        },
        23, false, reason::not_passed},

    // what is unlocked stays unlocked
    {"a changed rule does not close",
        [](world& world) {
            world.course.add_rule(courses::rule_scope::lesson, 12, courses::rule_kind::manual);
            world.held[12] = held_permanently;
        },
        12, true, reason::stays_open},
    {"a pending grant follows the rule",
        [](world& world) {
            world.course.add_rule(courses::rule_scope::lesson, 12, courses::rule_kind::manual);
            world.held[12] = {.confirmed = false, .since = t0 - 10h, .is_permanent = false};
        },
        12, false, reason::waits_for_author},
    {"a requested grant stays desired",
        [](world& world) {
            world.course.add_rule(courses::rule_scope::lesson, 12, courses::rule_kind::manual);
            world.held[12] = {.confirmed = false, .since = t0 - 10h};
        },
        12, true, reason::stays_open},
    {"an open lesson stays open without its video",
        [](world& world) {
            world.held[12] = held_permanently;
            world.course.media.clear();
        },
        12, true, reason::stays_open},
    {"an open lesson stays open in a paused course",
        [](world& world) {
            world.held[12] = held_permanently;
            world.course.state = courses::course_state::paused;
        },
        12, true, reason::stays_open},
    {"an open lesson stays open when it vanishes",
        [](world& world) {
            world.held[12] = held_permanently;
            world.course.lessons[1].is_removed = true;
        },
        12, true, reason::stays_open},

    // bought, given, won
    {"what was bought is open, passed or not",
        [](world& world) { world.progress.entitlements = {gift_entitlement(12)}; }, 12, true,
        reason::entitled},
    {"a gift of one lesson does not open another",
        [](world& world) { world.progress.entitlements = {gift_entitlement(12)}; }, 13, false,
        reason::not_passed},
    {"a course that was bought is open from its first lesson to its last",
        [](world& world) { world.progress.entitlements = {gift_entitlement(every_lesson)}; }, 23, true,
        reason::entitled},
    {"a gift needs no enrollment, and no Stepik account",
        [](world& world) {
            world.progress = {};
            world.account.stepik_user_id.reset();
            world.progress.entitlements = {gift_entitlement(every_lesson)};
        },
        11, true, reason::entitled},
    {"leaving the course does not take a gift away",
        [](world& world) {
            world.progress.entitlements = {gift_entitlement(every_lesson)};
            world.progress.enrolled->has_left = true;
        },
        12, true, reason::entitled},
    {"a gift opens nothing before it begins",
        [](world& world) {
            world.progress.entitlements = {gift_entitlement(12)};
            world.progress.entitlements[0].since = t0 + 1min;
        },
        12, false, reason::not_passed},
    {"a lesson closes when its gift ends",
        [](world& world) {
            world.progress.entitlements = {gift_entitlement(12, t0)};
            world.held[12] = held_by_purchase;
        },
        12, false, reason::not_passed},
    {"a lesson stays open until its gift ends",
        [](world& world) {
            world.progress.entitlements = {gift_entitlement(12, t0 + 1min)};
            world.held[12] = held_by_purchase;
        },
        12, true, reason::entitled},
    {"what was passed meanwhile stays open",
        [](world& world) {
            world.held[12] = held_by_purchase;
            pass_lesson(world, 12);
        },
        12, true, reason::passed},
    {"what something else had opened as well stays open",
        [](world& world) {
            world.held[12] = {.confirmed = true, .since = t0 - 1h, .is_permanent = true, .is_bought = true};
        },
        12, true, reason::stays_open},
    {"what a person opened as well stays open",
        [](world& world) {
            world.held[12] = held_by_purchase;
            world.manual[12] = manual_grant();
        },
        12, true, reason::granted_manually},
    {"a person closes what was bought",
        [](world& world) {
            world.progress.entitlements = {gift_entitlement(12)};
            world.manual[12] = manual_lock();
        },
        12, false, reason::locked_manually},
    {"the end of access closes what was bought",
        [](world& world) {
            world.progress.entitlements = {gift_entitlement(every_lesson)};
            world.course.access_until = t0;
        },
        12, false, reason::access_ended},
    // a paid course
    {"a pass opens nothing that was not bought",
        [](world& world) {
            require_purchase_since(world);
            pass_lesson(world, 12);
        },
        12, false, reason::purchase_required},
    {"a free lesson opens without a purchase, by its rule",
        [](world& world) {
            require_purchase_since(world);
            world.course.reserved->free_lessons = {11, 12};
            pass_lesson(world, 12);
        },
        12, true, reason::passed},
    {"a student who joined before the sale needs no purchase",
        [](world& world) {
            require_purchase_since(world, t0 - 50h);
            pass_lesson(world, 12);
        },
        12, true, reason::passed},
    {"a pass opens what was bought",
        [](world& world) {
            require_purchase_since(world);
            pass_lesson(world, 12);
            world.progress.entitlements = {purchase_entitlement(every_lesson)};
        },
        12, true, reason::passed},
    {"a bought lesson stays closed without a pass",
        [](world& world) {
            require_purchase_since(world);
            world.progress.entitlements = {purchase_entitlement(every_lesson)};
        },
        12, false, reason::not_passed},
    {"a gift opens a lesson of a paid course without a pass",
        [](world& world) {
            require_purchase_since(world);
            world.progress.entitlements = {
                gift_entitlement(every_lesson), purchase_entitlement(every_lesson)};
        },
        12, true, reason::entitled},
    {"theory that was bought follows a pass, though that lesson was not bought",
        [](world& world) {
            require_purchase_since(world);
            pass_lesson(world, 13);
            world.progress.entitlements = {purchase_entitlement(21)};
        },
        21, true, reason::with_previous},
    {"theory that was not bought follows nothing",
        [](world& world) {
            require_purchase_since(world);
            pass_lesson(world, 13);
            world.progress.entitlements = {purchase_entitlement(13)};
        },
        21, false, reason::purchase_required},
    {"what was open before the sale stays open",
        [](world& world) {
            require_purchase_since(world);
            world.held[12] = held_permanently;
        },
        12, true, reason::stays_open},
    {"a changed rule closes nothing that was bought",
        [](world& world) {
            require_purchase_since(world);
            world.course.add_rule(courses::rule_scope::lesson, 12, courses::rule_kind::manual);
            world.held[12] = held_by_purchase;
            world.progress.entitlements = {purchase_entitlement(every_lesson)};
        },
        12, true, reason::stays_open},
    {"a person opens without a purchase",
        [](world& world) {
            require_purchase_since(world);
            world.manual[12] = manual_grant();
        },
        12, true, reason::granted_manually},
    {"a teacher is not asked to buy",
        [](world& world) {
            require_purchase_since(world);
            world.progress.enrolled->is_teacher = true;
        },
        12, false, reason::teaches},

    {"a lesson that was bought opens no other",
        [](world& world) { world.progress.entitlements = {gift_entitlement(13)}; }, 21, false,
        reason::previous_not_open},
    {"theory follows a pass of the lesson that was bought",
        [](world& world) {
            pass_lesson(world, 13);
            world.progress.entitlements = {gift_entitlement(13)};
        },
        21, true, reason::with_previous},
    {"theory whose own purchase has ended does not hang on the bought lesson before it",
        [](world& world) {
            world.progress.entitlements = {gift_entitlement(13)};
            world.held[21] = held_by_purchase;
        },
        21, false, reason::previous_not_open},
    {"lessons held only by a purchase close when it has ended",
        [](world& world) {
            world.held[13] = held_by_purchase;
            world.held[21] = held_by_purchase;
        },
        21, false, reason::previous_not_open},
    {"a gift of the course does not include a removed lesson",
        [](world& world) {
            world.progress.entitlements = {gift_entitlement(every_lesson)};
            world.course.lessons[1].is_removed = true;
        },
        12, false, reason::not_in_course},
    {"a removed lesson that the gift had opened stays open",
        [](world& world) {
            world.progress.entitlements = {gift_entitlement(every_lesson)};
            world.held[12] = held_by_purchase;
            world.course.lessons[1].is_removed = true;
        },
        12, true, reason::entitled},

    // non-students, and expiry
    {"nothing new opens to who has left the course",
        [](world& world) {
            pass_lesson(world, 12);
            world.progress.enrolled->has_left = true;
        },
        12, false, reason::left_course},
    {"an always rule opens nothing to a student who has left",
        [](world& world) {
            world.course.add_rule(courses::rule_scope::course, sample_course_id, courses::rule_kind::always);
            world.progress.enrolled->has_left = true;
        },
        12, false, reason::left_course},
    {"an open lesson stays open to a student who has left",
        [](world& world) {
            world.held[12] = held_permanently;
            world.progress.enrolled->has_left = true;
        },
        12, true, reason::stays_open},
    {"a manual grant opens a lesson to a student who has left",
        [](world& world) {
            world.manual[12] = manual_grant();
            world.progress.enrolled->has_left = true;
        },
        12, true, reason::granted_manually},
    {"who teaches has no progress, and is not enrolled as a student",
        [](world& world) { world.progress.enrolled->is_teacher = true; }, 11, false, reason::teaches},
    {"what is open to everybody is open to who teaches",
        [](world& world) {
            world.course.add_rule(courses::rule_scope::lesson, 12, courses::rule_kind::always);
            world.progress.enrolled->is_teacher = true;
        },
        12, true, reason::always},
    {"nothing is open after the end of access",
        [](world& world) {
            pass_lesson(world, 12);
            world.held[12] = held_permanently;
            world.course.access_until = t0;
        },
        12, false, reason::access_ended},
    {"the end of access also closes a manual grant",
        [](world& world) {
            world.manual[12] = manual_grant();
            world.course.access_until = t0 - 1h;
        },
        12, false, reason::access_ended},
    {"a future end of access changes nothing",
        [](world& world) {
            pass_lesson(world, 12);
            world.course.access_until = t0 + 1min;
        },
        12, true, reason::passed},

    // missing prerequisites
    {"no Stepik account",
        [](world& world) {
            world.account.stepik_user_id.reset();
            world.progress = {};
        },
        12, false, reason::no_stepik_account},
    {"no video",
        [](world& world) {
            pass_lesson(world, 12);
            world.course.media.erase(12);
        },
        12, false, reason::no_video},
    {"no subscription",
        [](world& world) {
            pass_lesson(world, 12);
            world.course.default_subscription.reset();
        },
        12, false, reason::no_subscription},
    {"no code",
        [](world& world) {
            pass_lesson(world, 12);
            world.account.has_code = false;
        },
        12, false, reason::no_code},
    {"paused course",
        [](world& world) {
            pass_lesson(world, 12);
            world.course.state = courses::course_state::paused;
        },
        12, false, reason::course_paused},
    {"removed lesson",
        [](world& world) {
            pass_lesson(world, 12);
            world.course.lessons[1].is_removed = true;
        },
        12, false, reason::not_in_course},
    {"a missing video does not hide that the lesson is not passed",
        [](world& world) { world.course.media.erase(12); }, 12, false, reason::not_passed},
};

} // namespace

TEST_CASE("the rules, case by case")
{
    for (const auto& row : rule_cases) {
        world world;
        row.set_up(world);
        const auto decision = world.decision_for(row.lesson);
        CAPTURE(row.name, to_string(decision.reason), decision.detail);
        CHECK(decision.open == row.open);
        CHECK(to_string(decision.reason) == to_string(row.expected_reason));
        CHECK_FALSE(decision.detail.empty());
        CHECK(decision.grants.empty() == !(decision.open && !decision.missing));
    }
}

TEST_CASE("a missing account is the reason only after the student has passed the lesson")
{
    const auto course = make_sample_course().settings();
    const bool has_passed = GENERATE(false, true);
    const courses::student_status student{.has_account = false,
        .stepik_user_id = 900000101,
        .joined_at = t0 - 100h,
        .lessons = {course->conditions.size(), {.passed = has_passed}},
        .entitlements = {}};
    const auto verdict = evaluate_access(*course, course->conditions, student, t0).at(1);
    CHECK_FALSE(verdict.open);
    CHECK(verdict.reason == (has_passed ? reason::no_account : reason::not_passed));
}
