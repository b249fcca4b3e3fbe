// What the update's person may see of the bot's courses. It depends only on the account, never on what a button or
// link asks for.
#pragma once

#include "handlers/conversation/update_context.hpp"

#include "coursegate/courses/access_explanation.hpp"
#include "coursegate/courses/student_snapshot.hpp"

#include <cstdint>
#include <vector>

namespace coursegate::telegram_bot {

struct visible_courses
{
    courses::student_snapshot view;
    std::vector<courses::library_item> home_items; // also of a person without courses
    bool is_own = false;                           // with the student's progress; false: the public view
    bool must_connect = false; // one of the bot's courses needs a Stepik connection, which the person lacks
    courses::trail_student student{}; // also if `view` is the public one
    // For an account that has none of the bot's courses.
    std::optional<courses::access_explanation> no_courses_explanation{};

    std::vector<const courses::student_course*> courses_of(const bot& app) const; // they point into `view`
    // nullptr if there is no such course, or the bot does not serve it.
    const courses::student_course* find_course(const bot& app, std::int64_t id) const;

    bool can_refresh_progress() const { return is_own && view.student.stepik_user_id.has_value(); }
    // Whether several of the courses have this lesson; then a link must name the course.
    bool is_in_several_courses(std::int64_t lesson_id) const;
};

// Reads the student's own courses with one statement. Falls back to the public courses if the person has no
// account, no courses, or not the requested course.
async::task<visible_courses> find_visible_courses(
    bot_context& ctx, const update_context& update, std::int64_t requested_course_id = 0);

// The owner of a bot can read its chats, so a bot for some courses names nothing of the others.
std::vector<courses::library_item> items_served_by(const bot& app, std::vector<courses::library_item> items);

} // namespace coursegate::telegram_bot
