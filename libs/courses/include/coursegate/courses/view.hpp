// What is known of a student's courses at one moment, and where each lesson stands: what the dashboard, a
// lesson's own page and the bot have in common. The facts and the words are those of "why is it locked"
// (trail.hpp, words.hpp), for all lessons at once.
#pragma once

#include "coursegate/async/batcher.hpp"
#include "coursegate/courses/estimate.hpp"
#include "coursegate/courses/facts.hpp"
#include "coursegate/courses/trail.hpp"

#include <functional>
#include <map>
#include <string_view>
#include <vector>

namespace coursegate::courses {

struct student_view
{
    trail_student student;
    std::vector<student_course> courses;
    // Of the courses where a check waits.
    std::map<std::int64_t, sync_estimate> estimates;
    base::time_point now{};
};

student_view read_view(db::transaction& tx, const base::uuid& user_id);
// The same for looking only, of one moment: mostly with one statement.
async::task<student_view> look_at_courses(db::pool& db, const base::uuid& user_id);

// The same for where thousands ask within a moment: whoever asks while a statement runs is in the next one.
// Alone, one waits for nobody. Lives on `ex`, longer than every look that it is asked for.
class shared_look
{
public:
    // So many students at most are looked at by one statement, and so many statements run side by side.
    shared_look(async::executor ex, db::pool& db, std::size_t in_a_statement, std::size_t at_once);
    ~shared_look();

    async::task<student_view> at_courses(const base::uuid& user_id);

private:
    struct asked;
    db::pool& db_;
    async::batcher<std::shared_ptr<asked>> asked_; // whoever is cancelled leaves a place behind
};

enum class look
{
    open,
    moving, // nothing to do but wait
    locked,
};
std::string_view to_string(look l); // also the name of its style
std::string_view word_of(look l);   // a text of the catalogue

// One lesson that the student is shown.
struct seen_lesson
{
    const trail& t; // lives as long as the call
    stage at;
    look seen;
    bool follows; // comes with the lesson before it, and that one is open or on its way
};

// What counts of the student when lessons are judged.
standing standing_of(const trail_student& who, const student_course& c);

// May this student open this lesson? Reads what is known now, and notes it in the trail, which names student, course and
// lesson.
void judge_lesson(db::transaction& tx, trail& t);

// Calls `show` for each lesson of the course in its order. One that has left the course and is not open is
// left out, but for the one that is `named`.
void each_lesson(const student_view& v, const student_course& c,
    const std::function<void(const seen_lesson&)>& show, std::int64_t named = 0);

} // namespace coursegate::courses
