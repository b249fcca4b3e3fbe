#include "handlers/student/course_completion.hpp"

#include "domain/errors.hpp"
#include "storage/completion_link.hpp"
#include "storage/stepik_progress.hpp"

#include "coursegate/base/encoding.hpp"
#include "coursegate/courses/dashboard_view.hpp"
#include "coursegate/site/page_translator.hpp"
#include "coursegate/site/request_reader.hpp"
#include "coursegate/site/school_branding.hpp"
#include "coursegate/slices/page_roles.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>

namespace coursegate::web_gateway {
namespace {

struct finished_course
{
    student_snapshot view{};
    std::int64_t course_id = 0; // one of view.courses
    std::optional<last_pass> last{};
    completion_link link{};
};

// The videos that are left to watch, then the student's other courses, then the shop.
nlohmann::json next_step_links(
    const page_translator& tr, const dashboard_view& dashboard, const course_view& finished)
{
    auto out = nlohmann::json::array();
    std::int64_t unwatched = 0;
    for (const auto& m : finished.modules)
        unwatched += std::ranges::count_if(m.lessons, [](const lesson_view& lesson) {
            return lesson.state == display_state::open && !lesson.video.is_watched;
        });
    if (unwatched > 0 && finished.next.has_video())
        out.push_back({{"path", finished.card->lesson.path}, {"label", finished.card->lesson.title},
            {"about",
                tr.plural(msg("{n} video left to watch"), msg("{n} videos left to watch"), unwatched)}});
    for (const auto& course : dashboard.courses)
        if (!course.progress.is_complete())
            out.push_back({{"path", "/dashboard?course=" + std::to_string(course.course_id)},
                {"label", course.title}, {"about", course.progress.label}});
    if (site::current_school().sells_anything)
        out.push_back({{"path", slices::find_page_by_role(slices::page_role::shop).path},
            {"label", tr.text(msg("Choose your next course"))}, {"about", ""}});
    out.push_back({{"path", "/dashboard"}, {"label", tr.text(msg("Home"))}, {"about", ""}});
    return out;
}

nlohmann::json completion_json(const gateway& app, const visitor& viewer, const finished_course& found)
{
    const page_translator tr(app.pages, viewer);
    const auto dashboard = make_dashboard_view(tr, found.view, {});
    const auto& view = *std::ranges::find(dashboard.courses, found.course_id, &course_view::course_id);
    nlohmann::json out{{"course_id", view.course_id}, {"course_title", view.title},
        {"is_finished", view.progress.is_complete()}, {"progress", view.progress.label}};
    if (!view.progress.is_complete())
        return out;
    const auto separator = viewer.first_name.empty() || viewer.last_name.empty() ? "" : " ";
    out["student"] = viewer.first_name + separator + viewer.last_name;
    out["lessons"] =
        view.progress.counts_videos
            ? tr.plural(msg("{n} lesson watched"), msg("{n} lessons watched"), view.progress.passed)
            : tr.plural(msg("{n} lesson passed"), msg("{n} lessons passed"), view.progress.passed);
    if (found.last) {
        const auto day = tr.format_day(found.last->at);
        out["date"] = found.last->is_upper_bound ? tr.text(msg("Completed on {date}"), {{"date", day}}) : day;
    }
    // The shared link leads to a public page, because this page shows the student's name and is private.
    const auto link = app.urls.site + found.link.path;
    out["publish_path"] = found.link.publish_path;
    const auto announcement = tr.text(msg("I completed the course “{course}”!"), {{"course", view.title}});
    out["share_text"] = announcement + " " + link;
    out["share_link"] = app.urls.telegram_links + "/share/url?url=" + base::percent_encode(link) +
                        "&text=" + base::percent_encode(announcement);
    if (const auto& c = view.certificate)
        out["certificate"] = {{"sentence", c->sentence}, {"action", c->action}, {"path", c->path}};
    out["next_actions"] = next_step_links(tr, dashboard, view);
    return out;
}

async::task<nlohmann::json> load_completion_data(gateway& app, http::request& request, const visitor& viewer)
{
    const auto course_id = path_id(request, "course_id");
    const auto found = co_await app.db.snapshot([&](db::transaction& tx) {
        finished_course out;
        out.view = read_student_snapshot(tx, viewer.user_id);
        const auto& dashboard = out.view.courses;
        const auto stored =
            std::ranges::find_if(dashboard, [&](const auto& c) { return c.course.id == course_id; });
        if (stored == dashboard.end())
            throw request_error(error_kind::not_found, slug::course_not_found,
                "You do not have access to this course.", "course_id");
        out.course_id = course_id;
        out.link = find_completion_link(tx, viewer.user_id, course_id);
        if (out.view.student.stepik_user_id)
            out.last = last_pass_of(tx, course_id, *out.view.student.stepik_user_id);
        return out;
    });
    co_return completion_json(app, viewer, found);
}

} // namespace

async::task<http::response> completion_page(gateway& app, http::request& request, const visitor& viewer)
{
    const auto data = co_await load_completion_data(app, request, viewer);
    co_return app.pages.render("course_completed", data, reader_of(viewer));
}

async::task<http::response> app_completion_fragment(
    gateway& app, http::request& request, const visitor& viewer)
{
    const auto data = co_await load_completion_data(app, request, viewer);
    co_return http::response::html(
        200, app.pages.render_content("course_completed", data, reader_of(viewer)).body);
}

} // namespace coursegate::web_gateway
