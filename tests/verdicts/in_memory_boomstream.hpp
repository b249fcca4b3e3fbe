// boomstream-grant and Boomstream for one student in memory: plans are carried out on maps instead of tables, and
// calls succeed at once, or wait until the test releases them.
#pragma once

#include "tests/stored_unlocks.hpp"

#include <algorithm>
#include <map>
#include <string>
#include <utility>

namespace coursegate::verdicts {

class in_memory_boomstream
{
public:
    boomstream_grant::student_record student;
    std::map<std::string, base::time_point> buyers; // at Boomstream: until when, by subscription

    // The student has only one course.
    courses::unlock_history& history() { return student.progress.begin()->second.history; }

    // Plans the student, as a worker does. With `makes_calls`, it makes calls and plans again until nothing is due.
    void run_worker(const boomstream_grant::course_settings& course, base::time_point now, bool makes_calls)
    {
        const boomstream_grant::course_map courses{
            {course.id, std::make_shared<boomstream_grant::course_settings>(course)}};
        apply_plan(plan_student(student, courses, now, base::new_uuid));
        for (bool more = makes_calls; more;) {
            more = make_due_calls(course.state == courses::course_state::connected, now);
            const auto changes = plan_student(student, courses, now, base::new_uuid);
            apply_plan(changes);
            more = more || !changes.grants.saved.empty() || !changes.grants.deleted.empty();
        }
    }

private:
    void apply_plan(const boomstream_grant::plan& changes)
    {
        student.buyers = changes.buyers.after;
        student.grants = changes.grants.after;
        store_unlocks(history(), changes);
        for (const auto& [lesson, verdict] : changes.verdicts)
            student.verdicts[lesson] = verdict;
    }

    // Returns true if a buyer changed at Boomstream. New buyers wait while the course is paused.
    bool make_due_calls(bool is_course_running, base::time_point now)
    {
        bool has_called = false;
        for (auto& [key, of_scope] : student.buyers) {
            auto& [live, incoming, closing] = of_scope;
            if (!std::exchange(closing, {}).empty()) {
                buyers.erase(key.subscription);
                has_called = true;
            }
            if (incoming && is_course_running && incoming->ends_at > now) {
                live = std::exchange(incoming, std::nullopt);
                for (const auto& row : student.grants | std::views::values)
                    if (row.subscription_code == key.subscription && row.awaits_call())
                        boomstream_grant::send_unlocks(history(), row.lesson_id);
            }
            if (live && std::exchange(buyers[key.subscription], live->ends_at) != live->ends_at)
                has_called = true;
        }
        return has_called;
    }
};

} // namespace coursegate::verdicts
