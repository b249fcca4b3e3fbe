#include "handlers/operations/problem_alert.hpp"

#include "domain/user.hpp"
#include "handlers/catalog/media_view.hpp"
#include "handlers/operations/problem_messages.hpp"
#include "handlers/operations/problem_students.hpp"

#include <algorithm>

namespace coursegate::web_gateway {
namespace {

using texts::msg;

// The button of an alert about one lesson.
constexpr std::pair<std::string_view, std::string_view> lesson_buttons[] = {{"video_missing", msg("Replace")},
    {"video_not_in_subscription", msg("Add to subscription")}, {"lesson_without_video", msg("Add video")}};

// A team member sees every problem of the course, but fixing some requires other permissions.
bool may_fix(const visitor& viewer, const staff_problem& problem)
{
    const auto page = problem.help_page_path();
    const bool edits_course = problem.is_about_lessons() || problem.kind->name == "free_lessons" ||
                              problem.kind->name == "subscription_gone" ||
                              (page.starts_with("/admin/courses/") && std::ranges::count(page, '/') > 3);
    const auto needed = page.starts_with("/admin/problems/external-buyers") ? right::owner
                        : page.starts_with("/admin/channels")               ? right::sales
                        : edits_course                                      ? right::course
                                                                            : right::students;
    return !problem.course_id || rights_of(viewer, needed).can_view(*problem.course_id);
}

std::string without_full_stop(std::string sentence)
{
    if (sentence.ends_with('.'))
        sentence.pop_back();
    return sentence;
}

void name_lesson(site::alert& alert, const texts::localizer& tr, const staff_problem& problem)
{
    if (!problem.lesson_id || problem.detail.empty())
        return;
    alert.details.front() = alert.cause;
    if (problem.is_critical())
        alert.facts.front() = tr.plural(
            msg("{n} student cannot watch it"), msg("{n} students cannot watch it"), problem.people);
    alert.cause = translate(tr, problem.headline());
    // The button leads to the lesson's row, which explains a remedy before the author applies it.
    alert.button = {
        tr.text(msg("View lesson")), path_of_lesson_row(problem.course_id.value_or(0), *problem.lesson_id)};
    for (const auto& [kind, label] : lesson_buttons)
        if (kind == problem.kind->name)
            alert.button.label = tr.text(label);
}

} // namespace

site::alert problem_alert(const texts::localizer& tr, const staff_problem& problem, const visitor& viewer,
    const site::contact_links& contacts)
{
    const auto rights = rights_of(viewer, right::students);
    const auto course = std::to_string(problem.course_id.value_or(0));
    const auto student = problem.user_id ? base::to_string(*problem.user_id) : "";
    const auto explanation = translate(tr, problem.explanation());
    site::alert out{
        problem.kind->name + "-" + std::to_string(std::hash<std::string>()(course + student + explanation)),
        problem.is_critical(), problem_summary(tr, problem)};
    out.facts = {
        problem.user_id ? "" : without_full_stop(translate(tr, problem.impact())), problem.course_title};
    out.button = {tr.text(problem.kind->link), problem.help_page_path()};
    out.details = {explanation, tr.text(problem.kind->advice),
        problem.since ? tr.text(msg("Since {when}."), {{"when", tr.format_time(*problem.since)}}) : ""};
    for (const auto& sentence : problem.explanation())
        if (const auto raw = sentence.values.find("response");
            raw != sentence.values.end() && !raw->second.empty())
            out.details.push_back(tr.text(msg("Original error message")) + ": " + raw->second);
    name_lesson(out, tr, problem);

    if (problem.kind->name == "devices" && rights.can_repair(*problem.course_id)) {
        out.button = {tr.text(msg("Allow more devices")), "/admin/problems/devices"};
        out.fields = {{"user", student}, {"course", course}};
    }
    else if (problem.kind->name == "course_paused" &&
             rights_of(viewer, right::course).can_edit(*problem.course_id))
    {
        out.button = {tr.text(msg("Resume course")), "/admin/courses/" + course + "/resume"};
        out.fields = {{"action", "resume"}};
    }
    else if (out.button.path == "/admin/problems#course-" + course && rights.can_repair(*problem.course_id)) {
        out.button.path = "/admin/problems/audits"; // only operators have this form on Health
        out.fields = {{"course", course}, {"intent", "repair"}, {"reason", out.cause}};
    }
    else if (const auto path = problem_message_path(problem, viewer); !path.empty())
        out.button = {tr.text(msg("Message these students")), path};
    else if (problem.user_id || !may_fix(viewer, problem))
        out.button = {};

    if (const auto path = contacts.path(problem.user_id); !path.empty())
        out.links.push_back({name_or_email("", problem.email), path});
    if (const auto path = problem_students_path(problem);
        !path.empty() && path != out.button.path && rights.can_view(*problem.course_id))
        out.links.push_back({tr.text(msg("View affected students")), path});
    return out;
}

} // namespace coursegate::web_gateway
