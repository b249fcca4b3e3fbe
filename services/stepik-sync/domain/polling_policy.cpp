#include "domain/polling_policy.hpp"

#include <algorithm>
#include <cmath>

namespace coursegate::stepik_sync {

namespace {

constexpr double hour = 3600;
constexpr int active_sweep_seconds = 90;
constexpr double max_backoff = 100;
constexpr double last_task_weight = 5;
constexpr double unannounced_weight = 10;
constexpr double awaited_head_start = 1e12; // more than any weighted time
constexpr double background_share = 0.05;
constexpr double open_page_weight = 0.25; // a forgotten tab must not delay students who are working
// The poll interval of an inactive student with a page open. It stays below ten seconds, because a page reports how
// fast a lesson unlocked only if it took less than that.
constexpr double open_page_seconds = 8;
// If Stepik is too slow for even half of the budget, active students still get every fourth call.
constexpr int max_discovery_calls_in_a_row = 3;

double seconds_until_due(const watched_student& student)
{
    return (student.is_active ? min_poll_seconds : open_page_seconds) - student.read_ago;
}

// The student with the highest priority is read first; 0 means that it is too early.
double priority_of(const watched_student& student, discovery_method discovery)
{
    if (seconds_until_due(student) > 0)
        return 0;
    if (student.is_awaited)
        return student.read_ago + awaited_head_start;
    if (!student.is_active)
        return student.read_ago * open_page_weight;
    const bool is_unannounced = discovery == discovery_method::submissions && student.has_solved_last_task;
    return student.read_ago * (student.has_one_task_left ? last_task_weight : 1) *
           (is_unannounced ? unannounced_weight : 1);
}

struct call_planner
{
    const std::vector<course_demand>& courses;
    int available_polls;
    polling_plan plan;

    bool is_planned(const planned_call& call) const
    {
        return std::ranges::find(plan.calls, call) != plan.calls.end();
    }

    bool add_poll(const planned_call& call)
    {
        if (available_polls == 0 || is_planned(call))
            return false;
        --available_polls;
        plan.calls.push_back(call);
        return true;
    }

    bool add_page_of(const course_demand& course)
    {
        const planned_call page{course.course_id};
        if (std::ranges::count(plan.calls, page) >= course.due_pages)
            return false;
        plan.calls.push_back(page);
        return true;
    }

    bool add_inactive_poll_of(const course_demand& course)
    {
        return std::ranges::any_of(
            course.due_inactive, [&](std::int64_t id) { return add_poll({course.course_id, id}); });
    }

    bool add_discovery_call_of(const course_demand& course)
    {
        if (!course.sweeps_in_background && add_page_of(course))
            return true;
        if (course.discovery != discovery_method::submissions)
            return add_inactive_poll_of(course);
        return std::ranges::any_of(course.due_lessons,
            [&](std::int64_t id) { return add_poll({.course_id = course.course_id, .lesson_id = id}); });
    }

    bool add_background_call_of(const course_demand& course)
    {
        return (course.sweeps_in_background && add_page_of(course)) ||
               (course.discovery == discovery_method::submissions && add_inactive_poll_of(course));
    }

    bool add_watched_poll_of(const course_demand& course)
    {
        const watched_student* best = nullptr;
        double highest = 0;
        for (const auto& student : course.watched) {
            const double priority = priority_of(student, course.discovery);
            if (priority > highest && !is_planned({course.course_id, student.stepik_user_id})) {
                highest = priority;
                best = &student;
            }
        }
        return best != nullptr && add_poll({course.course_id, best->stepik_user_id});
    }

    // Round robin: offers a call to each course, starting after `last_course`, until one takes it.
    bool offer_round_robin(std::int64_t& last_course, bool (call_planner::*add)(const course_demand&))
    {
        std::size_t first = 0;
        while (first < courses.size() && courses[first].course_id <= last_course)
            ++first;
        for (std::size_t offset = 0; offset < courses.size(); ++offset) {
            const auto index = (first + offset) % courses.size();
            if ((this->*add)(courses[index])) {
                last_course = courses[index].course_id;
                return true;
            }
        }
        return false;
    }

    bool add_discovery_call()
    {
        auto& rotation = plan.rotation;
        if (!offer_round_robin(rotation.last_discovery_course, &call_planner::add_discovery_call_of))
            return false;
        rotation.discovery_credit = std::max(0.0, rotation.discovery_credit - 1);
        rotation.discovery_calls_in_a_row =
            std::min(rotation.discovery_calls_in_a_row + 1, max_discovery_calls_in_a_row);
        return true;
    }

    bool add_watched_poll()
    {
        if (available_polls == 0 ||
            !offer_round_robin(plan.rotation.last_watched_course, &call_planner::add_watched_poll_of))
            return false;
        plan.rotation.discovery_calls_in_a_row = 0;
        return true;
    }

    bool add_background_call()
    {
        auto& rotation = plan.rotation;
        if (rotation.background_credit < 1 ||
            !offer_round_robin(rotation.last_background_course, &call_planner::add_background_call_of))
            return false;
        --rotation.background_credit;
        return true;
    }

    // Discovery and active students alternate. Credit is left over when unplanned calls, such as students' own
    // requests, have used part of the budget. Then discovery gets extra turns, so that its half stays whole.
    bool add_due_call()
    {
        const int in_a_row = plan.rotation.discovery_calls_in_a_row;
        if (in_a_row == 0 || (plan.rotation.discovery_credit >= 1 && in_a_row < max_discovery_calls_in_a_row))
            return add_discovery_call() || add_watched_poll();
        return add_watched_poll() || add_discovery_call();
    }
};

} // namespace

int sweep_interval(std::optional<int> setting, double idle_for)
{
    return setting.value_or(idle_for < hour ? active_sweep_seconds : idle_sweep_seconds);
}

double inactive_backoff(double idle_for, bool has_solved_last_task)
{
    const double backoff = std::min(std::sqrt(std::max(1.0, idle_for / hour)), max_backoff);
    return has_solved_last_task ? backoff / unannounced_weight : backoff;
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
    const double accrued_calls = (now - rotation.planned_at) * budget.calls_per_second;
    const double max_credit = std::max(2.0, budget.calls_per_second);
    planner.plan.rotation.background_credit =
        std::min(rotation.background_credit + accrued_calls * background_share, max_credit);
    planner.plan.rotation.discovery_credit =
        std::min(rotation.discovery_credit + accrued_calls / 2, max_credit);
    planner.plan.rotation.planned_at = now;
    int calls_left = budget.available_calls();
    while (calls_left > 0 && (planner.add_background_call() || planner.add_due_call()))
        --calls_left;
    return std::move(planner.plan);
}

double seconds_until_next_call(
    const std::vector<course_demand>& courses, const polling_plan& plan, double limit)
{
    for (const auto& course : courses) {
        const auto planned_pages = std::ranges::count(plan.calls, planned_call{course.course_id});
        if (course.due_pages > planned_pages || !course.due_inactive.empty() || !course.due_lessons.empty())
            return 0;
        for (const auto& student : course.watched)
            limit = std::min(limit, seconds_until_due(student));
    }
    return std::max(0.0, limit);
}

} // namespace coursegate::stepik_sync
