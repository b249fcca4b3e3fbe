#include "handlers/students/visible_courses.hpp"

#include "storage/public_courses.hpp"

#include <algorithm>

namespace coursegate::telegram_bot {

std::vector<const courses::student_course*> visible_courses::courses_of(const bot& app) const
{
    std::vector<const courses::student_course*> out;
    for (const auto& c : view.courses)
        if (app.serves_course(c.course.id))
            out.push_back(&c);
    return out;
}

const courses::student_course* visible_courses::find_course(const bot& app, std::int64_t id) const
{
    const auto found = std::find_if(view.courses.begin(), view.courses.end(),
        [&](const courses::student_course& course) { return course.course.id == id; });
    return found != view.courses.end() && app.serves_course(id) ? &*found : nullptr;
}

bool visible_courses::is_in_several_courses(std::int64_t lesson_id) const
{
    return std::count_if(
               view.courses.begin(), view.courses.end(), [&](const courses::student_course& course) {
                   return course.syllabus->index_by_lesson.contains(lesson_id);
               }) > 1;
}

std::vector<courses::library_item> items_served_by(const bot& app, std::vector<courses::library_item> items)
{
    std::erase_if(
        items, [&](const auto& item) { return item.course_id != 0 && !app.serves_course(item.course_id); });
    return items;
}

async::task<visible_courses> find_visible_courses(
    bot_context& ctx, const update_context& update, std::int64_t requested_course_id)
{
    visible_courses out;
    if (update.account) {
        if (ctx.view_batch != nullptr)
            out.view = co_await ctx.view_batch->load(update.account->user_id);
        else
            out.view = co_await courses::load_student_snapshot(
                ctx.db, update.account->user_id, /*with_home_items=*/true);
        out.home_items = items_served_by(update.bot, std::move(out.view.home_items));
        out.is_own = true;
        out.must_connect = std::ranges::any_of(out.view.student.courses_to_connect,
            [&](std::int64_t id) { return update.bot.serves_course(id); });
        out.student = out.view.student;
        if (out.courses_of(update.bot).empty())
            out.no_courses_explanation =
                courses::explain_no_courses(update.tr, out.student, courses::connect_stepik_path);
        if (requested_course_id == 0 ? !out.courses_of(update.bot).empty()
                                     : out.find_course(update.bot, requested_course_id) != nullptr)
            co_return out;
    }
    out.view = co_await load_public_courses(ctx.db);
    out.is_own = false;
    co_return out;
}

} // namespace coursegate::telegram_bot
