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
using texts::say;

struct component_label
{
    std::string_view part, name, impact;
};
constexpr std::array<component_label, status_components.size()> component_labels{{
    {"videos", say("Video unlocking"),
        say("New videos are unlocking later than usual. No progress is lost, and they will unlock "
            "automatically.")},
    {"site", say("Website"), say("Some pages may not load. Please try again in a few minutes.")},
    {"bot", say("Telegram bot"),
        say("The bot is not responding. You can still watch your videos on this site.")},
    {"stepik", say("Stepik"),
        say("We cannot sync your Stepik progress right now. Keep learning: your progress counts, and "
            "your videos will unlock later.")},
    {"boomstream", say("Boomstream (video hosting)"),
        say("New videos will unlock later, and unlocked videos may not play. Please try again in a few "
            "minutes.")},
}};

std::string format_seconds(double seconds, const context& ctx, const site::page_translator& tr)
{
    return site::format_duration(
        std::chrono::duration_cast<base::duration>(std::chrono::duration<double>(seconds)), ctx.pages,
        tr.seen_by);
}

// The status of each component, with the start time of any outage.
nlohmann::json components_json(const status_history& history, const site::page_translator& tr)
{
    nlohmann::json out{{"headline", tr.text(say("All systems operational"))}, {"is_broken", false},
        {"parts", nlohmann::json::array()}};
    for (const auto& label : component_labels) {
        if (label.part == "bot" && !history.has_bot)
            continue;
        nlohmann::json one{
            {"name", tr.text(label.name)}, {"look", "open"}, {"state", tr.text(say("operational"))}};
        for (const auto& outage : history.outages)
            if (outage.part == label.part && !outage.ended_at) {
                out["headline"] = tr.text(say("Some systems are having problems"));
                out["is_broken"] = true;
                one["look"] = "failed";
                one["state"] = tr.text(say("outage"));
                one["meaning"] = tr.text(label.impact);
                one["since"] = tr.text(say("since {since}"), {{"since", tr.format_time(outage.started_at)}});
            }
        out["parts"].push_back(std::move(one));
    }
    return out;
}

async::task<http::response> status_page(const context& ctx, http::request&, const visitor& who)
{
    const auto history = co_await ctx.db.snapshot(load_status_history);
    const site::page_translator tr(ctx.pages, who);
    auto data = components_json(history, tr);
    data["promise"] =
        tr.text(say("After you pass a lesson on Stepik, its video unlocks automatically, usually within "
                    "{target}."),
            {{"target", format_seconds(static_cast<double>(ctx.target.count()), ctx, tr)}});
    if (history.median_seconds)
        data["usual"] = tr.text(say("In the last 24 hours, the typical wait was {usual}."),
            {{"usual", format_seconds(std::max(1.0, *history.median_seconds), ctx, tr)}});
    auto past = nlohmann::json::array();
    for (const auto& outage : history.outages)
        for (const auto& w : component_labels)
            if (outage.part == w.part && outage.ended_at)
                past.push_back({{"name", tr.text(w.name)}, {"when", tr.format_time(outage.started_at)},
                    {"lasted",
                        site::format_duration(std::max<base::duration>(*outage.ended_at - outage.started_at,
                                                  std::chrono::minutes(1)),
                            ctx.pages, tr.seen_by)}});
    data["any_past"] = !past.empty();
    data["past"] = std::move(past);
    co_return to_response(ctx.pages.render_content("status", data, tr.seen_by));
}

async::task<http::response> uptime_check_route(const context& ctx, http::request&, const visitor&)
{
    const auto h = co_await ctx.db.snapshot(load_status_history);
    std::string broken;
    for (const auto& o : h.outages)
        if (!o.ended_at)
            broken += o.part + " since " + base::to_iso8601(o.started_at) + "\n";
    co_return http::response::text(broken.empty() ? 200 : 503, broken.empty() ? "works\n" : broken);
}

nlohmann::json canary_json(
    const context& ctx, const site::page_translator& tr, const std::optional<canary_result>& last)
{
    nlohmann::json out{{"look", "moving"}, {"when", ""}, {"state", tr.text(say("not run yet"))}};
    if (!ctx.has_canary)
        out["state"] = tr.text(say("not configured: set CANARY_STUDENT"));
    if (!last)
        return out;
    out["when"] = tr.text(say("{ago}, took {took}"),
        {{"ago", tr.time_ago(last->ended_at)}, {"took", format_seconds(last->seconds, ctx, tr)}});
    out["look"] = last->component.empty() ? "open" : "failed";
    out["state"] = last->component.empty()
                       ? tr.text(say("check passed"))
                       : tr.text(say("failed at: {component}"), {{"component", last->component}});
    out["detail"] = last->detail;
    return out;
}

nlohmann::json queue_json(const site::page_translator& tr, const queue_status& queue)
{
    const auto waits = std::max(queue.count.unsettled, queue.ready + queue.retrying);
    const auto done = std::max<std::int64_t>(
        0, queue.count.received - queue.count.dropped - queue.count.dead_lettered - waits);
    return {{"name", queue.name}, {"came", tr.number(queue.count.received)},
        {"done", queue.is_counted ? tr.number(done) : std::string("–")},
        {"waits", tr.number(queue.ready + queue.retrying)}, {"dead", tr.number(queue.dead)},
        {"dropped", queue.is_counted ? tr.number(queue.count.dropped) : std::string("–")},
        {"lost", queue.is_counted ? tr.number(queue.lost) : std::string("–")}, {"is_lost", queue.lost > 0}};
}

std::vector<site::alert> outage_alerts(const status_history& history, const site::page_translator& tr)
{
    std::vector<site::alert> out;
    for (const auto& outage : history.outages)
        for (const auto& label : component_labels)
            if (outage.part == label.part && !outage.ended_at)
                out.push_back(
                    {"outage-" + outage.part, true, tr.text(label.name) + ": " + tr.text(say("outage")),
                        {tr.text(say("since {since}"), {{"since", tr.format_time(outage.started_at)}})}, {},
                        {}, {tr.text(say("Students read: “{text}”"), {{"text", tr.text(label.impact)}})}});
    return out;
}

// A section of web-gateway's Health page. Authors see only what is broken.
async::task<http::response> health_page(const context& ctx, http::request&, const visitor& who)
{
    const auto may = site::rights_of(who);
    std::optional<canary_result> last;
    status_history history;
    const auto pace = co_await ctx.db.snapshot([&](db::transaction& tx) {
        last = find_last_canary_result(tx);
        history = load_status_history(tx);
        return may.sees_all ? load_unlock_latency(tx, ctx.target) : std::vector<unlock_latency>();
    });
    const site::page_translator tr(ctx.pages, who);
    const auto seconds = [&](double s) { return format_seconds(s, ctx, tr); };
    nlohmann::json data;
    data["courses"] = data["queues"] = nlohmann::json::array();
    data["target"] = seconds(static_cast<double>(ctx.target.count()));
    data["sees_all"] = may.sees_all;
    for (const auto& latency : pace)
        data["courses"].push_back({{"course_title", latency.title}, {"videos", tr.number(latency.videos)},
            {"in_time",
                tr.text(say("{n} %"), {{"n", std::to_string(static_cast<int>(latency.in_time * 100))}})},
            {"p50", seconds(latency.p50)}, {"p95", seconds(latency.p95)}});
    data["no_courses"] = data["courses"].empty();
    if (may.sees_all) {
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
            {"lost", true, tr.text(say("Messages were lost")), {}, {tr.text(say("Queues")), "#queues"}});
    data["is_broken"] = !alerts.empty();
    data["alerts"] = site::alerts_json(std::move(alerts));
    auto part = ctx.pages.render_content("health", data, tr.seen_by);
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
