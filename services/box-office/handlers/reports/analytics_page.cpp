// The "Overview" tab (sales analytics) of a show, and its API.
#include "handlers/event_header.hpp"
#include "handlers/reports/event_funnel.hpp"
#include "handlers/reports/routes.hpp"
#include "handlers/shows/staff_status_summary.hpp"
#include "storage/reports/analytics.hpp"
#include "storage/shows/show_queries.hpp"

#include "coursegate/base/encoding.hpp"
#include "coursegate/base/money.hpp"
#include "coursegate/site/json_of.hpp"
#include "coursegate/site/page_part.hpp"
#include "coursegate/site/page_translator.hpp"
#include "coursegate/site/request_reader.hpp"
#include "coursegate/site/validation.hpp"

#include <nlohmann/json.hpp>

namespace coursegate::box_office {
namespace {

// Each row's `key` is written as the member `key_name`, or left out if that is empty.
nlohmann::json revenue_json(const std::vector<revenue_row>& rows, const std::string& key_name)
{
    auto out = nlohmann::json::array();
    for (const auto& row : rows) {
        const auto currency = base::parse_currency(row.currency).value();
        out.push_back({{"currency", row.currency}, {"seats", row.seats},
            {"paid", base::to_decimal_string({row.paid, currency})},
            {"refunded", base::to_decimal_string({row.refunded, currency})}});
        if (!key_name.empty())
            out.back()[key_name] = row.key;
    }
    return out;
}

nlohmann::json analytics_json(const show_analytics& analytics)
{
    return {{"sold", analytics.sold}, {"held", analytics.held}, {"free", site::json_of(analytics.free)},
        {"waiting", analytics.waiting}, {"season_pass_tickets", analytics.season_pass_tickets},
        {"checked_in", analytics.checked_in}, {"orders_without_ticket", analytics.orders_without_ticket},
        {"ticket_types", site::json_of(analytics.ticket_types)},
        {"totals", revenue_json(analytics.totals, "")}, {"days", revenue_json(analytics.days, "day")},
        {"sources", revenue_json(analytics.sources, "tracking_tag")}};
}

nlohmann::json overview_data(const show& show, const show_analytics& analytics)
{
    auto data = analytics_json(analytics);
    for (auto& row : data["ticket_types"]) {
        row["has_limit"] = !row["free"].is_null();
        row["has_waitlist"] = row["waiting"] != 0;
    }
    data.update({{"show_id", base::to_string(show.show_id)}, {"title", show.title},
        {"has_ticket_sales", !show.is_draft() && !analytics.ticket_types.empty()},
        {"has_limit", analytics.free.has_value()}, {"has_waitlist", analytics.waiting > 0},
        {"has_held", analytics.held > 0}, {"has_seasons", analytics.season_pass_tickets > 0},
        {"lacks_tickets", analytics.orders_without_ticket > 0}});
    return data;
}

async::task<http::response> overview_page(const context& ctx, http::request& request, const visitor& viewer)
{
    const auto show_id = site::path_uuid(request, "id");
    site::query_reader query(request);
    const auto source = site::validate_line(query.text("from").value_or(""), "from", 32);
    query.reject_unread_fields();
    show show;
    show_status status;
    event_funnel funnel;
    const auto analytics = co_await ctx.db.snapshot([&](db::transaction& tx) {
        show = load_viewable_show(tx, viewer, show_id);
        status = load_show_status(tx, show);
        funnel = load_event_funnel(tx, show, site::rights_of(viewer));
        return load_show_analytics(tx, show);
    });
    const site::page_translator tr(ctx.pages, viewer);
    auto data = overview_data(show, analytics);
    data["header"] = event_header_data(ctx, viewer, show, "overview");
    data["status"] = show_status_data(ctx, viewer, show, status);
    data["funnel"] = event_funnel_data(tr, viewer, show, funnel, analytics);
    data["from"] = source;
    if (!source.empty())
        data["tracking_link"] = ctx.site_url + show.path() + "?from=" + base::percent_encode(source);
    auto part = ctx.pages.render_content("event_overview", data, reader_of(viewer));
    part.is_wide = true;
    co_return to_response(part);
}

async::task<http::response> get_analytics_route(
    const context& ctx, http::request& request, const visitor& viewer)
{
    const auto show_id = site::path_uuid(request, "show_id");
    site::query_reader(request).reject_unread_fields();
    const auto analytics = co_await ctx.db.snapshot([&](db::transaction& tx) {
        const auto show = load_viewable_show(tx, viewer, show_id);
        auto out = analytics_json(load_show_analytics(tx, show));
        out["funnel"] = event_funnel_json(load_event_funnel(tx, show, site::rights_of(viewer)));
        return out;
    });
    co_return http::response::json(200, analytics);
}

} // namespace

std::vector<site::inner_route> analytics_routes(const context& ctx)
{
    const auto by = site::with_context(ctx);
    return {
        {"GET", "/admin/events/{id}", by(overview_page)},
        {"GET", "/v1/shows/{show_id}/analytics", by(get_analytics_route)},
    };
}

} // namespace coursegate::box_office
