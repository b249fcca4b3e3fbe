#include "handlers/catalog/course_pages.hpp"

#include "handlers/catalog/media_view.hpp"
#include "handlers/middleware/admin_menu.hpp"
#include "handlers/middleware/staff_auth.hpp"
#include "storage/access_grants.hpp"
#include "storage/catalog/courses.hpp"
#include "storage/catalog/lesson_statuses.hpp"
#include "storage/catalog/subscriptions.hpp"
#include "storage/stepik_progress.hpp"

#include "coursegate/courses/access_trail.hpp"
#include "coursegate/faults/faults.hpp"
#include "coursegate/site/request_reader.hpp"

#include <nlohmann/json.hpp>

#include <map>
#include <set>
#include <utility>

namespace coursegate::web_gateway {
namespace {

nlohmann::json course_list_item(const page_translator& tr, const course& course,
    const course_summary& summary, const std::optional<course_health>& stepik_health,
    const std::optional<provider_health>& provider, bool has_fault)
{
    auto out = course_summary_json(tr, summary);
    out["path"] = path_of_course(course.id);
    out["course_title"] = course.name();
    const bool is_paused = course.state == course_state::paused;
    const bool is_healthy =
        !has_fault && (is_paused || (stepik_health && stepik_health->ok && (!provider || provider->ok)));
    const bool is_starting =
        !is_paused && stepik_health && !stepik_health->ok && stepik_health->problems.empty();
    out["look"] = is_starting ? "locked" : !is_healthy ? "failed" : is_paused ? "locked" : "open";
    out["state"] = tr.text(is_starting   ? msg("syncing")
                           : !is_healthy ? msg("needs attention")
                           : is_paused   ? msg("paused")
                                         : msg("operational"));
    out["is_archived"] = course.archived_at.has_value();
    if (course.archived_at && is_healthy)
        out["state"] = tr.text(msg("archived"));
    return out;
}

// The paused courses that have a critical problem. Their sync health says nothing, because they are not synced.
std::set<std::int64_t> faulty_paused_courses(db::transaction& tx, const std::vector<course>& courses)
{
    std::vector<std::int64_t> paused;
    for (const auto& c : courses)
        if (c.state == course_state::paused)
            paused.push_back(c.id);
    std::set<std::int64_t> out;
    if (!paused.empty())
        for (const auto& fault : faults::read_by_course(tx, {.authors_of = paused}))
            if (fault.course_id && fault.is_critical())
                out.insert(*fault.course_id);
    return out;
}

} // namespace

std::string path_of_course(std::int64_t course_id)
{
    return std::string(courses_path) + "/" + std::to_string(course_id);
}

std::vector<std::string> connection_problems(const page_translator& tr,
    const std::optional<course_health>& sync_health, const std::optional<provider_health>& provider)
{
    std::vector<std::string> out;
    if (sync_health)
        for (const auto& p : sync_health->problems)
            out.push_back("Stepik: " + translate(tr, p));
    if (provider && !provider->ok && !provider->problems.empty())
        out.push_back("Boomstream: " + translate(tr, provider->problems));
    return out;
}

std::string unenrolled_page_path(std::int64_t course_id)
{
    return path_of_course(course_id) + "/former-students";
}

std::string unenrolled_summary(const page_translator& tr, int people)
{
    return tr.plural(msg("{n} student left the course on Stepik and still has access to its videos."),
        msg("{n} students left the course on Stepik and still have access to its videos."), people);
}

nlohmann::json course_header_json(
    const gateway& app, const course& course, std::string_view current_path, const visitor& viewer)
{
    nlohmann::json out;
    out["course_id"] = course.id;
    out["course_title"] = course.name();
    out["course_path"] = path_of_course(course.id);
    out["course_on_stepik"] = courses::stepik_course_link(course.id);
    out["is_paused"] = course.state == course_state::paused && !course.archived_at;
    out["is_archived"] = course.archived_at.has_value();
    // On a page that every team member may open, `may_change` means the permission to edit the course.
    const auto needed = viewer.route_needs == right::member ? right::course : viewer.route_needs;
    out["may_change"] = rights_of(viewer, needed).can_edit(course.id);
    out["sees_course"] = rights_of(viewer, right::course).can_view(course.id);
    out["more_tabs"] = course_tabs(app, viewer, course.id);
    out["is_owner"] = rights_of(viewer, right::owner).can_edit(course.id);
    out["here_" + std::string(current_path)] = true;
    return out;
}

nlohmann::json course_summary_json(const page_translator& tr, const course_summary& summary)
{
    const auto synced = summary.synced_at ? tr.text(msg("progress synced {read_at}"),
                                                {{"read_at", tr.time_ago(*summary.synced_at)}})
                                          : tr.text(msg("not synced yet"));
    return {{"cover", summary.cover}, {"lesson_count", tr.number(summary.lessons)},
        {"facts", tr.plural(msg("{n} student"), msg("{n} students"), summary.students) + " · " + synced}};
}

nlohmann::json course_header_json(const gateway& app, const course& course, const course_summary& summary,
    std::string_view current_path, const visitor& viewer)
{
    auto out = course_header_json(app, course, current_path, viewer);
    out["course_summary"] = course_summary_json(page_translator(app.pages, viewer), summary);
    return out;
}

nlohmann::json lesson_header_json(const gateway& app, const course& course, const course_summary& summary,
    const lesson& lesson, const visitor& viewer)
{
    auto out = course_header_json(app, course, summary, "lessons", viewer);
    out.update({{"lesson_id", lesson.id}, {"lesson_title", lesson.name()},
        {"row_path", path_of_lesson_row(course.id, lesson.id)},
        {"lesson_path", path_of_course(course.id) + "/lessons/" + std::to_string(lesson.id)}});
    return out;
}

async::task<http::response> admin_courses_page(gateway& app, http::request& request, const visitor& viewer)
{
    query_reader query(request);
    const bool is_connecting = query.text("connect").has_value();
    query.reject_unread_fields();
    const auto rights = rights_of(viewer);
    const auto as_owner = rights_of(viewer, right::owner);
    std::vector<course> courses;
    std::map<std::int64_t, course_summary> summaries;
    std::set<std::int64_t> faulty;
    std::map<std::int64_t, course_health> stepik_health;
    std::map<std::int64_t, provider_health> provider;
    co_await app.db.snapshot([&](db::transaction& tx) {
        courses = list_courses(tx);
        faulty = faulty_paused_courses(tx, courses);
        for (const auto& course : courses)
            if (rights.can_view(course.id)) {
                summaries[course.id] = load_course_summary(tx, course.id);
                if (course.state == course_state::connected && !course.has_ended(base::now()) &&
                    (!list_lesson_problems(tx, course.id).empty() ||
                        !list_missing_subscriptions(tx, course.id).empty()))
                    faulty.insert(course.id);
            }
        stepik_health = health_of_courses(tx);
        provider = provider_health_of_courses(tx);
    });
    const page_translator tr(app.pages, viewer);
    nlohmann::json data;
    data["courses"] = nlohmann::json::array();
    std::set<std::int64_t> unconnected_ids =
        as_owner.own_courses; // the author's courses that are not connected yet
    std::ranges::stable_partition(courses, [](const course& course) { return !course.archived_at; });
    for (const auto& course : courses) {
        unconnected_ids.erase(course.id);
        if (!rights.can_view(course.id))
            continue;
        const auto sync_health = stepik_health.find(course.id);
        const auto provider_state = provider.find(course.id);
        data["courses"].push_back(course_list_item(tr, course, summaries.at(course.id),
            sync_health == stepik_health.end() ? std::nullopt : std::optional(sync_health->second),
            provider_state == provider.end() ? std::nullopt : std::optional(provider_state->second),
            faulty.contains(course.id)));
    }
    data["none"] = data["courses"].empty();
    data["waiting"] = nlohmann::json::array();
    for (const auto id : unconnected_ids) {
        nlohmann::json item;
        item["course_id"] = id;
        data["waiting"].push_back(std::move(item));
    }
    data["connects_any"] = as_owner.can_edit_any();
    data["is_connecting"] = is_connecting || (data["courses"].empty() && unconnected_ids.empty());
    co_return render_admin_page(app, viewer, courses_path, "admin_courses", std::move(data));
}

} // namespace coursegate::web_gateway
