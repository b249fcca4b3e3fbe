#include "handlers/status_pages.hpp"

#include "coursegate/site/alert.hpp"
#include "coursegate/site/local_dates.hpp"
#include "coursegate/site/page_translator.hpp"
#include "storage/canary_runs.hpp"
#include "storage/component_status.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <array>

namespace coursegate::monitor {
namespace {

using site::visitor;
using texts::msg;

struct component_label
{
    status_component part;
    std::string_view name, impact;
};
constexpr std::array<component_label, base::enumerators<status_component>.size()> component_labels{{
    {status_component::videos, msg("Video unlocking"),
        msg("New videos are unlocking later than usual. No progress is lost, and they will unlock "
            "automatically.")},
    {status_component::site, msg("Website"),
        msg("Some pages may not load. Please try again in a few minutes.")},
    {status_component::bot, msg("Telegram bot"),
        msg("The bot is not responding. You can still watch your videos on this site.")},
    {status_component::stepik, msg("Stepik"),
        msg("We cannot sync your Stepik progress right now. Keep learning: your progress counts, and "
            "your videos will unlock later.")},
    {status_component::boomstream, msg("Boomstream (video hosting)"),
        msg("New videos will unlock later, and unlocked videos may not play. Please try again in a few "
            "minutes.")},
}};

std::string format_seconds(double seconds, const context& ctx, const site::page_translator& tr)
{
    return site::format_duration(
        std::chrono::duration_cast<base::duration>(std::chrono::duration<double>(seconds)), ctx.pages,
        tr.page_reader);
}

// The status of each component, with the start time of any outage.
nlohmann::json components_json(const status_history& history, const site::page_translator& tr)
{
    nlohmann::json out{{"headline", tr.text(msg("All systems operational"))}, {"is_broken", false},
        {"parts", nlohmann::json::array()}};
    for (const auto& label : component_labels) {
        if (label.part == status_component::bot && !history.has_bot)
            continue;
        nlohmann::json component{
            {"name", tr.text(label.name)}, {"state_class", "open"}, {"state", tr.text(msg("operational"))}};
        for (const auto& outage : history.outages)
            if (outage.part == label.part && !outage.ended_at) {
                out["headline"] = tr.text(msg("Some systems are having problems"));
                out["is_broken"] = true;
                component["state_class"] = "failed";
                component["state"] = tr.text(msg("outage"));
                component["impact"] = tr.text(label.impact);
                component["since"] =
                    tr.text(msg("since {since}"), {{"since", tr.format_time(outage.started_at)}});
            }
        out["parts"].push_back(std::move(component));
    }
    return out;
}

async::task<http::response> status_page(const context& ctx, http::request&, const visitor& viewer)
{
    const auto history = co_await ctx.db.snapshot(load_status_history);
    const site::page_translator tr(ctx.pages, viewer);
    auto data = components_json(history, tr);
    data["target_text"] =
        tr.text(msg("After you pass a lesson on Stepik, its video unlocks automatically, usually within "
                    "{target}."),
            {{"target", format_seconds(static_cast<double>(ctx.target.count()), ctx, tr)}});
    if (history.median_seconds)
        data["usual"] = tr.text(msg("In the last 24 hours, the typical wait was {usual}."),
            {{"usual", format_seconds(std::max(1.0, *history.median_seconds), ctx, tr)}});
    auto past = nlohmann::json::array();
    for (const auto& outage : history.outages)
        for (const auto& label : component_labels)
            if (outage.part == label.part && outage.ended_at)
                past.push_back({{"name", tr.text(label.name)}, {"when", tr.format_time(outage.started_at)},
                    {"lasted",
                        site::format_duration(std::max<base::duration>(*outage.ended_at - outage.started_at,
                                                  std::chrono::minutes(1)),
                            ctx.pages, tr.page_reader)}});
    data["any_past"] = !past.empty();
    data["past"] = std::move(past);
    co_return to_response(ctx.pages.render_content("status", data, tr.page_reader));
}

async::task<http::response> uptime_check_route(const context& ctx, http::request&, const visitor&)
{
    const auto history = co_await ctx.db.snapshot(load_status_history);
    std::string broken;
    for (const auto& outage : history.outages)
        if (!outage.ended_at)
            broken += std::string(base::name_of(outage.part)) + " since " +
                      base::to_iso8601(outage.started_at) + "\n";
    co_return http::response::text(broken.empty() ? 200 : 503, broken.empty() ? "works\n" : broken);
}

nlohmann::json canary_json(
    const context& ctx, const site::page_translator& tr, const std::optional<canary_result>& last)
{
    nlohmann::json out{{"state_class", "warning"}, {"when", ""}, {"state", tr.text(msg("not run yet"))}};
    if (!ctx.has_canary)
        out["state"] = tr.text(msg("not configured: set CANARY_STUDENT"));
    if (!last)
        return out;
    out["when"] = tr.text(msg("{ago}, took {took}"),
        {{"ago", tr.time_ago(last->ended_at)}, {"took", format_seconds(last->seconds, ctx, tr)}});
    out["state_class"] = last->component.empty() ? "open" : "failed";
    out["state"] = last->component.empty()
                       ? tr.text(msg("check passed"))
                       : tr.text(msg("failed at: {component}"), {{"component", last->component}});
    out["detail"] = last->detail;
    return out;
}

nlohmann::json queue_json(const site::page_translator& tr, const queue_status& queue)
{
    const auto pending = std::max(queue.count.unsettled, queue.ready + queue.retrying);
    const auto processed = std::max<std::int64_t>(
        0, queue.count.received - queue.count.dropped - queue.count.dead_lettered - pending);
    return {{"name", queue.name}, {"received", tr.number(queue.count.received)},
        {"done", queue.is_counted ? tr.number(processed) : std::string("–")},
        {"queued", tr.number(queue.ready + queue.retrying)}, {"dead", tr.number(queue.dead)},
        {"dropped", queue.is_counted ? tr.number(queue.count.dropped) : std::string("–")},
        {"lost", queue.is_counted ? tr.number(queue.lost) : std::string("–")}, {"is_lost", queue.lost > 0}};
}

std::vector<site::alert> outage_alerts(const status_history& history, const site::page_translator& tr)
{
    std::vector<site::alert> out;
    for (const auto& outage : history.outages)
        for (const auto& label : component_labels)
            if (outage.part == label.part && !outage.ended_at)
                out.push_back({"outage-" + std::string(base::name_of(outage.part)), true,
                    tr.text(label.name) + ": " + tr.text(msg("outage")),
                    {tr.text(msg("since {since}"), {{"since", tr.format_time(outage.started_at)}})}, {}, {},
                    {tr.text(msg("Students read: “{text}”"), {{"text", tr.text(label.impact)}})}});
    return out;
}

// A section of web-gateway's Health page. Authors see only what is broken.
async::task<http::response> health_page(const context& ctx, http::request&, const visitor& viewer)
{
    const auto rights = site::rights_of(viewer);
    std::optional<canary_result> last;
    status_history history;
    const auto latencies = co_await ctx.db.snapshot([&](db::transaction& tx) {
        last = find_last_canary_result(tx);
        history = load_status_history(tx);
        return rights.sees_all ? load_unlock_latency(tx, ctx.target) : std::vector<unlock_latency>();
    });
    const site::page_translator tr(ctx.pages, viewer);
    const auto seconds = [&](double s) { return format_seconds(s, ctx, tr); };
    nlohmann::json data;
    data["courses"] = data["queues"] = nlohmann::json::array();
    data["target"] = seconds(static_cast<double>(ctx.target.count()));
    data["sees_all"] = rights.sees_all;
    for (const auto& latency : latencies)
        data["courses"].push_back({{"course_title", latency.title}, {"videos", tr.number(latency.videos)},
            {"in_time",
                tr.text(msg("{n} %"), {{"n", std::to_string(static_cast<int>(latency.in_time * 100))}})},
            {"p50", seconds(latency.p50)}, {"p95", seconds(latency.p95)}});
    data["no_courses"] = data["courses"].empty();
    if (rights.sees_all) {
        data["canary"] = canary_json(ctx, tr, last);
        for (const auto& q : ctx.queues.last_statuses()) {
            data["queues"].push_back(queue_json(tr, q));
            if (q.lost > 0)
                data["has_lost"] = true;
        }
    }
    auto alerts = outage_alerts(history, tr);
    if (data.contains("has_lost"))
        alerts.push_back(
            {"lost", true, tr.text(msg("Messages were lost")), {}, {tr.text(msg("Queues")), "#queues"}});
    data["is_broken"] = !alerts.empty();
    data["alerts"] = site::alerts_json(std::move(alerts));
    auto part = ctx.pages.render_content("health", data, tr.page_reader);
    part.is_wide = true;
    co_return to_response(part);
}

} // namespace

std::vector<site::inner_route> monitor_pages(const context& ctx)
{
    const auto by = site::with_context(ctx);
    return {
        {"GET", "/status", by(status_page)},
        {"GET", "/status/indicator", by(uptime_check_route)},
        {"GET", "/admin/health", by(health_page)},
    };
}

} // namespace coursegate::monitor
