// A stream's Analytics tab, CSV export and API. They contain no names.
#include "handlers/analytics/routes.hpp"
#include "handlers/event_header.hpp"
#include "storage/analytics/analytics.hpp"
#include "storage/streams/streams.hpp"

#include "coursegate/site/csv_response.hpp"
#include "coursegate/site/json_of.hpp"
#include "coursegate/site/page_translator.hpp"
#include "coursegate/site/request_reader.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <chrono>
#include <utility>

namespace coursegate::stage {
namespace {

using texts::say;

constexpr std::size_t max_chart_bars = 240;
constexpr std::int64_t chart_height = 100;

async::task<std::pair<stream, stream_analytics>> load_requested_analytics(
    const context& ctx, http::request& request, const visitor& who, const char* parameter)
{
    const auto id = site::path_uuid(request, parameter);
    site::query_reader(request).reject_unread_fields();
    auto read = [&](db::transaction& tx) {
        const auto s = stream_for_staff_view(tx, who, id);
        return std::pair(s, load_stream_analytics(tx, s));
    };
    co_return co_await ctx.db.snapshot(read);
}

std::string format_totals(const std::vector<base::money>& sums, const site::page_translator& tr)
{
    std::string out;
    for (const auto& m : sums)
        out += (out.empty() ? "" : " + ") + base::format_money(m, tr.language());
    return out;
}

nlohmann::json revenue_data(const stream_revenue& t, const site::page_translator& tr)
{
    return {{"orders", t.orders > 0 ? tr.number(t.orders) : ""}, {"sales", format_totals(t.sales, tr)},
        {"thanks", format_totals(t.thanks, tr)}};
}

std::int64_t amount_in_currency(const std::vector<base::money>& sums, base::currency currency)
{
    const auto found = std::ranges::find(sums, currency, &base::money::currency);
    return found == sums.end() ? 0 : found->parts;
}

std::vector<base::currency> revenue_currencies(const stream_revenue& t)
{
    std::vector<base::currency> out;
    for (const auto& sums : {t.sales, t.thanks})
        for (const auto& m : sums)
            if (std::ranges::count(out, m.currency) == 0)
                out.push_back(m.currency);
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
        out.back().takings.add(minutes[i].takings);
        if (out.back().offer.empty())
            out.back().offer = minutes[i].offer;
    }
    return out;
}

// An SVG path with a bar of width 1 for each value. The largest value has the full height, and no value above 0 vanishes.
std::string bar_chart_svg_path(const std::vector<std::int64_t>& values)
{
    const auto max_value = std::max<std::int64_t>(std::ranges::max(values), 1);
    std::string out = "M0 100";
    for (const auto value : values)
        out += "V" + std::to_string(chart_height - (value * chart_height + max_value - 1) / max_value) + "h1";
    return out + "V100z";
}

nlohmann::json stream_chart_data(const stream_analytics& n, const site::page_translator& tr)
{
    const auto step = (n.minutes.size() + max_chart_bars - 1) / max_chart_bars;
    const auto bars = group_minutes_into_bars(n.minutes, step);
    nlohmann::json out{{"width", bars.size()}, {"first", bars.front().clock},
        {"last", n.minutes.back().clock}, {"step", step > 1 ? std::to_string(step) : ""}};
    std::vector<std::int64_t> viewers, offers;
    for (const auto& m : bars) {
        viewers.push_back(m.viewers);
        offers.push_back(m.offer.empty() ? 0 : 1);
        out["rows"].push_back(revenue_data(m.takings, tr));
        out["rows"].back().update(
            {{"clock", m.clock}, {"viewers", tr.number(m.viewers)}, {"offer", m.offer}});
    }
    out.update({{"viewers_path", bar_chart_svg_path(viewers)}, {"offers_path", bar_chart_svg_path(offers)}});
    for (const auto currency : revenue_currencies(n.takings)) {
        std::vector<std::int64_t> sums;
        sums.reserve(bars.size());
        for (const auto& m : bars)
            sums.push_back(amount_in_currency(m.takings.sales, currency) +
                           amount_in_currency(m.takings.thanks, currency));
        if (const auto max_value = std::ranges::max(sums); max_value > 0)
            out["money"].push_back({{"money_path", bar_chart_svg_path(sums)},
                {"most", base::format_money({max_value, currency}, tr.language())}});
    }
    return out;
}

// null: nobody has rated.
nlohmann::json rating_summary_data(const stream_analytics& n, const site::page_translator& tr)
{
    std::int64_t count = 0, sum = 0;
    nlohmann::json out{{"comments", site::json_of(n.comments)}};
    for (std::int64_t stars = 5; stars >= 1; --stars) {
        const auto ratings = n.stars.at(static_cast<std::size_t>(stars - 1));
        count += ratings;
        sum += ratings * stars;
        out["bars"].push_back({{"stars", stars}, {"ratings", std::to_string(ratings)}});
    }
    if (count == 0)
        return nullptr;
    const auto tenths = (sum * 10 + count / 2) / count;
    out.update({{"count", count}, {"counted", tr.plural(say("{n} rating"), say("{n} ratings"), count)},
        {"average", std::to_string(tenths / 10) + (tr.language() == "en" ? "." : ",") +
                        std::to_string(tenths % 10)}});
    return out;
}

async::task<http::response> stream_analytics_page(
    const context& ctx, http::request& request, const visitor& who)
{
    const auto found = co_await load_requested_analytics(ctx, request, who, "id");
    const auto& [s, n] = found;
    const auto& a = n.audience;
    const site::page_translator tr(ctx.pages, who);
    const auto minutes = [&](std::int64_t seconds) { return tr.number((seconds + 30) / 60); };
    nlohmann::json data{{"show_id", base::to_string(s.show_id)}, {"title", s.title},
        {"header", event_header_data(ctx, who, s, "analytics")}, {"studio", s.studio_path()},
        {"zone", s.time_zone}, {"is_on", s.has_begun() && !s.is_over()},
        {"has_people", site::rights_of(who, site::right::students).can_view(s.course_id)},
        {"admitted", tr.number(a.admitted)}, {"watched", tr.number(a.watched)}, {"peak", tr.number(n.peak)},
        {"viewers_now", tr.number(a.viewers_now)}, {"live_minutes", minutes(a.live_seconds)},
        {"each", minutes(a.live_seconds / std::max<std::int64_t>(a.watched_live, 1))},
        {"replayers", a.watched_recording > 0 ? tr.number(a.watched_recording) : ""},
        {"recording_minutes", minutes(a.recording_seconds)}, {"saw_offer", tr.number(a.saw_offer)},
        {"bought", tr.number(a.bought)}, {"has_offers", !n.offers.empty()},
        {"takings", revenue_data(n.takings, tr)}, {"rated", rating_summary_data(n, tr)}};
    if (!n.minutes.empty())
        data["chart"] = stream_chart_data(n, tr);
    for (const auto& o : n.offers) {
        data["offers"].push_back(revenue_data(o.takings, tr));
        data["offers"].back().update(
            {{"offer", o.title}, {"clock", o.clock}, {"viewers", tr.number(o.viewers)}});
    }
    auto part = ctx.pages.render_content("live_analytics", data, reader_of(who));
    part.is_wide = true;
    co_return to_response(part);
}

async::task<http::response> export_minutes_csv(const context& ctx, http::request& request, const visitor& who)
{
    const auto found = co_await load_requested_analytics(ctx, request, who, "id");
    const auto& [s, n] = found;
    const site::page_translator tr(ctx.pages, who);
    const site::csv_writer csv(who.language);
    const auto currencies = revenue_currencies(n.takings);
    std::vector cells{std::string("UTC"), s.time_zone, tr.text(say("Viewers")),
        tr.text(say("Offer below the video")), tr.text(say("Orders"))};
    for (const auto currency : currencies)
        for (const auto what : {say("Sales"), say("Tips")})
            cells.push_back(tr.text(what) + ", " + std::string(base::to_string(currency)));
    auto out = csv.format_row(cells);
    for (const auto& m : n.minutes) {
        cells = {base::to_iso8601(m.minute), m.clock, std::to_string(m.viewers), m.offer,
            std::to_string(m.takings.orders)};
        for (const auto currency : currencies)
            for (const auto& sums : {m.takings.sales, m.takings.thanks})
                cells.push_back(base::to_decimal_string({amount_in_currency(sums, currency), currency}));
        out += csv.format_row(cells);
    }
    co_return site::csv_response("stream-" + std::to_string(s.number) + "-minutes.csv", std::move(out));
}

async::task<http::response> stream_analytics_route(
    const context& ctx, http::request& request, const visitor& who)
{
    const auto found = co_await load_requested_analytics(ctx, request, who, "show_id");
    co_return http::response::json(200, site::json_of(found.second));
}

} // namespace

void wire_analytics(wiring& w)
{
    const auto by = site::with_context(w.ctx);
    w.add({{"GET", "/admin/events/{id}/live/numbers", by(stream_analytics_page)},
        {"GET", "/admin/events/{id}/live/numbers/csv", by(export_minutes_csv)},
        {"GET", "/v1/streams/{show_id}/numbers", by(stream_analytics_route)}});
    w.add(viewer_list_routes(w.ctx));
    w.add(rating_routes(w.ctx));
    w.daemon.run_periodically(std::chrono::hours(1), "purge-numbers",
        [&db = w.ctx.db]() -> async::task<void> { co_await db.transact(purge_analytics); });
}

} // namespace coursegate::stage
