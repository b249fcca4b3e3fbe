#include "handlers/students/visible_courses.hpp"

#include "storage/public_tree.hpp"

#include <algorithm>

namespace coursegate::telegram_bot {

std::vector<const courses::student_course*> visible_courses::courses_of(const bot& b) const
{
    std::vector<const courses::student_course*> out;
    for (const auto& c : view.courses)
        if (b.speaks_of(c.course.id))
            out.push_back(&c);
    return out;
}

const courses::student_course* visible_courses::course(const bot& b, std::int64_t id) const
{
    const auto found = std::find_if(view.courses.begin(), view.courses.end(),
        [&](const courses::student_course& c) { return c.course.id == id; });
    return found != view.courses.end() && b.speaks_of(id) ? &*found : nullptr;
}

bool visible_courses::has_twice(std::int64_t lesson_id) const
{
    return std::count_if(view.courses.begin(), view.courses.end(),
               [&](const courses::student_course& c) { return c.syllabus->places.contains(lesson_id); }) > 1;
}

async::task<visible_courses> find_visible_courses(tools& with, const turn& t, std::int64_t wanted)
{
    visible_courses out;
    if (t.known) {
        if (with.view_batch != nullptr)
            out.view = co_await with.view_batch->at_courses(t.known->user_id);
        else
            out.view = co_await courses::look_at_courses(with.db, t.known->user_id);
        out.is_own = true;
        out.must_connect = std::ranges::any_of(
            out.view.student.courses_to_connect, [&](std::int64_t id) { return t.bot.speaks_of(id); });
        if (wanted == 0 ? !out.courses_of(t.bot).empty() : out.course(t.bot, wanted) != nullptr)
            co_return out;
    }
    out.view = co_await look_at_public_courses(with.db);
    out.is_own = false;
    co_return out;
}

} // namespace coursegate::telegram_bot
