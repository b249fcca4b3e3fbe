#include "handlers/student/lesson_panels.hpp"

#include "handlers/student/dashboard_html.hpp"
#include "handlers/student/lesson_lookup.hpp"

#include "coursegate/courses/dashboard_view.hpp"
#include "coursegate/input/text_cleanup.hpp"
#include "coursegate/site/markdown.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>

namespace coursegate::web_gateway {
namespace {

std::string_view submission_state_label(task_state state)
{
    switch (state) {
    case task_state::done:
        return msg("done");
    case task_state::leased:
        return msg("in review");
    case task_state::failed:
        return msg("review delayed");
    case task_state::waiting:
        break;
    }
    return msg("awaiting review");
}

} // namespace

nlohmann::json lesson_list_item(
    const texts::localizer& tr, const lesson_view& lesson, bool is_here, const viewed_student* student)
{
    const bool is_open = lesson.state == display_state::open;
    const bool is_watched = is_open && lesson.video.is_watched;
    return {{"id", lesson.lesson_id}, {"title", lesson.title},
        {"path", student != nullptr ? lesson_path(*student, lesson.course_id, lesson.lesson_id)
                                    : path_of_lesson(lesson.lesson_id, lesson.course_id)},
        {"state", style_of(lesson.state)}, {"icon", is_watched ? std::string_view("eye") : lesson.icon},
        {"state_label", is_watched ? tr.text(msg("watched")) : lesson.state_label}, {"is_open", is_open},
        {"is_watched", is_watched}, {"is_done", lesson.is_done}, {"is_here", is_here},
        {"task_count", lesson.task_count}, {"unlock_day", lesson.unlock_day},
        {"length", is_open && lesson.video.seconds > 0 ? courses::format_video_time(lesson.video.seconds)
                                                       : std::string()}};
}

nlohmann::json lesson_list_json(const texts::localizer& tr, const student_snapshot& snapshot,
    const access_trail& current, const viewed_student* student)
{
    const auto course = std::ranges::find_if(
        snapshot.courses, [&](const auto& c) { return c.course.id == current.course.id; });
    const auto view = courses::make_course_view(tr, snapshot, *course);
    nlohmann::json out;
    out["finished_path"] = view.progress.is_complete() && student == nullptr
                               ? "/finished/" + std::to_string(view.course_id)
                               : std::string();
    out["modules"] = nlohmann::json::array();
    for (const auto& section : view.modules) {
        nlohmann::json item{{"module_id", section.module_id}, {"title", section.title},
            {"count", section.progress.count}, {"is_counted", section.progress.passable > 0},
            {"unfolded", section.module_id == current.lesson.module_id}};
        for (const auto& lesson : section.lessons) {
            item["lessons"].push_back(
                lesson_list_item(tr, lesson, lesson.lesson_id == current.lesson.id, student));
            if (lesson.lesson_id == current.lesson.id && lesson.number > 0)
                out["lesson_number"] = lesson.number;
        }
        out["modules"].push_back(std::move(item));
    }
    return out;
}

nlohmann::json homework_json(
    const texts::localizer& tr, const lesson_homework& homework, std::int64_t lesson_id)
{
    if (homework.packages.empty() && homework.tasks.empty())
        return nullptr;
    nlohmann::json out{{"tasks", nlohmann::json::array()}, {"packages", nlohmann::json::array()}};
    for (const auto& package : homework.packages)
        out["packages"].push_back({{"path", package.path + "&lesson=" + std::to_string(lesson_id)},
            {"is_used_today", package.is_used_today},
            {"package_title", homework.packages.size() > 1 ? package.title : std::string()}});
    for (const auto& task : homework.tasks) {
        const bool is_of_package =
            std::ranges::any_of(homework.packages, [&](const lesson_homework::package& p) {
                return !p.is_used_today && task.reply_path.starts_with(p.path);
            });
        out["tasks"].push_back({{"number", task.number}, {"sent", input::shorten(task.sent, 120)},
            {"path", task.path}, {"style", task.state == task_state::done ? "open" : "warning"},
            {"state_label", tr.text(submission_state_label(task.state))},
            {"when", tr.time_ago(task.updated_at)}, {"answer_html", site::markdown_to_html(task.answer, 3)},
            {"reply_path",
                task.state == task_state::done && is_of_package ? task.reply_path : std::string()}});
    }
    return out;
}

} // namespace coursegate::web_gateway
