#include "handlers/conversation/play_button.hpp"

#include "coursegate/courses/next_action.hpp"

#include <algorithm>
#include <utility>

namespace coursegate::telegram_bot {
namespace {

using texts::msg;

bool is_included_in_order(
    const courses::student_course& course, const courses::visible_lesson& lesson, const std::string& order_id)
{
    return std::ranges::any_of(course.entitlements, [&](const courses::entitlement& entitlement) {
        return entitlement.source == order_id &&
               (entitlement.lesson_id == 0 || entitlement.lesson_id == lesson.trail.lesson.id) &&
               (!entitlement.follows_unlock_rules || lesson.state != courses::display_state::locked);
    });
}

} // namespace

button play_button(const bot_context& ctx, std::int64_t course_id, std::int64_t lesson_id, bool names_course,
    std::string text)
{
    const auto course = std::to_string(course_id);
    const auto lesson = std::to_string(lesson_id);
    const auto page = "/lessons/" + lesson + (names_course ? "?course=" + course : "");
    // The player's URL names no course, so a lesson in several courses links to its own page, which has the
    // player. The part is chosen at the tap, because the student may have watched on since the message.
    if (ctx.has_mini_app)
        return {std::move(text), button::kind::web_app,
            ctx.site + "/app" + (names_course ? page : "/watch/" + lesson + "/next")};
    if (!ctx.site.empty())
        return {std::move(text), button::kind::link, ctx.site + page};
    return {std::move(text), button::kind::callback, "lesson_" + course + "_" + lesson};
}

button all_videos_button(const bot_context& ctx, const texts::localizer& tr)
{
    auto text = tr.text(msg("All my videos"));
    if (ctx.has_mini_app)
        return {std::move(text), button::kind::web_app, ctx.site + "/app"};
    if (!ctx.site.empty())
        return {std::move(text), button::kind::link, ctx.site + "/dashboard"};
    return {std::move(text), button::kind::callback, "courses"};
}

std::optional<button> first_play_button(db::transaction& tx, const bot_context& ctx,
    const texts::localizer& tr, const base::uuid& user_id, const std::string& order_id)
{
    const auto view = courses::read_student_snapshot(tx, user_id);
    courses::next_action first, next;
    for (const auto& course : view.courses) {
        const auto action =
            courses::choose_next_action(view, course, [&](const courses::visible_lesson& lesson) {
                if (!is_included_in_order(course, lesson, order_id) || lesson.trail.media.empty())
                    return false;
                if (first.lesson_id == 0)
                    first = {.course_id = course.course.id, .lesson_id = lesson.trail.lesson.id};
                return true;
            });
        if (action.lesson_id != 0)
            next = std::min(next, action, courses::comes_before);
    }
    const auto& chosen = next.lesson_id != 0 ? next : first;
    if (chosen.lesson_id == 0)
        return std::nullopt;
    const auto in_courses = std::ranges::count_if(view.courses, [&](const courses::student_course& course) {
        return course.syllabus->index_by_lesson.contains(chosen.lesson_id);
    });
    return play_button(ctx, chosen.course_id, chosen.lesson_id, in_courses > 1, "▶️ " + tr.text(msg("Watch")));
}

} // namespace coursegate::telegram_bot
