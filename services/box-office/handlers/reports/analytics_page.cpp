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

// `key` gets the name `name`.
nlohmann::json revenue_json(const std::vector<revenue_row>& rows, const std::string& name)
{
    auto out = nlohmann::json::array();
    for (const auto& t : rows) {
        const auto in = base::parse_currency(t.currency).value();
        out.push_back(
            {{"currency", t.currency}, {"seats", t.seats}, {"paid", base::to_decimal_string({t.paid, in})},
                {"refunded", base::to_decimal_string({t.refunded, in})}});
        if (!name.empty())
            out.back()[name] = t.key;
    }
    return out;
}

nlohmann::json analytics_json(const show_analytics& n)
{
    return {{"sold", n.sold}, {"held", n.held}, {"free", site::json_of(n.free)}, {"waiting", n.waiting},
        {"season_pass_tickets", n.season_pass_tickets}, {"checked_in", n.came},
        {"orders_without_ticket", n.orders_without_ticket}, {"ticket_types", site::json_of(n.ticket_types)},
        {"totals", revenue_json(n.totals, "")}, {"days", revenue_json(n.days, "day")},
        {"sources", revenue_json(n.sources, "tracking_tag")}};
}

nlohmann::json overview_data(const show& s, const show_analytics& n)
{
    auto data = analytics_json(n);
    for (auto& row : data["ticket_types"]) {
        row["has_limit"] = !row["free"].is_null();
        row["has_line"] = row["waiting"] != 0;
    }
    data.update({{"show_id", base::to_string(s.show_id)}, {"title", s.title},
        {"sells", !s.is_draft() && !n.ticket_types.empty()}, {"has_limit", n.free.has_value()},
        {"has_line", n.waiting > 0}, {"has_held", n.held > 0}, {"has_seasons", n.season_pass_tickets > 0},
        {"lacks_tickets", n.orders_without_ticket > 0}});
    return data;
}

async::task<http::response> overview_page(const context& ctx, http::request& request, const visitor& who)
{
    const auto show_id = site::path_uuid(request, "id");
    site::query_reader query(request);
    const auto source = site::validate_line(query.text("from").value_or(""), "from", 32);
    query.reject_unread_fields();
    show s;
    show_status status;
    event_funnel funnel;
    const auto numbers = co_await ctx.db.snapshot([&](db::transaction& tx) {
        s = load_viewable_show(tx, who, show_id);
        status = load_show_status(tx, s);
        funnel = load_event_funnel(tx, s, site::rights_of(who));
        return load_show_analytics(tx, s);
    });
    const site::page_translator tr(ctx.pages, who);
    auto data = overview_data(s, numbers);
    data["header"] = event_header_data(ctx, who, s, "overview");
    data["status"] = show_status_data(ctx, who, s, status);
    data["funnel"] = event_funnel_data(tr, who, s, funnel, numbers);
    data["from"] = source;
    if (!source.empty())
        data["counting_link"] = ctx.site_url + s.path() + "?from=" + base::percent_encode(source);
    auto part = ctx.pages.render_content("event_overview", data, reader_of(who));
    part.is_wide = true;
    co_return to_response(part);
}

async::task<http::response> get_analytics_route(
    const context& ctx, http::request& request, const visitor& who)
{
    const auto show_id = site::path_uuid(request, "show_id");
    site::query_reader(request).reject_unread_fields();
    const auto numbers = co_await ctx.db.snapshot([&](db::transaction& tx) {
        const auto s = load_viewable_show(tx, who, show_id);
        auto out = analytics_json(load_show_analytics(tx, s));
        out["funnel"] = event_funnel_json(load_event_funnel(tx, s, site::rights_of(who)));
        return out;
    });
    co_return http::response::json(200, numbers);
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
