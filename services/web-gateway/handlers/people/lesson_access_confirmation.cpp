#include "handlers/people/lesson_access_confirmation.hpp"

#include "domain/errors.hpp"
#include "handlers/middleware/staff_auth.hpp"
#include "handlers/people/student_page.hpp"
#include "storage/catalog/courses.hpp"
#include "storage/people/student_search_and_timeline.hpp"

#include "coursegate/courses/student_snapshot.hpp"
#include "coursegate/courses/syllabus.hpp"
#include "coursegate/site/page_translator.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <map>

namespace coursegate::web_gateway {
namespace {

struct affected_lesson
{
    std::int64_t lesson_id = 0;
    std::string title;
    display_state state = display_state::locked;
};

// The requested lessons, with their current state for the student.
std::vector<affected_lesson> load_affected_lessons(
    db::transaction& tx, const visitor& viewer, const base::uuid& id, const lesson_access_input& params)
{
    const auto course = require_course(tx, params.course_id, "course");
    std::map<std::int64_t, display_state> states;
    const auto view = load_scoped_student_view(tx, rights_of(viewer), id);
    for (const auto& c : view.courses)
        if (c.course.id == course.id)
            for_each_lesson(view, c,
                [&](const visible_lesson& lesson) { states.emplace(lesson.trail.lesson.id, lesson.state); });
    std::vector<affected_lesson> out;
    for (const auto& lesson : load_course_lessons(tx, course.id)) {
        if (params.all ? lesson.is_removed : !params.lessons.contains(lesson.id))
            continue;
        const auto found = states.find(lesson.id);
        out.push_back(
            {lesson.id, lesson.name(), found == states.end() ? display_state::locked : found->second});
    }
    if (out.empty() || (!params.all && out.size() != params.lessons.size()))
        throw request_error(error_kind::not_found, slug::lesson_not_found,
            "This lesson was not found in the course.", "lesson");
    return out;
}

} // namespace

async::task<http::response> confirm_lesson_access_page(gateway& app, const visitor& viewer,
    const base::uuid& id, const lesson_access_input& params, const actor& by)
{
    std::string student;
    auto selected_lessons = co_await app.db.snapshot([&](db::transaction& tx) {
        student = full_name(require_student(tx, scope_of(staff_member_of(viewer)), id).user);
        return load_affected_lessons(tx, viewer, id, params);
    });
    const auto is_open = [](const affected_lesson& l) { return l.state != display_state::locked; };
    const auto open =
        static_cast<int>(std::count_if(selected_lessons.begin(), selected_lessons.end(), is_open));
    // Lessons that change come first.
    std::stable_partition(selected_lessons.begin(), selected_lessons.end(),
        [&](const affected_lesson& l) { return is_open(l) != params.unlocks; });
    const int locked = static_cast<int>(selected_lessons.size()) - open;

    const page_translator tr(app.pages, viewer);
    nlohmann::json data;
    data["path"] = student_page_path(id);
    data["student"] = student;
    data["course"] = params.course_id;
    data["unlocks"] = params.unlocks;
    const auto all = static_cast<int>(selected_lessons.size());
    data["heading"] = params.unlocks
                          ? tr.plural(msg("Unlock {n} lesson for {student}?"),
                                msg("Unlock {n} lessons for {student}?"), all, {{"student", student}})
                          : tr.plural(msg("Lock {n} lesson for {student}?"),
                                msg("Lock {n} lessons for {student}?"), all, {{"student", student}});
    if (params.unlocks) {
        data["changed_lessons_text"] =
            locked > 0 ? tr.plural(msg("{n} lesson will be unlocked now, overriding the access rules."),
                             msg("{n} lessons will be unlocked now, overriding the access rules."), locked)
                       : std::string();
        data["unchanged_lessons_text"] =
            open > 0 ? tr.plural(msg("{n} lesson is already unlocked and will stay unlocked."),
                           msg("{n} lessons are already unlocked and will stay unlocked."), open)
                     : std::string();
    }
    else {
        data["changed_lessons_text"] =
            open > 0 ? tr.plural(msg("{n} unlocked lesson will be locked immediately."),
                           msg("{n} unlocked lessons will be locked immediately."), open)
                     : std::string();
        data["unchanged_lessons_text"] =
            locked > 0 ? tr.plural(msg("{n} locked lesson will stay locked even after it is passed."),
                             msg("{n} locked lessons will stay locked even after they are passed."), locked)
                       : std::string();
    }
    data["reason"] = by.reason.value_or("");
    data["message_to_student"] = by.message_to_student.value_or("");
    data["nonce"] = base::to_string(base::new_uuid());
    data["lessons"] = nlohmann::json::array();
    for (const auto& l : selected_lessons)
        data["lessons"].push_back({{"lesson_id", l.lesson_id}, {"lesson", l.title},
            {"state", style_of(l.state)}, {"state_label", tr.text(state_label_of(l.state))}});
    co_return render_admin_page(app, viewer, "/admin/students", "confirm_lesson_access", std::move(data));
}

} // namespace coursegate::web_gateway
