// What is known of a student's courses at one moment, and where each lesson stands: what the dashboard, a
// lesson's own page and the bot have in common. The facts and the words are those of "why is it locked"
// (trail.hpp, words.hpp), for all lessons at once.
#pragma once

#include "coursegate/async/batcher.hpp"
#include "coursegate/courses/estimate.hpp"
#include "coursegate/courses/facts.hpp"
#include "coursegate/courses/trail.hpp"
#include "coursegate/texts/voice.hpp"

#include <functional>
#include <map>
#include <string_view>
#include <vector>

namespace coursegate::courses {

struct student_view
{
    trail_student student;
    std::vector<student_course> courses;
    // By course id, for the courses with a pending check.
    std::map<std::int64_t, sync_estimate> estimates;
    base::time_point now{};
};

student_view read_view(db::transaction& tx, const base::uuid& user_id);
// The same, read-only and from one snapshot; usually with one statement.
async::task<student_view> look_at_courses(db::pool& db, const base::uuid& user_id);

// Batches look_at_courses() for bursts of thousands of requests. Requests that arrive while a statement runs
// go into the next statement; a single request never waits. Lives on `ex`, and must outlive every call.
class shared_look
{
public:
    // One statement reads at most `in_a_statement` students, and at most `at_once` statements run
    // concurrently.
    shared_look(async::executor ex, db::pool& db, std::size_t in_a_statement, std::size_t at_once);
    ~shared_look();

    async::task<student_view> at_courses(const base::uuid& user_id);

private:
    struct asked;
    db::pool& db_;
    // Without batches, 2 cores serve 1,900 dashboards a second instead of 2,200.
    async::batcher<std::shared_ptr<asked>> asked_; // shared: the entry outlives a cancelled caller
};

enum class look
{
    open,
    moving, // nothing to do but wait
    locked,
};
std::string_view to_string(look l); // also the name of its style
std::string_view word_of(look l);   // a text of the catalogue
// As to_string and word_of of the stage's look, but a lesson without a video is not locked: "no_video".
std::string_view icon_of(stage s);
std::string_view word_of(stage s);

// One lesson that the student is shown.
struct seen_lesson
{
    const trail& t; // valid only during the callback
    stage at;
    look seen;
    bool follows; // opens with the previous lesson, which is open or on its way
};

// The facts about the student that judge() needs.
standing standing_of(const trail_student& who, const student_course& c);

// Since when no video of the course is open to the student because access has ended; empty: it has not.
std::optional<base::time_point> closed_since(const student_course& c, base::time_point now);

// tell_end() of words.hpp for a whole course, with the student's own end.
std::string tell_end(const texts::voice& say_it, const student_course& c);

// Decides whether this student may open this lesson. `t` must name the student, the course and the lesson.
// Reads the current facts and stores the verdict in `t`.
void judge_lesson(db::transaction& tx, trail& t);

// Calls `show` for each lesson of the course, in order. Skips a lesson that has left the course and is not
// open, unless its id is `named`.
void each_lesson(const student_view& v, const student_course& c,
    const std::function<void(const seen_lesson&)>& show, std::int64_t named = 0);

} // namespace coursegate::courses
