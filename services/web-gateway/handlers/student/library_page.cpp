#include "handlers/student/library_page.hpp"

#include "handlers/student/dashboard.hpp"

#include "coursegate/courses/library_items.hpp"
#include "coursegate/slices/page_roles.hpp"

#include <nlohmann/json.hpp>

namespace coursegate::web_gateway {
namespace {

nlohmann::json library_section_data(const library_section& section)
{
    nlohmann::json out{{"id", base::name_of(section.id)}, {"heading", section.title}};
    for (const auto& item : section.items)
        out["items"].push_back({{"kind", item.kind}, {"label", item.label}, {"title", item.title},
            {"when", item.when}, {"path", item.path}});
    return out;
}

nlohmann::json library_data(
    const localizer& tr, const dashboard_view& dashboard, std::vector<library_item> items)
{
    nlohmann::json out{{"here", "/library"}, {"shelves", nlohmann::json::array()},
        {"catalog_path", slices::find_page_by_role(slices::page_role::shop).path}};
    out["is_checking"] = dashboard.courses.empty() && dashboard.in_progress;
    out["has_courses"] = !dashboard.courses.empty();
    for (const auto& course : dashboard.courses)
        out["courses"].push_back({{"course_id", course.course_id}, {"course_title", course.title},
            {"cover", course.cover}, {"progress", course.progress.label}, {"passed", course.progress.passed},
            {"total", course.progress.passable}, {"is_counted", course.progress.passable > 0},
            {"count", course.progress.count}, {"end", course.end},
            {"lapse", course.lapse ? course.lapse->sentence : ""}});
    for (const auto& section : library_sections(tr, std::move(items))) {
        const bool has_own_place = section.id == section_kind::more || section.id == section_kind::deadlines;
        out[std::string(has_own_place ? base::name_of(section.id) : "shelves")].push_back(
            library_section_data(section));
    }
    return out;
}

} // namespace

async::task<http::response> library_page(gateway& app, http::request& request, const visitor& viewer)
{
    const auto page_reader = reader_of(viewer);
    const auto dashboard = co_await load_dashboard(app, viewer.user_id, page_reader);
    auto items = co_await app.db.read_once(
        [&](db::transaction& tx) { return load_library_items(tx, viewer.user_id); });
    const auto data =
        library_data(localizer(app.pages.translations(), page_reader), dashboard, std::move(items));
    if (request.path.starts_with("/app/"))
        co_return http::response::html(200, app.pages.render_content("library", data, page_reader).body);
    co_return app.pages.render("library", data, page_reader);
}

} // namespace coursegate::web_gateway
