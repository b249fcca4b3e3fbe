#include "coursegate/testkit/noon.hpp"
#include "domain/lesson_completion.hpp"

#include <catch2/catch.hpp>

#include <vector>

using coursegate::testkit::noon;

using namespace coursegate;
using namespace coursegate::stepik_sync;
using namespace std::chrono_literals;

namespace {

constexpr std::int64_t judged_lesson = 7;

step_result make_result(std::int64_t step, bool passed, std::int64_t of_lesson = judged_lesson)
{
    step_result result;
    result.lesson_id = of_lesson;
    result.step_id = step;
    result.is_passed = passed;
    return result;
}

read_context read_context_at(base::time_point read_at, std::optional<base::time_point> previous = {})
{
    read_context context;
    context.read_at = read_at;
    context.previous = previous;
    return context;
}

using states = std::map<std::int64_t, lesson_state>;

states apply_lesson_changes(states stored_states, const row_decision& decision)
{
    for (const auto& c : decision.changes)
        stored_states[c.lesson_id] = c.state;
    return stored_states;
}

} // namespace

TEST_CASE("a lesson is passed when all its steps are, and stays passed")
{
    struct row
    {
        const char* description;
        std::vector<step_result> steps;
        states known;
        recent_steps young;
        bool passed, newly, undecided;
        int steps_passed, steps_total;
        std::vector<std::int64_t> missing;
    };
    lesson_state passed_before;
    passed_before.passed = true;
    passed_before.steps_passed = 2;
    passed_before.steps_total = 2;
    passed_before.latest_passed_at = noon - 1h;
    passed_before.seen_at = noon - 1h;
    lesson_state open_before;
    open_before.steps_passed = 1;
    open_before.steps_total = 2;
    open_before.missing_steps = {2};

    // A "young" step is one that the structure has only recently gained. After the inputs, each case has `passed`,
    // `newly`, `undecided`, the passed and the total steps, and the missing ones.
    const std::vector<row> cases = {
        {"all results passed", {make_result(1, true), make_result(2, true)}, {}, {}, true, true, false, 2, 2,
            {}},
        {"a single result passed", {make_result(1, true)}, {}, {}, true, true, false, 1, 1, {}},
        {"one result missing", {make_result(1, true), make_result(2, false)}, {}, {}, false, false, false, 1,
            2, {2}},
        {"nothing passed", {make_result(1, false), make_result(2, false)}, {}, {}, false, false, false, 0, 2,
            {1, 2}},
        {"the missing one arrived", {make_result(1, true), make_result(2, true)},
            {{judged_lesson, open_before}}, {}, true, true, false, 2, 2, {}},
        {"a step inserted into a passed lesson does not lock it again",
            {make_result(1, true), make_result(2, true), make_result(3, false)},
            {{judged_lesson, passed_before}}, {}, true, false, false, 2, 3, {3}},
        {"a result taken back does not lock it again", {make_result(1, true), make_result(2, false)},
            {{judged_lesson, passed_before}}, {}, true, false, false, 1, 2, {2}},
        {"a young step of a passed lesson changes nothing but the counts", {make_result(1, true)},
            {{judged_lesson, passed_before}}, {{judged_lesson, {9}}}, true, false, false, 1, 1, {}},
        {"a young step that the row lacks delays the decision", {make_result(1, true), make_result(2, true)},
            {}, {{judged_lesson, {9}}}, false, false, true, 2, 3, {9}},
        {"a young step in the row and passed delays nothing", {make_result(1, true), make_result(9, true)},
            {}, {{judged_lesson, {9}}}, true, true, false, 2, 2, {}},
        {"a young step in the row and not passed is simply missing",
            {make_result(1, true), make_result(9, false)}, {}, {{judged_lesson, {9}}}, false, false, false, 1,
            2, {9}},
        {"a young step of another lesson is none of this one's business", {make_result(1, true)}, {},
            {{8, {9}}}, true, true, false, 1, 1, {}},
        {"a result that could not be read holds the lesson back",
            {make_result(0, false), make_result(1, true)}, {}, {}, false, false, false, 1, 2, {}},
    };
    for (const auto& test_case : cases) {
        INFO(test_case.description);
        const auto decision = evaluate_lessons(
            test_case.steps, test_case.known, test_case.young, read_context_at(noon, noon - 5min));
        REQUIRE(decision.changes.size() == 1);
        const auto& change = decision.changes.front();
        CHECK(change.lesson_id == judged_lesson);
        CHECK(change.state.passed == test_case.passed);
        const bool is_passed_by_this_read = change.state.passed && change.state.seen_at == noon;
        CHECK(is_passed_by_this_read == test_case.newly);
        CHECK(decision.undecided == test_case.undecided);
        CHECK(change.state.steps_passed == test_case.steps_passed);
        CHECK(change.state.steps_total == test_case.steps_total);
        CHECK(change.state.missing_steps == test_case.missing);
    }
}

TEST_CASE("a row without results decides nothing")
{
    const auto d = evaluate_lessons({}, {}, {{judged_lesson, {9}}}, read_context_at(noon));
    CHECK(d.changes.empty());
    CHECK_FALSE(d.undecided);
}

TEST_CASE("lessons of one row are decided each for itself, and only what differs is written")
{
    const std::vector<step_result> steps = {
        make_result(1, true, 5), make_result(2, false, 6), make_result(3, true, 7)};
    auto first = evaluate_lessons(steps, {}, {}, read_context_at(noon));
    REQUIRE(first.changes.size() == 3);
    CHECK(first.changes[0].state.passed);
    CHECK_FALSE(first.changes[1].state.passed);
    CHECK(first.changes[2].state.passed);

    const auto stored = apply_lesson_changes({}, first);
    CHECK(evaluate_lessons(steps, stored, {}, read_context_at(noon + 5min, noon)).changes.empty());

    auto later = steps;
    later[1].is_passed = true;
    const auto second = evaluate_lessons(later, stored, {}, read_context_at(noon + 5min, noon));
    REQUIRE(second.changes.size() == 1);
    CHECK(second.changes[0].lesson_id == 6);
    CHECK(second.changes[0].state.passed);
}

TEST_CASE("lessons that are not in the row keep their state")
{
    lesson_state gone;
    gone.passed = true;
    const auto d = evaluate_lessons({make_result(1, true)}, {{99, gone}}, {}, read_context_at(noon));
    REQUIRE(d.changes.size() == 1);
    CHECK(d.changes[0].lesson_id == judged_lesson);
}

TEST_CASE("a delayed decision is made one sweep later, with the timestamps of the sync that showed it first")
{
    const std::vector<step_result> steps = {make_result(1, true), make_result(2, true)};
    const auto delayed =
        evaluate_lessons(steps, {}, {{judged_lesson, {9}}}, read_context_at(noon, noon - 5min));
    CHECK(delayed.undecided);
    const auto stored = apply_lesson_changes({}, delayed);

    // The step never turned up in the grades: it is not waited for.
    const auto decided = evaluate_lessons(steps, stored, {}, read_context_at(noon + 5min, noon));
    REQUIRE(decided.changes.size() == 1);
    CHECK(decided.changes[0].state.passed);
    CHECK_FALSE(decided.undecided);
    CHECK(decided.changes[0].state.earliest_passed_at == noon - 5min);
    CHECK(decided.changes[0].state.latest_passed_at == noon);
    CHECK(decided.changes[0].state.seen_at == noon);
    CHECK(decided.changes[0].state.steps_total == 2);

    // It did turn up, not passed: then there is nothing to decide, and the timestamps are cleared.
    auto with_step = steps;
    with_step.push_back(make_result(9, false));
    const auto open = evaluate_lessons(with_step, stored, {}, read_context_at(noon + 5min, noon));
    REQUIRE(open.changes.size() == 1);
    CHECK_FALSE(open.changes[0].state.passed);
    CHECK_FALSE(open.changes[0].state.seen_at);
}

TEST_CASE("the pass lies between two syncs, bounded by the student's last activity")
{
    const std::vector<step_result> steps = {make_result(1, true)};
    const auto state_after = [&](const read_context& context) {
        return evaluate_lessons(steps, {}, {}, context).changes.at(0).state;
    };

    SECTION("the first sync has no lower end")
    {
        const auto state = state_after(read_context_at(noon));
        CHECK_FALSE(state.earliest_passed_at);
        CHECK(state.latest_passed_at == noon);
        CHECK(state.seen_at == noon);
    }
    SECTION("activity inside the interval is the upper end")
    {
        auto r = read_context_at(noon, noon - 5min);
        r.last_viewed = noon - 2min;
        const auto state = state_after(r);
        CHECK(state.earliest_passed_at == noon - 5min);
        CHECK(state.latest_passed_at == noon - 2min);
        CHECK(state.seen_at == noon);
    }
    SECTION("activity before the interval does not narrow it: the grades were late")
    {
        auto r = read_context_at(noon, noon - 5min);
        r.last_viewed = noon - 10min;
        CHECK(state_after(r).latest_passed_at == noon);
    }
    SECTION("a clock ahead of ours does not narrow the interval")
    {
        auto r = read_context_at(noon, noon - 5min);
        r.last_viewed = noon + 1min;
        CHECK(state_after(r).latest_passed_at == noon);
    }
    SECTION("a course's first sweep finds old passes")
    {
        auto context = read_context_at(noon);
        context.backfill = true;
        context.last_viewed = noon - 24h * 90;
        const auto s = state_after(context);
        CHECK(s.backfill);
        CHECK(s.latest_passed_at == noon - 24h * 90);
    }
}
