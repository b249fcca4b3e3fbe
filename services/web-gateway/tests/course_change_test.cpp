// Course page logic that needs no database: pasted tables, credential problems and access rules.
#include "coursegate/probe/credential_problems.hpp"
#include "domain/catalog/media_table.hpp"
#include "domain/catalog/rule_impact.hpp"

#include <catch2/catch.hpp>

#include <set>
#include <string>

using namespace coursegate;
using namespace coursegate::web_gateway;

namespace {

std::vector<lesson> sample_structure()
{
    std::vector<lesson> out(4);
    for (std::size_t i = 0; i < out.size(); ++i) {
        out[i].id = static_cast<std::int64_t>(i) + 1;
        out[i].module_id = i < 2 ? 10 : 20;
        out[i].gradable_steps = i == 2 ? 0 : 1; // 3 has no tasks
    }
    return out;
}

using lessons = std::set<std::int64_t>;

// All have a video.
std::vector<unlock_conditions> terms_with(const std::vector<access_rule>& rules)
{
    std::vector<media_part> media;
    for (const auto& l : sample_structure())
        media.emplace_back().lesson_id = l.id;
    return unlock_conditions_of(sample_structure(), rules, media);
}

coursegate::courses::course sample_course()
{
    coursegate::courses::course out;
    out.default_subscription = "SUB";
    return out;
}

// The lessons that are open to the student under `rules`.
lessons unlocked_lessons(const std::vector<access_rule>& rules, const student_status& student)
{
    lessons out;
    const auto terms = terms_with(rules);
    const auto verdicts = evaluate_access(sample_course(), terms, student, base::now());
    for (std::size_t i = 0; i < terms.size(); ++i)
        if (verdicts[i].open)
            out.insert(terms[i].lesson_id);
    return out;
}

access_rule make_access_rule(
    rule_scope scope, std::int64_t id, courses::rule_kind name, std::optional<int> days = {})
{
    access_rule out;
    out.scope = scope;
    out.scope_id = id;
    out.rule = name;
    out.days = days;
    return out;
}

} // namespace

TEST_CASE("the media fingerprint changes with the map, the default subscription and the subscription types")
{
    media_catalog media;
    media.existing.resize(1);
    media.existing[0].lesson_id = 1;
    media.existing[0].boom_media = "AAAAAAAA";
    const auto before = media_fingerprint(media);
    CHECK(media_fingerprint(media) == before);
    auto other = media;
    other.existing[0].title = "x";
    CHECK(media_fingerprint(other) != before);
    other = media;
    other.default_subscription = "S";
    CHECK(media_fingerprint(other) != before);
    other = media;
    other.kinds["S"] = subscription_type::single;
    CHECK(media_fingerprint(other) != before);
}

TEST_CASE("invalid credentials block saving, unverified ones need confirmation, and warnings do neither")
{
    using probe::credential_problem;
    CHECK(probe::may_be_saved({}, /*is_confirmed=*/false));
    CHECK(probe::may_be_saved({credential_problem::learners_not_visible}, /*is_confirmed=*/false));
    CHECK_FALSE(probe::may_be_saved({credential_problem::stepik_unavailable}, /*is_confirmed=*/false));
    CHECK(
        probe::may_be_saved({credential_problem::stepik_unavailable, credential_problem::boomstream_unclear,
                                credential_problem::stepik_busy, credential_problem::boomstream_unavailable},
            /*is_confirmed=*/true));
    for (const auto wrong : {credential_problem::wrong_secret, credential_problem::course_not_found,
             credential_problem::grade_book_not_visible, credential_problem::wrong_api_key,
             credential_problem::subscription_not_found})
        CHECK_FALSE(probe::may_be_saved({wrong}, /*is_confirmed=*/true));
}

TEST_CASE("which lessons rules unlock, and who gets access when they change")
{
    student_status nobody;
    nobody.lessons.resize(4);
    auto student = nobody;
    student.stepik_user_id = 900;
    student.joined_at = base::now() - std::chrono::hours(49);
    auto passed_two = student;
    passed_two.lessons[1].passed = true;

    CHECK(unlocked_lessons({}, nobody).empty());
    CHECK(unlocked_lessons({}, student).empty());
    CHECK(unlocked_lessons({}, passed_two) == lessons{2, 3}); // 3 has no tasks, so it unlocks with 2
    CHECK(unlocked_lessons({make_access_rule(rule_scope::course, 5, courses::rule_kind::always)}, nobody) ==
          lessons{1, 2, 3, 4});
    CHECK(
        unlocked_lessons({make_access_rule(rule_scope::course, 5, courses::rule_kind::on_enrollment)}, nobody)
            .empty());
    CHECK(unlocked_lessons({make_access_rule(rule_scope::course, 5, courses::rule_kind::on_enrollment)},
              student) == lessons{1, 2, 3, 4});
    CHECK(unlocked_lessons({make_access_rule(rule_scope::course, 5, courses::rule_kind::manual)}, passed_two)
            .empty());
    CHECK(unlocked_lessons({make_access_rule(rule_scope::module, 10, courses::rule_kind::after_days, 2)},
              student) == lessons{1, 2, 3});
    CHECK(unlocked_lessons(
        {make_access_rule(rule_scope::module, 10, courses::rule_kind::after_days, 3)}, student)
            .empty());
    // A lesson beats its module, a module the course.
    CHECK(unlocked_lessons({make_access_rule(rule_scope::course, 5, courses::rule_kind::always),
                               make_access_rule(rule_scope::module, 10, courses::rule_kind::manual),
                               make_access_rule(rule_scope::lesson, 1, courses::rule_kind::always)},
              nobody) == lessons{1, 3, 4});
    // The first lesson with "with_previous" waits for nothing but enrollment.
    CHECK(unlocked_lessons({make_access_rule(rule_scope::lesson, 1, courses::rule_kind::with_previous)},
              student) == lessons{1});
    CHECK(
        unlocked_lessons({make_access_rule(rule_scope::lesson, 1, courses::rule_kind::with_previous)}, nobody)
            .empty());
    CHECK(unlocked_lessons({make_access_rule(rule_scope::lesson, 1, courses::rule_kind::always),
                               make_access_rule(rule_scope::lesson, 2, courses::rule_kind::with_previous)},
              nobody) == lessons{1, 2, 3});
    // An explicit on_pass applies even to a lesson without tasks, which then stays locked.
    CHECK(unlocked_lessons({make_access_rule(rule_scope::lesson, 3, courses::rule_kind::on_pass)},
              passed_two) == lessons{2});

    auto held = student;
    held.lessons[1].unlocks = {{.lesson_id = 2}};
    CHECK(unlocked_lessons({make_access_rule(rule_scope::course, 5, courses::rule_kind::on_pass)}, held) ==
          lessons{2, 3}); // an unlocked lesson stays open, and 3 unlocks with it
    auto closed = student;
    closed.lessons[1].manual = courses::manual_override::locked;
    CHECK(unlocked_lessons({make_access_rule(rule_scope::course, 5, courses::rule_kind::always)}, closed) ==
          lessons{1, 3, 4});
    CHECK(is_outside_course(nobody));
    CHECK_FALSE(is_outside_course(held));

    const auto gains = [](const student_status& status) {
        return newly_unlocked_lessons(sample_course(), terms_with({}),
            terms_with({make_access_rule(rule_scope::course, 5, courses::rule_kind::always)}), status,
            base::now());
    };
    CHECK(gains(passed_two) == std::vector<std::int64_t>{1, 4});
    CHECK(gains(held) == std::vector<std::int64_t>{1, 4});
    CHECK(gains(closed) == std::vector<std::int64_t>{1, 3, 4});

    const auto changed = replace_rule({make_access_rule(rule_scope::course, 5, courses::rule_kind::manual)},
        rule_scope::course, 5, make_access_rule(rule_scope::course, 5, courses::rule_kind::always));
    CHECK(changed ==
          std::vector<access_rule>{make_access_rule(rule_scope::course, 5, courses::rule_kind::always)});
    CHECK(replace_rule(changed, rule_scope::course, 5, std::nullopt).empty());
}
