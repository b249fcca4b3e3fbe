// A school under the polling policy, in simulated time. As in the daemon, a plan is made every second, and its calls queue
// for a budget of two calls a second. The calls that follow from them queue there, too. Calls take no time.
#pragma once

#include "simulated_course.hpp"

#include <deque>
#include <functional>
#include <string_view>

namespace coursegate::stepik_sync {

class polling_simulation
{
public:
    // Runs until every pass is seen. One that is still unseen after twice the duration has an infinite wait.
    polling_simulation(const std::vector<course_shape>& shapes, unsigned seed)
    {
        for (const auto& shape : shapes) {
            const auto& course = courses.emplace_back(shape, seed + 100 * courses.size());
            auto& demand = demands_.emplace_back(course_demand{std::ssize(courses)});
            demand.discovery = cheapest_discovery(
                {.pages = shape.has_gradebook ? std::optional(course.pages()) : std::nullopt,
                    .students = shape.students,
                    .lessons = simulated_course::lesson_count,
                    .are_submissions_suspended = !shape.has_submissions});
            demand.sweeps_in_background = shape.has_gradebook && demand.discovery != discovery_method::pages;
        }
        const auto has_unseen = [](const simulated_course& course) {
            return course.waits.size() < course.passes;
        };
        for (int second = 0;
            second < 2 * simulated_course::duration && std::ranges::any_of(courses, has_unseen); ++second)
        {
            plan(second);
            make_next_call(second + 0.01);
            make_next_call(second + 0.51);
        }
        for (auto& course : courses)
            course.waits.resize(course.passes, HUGE_VAL);
    }

    std::deque<simulated_course> courses;
    std::map<std::string_view, int> calls; // by kind, while students arrive

private:
    void enqueue(std::string_view kind, std::function<void()> on_response)
    {
        calls[kind] += now_ < simulated_course::duration ? 1 : 0;
        queue_.push_back(std::move(on_response));
    }

    void make_next_call(double at)
    {
        now_ = at;
        if (queue_.empty())
            return;
        queue_.front()();
        queue_.pop_front();
    }

    void list_demand(simulated_course& course, course_demand& demand, int second) const
    {
        const bool has_gradebook = course.shape.has_gradebook;
        const int interval =
            has_gradebook ? sweep_interval({}, now_ - course.changed_at) : idle_sweep_seconds;
        if (course.pages_left == 0 && now_ - course.swept_at >= interval) {
            course.swept_at = now_;
            course.next_row = 0;
            demand.due_pages = course.pages_left = has_gradebook ? course.pages() : 1;
        }
        course.list_active(demand, now_);
        const int period = 1 + course.shape.students / 30; // every second would make the test slow
        if (!has_gradebook && second % period == 0)
            course.list_inactive(demand, now_, 2 * period + 4);
        if (demand.discovery == discovery_method::submissions)
            course.list_lessons(demand, now_);
    }

    void plan(int second)
    {
        now_ = second;
        for (std::size_t n = 0; n < courses.size(); ++n)
            list_demand(courses[n], demands_[n], second);
        const auto planned = plan_calls(demands_, budget_, rotation_, now_);
        rotation_ = planned.rotation;
        for (const auto& call : planned.calls) {
            auto& course = courses[static_cast<std::size_t>(call.course_id - 1)];
            auto& demand = demands_[static_cast<std::size_t>(call.course_id - 1)];
            ++(call.is_sweep_page() ? budget_.pages_in_flight : budget_.polls_in_flight);
            if (call.is_sweep_page()) {
                --demand.due_pages;
                enqueue("gradebook page", [&] { read_page(course); });
            }
            else if (call.lesson_id) {
                std::erase(demand.due_lessons, *call.lesson_id);
                auto& lesson = course.lessons[static_cast<std::size_t>(*call.lesson_id)];
                enqueue("submissions", [&] { read_submissions(course, lesson); });
            }
            else {
                auto& student = course.students[static_cast<std::size_t>(*call.stepik_user_id)];
                if (auto& due = demand.due_inactive; !due.empty() && due.front() == call.stepik_user_id)
                    due.erase(due.begin());
                poll(course, student);
            }
        }
    }

    void read_page(simulated_course& course)
    {
        --budget_.pages_in_flight;
        --course.pages_left;
        if (course.next_row == 0)
            enqueue("course", [] {});
        const auto end = std::min(course.next_row + simulated_course::page_rows, course.students.size());
        while (course.shape.has_gradebook && course.next_row < end)
            course.read_student(course.students[course.next_row++], now_);
    }

    void read_submissions(simulated_course& course, simulated_course::lesson& lesson)
    {
        lesson.read_at = now_;
        const auto save = [&] {
            for (auto& unread = lesson.unread; !unread.empty() && unread.begin()->first <= lesson.read_at;
                unread.erase(unread.begin()))
            {
                const auto hint = unread.begin()->second;
                if (auto& student = course.students[hint.student]; student.seen <= hint.lesson_end) {
                    student.known.is_awaited = true;
                    course.activate(student, now_);
                }
            }
            lesson.is_queued = false;
            --budget_.polls_in_flight;
        };
        if (!lesson.unread.empty() && lesson.unread.begin()->first <= now_)
            enqueue("attempts", save);
        else
            save();
    }

    void poll(simulated_course& course, simulated_course::student& student)
    {
        student.is_queued = true;
        const auto poll_again = [&] { poll(course, student); };
        if (!course.shape.has_gradebook && student.token_expires_at <= now_) {
            student.token_expires_at = now_ + simulated_course::token_seconds;
            enqueue("token refresh", poll_again);
        }
        else if (!course.shape.has_gradebook && student.enrollment_due_at <= now_) {
            student.enrollment_due_at = now_ + enrollment_check_seconds;
            enqueue("enrollment", poll_again);
        }
        else
            enqueue(student.known.is_active ? "active student" : "inactive student", [&] {
                course.read_student(student, now_);
                student.is_queued = student.known.is_awaited = false;
                student.backoff =
                    inactive_backoff(now_ - student.active_at, student.known.has_solved_last_task);
                --budget_.polls_in_flight;
            });
    }

    std::vector<course_demand> demands_;
    polling_budget budget_;
    polling_rotation rotation_;
    std::deque<std::function<void()>> queue_;
    double now_ = 0;
};

} // namespace coursegate::stepik_sync
