// A stream's Analytics tab, CSV export and API. They contain no names.
#include "handlers/analytics/routes.hpp"
#include "handlers/event_header.hpp"
#include "storage/analytics/analytics.hpp"
#include "storage/streams/streams.hpp"

#include "coursegate/site/chart.hpp"
#include "coursegate/site/csv_response.hpp"
#include "coursegate/site/json_of.hpp"
#include "coursegate/site/page_translator.hpp"
#include "coursegate/site/request_reader.hpp"
#include "coursegate/site/time_input.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <chrono>
#include <utility>

namespace coursegate::stage {
namespace {

using texts::msg;

constexpr std::size_t max_chart_bars = 240;

async::task<std::pair<stream, stream_analytics>> load_requested_analytics(
    const context& ctx, http::request& request, const visitor& viewer, const char* parameter)
{
    const auto id = site::path_uuid(request, parameter);
    site::query_reader(request).reject_unread_fields();
    co_return co_await ctx.db.snapshot([&](db::transaction& tx) {
        const auto viewed = stream_for_staff_view(tx, viewer, id);
        return std::pair(viewed, load_stream_analytics(tx, viewed));
    });
}

std::string format_totals(const std::vector<base::money>& sums, const site::page_translator& tr)
{
    std::string out;
    for (const auto& entry : sums)
        out += (out.empty() ? "" : " + ") + base::format_money(entry, tr.language());
    return out;
}

nlohmann::json revenue_data(const stream_revenue& revenue, const site::page_translator& tr)
{
    return {{"orders", revenue.orders > 0 ? tr.number(revenue.orders) : ""},
        {"sales", format_totals(revenue.sales, tr)}, {"tip", format_totals(revenue.tip, tr)}};
}

std::int64_t amount_in_currency(const std::vector<base::money>& sums, base::currency currency)
{
    const auto found = std::ranges::find(sums, currency, &base::money::currency);
    return found == sums.end() ? 0 : found->parts;
}

std::vector<base::currency> revenue_currencies(const stream_revenue& revenue)
{
    std::vector<base::currency> out;
    for (const auto& sums : {revenue.sales, revenue.tip})
        for (const auto& entry : sums)
            if (std::ranges::count(out, entry.currency) == 0)
                out.push_back(entry.currency);
    return out;
}

// One bar for each `step` minutes, with their peak viewers and total revenue.
std::vector<stream_minute> group_minutes_into_bars(
    const std::vector<stream_minute>& minutes, std::size_t step)
{
    std::vector<stream_minute> out;
    for (std::size_t i = 0; i < minutes.size(); ++i) {
        if (i % step == 0) {
            out.push_back(minutes[i]);
            continue;
        }
        out.back().viewers = std::max(out.back().viewers, minutes[i].viewers);
        out.back().revenue_totals.add(minutes[i].revenue_totals);
        if (out.back().offer.empty())
            out.back().offer = minutes[i].offer;
    }
    return out;
}

// The viewers, and then the revenue in each currency.
nlohmann::json stream_charts_data(const stream& stream, const stream_analytics& analytics,
    const previous_stream& previous, const site::page_translator& tr)
{
    const auto step = (analytics.minutes.size() + max_chart_bars - 1) / max_chart_bars;
    const auto bars = group_minutes_into_bars(analytics.minutes, step);
    site::chart chart{"viewers", tr.text(msg("Viewers by minute")),
        tr.text(msg("Time")) + " (" + site::format_time_zone(tr, stream.time_zone, bars.front().minute) + ")",
        site::count_scale(tr)};
    site::chart_series viewers{tr.text(msg("Viewers"))};
    site::chart_series offers{tr.text(msg("Offer below the video")), site::chart_style::band};
    for (const auto& bar : bars) {
        chart.points.push_back({bar.clock, bar.clock});
        viewers.values.emplace_back(bar.viewers);
        offers.values.emplace_back(bar.offer.empty() ? 0 : 1);
        offers.texts.push_back(bar.offer);
    }
    site::chart_series compared{
        tr.text(msg("Previous event: {title}"), {{"title", previous.title}}), site::chart_style::comparison};
    for (std::size_t i = 0; i < previous.viewers.size(); ++i) {
        compared.values.resize(i / step + 1);
        compared.values.back() = std::max(compared.values.back().value_or(0), previous.viewers[i]);
    }
    chart.series = {viewers, compared, offers};
    auto out = nlohmann::json::array({site::chart_json(chart)});

    for (const auto currency : revenue_currencies(analytics.revenue_totals)) {
        site::chart_series revenue{tr.text(msg("Sales and tips"))};
        for (const auto& entry : bars)
            revenue.values.emplace_back(amount_in_currency(entry.revenue_totals.sales, currency) +
                                        amount_in_currency(entry.revenue_totals.tip, currency));
        const std::string code(base::to_string(currency));
        if (std::ranges::max(revenue.values) > 0)
            out.push_back(
                site::chart_json({"revenue-" + code, tr.text(msg("Revenue by minute")) + ", " + code,
                    chart.axis, site::money_scale(tr, currency), chart.points, {revenue, offers}}));
    }
    return out;
}

// null: nobody has rated.
nlohmann::json rating_summary_data(const stream_analytics& analytics, const site::page_translator& tr)
{
    std::int64_t count = 0, sum = 0;
    nlohmann::json out{{"comments", site::json_of(analytics.comments)}};
    site::row_chart chart{tr.text(msg("Stream rating")), {}};
    for (std::int64_t stars = 5; stars >= 1; --stars) {
        const auto ratings = analytics.stars.at(static_cast<std::size_t>(stars - 1));
        count += ratings;
        sum += ratings * stars;
        chart.rows.push_back({std::to_string(stars) + " ★", ratings});
    }
    if (count == 0)
        return nullptr;
    const auto tenths = (sum * 10 + count / 2) / count;
    out.update({{"chart", site::distribution_json(tr, chart)},
        {"rating_count_text", tr.plural(msg("{n} rating"), msg("{n} ratings"), count)},
        {"average", std::to_string(tenths / 10) + (tr.language() == "en" ? "." : ",") +
                        std::to_string(tenths % 10)}});
    return out;
}

async::task<http::response> stream_analytics_page(
    const context& ctx, http::request& request, const visitor& viewer)
{
    const auto found = co_await load_requested_analytics(ctx, request, viewer, "id");
    const auto& [stream, analytics] = found;
    const auto& audience = analytics.audience;
    const site::page_translator tr(ctx.pages, viewer);
    const auto minutes = [&](std::int64_t seconds) { return tr.number((seconds + 30) / 60); };
    nlohmann::json data{{"show_id", base::to_string(stream.show_id)}, {"title", stream.title},
        {"header", event_header_data(ctx, viewer, stream, "analytics")}, {"studio", stream.studio_path()},
        {"is_on_air", stream.has_begun() && !stream.is_over()},
        {"may_see_names", site::rights_of(viewer, site::right::students).can_view(stream.course_id)},
        {"admitted", tr.number(audience.eligible_viewer_count)},
        {"watched", tr.number(audience.total_viewer_count)}, {"peak", tr.number(analytics.peak_viewer_count)},
        {"viewers_now", tr.number(audience.viewers_now)}, {"live_minutes", minutes(audience.live_seconds)},
        {"each", minutes(audience.live_seconds / std::max<std::int64_t>(audience.live_viewer_count, 1))},
        {"replayers", audience.recording_viewer_count > 0 ? tr.number(audience.recording_viewer_count) : ""},
        {"recording_minutes", minutes(audience.recording_seconds)},
        {"offer_viewer_count", tr.number(audience.offer_viewer_count)},
        {"bought", tr.number(audience.buyer_count)}, {"has_offers", !analytics.offers.empty()},
        {"revenue_totals", revenue_data(analytics.revenue_totals, tr)},
        {"rating_summary", rating_summary_data(analytics, tr)}};
    data["has_begun"] = !analytics.minutes.empty();
    if (!analytics.minutes.empty()) {
        const auto previous = co_await ctx.db.snapshot(
            [&](db::transaction& tx) { return load_previous_stream(tx, found.first); });
        data["charts"] = stream_charts_data(stream, analytics, previous, tr);
        data["is_grouped"] = analytics.minutes.size() > max_chart_bars;
    }
    for (const auto& offer : analytics.offers) {
        data["offers"].push_back(revenue_data(offer.revenue_totals, tr));
        data["offers"].back().update(
            {{"offer", offer.title}, {"clock", offer.clock}, {"viewers", tr.number(offer.viewers)}});
    }
    auto part = ctx.pages.render_content("live_analytics", data, reader_of(viewer));
    part.is_wide = true;
    co_return to_response(part);
}

async::task<http::response> export_minutes_csv(
    const context& ctx, http::request& request, const visitor& viewer)
{
    const auto found = co_await load_requested_analytics(ctx, request, viewer, "id");
    const auto& [stream, analytics] = found;
    const site::page_translator tr(ctx.pages, viewer);
    const site::csv_writer csv(viewer.language);
    const auto currencies = revenue_currencies(analytics.revenue_totals);
    std::vector cells{std::string("UTC"), stream.time_zone, tr.text(msg("Viewers")),
        tr.text(msg("Offer below the video")), tr.text(msg("Orders"))};
    for (const auto currency : currencies)
        for (const auto label : {msg("Sales"), msg("Tips")})
            cells.push_back(tr.text(label) + ", " + std::string(base::to_string(currency)));
    auto out = csv.format_row(cells);
    for (const auto& minute : analytics.minutes) {
        cells = {base::to_iso8601(minute.minute), minute.clock, std::to_string(minute.viewers), minute.offer,
            std::to_string(minute.revenue_totals.orders)};
        for (const auto currency : currencies)
            for (const auto& sums : {minute.revenue_totals.sales, minute.revenue_totals.tip})
                cells.push_back(base::to_decimal_string({amount_in_currency(sums, currency), currency}));
        out += csv.format_row(cells);
    }
    co_return site::csv_response("stream-" + std::to_string(stream.number) + "-minutes.csv", std::move(out));
}

async::task<http::response> stream_analytics_route(
    const context& ctx, http::request& request, const visitor& viewer)
{
    const auto analytics = co_await load_requested_analytics(ctx, request, viewer, "show_id");
    co_return http::response::json(200, site::json_of(analytics.second));
}

} // namespace

void wire_analytics(wiring& wiring)
{
    const auto by = site::with_context(wiring.ctx);
    wiring.add({{"GET", "/admin/events/{id}/live/analytics", by(stream_analytics_page)},
        {"GET", "/admin/events/{id}/live/analytics/csv", by(export_minutes_csv)},
        {"GET", "/v1/streams/{show_id}/analytics", by(stream_analytics_route)}});
    wiring.add(viewer_list_routes(wiring.ctx));
    wiring.add(rating_routes(wiring.ctx));
    wiring.daemon.run_periodically(std::chrono::hours(1), "purge-analytics",
        [&db = wiring.ctx.db]() -> async::task<void> { co_await db.transact(purge_analytics); });
}

} // namespace coursegate::stage
