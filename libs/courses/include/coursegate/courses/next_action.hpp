// What a student should do next. The site, the Mini App, the API, the bot and its messages all ask here.
#pragma once

#include "coursegate/courses/student_snapshot.hpp"

namespace coursegate::courses {

struct next_action
{
    // Between two courses with the same last activity, the later kind wins.
    enum class kind
    {
        none,
        closed, // staff have closed the course for the student; its first lesson says so
        renew,  // a purchase has expired; there is no lesson
        buy,
        join,      // connect Stepik, or enroll there
        scheduled, // the video waits for its date
        wait,      // the video is delayed, or no task can be solved now
        solve,
        catch_up,  // an older video that was never watched to the end
        unlocking, // the video is seconds away
        watch,
        resume,
    };

    kind type = kind::none;
    std::int64_t course_id = 0;
    std::int64_t lesson_id = 0;
    std::optional<base::time_point> deadline{}; // the end of access, if it is near
    base::time_point active_at{};               // the student's last activity in the course

    bool has_video() const { return type >= kind::catch_up; }
    // Buying and connecting must not displace what the student already has.
    bool is_studying() const { return type >= kind::solve; }
};

// The order of courses: those with something to study, then by deadline, then by the latest activity.
bool comes_before(const next_action& left, const next_action& right);

// Chooses within one course, for callers that visit its lessons anyway.
class next_action_chooser
{
public:
    next_action_chooser(const student_course& course, base::time_point now);

    void add(const visible_lesson& lesson); // in the order of the course
    next_action result() const;
    // The video to resume, or the earliest new one. result() may prefer tasks or a video that is unlocking.
    const next_action& current_video() const;
    std::int64_t first_locked_lesson() const; // that the student works on or waits for; 0: none

private:
    void add_video(const visible_lesson& lesson);

    const student_course& course_;
    base::time_point now_;
    base::time_point active_at_{};
    base::time_point scheduled_for_ = base::time_point::max(); // the date of `scheduled_`
    bool has_begun_tasks_ = false;                             // of `locked_`
    bool must_reconnect_ = false;
    bool is_blocked_permanently_ = false; // of `blocked_`
    std::int64_t blocked_work_id_ = 0;    // a lesson before `locked_` whose tasks the student has sent in
    // The best candidate of each kind so far; result() chooses among them.
    next_action begun_, new_video_, unwatched_, coming_, locked_, blocked_, for_sale_, scheduled_;
};

// The first action among `courses`, which point into `view`.
next_action choose_next_action(
    const student_snapshot& view, const std::vector<const student_course*>& courses);

// The same among some lessons of one course, such as those of an order. `is_candidate` sees them in course order.
next_action choose_next_action(const student_snapshot& view, const student_course& course,
    const std::function<bool(const visible_lesson&)>& is_candidate);

// The entitlement that has ended last. It is reported for two weeks, or for as long as no video is unlocked.
std::optional<expired_access> find_expired_access(const student_course& course, base::time_point now);

// Whether the locked lesson asks for the renewal of `trail.expired`, because the student has no tasks that unlock it.
bool needs_renewal(const access_trail& trail, stage current_stage);

// When the last grant of the lesson was confirmed, if that was within a day.
std::optional<base::time_point> recently_unlocked_at(const access_trail& trail);

} // namespace coursegate::courses
