#include "coursegate/testkit/noon.hpp"
#include "domain/changed_lessons.hpp"

#include <catch2/catch.hpp>

using coursegate::testkit::noon;

using namespace coursegate;
using namespace coursegate::stepik_sync;
using namespace std::chrono_literals;

namespace {

constexpr std::int64_t edited_lesson = 7;

// Steps 1 and 2 are passed; each of `open` is listed and not passed.
std::vector<step_result> row_with_open_steps(const std::vector<std::int64_t>& open)
{
    std::vector<step_result> out;
    for (const std::int64_t step : {1, 2})
        out.push_back({edited_lesson, step, true});
    for (const auto step : open)
        out.push_back({edited_lesson, step, false});
    return out;
}

std::map<std::int64_t, lesson_steps> course_with_tasks(
    std::set<std::int64_t> tasks, std::set<std::int64_t> gone = {})
{
    lesson_steps lesson;
    lesson.tasks = std::move(tasks);
    lesson.removed_steps = std::move(gone);
    lesson.read_at = noon;
    return {{edited_lesson, lesson}};
}

struct evaluation
{
    bool passed = false, undecided = false;
    int steps_passed = 0, steps_total = 0;
    std::vector<std::int64_t> missing;
    bool operator==(const evaluation&) const = default;
};

evaluation evaluate(const std::vector<step_result>& steps,
    const std::map<std::int64_t, lesson_steps>& lessons, std::optional<base::time_point> listed_at = {})
{
    read_context context;
    context.read_at = noon + 5min;
    context.previous = listed_at;
    const auto d = evaluate_lessons(steps, {}, {}, context, lessons_changed_since(steps, listed_at, lessons));
    const auto& s = d.changes.at(0).state;
    return {s.passed, d.undecided, s.steps_passed, s.steps_total, s.missing_steps};
}

} // namespace

TEST_CASE("a task that was deleted is not waited for")
{
    CHECK(evaluate(row_with_open_steps({3}), course_with_tasks({1, 2}, {3})) ==
          evaluation{.passed = true, .undecided = false, .steps_passed = 2, .steps_total = 2, .missing = {}});
}

TEST_CASE("a task that was replaced has to be solved, whatever the row lists")
{
    // The row does not list the new task, so it is evaluated again.
    CHECK(
        evaluate(row_with_open_steps({3}), course_with_tasks({1, 2, 4}, {3})) ==
        evaluation{.passed = false, .undecided = true, .steps_passed = 2, .steps_total = 3, .missing = {4}});
    CHECK(
        evaluate(row_with_open_steps({3, 4}), course_with_tasks({1, 2, 4}, {3})) ==
        evaluation{.passed = false, .undecided = false, .steps_passed = 2, .steps_total = 3, .missing = {4}});
}

TEST_CASE("a lesson whose tasks were all deleted is not passed by what was solved of them")
{
    CHECK(
        evaluate(row_with_open_steps({3}), course_with_tasks({}, {1, 2, 3})) ==
        evaluation{.passed = false, .undecided = false, .steps_passed = 0, .steps_total = 0, .missing = {}});
}

TEST_CASE("a step that the structure never had is gone if the lesson was read after the row had listed it")
{
    CHECK(evaluate(row_with_open_steps({3}), course_with_tasks({1, 2}), noon - 1min) ==
          evaluation{.passed = true, .undecided = false, .steps_passed = 2, .steps_total = 2, .missing = {}});
    // Listed since the lesson was read, or for the first time: it may be new.
    CHECK(
        evaluate(row_with_open_steps({3}), course_with_tasks({1, 2}), noon + 1min) ==
        evaluation{.passed = false, .undecided = true, .steps_passed = 2, .steps_total = 3, .missing = {3}});
    CHECK(
        evaluate(row_with_open_steps({3}), course_with_tasks({1, 2})) ==
        evaluation{.passed = false, .undecided = true, .steps_passed = 2, .steps_total = 3, .missing = {3}});
    CHECK(
        evaluate(row_with_open_steps({3, 5}), course_with_tasks({1, 2}, {5})) ==
        evaluation{.passed = false, .undecided = true, .steps_passed = 2, .steps_total = 3, .missing = {3}});
}

TEST_CASE("an entry without an id may be any task: the row decides")
{
    auto steps = row_with_open_steps({3});
    steps.insert(steps.begin(), {edited_lesson, 0, false});
    CHECK_FALSE(evaluate(steps, course_with_tasks({1, 2}, {3})).passed);
}

TEST_CASE("only lessons that a student has begun are examined")
{
    const std::vector<step_result> steps{{5, 50, false}, {6, 60, true}, {6, 61, false}, {7, 70, true}};
    const auto open = unpassed_steps(steps);
    REQUIRE(open.size() == 1);
    CHECK(open[0].step_id == 61);
}
