#include "handlers/help/question_diagnosis.hpp"

#include "domain/people/access_remedy.hpp"
#include "handlers/catalog/course_pages.hpp"
#include "handlers/catalog/media_view.hpp"
#include "handlers/middleware/staff_auth.hpp"

#include "coursegate/base/encoding.hpp"
#include "coursegate/courses/access_explanation.hpp"
#include "coursegate/courses/lesson_successor.hpp"

#include <nlohmann/json.hpp>

#include <map>

namespace coursegate::web_gateway {
namespace {

struct remedy_button
{
    std::string_view label{}; // translatable; empty: there is no button
    right needs = right::students;
    std::string path{};
    bool is_form = false;
    std::map<std::string, std::string> fields{};
};

std::string failed_grant_path(const visible_lesson& lesson)
{
    std::string cause;
    for (const auto& grant : lesson.trail.grants)
        if (grant.state == courses::grant_state::failed)
            cause = grant.provider_reason.value_or("");
    return "/admin/problems/failures?course=" + std::to_string(lesson.trail.course.id) +
           (lesson.stage == stage::needs_author ? "&for=person" : "&for=itself") +
           "&reason=" + base::percent_encode(cause);
}

remedy_button remedy_button_of(
    const texts::localizer& tr, const base::uuid& asker, const visible_lesson& lesson)
{
    const auto course_id = std::to_string(lesson.trail.course.id),
               lesson_id = std::to_string(lesson.trail.lesson.id);
    const auto student_url = student_page_path(asker), course_url = path_of_course(lesson.trail.course.id);
    const auto lesson_url = course_url + "/lessons/" + lesson_id;
    switch (remedy_for(lesson.trail, lesson.stage)) {
    case access_remedy::none:
        break;
    case access_remedy::preview:
        return {msg("Preview"), right::course, lesson_url + "/preview", /*is_form=*/true};
    case access_remedy::unlock:
        return {msg("Unlock lesson"), right::students, student_url + "/lessons", /*is_form=*/true,
            {{"course", course_id}, {"lesson-" + lesson_id, "on"}, {"intent", "open"},
                {"reason", tr.text(msg("in reply to a question"))},
                {"nonce", base::to_string(base::new_uuid())}}};
    case access_remedy::review_student:
        return {msg("Change access"), right::students,
            student_url + "?course=" + course_id + "&lesson=" + lesson_id};
    case access_remedy::reopen_course:
        return {msg("Reopen course"), right::students, student_url + "/courses/" + course_id + "/closure"};
    case access_remedy::allow_devices:
        return {msg("Allow more devices"), right::students, "/admin/problems/devices", /*is_form=*/true,
            {{"user", base::to_string(asker)}, {"course", course_id}}};
    case access_remedy::add_video:
        return {msg("Add video"), right::course, lesson_url + "/video"};
    case access_remedy::replace_video:
        return {msg("Replace"), right::course, lesson_url + "/video"};
    case access_remedy::add_to_subscription: // the lesson's row explains the effect first
        return {msg("Add to subscription"), right::course,
            path_of_lesson_row(lesson.trail.course.id, lesson.trail.lesson.id)};
    case access_remedy::edit_rule:
        return {msg("Edit rule"), right::course, course_url + "/rules?place=lesson:" + lesson_id};
    case access_remedy::edit_settings:
        return {msg("Open settings"), right::course, course_url + "/settings"};
    case access_remedy::resume_course:
        return {msg("Resume course"), right::course, course_url + "/resume", /*is_form=*/true,
            {{"action", "resume"}}};
    case access_remedy::review_failure:
        return {msg("Fix"), right::students, failed_grant_path(lesson)};
    }
    return {};
}

nlohmann::json lesson_diagnosis_json(
    const texts::localizer& tr, const visitor& viewer, const base::uuid& asker, const visible_lesson& lesson)
{
    const auto day = [&](base::time_point at) { return tr.format_day(at); };
    nlohmann::json out{{"sentence", courses::explain_access(tr, lesson.trail, lesson.stage, day).sentence}};
    const auto button = remedy_button_of(tr, asker, lesson);
    if (button.label.empty() || !rights_of(viewer, button.needs).can_edit(lesson.trail.course.id))
        return out;
    out["button"] = {{"label", tr.text(button.label)}, {"path", button.path}, {"is_form", button.is_form}};
    for (const auto& [name, value] : button.fields)
        out["button"]["fields"].push_back({{"name", name}, {"value", value}});
    return out;
}

} // namespace

nlohmann::json question_diagnosis_json(
    db::transaction& tx, const texts::localizer& tr, const visitor& viewer, const question_thread& question)
{
    nlohmann::json out;
    if (!question.lesson_id) // the state of a guessed lesson would mislead the person who answers
        return out;
    const auto view = load_scoped_student_view(tx, rights_of(viewer), question.user_id);
    for (const auto& enrolled_course : view.courses) {
        if (enrolled_course.course.id != question.course_id)
            continue;
        const auto lesson_id = courses::lesson_or_successor(*enrolled_course.syllabus, *question.lesson_id);
        const auto diagnose = [&](const visible_lesson& lesson) {
            if (lesson.trail.lesson.id == lesson_id)
                out = lesson_diagnosis_json(tr, viewer, question.user_id, lesson);
        };
        for_each_lesson(view, enrolled_course, diagnose, lesson_id);
    }
    return out;
}

} // namespace coursegate::web_gateway
