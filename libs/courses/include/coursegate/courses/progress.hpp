// The count of a student's progress in a course or a module. The site, the Mini App and the bot all show this count,
// and accounts.course_progress() repeats it in SQL for lists.
#pragma once

#include "coursegate/courses/completion.hpp"
#include "coursegate/courses/student_snapshot.hpp"

namespace coursegate::courses {

// With an enrollment on Stepik, the lessons with tasks count, and are done when they are passed. Without one, the
// lessons with videos count, and are done when they are watched to the end.
struct progress_count
{
    std::int64_t passed = 0;
    std::int64_t passable = 0; // the lessons that count
    std::int64_t lessons = 0;  // all of them, as on the front page
    std::int64_t open = 0;
    bool counts_videos = false;
    bool has_passed_while_closed = false; // the course is then completed only once it is reopened

    void add(const visible_lesson& lesson);
    bool is_complete() const { return is_finished(passed, passable) && !has_passed_while_closed; }
    // "Passed 3 of 5 lessons". If not all lessons count, it says which do, so that no page contradicts `lessons`.
    std::string count_text(const texts::localizer& tr) const;
    std::string short_count_text(const texts::localizer& tr) const; // "3 of 5", or "3 of 5 with tasks"
    std::string summary(const texts::localizer& tr) const; // "Passed 3 of 5 lessons · 4 videos unlocked"
};

// What Stepik would add for a student whose progress counts videos; empty if it would add nothing.
std::string stepik_benefit_text(const texts::localizer& tr, const student_course& studied);

} // namespace coursegate::courses
