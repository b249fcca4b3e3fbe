// A snapshot of a student's courses with the state of each lesson, shared by the dashboard, the lesson page and the
// bot. It has the facts and texts of access_trail.hpp and access_explanation.hpp, for all lessons at once.
#pragma once

#include "coursegate/async/batcher.hpp"
#include "coursegate/courses/access_trail.hpp"
#include "coursegate/courses/student_facts.hpp"
#include "coursegate/courses/sync_estimate.hpp"
#include "coursegate/texts/localizer.hpp"

#include <functional>
#include <map>
#include <string_view>
#include <vector>

namespace coursegate::courses {

struct student_snapshot
{
    trail_student student;
    std::vector<student_course> courses;
    // By course id, for the courses with a pending check.
    std::map<std::int64_t, sync_estimate> estimates;
    base::time_point now{};
    std::vector<library_item> home_items{}; // only `with_home_items`
};

student_snapshot read_student_snapshot(
    db::transaction& tx, const base::uuid& user_id, bool with_home_items = false);
// The same, read-only; usually with one statement.
async::task<student_snapshot> load_student_snapshot(
    db::pool& db, const base::uuid& user_id, bool with_home_items = false);

// Batches load_student_snapshot() for bursts of thousands of requests. Requests that arrive while a statement runs
// go into the next statement; a single request never waits. Lives on the executor `ex`, and must outlive every call.
class snapshot_loader
{
public:
    // One statement reads at most `batch_size` students, and at most `concurrency` statements run at a time.
    snapshot_loader(async::executor ex, db::pool& db, std::size_t batch_size, std::size_t concurrency,
        bool with_home_items = true);
    ~snapshot_loader();

    async::task<student_snapshot> load(const base::uuid& user_id);

private:
    struct pending_load;
    db::pool& db_;
    bool with_home_items_;
    // Without batches, 2 cores serve 1,900 dashboards a second instead of 2,200.
    async::batcher<std::shared_ptr<pending_load>> batcher_; // shared: the entry outlives a cancelled caller
};

std::string_view style_of(display_state state);       // the class of its color
std::string_view state_label_of(display_state state); // a translatable text
// The symbol in icons.svg and the label of the stage's display state. A lesson without a video has its own.
std::string_view icon_of(stage current_stage);
std::string_view state_label_of(stage current_stage);

// One lesson that the student is shown.
struct visible_lesson
{
    const access_trail& trail; // valid only during the callback
    courses::stage stage;
    display_state state;
    bool unlocks_with_previous; // and the previous lesson is unlocked or unlocking
};

// The facts about the student that evaluate_access() needs.
student_status student_status_of(const trail_student& student, const student_course& studied);

// Since when no video of the course is unlocked for the student because access has ended; empty: it has not.
std::optional<base::time_point> access_expired_at(const student_course& studied, base::time_point now);

// access_expiry_text() of access_explanation.hpp for a whole course, with the student's own end. For a course that is
// closed for the student, it says "Closed by the author".
std::string access_expiry_text(const texts::localizer& tr, const student_course& studied);

// Decides whether this student may access this lesson. `trail` must name the student, the course and the lesson. Reads
// the current facts and stores the verdict in `trail`.
void evaluate_lesson_access(db::transaction& tx, access_trail& trail);

// Calls `show` for each lesson of the course, in order. Skips a lesson that has left the course and is not unlocked,
// unless its id is `named`.
void for_each_lesson(const student_snapshot& snapshot, const student_course& studied,
    const std::function<void(const visible_lesson&)>& show, std::int64_t named = 0);

} // namespace coursegate::courses
