// A course's students in simulated time, and what the daemon knows of them.
//
// The load is an assumption, not a recording: 3 % of the students begin a visit in each hour, a visit has 1 to 5 of the 50
// lessons, a lesson has 1 to 5 tasks, and a task takes 120 s on average (exponentially distributed). In a fifth of the lessons
// with several tasks, the last task is not solved last. Everybody has an account, and nobody opens our pages.
#pragma once

#include "domain/polling_policy.hpp"

#include <algorithm>
#include <cmath>
#include <map>
#include <random>
#include <utility>

namespace coursegate::stepik_sync {

struct course_shape
{
    int students;
    bool has_gradebook;
    bool has_submissions = true;
};

struct simulated_course
{
    static constexpr double duration = 8 * 3600, mean_seconds_between_visits = 3600 / 0.03,
                            token_seconds = 36'000;
    static constexpr int page_rows = 20, lesson_count = 50;

    struct solved_task
    {
        double at;
        bool ends_lesson, leaves_one_task, has_solved_last_task;
    };
    struct student
    {
        std::vector<solved_task> tasks;
        std::size_t seen = 0;
        watched_student known{.is_active = false};
        double read_at = 0, active_at = 0, backoff = 1, token_expires_at = 0, enrollment_due_at = 0;
        bool is_queued = false;
    };
    struct submission
    {
        std::size_t student, lesson_end; // the index of the task that passes the lesson
    };
    struct lesson
    {
        std::multimap<double, submission> unread;
        double read_at = -min_round_seconds;
        bool is_queued = false;
    };

    simulated_course(course_shape parameters, unsigned seed)
        : shape(parameters), random(seed), students(static_cast<std::size_t>(parameters.students))
    {
        for (std::size_t id = 0; id < students.size(); ++id) {
            auto& student = students[id];
            student.known.stepik_user_id = static_cast<std::int64_t>(id);
            student.active_at = -active_seconds - exponential(mean_seconds_between_visits);
            student.backoff = inactive_backoff(-student.active_at);
            student.read_at = -uniform() * student.backoff * sweep_interval({}, 0);
            // The more students there are, the more tokens have expired unread.
            student.token_expires_at = token_seconds - uniform() * (token_seconds + 10 * shape.students);
            student.enrollment_due_at = student.token_expires_at;
            add_visits(id);
        }
    }

    // The standard distributions differ between libraries.
    double uniform() { return (static_cast<double>(random()) + 0.5) / 4294967296.0; }
    double exponential(double mean) { return -mean * std::log(uniform()); }
    std::size_t random_up_to(std::size_t highest)
    {
        return 1 + static_cast<std::size_t>(static_cast<double>(highest) * uniform());
    }

    void add_visits(std::size_t id)
    {
        auto& tasks = students[id].tasks;
        auto lesson_index = random_up_to(lesson_count), size = random_up_to(5);
        for (double at = exponential(mean_seconds_between_visits); at < duration;
            at += exponential(mean_seconds_between_visits))
            for (auto lessons_left = random_up_to(5); lessons_left > 0;
                --lessons_left, ++passes, ++lesson_index)
            {
                const auto last_task = size > 1 && uniform() < 0.2 ? random_up_to(size - 1) : size;
                const auto next_size = random_up_to(5), end = tasks.size() + size - 1;
                for (std::size_t ordinal = 1; ordinal <= size; ++ordinal) {
                    at += exponential(120);
                    tasks.push_back({at, ordinal == size, (ordinal == size ? next_size : size - ordinal) == 1,
                        ordinal >= last_task && ordinal < size});
                    if (ordinal == last_task)
                        lessons[lesson_index % lesson_count].unread.emplace(at, submission{id, end});
                }
                size = next_size;
            }
    }

    int pages() const { return (shape.students + page_rows - 1) / page_rows; }

    void activate(student& student, double now)
    {
        if (!std::exchange(student.known.is_active, true))
            active.push_back(&student);
        student.active_at = now;
    }

    void read_student(student& student, double now)
    {
        student.read_at = now;
        for (; student.seen < student.tasks.size() && student.tasks[student.seen].at <= now; ++student.seen) {
            const auto& task = student.tasks[student.seen];
            if (task.ends_lesson)
                waits.push_back(now - task.at);
            student.known.has_one_task_left = task.leaves_one_task;
            student.known.has_solved_last_task = task.has_solved_last_task;
            activate(student, changed_at = now);
        }
    }

    // Updates the list in place, which is several times faster than building it again without optimisation.
    void list_active(course_demand& demand, double now)
    {
        demand.watched.resize(active.size());
        student** const all = active.data();
        watched_student* const list = demand.watched.data();
        std::size_t count = 0;
        for (std::size_t n = 0, end = active.size(); n < end; ++n) {
            auto* student = all[n];
            student->known.is_active = student->known.is_awaited || now - student->active_at < active_seconds;
            student->known.read_ago = student->is_queued ? 0 : now - student->read_at;
            all[count] = student;
            list[count] = student->known;
            count += student->known.is_active ? 1 : 0;
        }
        active.resize(count);
        demand.watched.resize(count);
    }

    void list_inactive(course_demand& demand, double now, std::ptrdiff_t count) const
    {
        std::vector<std::pair<double, std::int64_t>> due;
        for (const auto& s : students)
            if (!s.known.is_active && !s.is_queued && now - s.read_at >= min_round_seconds)
                due.emplace_back((s.read_at - now) / s.backoff, s.known.stepik_user_id);
        const auto last = due.begin() + std::min(std::ssize(due), count);
        std::partial_sort(due.begin(), last, due.end());
        demand.due_inactive.clear();
        for (auto entry = due.begin(); entry != last; ++entry)
            demand.due_inactive.push_back(entry->second);
    }

    // Lessons are read in turn, so the one after the last is the longest unread.
    void list_lessons(course_demand& demand, double now)
    {
        for (; !lessons[next_lesson].is_queued && now - lessons[next_lesson].read_at >= min_round_seconds;
            next_lesson = (next_lesson + 1) % lesson_count)
        {
            lessons[next_lesson].is_queued = true;
            demand.due_lessons.push_back(static_cast<std::int64_t>(next_lesson));
        }
    }

    course_shape shape;
    std::mt19937 random;
    std::vector<student> students;
    std::vector<student*> active;
    std::vector<lesson> lessons = std::vector<lesson>(lesson_count);
    double swept_at = -idle_sweep_seconds, changed_at = 0;
    int pages_left = 0;
    std::size_t next_row = 0, next_lesson = 0, passes = 0;
    std::vector<double> waits; // seconds from each lesson's last solved task to the read that showed it
};

} // namespace coursegate::stepik_sync
