#include "handlers/operations/unlock_latency.hpp"

#include "domain/errors.hpp"

#include "coursegate/site/local_dates.hpp"
#include "coursegate/site/request_reader.hpp"
#include "coursegate/site/time_zones.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <cmath>

namespace coursegate::web_gateway {
namespace {

std::int64_t to_milliseconds(double seconds)
{
    return std::max<std::int64_t>(0, std::llround(seconds * 1000));
}

std::string format_seconds(const pages& renderer, const page_translator& tr, double seconds)
{
    return format_duration(std::chrono::milliseconds(to_milliseconds(seconds)), renderer, tr.page_reader);
}

site::chart_series latency_series(std::string name, site::chart_style style,
    const std::vector<latency_percentiles>& all, double latency_percentiles::* percentile)
{
    site::chart_series out{std::move(name), style};
    for (const auto& latency : all)
        if (latency.bar >= 0) {
            out.values.resize(static_cast<std::size_t>(latency.bar));
            out.values.emplace_back(to_milliseconds(latency.*percentile));
        }
    return out;
}

} // namespace

nlohmann::json unlock_latency_json(const pages& renderer, const page_translator& tr,
    const site::report_period& period, const std::vector<latency_percentiles>& all,
    const std::vector<latency_percentiles>& previous)
{
    nlohmann::json out{{"has_latencies", !all.empty()}, {"is_today", period.days == 1}};
    if (all.empty())
        return out;
    const auto& overall = all.front();
    const auto add = [&](std::string_view title, double latency_percentiles::* percentile) {
        out["metrics"].push_back(
            site::metric_json(tr.text(title), format_seconds(renderer, tr, overall.*percentile),
                previous.empty() ? ""
                                 : site::previous_period_note(
                                       tr, format_seconds(renderer, tr, previous.front().*percentile))));
    };
    add(msg("Median unlock time"), &latency_percentiles::p50);
    // With fewer videos, a percentile is only the slowest of them.
    if (overall.count >= 20)
        add(msg("95th percentile"), &latency_percentiles::p95);
    if (overall.count >= 100)
        add(msg("99th percentile"), &latency_percentiles::p99);
    out["metrics"].push_back(site::metric_json(
        tr.text(msg("Measured on")), tr.plural(msg("{n} video"), msg("{n} videos"), overall.count)));
    out["is_sample"] = overall.is_sample;

    auto chart = site::period_chart(
        tr, period, "latency", tr.text(msg("Time to unlock a video")), site::duration_scale(renderer, tr));
    chart.series = {
        latency_series(tr.text(msg("Median")), site::chart_style::bars, all, &latency_percentiles::p50),
        latency_series(
            tr.text(msg("95th percentile")), site::chart_style::line, all, &latency_percentiles::p95),
        latency_series(tr.text(msg("Median in the previous period")), site::chart_style::comparison, previous,
            &latency_percentiles::p50)};
    out["chart"] = site::chart_json(chart);
    return out;
}

nlohmann::json todays_unlock_latency_json(
    const pages& renderer, const page_translator& tr, const std::vector<latency_percentiles>& all)
{
    return unlock_latency_json(renderer, tr, site::report_period(1, base::now(), tr.page_reader), all, {});
}

async::task<http::response> unlock_latency_route(gateway& app, api_call& call)
{
    query_reader query(call.request);
    live_filter filter;
    filter.course_id = query.id("course");
    reader page_reader;
    page_reader.time_zone = query.text("time_zone").value_or(page_reader.time_zone);
    query.reject_unread_fields();
    if (!is_time_zone(page_reader.time_zone))
        throw invalid("time_zone", "Invalid time zone. Use a name such as Europe/Kyiv.");
    if (filter.course_id)
        require_can_view(call.staff.rights, *filter.course_id);
    filter.visible_courses = call.staff.rights.viewable_courses();
    const auto hours = hours_of_today(base::now(), page_reader);
    const auto found =
        co_await app.db.transact([&](db::transaction& tx) { return load_unlock_latency(tx, filter, hours); });
    const auto shape = [](const latency_percentiles& t) -> nlohmann::json {
        return {{"count", t.count}, {"p50", t.p50}, {"p95", t.p95}, {"p99", t.p99}};
    };
    nlohmann::json out;
    out["today"] = shape(found.empty() ? latency_percentiles() : found.front());
    out["hours"] = nlohmann::json::array();
    for (const auto& latency : found) {
        if (latency.bar < 0)
            continue;
        auto item = shape(latency);
        item["from"] = base::to_iso8601(hours[static_cast<std::size_t>(latency.bar)]);
        out["hours"].push_back(std::move(item));
    }
    co_return http::response::json(200, out);
}

} // namespace coursegate::web_gateway
