#include "domain/polling_policy.hpp"

#include <catch2/catch.hpp>

#include <map>

using namespace coursegate::stepik_sync;

namespace {

using student_ids = std::vector<std::int64_t>;

// The order in which one plan reads the students. A watched one is {id, seconds since the last read, is_active,
// has_one_task_left}.
student_ids polling_order(std::vector<watched_student> watched, student_ids inactive = {})
{
    student_ids out;
    for (const auto& call :
        plan_calls({{1, 0, std::move(inactive), std::move(watched)}}, {10, 4}, {}, 0).calls)
        out.push_back(call.stepik_user_id.value());
    return out;
}

course_demand course_with(std::int64_t id, int pages, int active)
{
    course_demand out{id, pages};
    for (int n = 1; n <= active; ++n)
        out.watched.push_back({n, 10});
    return out;
}

struct call_counts
{
    std::map<std::int64_t, int> pages, students, lessons; // by course
};

// The first 600 calls under a constant demand, if planned calls end at this rate. The budget is two a second.
call_counts count_planned_calls(const std::vector<course_demand>& courses, double per_second = 2)
{
    call_counts out;
    polling_rotation rotation;
    for (int n = 0; n < 600; ++n) {
        const auto plan = plan_calls(courses, {2, 2, 3}, rotation, n / per_second);
        rotation = plan.rotation;
        for (const auto& call : plan.calls)
            ++(call.stepik_user_id ? out.students : call.lesson_id ? out.lessons : out.pages)[call.course_id];
    }
    return out;
}

} // namespace

TEST_CASE("sweeps are frequent for an hour after activity, unless a setting says otherwise", "[polling]")
{
    CHECK(sweep_interval({}, 3599) == 90);
    CHECK(sweep_interval({}, 3600) == 300);
    CHECK(sweep_interval(300, 0) == 300);
    CHECK(sweep_interval(10, 7200) == 10);
}

TEST_CASE("inactive students are read less and less often, but never dropped", "[polling]")
{
    CHECK(inactive_backoff(-1) == 1);
    CHECK(inactive_backoff(3600) == 1);
    CHECK(inactive_backoff(25 * 3600) == 5);
    CHECK(inactive_backoff(1e10) == 100);
    CHECK(inactive_backoff(25 * 3600, /*has_solved_last_task=*/true) == 0.5);
}

TEST_CASE("students with one task left go first, but do not starve the others", "[polling]")
{
    CHECK(polling_order({{1, 10}, {2, 4, true, true}, {3, 21}, {4, 30, false}}) == student_ids{3, 2, 1, 4});
}

TEST_CASE("nobody is read again too soon, or twice in one plan", "[polling]")
{
    CHECK(polling_order({{1, 2.9, true, true}, {2, 3}, {3, 7.9, false}, {4, 8, false}}) == student_ids{2, 4});
    CHECK(polling_order({{1, 100, false}}, {1}) == student_ids{1});
}

TEST_CASE("inactive students get the sweeps' half of the budget", "[polling]")
{
    CHECK(polling_order({{1, 9}, {2, 8}}, {7, 8, 9}) == student_ids{7, 1, 8, 2, 9});
}

TEST_CASE("due sweeps get half of the budget, and each half may use what the other leaves", "[polling]")
{
    CHECK(count_planned_calls({course_with(1, 500, 100)}).pages[1] == 300);
    CHECK(count_planned_calls({course_with(1, 500, 0)}).pages[1] == 600);
    CHECK(count_planned_calls({course_with(1, 0, 100)}).students[1] == 600);
}

TEST_CASE("sweeps keep their call a second while unplanned calls use part of the budget", "[polling]")
{
    CHECK(count_planned_calls({course_with(1, 500, 100)}, 1.5).pages[1] == Approx(400).margin(2));
}

TEST_CASE("active students are read even if Stepik is too slow for the sweeps' half", "[polling]")
{
    CHECK(count_planned_calls({course_with(1, 500, 100)}, 0.5).students[1] == 150);
}

TEST_CASE("an awaited student goes ahead of all others, but is not read too soon", "[polling]")
{
    CHECK(polling_order({{1, 600, true, true}, {.stepik_user_id = 2, .read_ago = 3, .is_awaited = true},
              {.stepik_user_id = 3, .read_ago = 1, .is_awaited = true}}) == student_ids{2, 1});
}

TEST_CASE("a student whose pass no submission will announce is read sooner", "[polling]")
{
    course_demand course{
        1, 0, {}, {{1, 20}, {.stepik_user_id = 2, .read_ago = 4, .has_solved_last_task = true}}};
    CHECK(plan_calls({course}, {}, {}, 0).calls.at(0).stepik_user_id == 1);
    course.discovery = discovery_method::submissions;
    CHECK(plan_calls({course}, {}, {}, 0).calls.at(0).stepik_user_id == 2);
}

TEST_CASE("submissions get half of the budget, and a background sweep a twentieth", "[polling]")
{
    auto course = course_with(1, 500, 100);
    course.discovery = discovery_method::submissions;
    course.due_lessons = {10, 20};
    course.sweeps_in_background = true;
    auto calls = count_planned_calls({course});
    CHECK(calls.lessons[1] == Approx(300).margin(2));
    CHECK(calls.pages[1] == Approx(30).margin(2));
    CHECK(calls.students[1] == Approx(270).margin(2));
}

TEST_CASE("inactive students are still read beside the submissions", "[polling]")
{
    auto calls = count_planned_calls({{1, 0, {7}, {}, {10}, discovery_method::submissions}});
    CHECK(calls.students[1] == Approx(30).margin(2));
    CHECK(calls.lessons[1] == Approx(570).margin(2));
}

TEST_CASE("courses get equal shares, whatever their size", "[polling]")
{
    const auto calls = count_planned_calls(
        {course_with(1, 5000, 200), course_with(2, 1, 1), course_with(3, 0, 0), course_with(4, 10, 0)});
    CHECK(calls.pages == std::map<std::int64_t, int>{{1, 100}, {2, 100}, {4, 100}});
    CHECK(calls.students == std::map<std::int64_t, int>{{1, 150}, {2, 150}});
}

TEST_CASE("a plan has only as many calls as the budget can make soon", "[polling]")
{
    // A budget is {calls per second, concurrency, pages in flight, polls in flight}.
    const auto planned = [](const polling_budget& limits) {
        return plan_calls({course_with(1, 500, 100)}, limits, {}, 0).calls.size();
    };
    CHECK(planned({2, 2}) == 4);
    CHECK(planned({2, 2, 1, 2}) == 1);
    CHECK(planned({2, 2, 9, 0}) == 0);
    CHECK(planned({0, 2}) == 0);
    CHECK(planned({0.25, 64}) == 3);
    CHECK(planned({10'000, 2}) == 508);
}

TEST_CASE("the next plan waits until a student is due, but not while a page or an inactive student is left")
{
    const polling_plan one_page{{{5}}, {}};
    CHECK(seconds_until_next_call({}, {}, 10) == 10);
    CHECK(seconds_until_next_call({{5, 1}}, one_page, 10) == 10);
    CHECK(seconds_until_next_call({{5, 2}}, one_page, 10) == 0);
    CHECK(seconds_until_next_call({{5, 1}, {6, 1}}, one_page, 10) == 0);
    CHECK(seconds_until_next_call({{5, 0, {7}}}, {}, 10) == 0);

    const watched_student active{7, 1}, overdue{8, 4}, with_open_page{9, 1, false};
    CHECK(seconds_until_next_call({{5, 0, {}, {with_open_page}}}, {}, 10) == 7);
    CHECK(seconds_until_next_call({{5, 0, {}, {with_open_page, active}}}, {}, 10) == 2);
    CHECK(seconds_until_next_call({{5, 0, {}, {active, overdue}}}, {}, 10) == 0);
}
