#include "domain/polling_policy.hpp"

#include <algorithm>
#include <cmath>

namespace coursegate::stepik_sync {

namespace {

constexpr double hour = 3600;
constexpr int active_sweep_seconds = 90;
constexpr double max_backoff = 100;
constexpr double last_task_weight = 5;
constexpr double open_page_weight = 0.25; // a forgotten tab must not delay students who are working
// Below ten seconds, the longest time for which a page shows how fast a lesson opened.
constexpr double open_page_seconds = 8;
// If Stepik is too slow for even half of the budget, active students still get every fourth call.
constexpr int max_sweep_calls_in_a_row = 3;

double seconds_until_due(const watched_student& student)
{
    return (student.is_active ? min_poll_seconds : open_page_seconds) - student.read_ago;
}

// The student with the highest priority is read first; 0 means that it is too early.
double priority_of(const watched_student& student)
{
    if (seconds_until_due(student) > 0)
        return 0;
    if (!student.is_active)
        return student.read_ago * open_page_weight;
    return student.read_ago * (student.has_one_task_left ? last_task_weight : 1);
}

struct call_planner
{
    const std::vector<course_demand>& courses;
    int available_polls;
    polling_plan plan;
    std::vector<int> planned_pages = std::vector<int>(courses.size());

    bool is_planned(const course_demand& course, std::int64_t student) const
    {
        for (const auto& call : plan.calls)
            if (call.course_id == course.course_id && call.stepik_user_id == student)
                return true;
        return false;
    }

    bool add_student_poll(const course_demand& course, std::int64_t student)
    {
        if (available_polls == 0)
            return false;
        --available_polls;
        plan.calls.push_back({course.course_id, student});
        return true;
    }

    bool add_sweep_call_of(std::size_t index)
    {
        const auto& course = courses[index];
        if (planned_pages[index] < course.due_pages) {
            ++planned_pages[index];
            plan.calls.push_back({course.course_id});
            return true;
        }
        for (const auto student : course.due_inactive)
            if (!is_planned(course, student))
                return add_student_poll(course, student);
        return false;
    }

    bool add_watched_poll_of(std::size_t index)
    {
        const auto& course = courses[index];
        const watched_student* best = nullptr;
        double highest = 0;
        for (const auto& student : course.watched) {
            const double priority = priority_of(student);
            if (priority > highest && !is_planned(course, student.stepik_user_id)) {
                highest = priority;
                best = &student;
            }
        }
        return best != nullptr && add_student_poll(course, best->stepik_user_id);
    }

    // Round robin: offers a call to each course, starting after `last_course`, until one takes it.
    bool offer_round_robin(std::int64_t& last_course, bool (call_planner::*add)(std::size_t))
    {
        std::size_t first = 0;
        while (first < courses.size() && courses[first].course_id <= last_course)
            ++first;
        for (std::size_t n = 0; n < courses.size(); ++n) {
            const auto index = (first + n) % courses.size();
            if ((this->*add)(index)) {
                last_course = courses[index].course_id;
                return true;
            }
        }
        return false;
    }

    bool add_sweep_call()
    {
        auto& rotation = plan.rotation;
        if (!offer_round_robin(rotation.last_swept_course, &call_planner::add_sweep_call_of))
            return false;
        rotation.sweep_credit = std::max(0.0, rotation.sweep_credit - 1);
        rotation.sweep_calls_in_a_row = std::min(rotation.sweep_calls_in_a_row + 1, max_sweep_calls_in_a_row);
        return true;
    }

    bool add_watched_poll()
    {
        if (available_polls == 0 ||
            !offer_round_robin(plan.rotation.last_watched_course, &call_planner::add_watched_poll_of))
            return false;
        plan.rotation.sweep_calls_in_a_row = 0;
        return true;
    }

    // The halves alternate. Credit is left over when unplanned calls, such as students' own requests, have
    // used part of the budget. Then sweeps get extra turns, so that their half stays whole.
    bool add_call()
    {
        const int in_a_row = plan.rotation.sweep_calls_in_a_row;
        if (in_a_row == 0 || (plan.rotation.sweep_credit >= 1 && in_a_row < max_sweep_calls_in_a_row))
            return add_sweep_call() || add_watched_poll();
        return add_watched_poll() || add_sweep_call();
    }
};

} // namespace

int sweep_interval(std::optional<int> setting, double idle_for)
{
    return setting.value_or(idle_for < hour ? active_sweep_seconds : idle_sweep_seconds);
}

double inactive_backoff(double idle_for)
{
    return std::min(std::sqrt(std::max(1.0, idle_for / hour)), max_backoff);
}

int polling_budget::available_calls() const
{
    const int waiting = static_cast<int>(std::ceil(calls_per_second));
    const int in_flight = std::min(concurrency, 2 * waiting);
    return std::max(0, waiting + in_flight - pages_in_flight - polls_in_flight);
}

int polling_budget::available_polls() const
{
    return std::clamp(4 * concurrency - polls_in_flight, 0, available_calls());
}

polling_plan plan_calls(const std::vector<course_demand>& courses, const polling_budget& budget,
    const polling_rotation& rotation, double now)
{
    call_planner planner{courses, budget.available_polls(), {{}, rotation}};
    const double earned = (now - rotation.planned_at) * budget.calls_per_second / 2;
    planner.plan.rotation.sweep_credit =
        std::min(rotation.sweep_credit + earned, std::max(2.0, budget.calls_per_second));
    planner.plan.rotation.planned_at = now;
    int left = budget.available_calls();
    while (left > 0 && planner.add_call())
        --left;
    return std::move(planner.plan);
}

double seconds_until_next_call(
    const std::vector<course_demand>& courses, const polling_plan& plan, double limit)
{
    for (const auto& course : courses) {
        const auto planned_pages = std::ranges::count_if(plan.calls, [&](const planned_call& call) {
            return call.course_id == course.course_id && !call.stepik_user_id;
        });
        if (course.due_pages > planned_pages || !course.due_inactive.empty())
            return 0;
        for (const auto& student : course.watched)
            limit = std::min(limit, seconds_until_due(student));
    }
    return std::max(0.0, limit);
}

} // namespace coursegate::stepik_sync
