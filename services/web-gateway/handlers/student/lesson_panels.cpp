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
        return say("done");
    case task_state::leased:
        return say("in review");
    case task_state::failed:
        return say("review delayed");
    case task_state::waiting:
        break;
    }
    return say("awaiting review");
}

} // namespace

nlohmann::json lesson_list_item(
    const texts::localizer& tr, const lesson_view& l, bool is_here, const viewed_student* student)
{
    const bool is_open = l.state == display_state::open;
    const bool is_watched = is_open && l.video.is_watched;
    return {{"id", l.lesson_id}, {"title", l.title},
        {"path", student != nullptr ? lesson_path(*student, l.course_id, l.lesson_id)
                                    : path_of_lesson(l.lesson_id, l.course_id)},
        {"state", style_of(l.state)}, {"icon", is_watched ? std::string_view("eye") : l.icon},
        {"state_label", is_watched ? tr.text(say("watched")) : l.state_label}, {"is_open", is_open},
        {"is_watched", is_watched}, {"is_done", l.is_done}, {"is_here", is_here},
        {"task_count", l.task_count}, {"unlock_day", l.unlock_day},
        {"length",
            is_open && l.video.seconds > 0 ? courses::format_video_time(l.video.seconds) : std::string()}};
}

nlohmann::json lesson_list_json(const texts::localizer& tr, const student_snapshot& snapshot,
    const access_trail& here, const viewed_student* student)
{
    const auto course =
        std::ranges::find_if(snapshot.courses, [&](const auto& c) { return c.course.id == here.course.id; });
    const auto view = courses::make_course_view(tr, snapshot, *course);
    nlohmann::json out;
    out["finished_path"] = view.progress.is_complete() && student == nullptr
                               ? "/finished/" + std::to_string(view.course_id)
                               : std::string();
    out["modules"] = nlohmann::json::array();
    for (const auto& m : view.modules) {
        nlohmann::json one{{"module_id", m.module_id}, {"title", m.title}, {"count", m.progress.count},
            {"is_counted", m.progress.passable > 0}, {"unfolded", m.module_id == here.lesson.module_id}};
        for (const auto& l : m.lessons) {
            one["lessons"].push_back(lesson_list_item(tr, l, l.lesson_id == here.lesson.id, student));
            if (l.lesson_id == here.lesson.id && l.number > 0)
                out["lesson_number"] = l.number;
        }
        out["modules"].push_back(std::move(one));
    }
    return out;
}

nlohmann::json homework_json(const texts::localizer& tr, const lesson_homework& h, std::int64_t lesson_id)
{
    if (h.packages.empty() && h.tasks.empty())
        return nullptr;
    nlohmann::json out{{"tasks", nlohmann::json::array()}, {"packages", nlohmann::json::array()}};
    for (const auto& p : h.packages)
        out["packages"].push_back({{"path", p.path + "&lesson=" + std::to_string(lesson_id)},
            {"is_used_today", p.is_used_today}, {"named", h.packages.size() > 1 ? p.title : std::string()}});
    for (const auto& t : h.tasks) {
        const bool is_of_package = std::ranges::any_of(h.packages, [&](const lesson_homework::package& p) {
            return !p.is_used_today && t.reply_path.starts_with(p.path);
        });
        out["tasks"].push_back({{"number", t.number}, {"sent", input::shorten(t.sent, 120)}, {"path", t.path},
            {"look", t.state == task_state::done ? "open" : "moving"},
            {"state_label", tr.text(submission_state_label(t.state))}, {"when", tr.time_ago(t.updated_at)},
            {"answer_html", site::markdown_to_html(t.answer, 3)},
            {"reply_path", t.state == task_state::done && is_of_package ? t.reply_path : std::string()}});
    }
    return out;
}

} // namespace coursegate::web_gateway
