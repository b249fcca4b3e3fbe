#include "handlers/middleware/error_pages.hpp"

#include "domain/sign_in/step_up_policy.hpp"
#include "handlers/middleware/admin_menu.hpp"
#include "handlers/middleware/permission_labels.hpp"
#include "handlers/middleware/public_routes.hpp"
#include "handlers/middleware/request_session.hpp"
#include "handlers/middleware/user_concurrency_limits.hpp"
#include "storage/accounts/access_contacts.hpp"
#include "storage/catalog/courses.hpp"

#include "coursegate/site/display_name.hpp"
#include "coursegate/site/form_refill.hpp"
#include "coursegate/site/handler_responses.hpp"
#include "coursegate/site/role.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>

namespace coursegate::web_gateway {
namespace {

bool has_path_prefix(const http::request& request, const std::string& path)
{
    return request.path == path || request.path.starts_with(path + "/");
}

bool is_generic_error_page(const http::response& response)
{
    return (response.status == 403 || response.status == 404) &&
           response.body.contains(site::error_page_marker);
}

// The courses in which the visitor is a team member but lacks the permission that the route needs. If the path names a
// course, only that course counts.
std::vector<std::int64_t> teams_lacking_permission(const http::request& request, const visitor& viewer)
{
    const auto named = request.path_parameters.find("course_id");
    std::vector<std::int64_t> out;
    for (const auto& [course_id, held] : viewer.teams)
        if ((named == request.path_parameters.end() || named->second == std::to_string(course_id)) &&
            !rights_of(viewer).own_courses.contains(course_id))
            out.push_back(course_id);
    return out;
}

async::task<http::response> error_page_with_contacts(
    gateway& app, const http::request& request, const visitor& viewer, int status)
{
    const bool is_staff = rights_of(viewer, right::member).is_staff();
    auto courses = teams_lacking_permission(request, viewer);
    // A handler returns 404 for a course that the visitor may not see. A member knows that the course exists.
    const bool is_forbidden =
        status == 403 || (!courses.empty() && request.path_parameters.contains("course_id"));
    auto data = error_layout_data(app, request, viewer);
    data["is_forbidden"] = is_forbidden;
    data["in_team"] = !viewer.teams.empty();
    if (is_forbidden && !courses.empty() && viewer.route_needs != right::owner)
        data["lacking"] = permissions_summary(page_translator(app.pages, viewer), {viewer.route_needs});
    data["heading"] = app.pages.text(
        viewer.language, is_forbidden ? msg("You do not have access to this page") : msg("Page not found"));
    for (const auto& entry : app.navigation)
        if (is_forbidden && request.path == entry.path)
            data["heading"] = app.pages.text(viewer.language, msg("You do not have access to “{section}”"),
                {{"section", app.pages.text(viewer.language, entry.title)}});
    if (courses.empty())
        for (const auto& team : viewer.teams)
            courses.push_back(team.first);
    // Showing colleagues' names requires the same authentication as the admin area.
    if (is_staff && !viewer.has_role(role::admin) &&
        challenge_for_admin_area(viewer.auth, /*is_admin=*/false) == auth_challenge::none)
    {
        data["access_contacts"] =
            co_await app.db.snapshot([&](db::transaction& tx) { return access_contacts_json(tx, courses); });
    }
    co_return app.pages.render("access_denied", data, reader_of(viewer), status);
}

} // namespace

nlohmann::json error_layout_data(const gateway& app, const http::request& request, const visitor& viewer)
{
    const bool is_admin_area =
        has_path_prefix(request, "/admin") && rights_of(viewer, right::member).is_staff();
    return is_admin_area ? admin_layout_data(app, viewer, request.path) : nlohmann::json::object();
}

http::response render_error_page(
    const gateway& app, const http::request& request, const visitor& viewer, const request_error& error)
{
    const auto view = make_error_view(error, app.pages, viewer, request);
    return app.pages.wrap_in_layout(
        view.page, error_layout_data(app, request, viewer), reader_of(viewer), view.status);
}

async::task<http::response> enrich_error_page(
    gateway& app, const http::request& request, const visitor& viewer, http::response response)
{
    if (response.status < 400 || response.status >= 500)
        co_return response;
    if (is_generic_error_page(response) && has_path_prefix(request, "/admin"))
        co_return co_await error_page_with_contacts(app, request, viewer, response.status);
    if (!is_safe_method(request) &&
        response.headers.get("Content-Type").value_or("").starts_with("text/html"))
    {
        auto refill = [&] {
            return site::refill_form(
                response.body, site::read_submitted_fields(request), viewer.refused_field);
        };
        response.body =
            co_await app.user_limits.offload_if_large(request.body.size() + response.body.size(), refill);
    }
    co_return response;
}

async::task<void> personalize_not_found_page(gateway& app, http::request& request, http::response& response)
{
    // The Mini App and the player have no layout.
    if (!is_generic_error_page(response) || !accepts_html(request) || has_path_prefix(request, "/app") ||
        has_path_prefix(request, "/play"))
        co_return;
    try {
        const auto viewer = co_await find_viewer(app, request);
        if (!viewer)
            co_return;
        const user_limits::work render = [&] {
            return enrich_error_page(app, request, *viewer, app.pages.error_page(404, reader_of(*viewer)));
        };
        response = co_await app.user_limits.run_in_share_of(base::to_string(viewer->user_id), render);
    }
    catch (const std::exception& error) {
        request.log.warning("rendering the 404 page without the site layout", {{"detail", error.what()}});
    }
}

nlohmann::json access_contacts_json(db::transaction& tx, const std::vector<std::int64_t>& courses)
{
    const auto known = courses.empty() ? std::vector<course>() : list_courses(tx);
    auto out = nlohmann::json::array();
    for (const auto& contact : list_access_contacts(tx, courses)) {
        const auto course_it = std::ranges::find(known, contact.course_id, &course::id);
        out.push_back({{"person", contact.name}, {"address", site::display_email(contact.email)},
            {"is_admin", contact.course_id == 0},
            {"course_title",
                course_it == known.end() ? std::to_string(contact.course_id) : course_it->name()}});
    }
    return out;
}

} // namespace coursegate::web_gateway
