// One course under the polling policy, in simulated time. As in the daemon, a plan is made every second, and
// its calls queue for a budget of two calls a second. Calls take no time.
//
// The load is an assumption, not a recording: 3 % of the students begin a visit in each hour, a visit has 1
// to 5 lessons, a lesson has 1 to 5 tasks, and a task takes 120 s on average (exponentially distributed).
#pragma once

#include "domain/polling_policy.hpp"

#include <algorithm>
#include <cmath>
#include <deque>
#include <random>

namespace coursegate::stepik_sync {

class polling_simulation
{
public:
    polling_simulation(std::size_t students, bool has_grade_book, unsigned seed)
        : random_(seed), students_(students), has_grade_book_(has_grade_book)
    {
        for (auto& s : students_) {
            s.updated_at = -active_seconds - random_exponential(between_visits);
            s.backoff = inactive_backoff(-s.updated_at);
            s.read_at = -random_uniform() * s.backoff * sweep_interval({}, 0);
            add_random_visits(s);
        }
    }

    // Returns the seconds from each lesson's last task to the sync that showed it. A pass that is still unseen after
    // twice the duration has an infinite wait.
    std::vector<double> simulate_pass_delays()
    {
        for (; waits_.size() < passes_ && now_ < 2 * duration; ++now_) {
            plan_next_calls();
            execute_next_call(now_ + 0.01);
            execute_next_call(now_ + 0.51);
        }
        waits_.resize(passes_, HUGE_VAL);
        return waits_;
    }

private:
    static constexpr double duration = 8 * 3600;
    static constexpr double between_visits = 3600 / 0.03;
    static constexpr std::size_t page_rows = 20;
    static constexpr std::int64_t next_page = -1, course_object = -2; // in the queue, beside students' ids

    struct solved_task
    {
        double at;
        bool ends_lesson;
        bool leaves_one_task;
    };
    struct student
    {
        std::vector<solved_task> tasks;
        std::size_t seen = 0;
        double read_at = 0, updated_at = 0, backoff = 1;
        bool has_one_task_left = false, is_active = false, is_queued = false;
    };

    // The standard distributions differ between libraries.
    double random_uniform() { return (static_cast<double>(random_()) + 0.5) / 4294967296.0; }
    double random_exponential(double mean) { return -mean * std::log(random_uniform()); }
    int random_one_to_five() { return 1 + static_cast<int>(5 * random_uniform()); }

    void add_random_visits(student& s)
    {
        int tasks_left = random_one_to_five();
        for (double at = random_exponential(between_visits); at < duration;
            at += random_exponential(between_visits))
            for (int lessons = random_one_to_five(); lessons > 0;) {
                at += random_exponential(120);
                const bool ends_lesson = --tasks_left == 0;
                if (ends_lesson) {
                    tasks_left = random_one_to_five();
                    --lessons;
                    ++passes_;
                }
                s.tasks.push_back({at, ends_lesson, tasks_left == 1});
            }
    }

    void plan_next_calls()
    {
        auto& course = courses_.front();
        const int interval = sweep_interval({}, now_ - changed_at_);
        if (course.due_pages + budget_.pages_in_flight == 0 && now_ - swept_at_ >= interval) {
            swept_at_ = now_;
            next_row_ = 0;
            course.due_pages = has_grade_book_ ? static_cast<int>(students_.size() / page_rows) : 1;
        }
        list_active(course);
        if (!has_grade_book_ && std::fmod(now_, 30) == 0) // every second would make the test slow
            list_inactive(course, interval);
        const auto planned = plan_calls(courses_, budget_, rotation_, now_);
        rotation_ = planned.rotation;
        for (const auto& one : planned.calls) {
            const auto id = one.stepik_user_id.value_or(next_page);
            queue_.push_back(id);
            if (id == next_page) {
                --course.due_pages;
                ++budget_.pages_in_flight;
                continue;
            }
            students_[static_cast<std::size_t>(id)].is_queued = true;
            ++budget_.polls_in_flight;
            if (!course.due_inactive.empty() && course.due_inactive.front() == id)
                course.due_inactive.erase(course.due_inactive.begin());
        }
    }

    // Updates the list in place, which is several times faster than building it again without optimisation.
    void list_active(course_demand& course)
    {
        student* const all = students_.data();
        watched_student* const list = course.watched.data();
        for (auto n = course.watched.size(); n-- > 0;) {
            auto& s = all[list[n].stepik_user_id];
            list[n].read_ago = s.is_queued ? 0 : now_ - s.read_at;
            list[n].has_one_task_left = s.has_one_task_left;
            if (now_ - s.updated_at >= active_seconds) {
                s.is_active = false;
                list[n] = course.watched.back();
                course.watched.pop_back();
            }
        }
    }

    void list_inactive(course_demand& course, int interval)
    {
        std::vector<std::pair<double, std::int64_t>> due;
        std::int64_t id = 0;
        for (const auto& s : students_) {
            if (!s.is_active && !s.is_queued && now_ - s.read_at >= interval * s.backoff)
                due.emplace_back((s.read_at - now_) / s.backoff, id);
            ++id;
        }
        const auto last = due.begin() + std::min<std::ptrdiff_t>(std::ssize(due), 60); // the calls of 30 s
        std::partial_sort(due.begin(), last, due.end());
        course.due_inactive.clear();
        for (auto one = due.begin(); one != last; ++one)
            course.due_inactive.push_back(one->second);
    }

    void execute_next_call(double at)
    {
        if (queue_.empty())
            return;
        const auto id = queue_.front();
        queue_.pop_front();
        if (id == next_page) {
            --budget_.pages_in_flight;
            if (next_row_ == 0)
                queue_.push_front(course_object);
            for (std::size_t n = 0; has_grade_book_ && n < page_rows; ++n)
                sync_student(next_row_++, at);
        }
        else if (id != course_object) {
            --budget_.polls_in_flight;
            auto& s = sync_student(static_cast<std::size_t>(id), at);
            s.is_queued = false;
            s.backoff = inactive_backoff(at - s.updated_at);
        }
    }

    student& sync_student(std::size_t id, double at)
    {
        auto& s = students_[id];
        s.read_at = at;
        for (; s.seen < s.tasks.size() && s.tasks[s.seen].at <= at; ++s.seen) {
            const auto& task = s.tasks[s.seen];
            if (task.ends_lesson)
                waits_.push_back(at - task.at);
            if (!s.is_active)
                courses_.front().watched.push_back({static_cast<std::int64_t>(id)});
            s.is_active = true;
            s.has_one_task_left = task.leaves_one_task;
            s.updated_at = changed_at_ = at;
        }
        return s;
    }

    std::mt19937 random_;
    std::vector<student> students_;
    bool has_grade_book_;
    std::vector<course_demand> courses_{course_demand{1}};
    polling_budget budget_;
    polling_rotation rotation_;
    std::deque<std::int64_t> queue_;
    double now_ = 0, swept_at_ = -idle_sweep_seconds, changed_at_ = 0;
    std::size_t next_row_ = 0, passes_ = 0;
    std::vector<double> waits_;
};

} // namespace coursegate::stepik_sync
