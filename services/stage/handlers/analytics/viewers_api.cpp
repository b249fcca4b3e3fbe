// A stream's viewers in the API. The page that lists them is box-office's Attendees tab.
#include "handlers/analytics/routes.hpp"
#include "storage/analytics/analytics.hpp"
#include "storage/streams/streams.hpp"

#include "coursegate/site/json_of.hpp"
#include "coursegate/site/pagination.hpp"
#include "coursegate/site/request_reader.hpp"

#include <nlohmann/json.hpp>

namespace coursegate::stage {
namespace {

constexpr int viewers_per_page = 100;

viewer_search parse_viewer_search(site::query_reader& query)
{
    viewer_search out;
    out.only = query.choice<viewer_group>("only").value_or(out.only);
    return out;
}

async::task<http::response> viewer_list_route(
    const context& ctx, http::request& request, const visitor& viewer)
{
    site::query_reader query(request);
    auto search = parse_viewer_search(query);
    search.offset = query.offset();
    const auto limit = query.limit(viewers_per_page, 500);
    search.limit = limit + 1;
    query.reject_unread_fields();
    const auto show_id = site::path_uuid(request, "show_id");
    auto viewers = co_await ctx.db.snapshot([&](db::transaction& tx) {
        const auto s = stream_for_staff_view(tx, viewer, show_id);
        search.with_sales = site::rights_of(viewer, site::right::sales).can_view(s.course_id);
        return list_viewers(tx, show_id, search);
    });
    nlohmann::json out{{"next_cursor", nullptr}};
    if (site::drop_extra_row(viewers, limit))
        out["next_cursor"] = std::to_string(search.offset + limit);
    out["people"] = site::json_of(viewers);
    co_return http::response::json(200, out);
}

} // namespace

std::vector<site::inner_route> viewer_list_routes(const context& ctx)
{
    const auto by = site::with_context(ctx);
    return {{"GET", "/v1/streams/{show_id}/people", by(viewer_list_route)}};
}

} // namespace coursegate::stage
