// The "Overview" tab (sales analytics) of a show, and its API.
#include "handlers/event_header.hpp"
#include "handlers/reports/routes.hpp"
#include "handlers/shows/staff_status_summary.hpp"
#include "storage/reports/analytics.hpp"
#include "storage/shows/show_queries.hpp"

#include "coursegate/base/encoding.hpp"
#include "coursegate/base/money.hpp"
#include "coursegate/site/json_of.hpp"
#include "coursegate/site/local_dates.hpp"
#include "coursegate/site/page_part.hpp"
#include "coursegate/site/page_translator.hpp"
#include "coursegate/site/request_reader.hpp"
#include "coursegate/site/time_input.hpp"
#include "coursegate/site/validation.hpp"

#include <nlohmann/json.hpp>

#include <functional>

namespace coursegate::box_office {
namespace {

// `key` gets the name `name`, and `write` writes the amounts.
nlohmann::json revenue_json(const std::vector<revenue_row>& rows, const std::string& name,
    const std::function<std::string(const base::money&)>& write)
{
    auto out = nlohmann::json::array();
    for (const auto& t : rows) {
        const auto in = base::parse_currency(t.currency).value();
        out.push_back({{"currency", t.currency}, {"places", t.places}, {"paid", write({t.paid, in})},
            {"refunded", write({t.refunded, in})}});
        if (!name.empty())
            out.back()[name] = t.key;
    }
    return out;
}

nlohmann::json analytics_json(
    const show_analytics& n, const std::function<std::string(const base::money&)>& write)
{
    return {{"sold", n.sold}, {"held", n.held}, {"free", site::json_of(n.free)}, {"waiting", n.waiting},
        {"by_season", n.by_season}, {"came", n.came}, {"without_ticket", n.without_ticket},
        {"kinds", site::json_of(n.kinds)}, {"totals", revenue_json(n.totals, "", write)},
        {"days", revenue_json(n.days, "day", write)}, {"sources", revenue_json(n.sources, "came_by", write)}};
}

nlohmann::json overview_data(const site::page_translator& tr, const show& s, const show_analytics& n)
{
    const auto format_amount = [&](const base::money& m) {
        return m.parts == 0 ? std::string() : base::format_money(m, tr.language());
    };
    auto data = analytics_json(n, format_amount);
    for (auto& row : data["days"])
        row["day"] =
            tr.format_day(site::parse_day_range(row["day"].get<std::string>(), tr.seen_by).value().from);
    for (auto& row : data["kinds"]) {
        row["has_limit"] = !row["free"].is_null();
        row["has_line"] = row["waiting"] != 0;
    }
    data.update({{"show_id", base::to_string(s.show_id)}, {"title", s.title},
        {"sells", !s.is_draft() && !n.kinds.empty()}, {"has_sold", !n.totals.empty()},
        {"has_limit", n.free.has_value()}, {"has_line", n.waiting > 0}, {"has_held", n.held > 0},
        {"has_seasons", n.by_season > 0}, {"lacks_tickets", n.without_ticket > 0},
        {"has_begun", n.came > 0 || (!s.is_online && !s.is_cancelled() && s.starts_at <= tr.now())},
        {"zone", site::format_time_zone(tr, s.time_zone, s.starts_at)}});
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
    auto body = [&](db::transaction& tx) {
        s = load_viewable_show(tx, who, show_id);
        status = load_show_status(tx, s);
        return load_show_analytics(tx, s);
    };
    const auto numbers = co_await ctx.db.snapshot(body);
    const site::page_translator tr(ctx.pages, who);
    auto data = overview_data(tr, s, numbers);
    data["header"] = event_header_data(ctx, who, s, "overview");
    data["status"] = show_status_data(ctx, who, s, status);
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
    auto body = [&](db::transaction& tx) {
        return load_show_analytics(tx, load_viewable_show(tx, who, show_id));
    };
    const auto numbers = co_await ctx.db.snapshot(body);
    co_return http::response::json(200, analytics_json(numbers, base::to_decimal_string));
}

} // namespace

std::vector<site::inner_route> analytics_routes(const context& ctx)
{
    const auto by = site::with_context(ctx);
    return {
        {"GET", "/admin/events/{id}", by(overview_page)},
        {"GET", "/v1/shows/{show_id}/numbers", by(get_analytics_route)},
    };
}

} // namespace coursegate::box_office
