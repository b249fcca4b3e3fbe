// Post analytics: the page, the CSV export, the section on the post page, and the API.
#include "storage/analytics/post_stats.hpp"

#include "handlers/analytics/routes.hpp"

#include "coursegate/base/money.hpp"
#include "coursegate/site/csv_response.hpp"
#include "coursegate/site/export_permission.hpp"
#include "coursegate/site/page_part.hpp"
#include "coursegate/site/page_translator.hpp"
#include "coursegate/site/pagination.hpp"
#include "coursegate/site/report_period.hpp"
#include "coursegate/site/validation.hpp"

#include <algorithm>
#include <cmath>

namespace coursegate::publisher {
namespace {

using texts::msg;

constexpr int analytics_page_size = 50;

base::money to_money(const std::string& currency, std::int64_t parts)
{
    return {parts, base::parse_currency(currency).value()};
}

// 0: not enough data. Nullopt unless both variants are published.
std::optional<int> ab_test_winner(const post_stats& stats)
{
    if (stats.by_variant.size() < 2)
        return std::nullopt;
    return winning_variant(stats.by_variant.at(1).as_conversion(), stats.by_variant.at(2).as_conversion());
}

int parse_days_param(site::query_reader& query)
{
    return static_cast<int>(site::validate_number(query.text("days").value_or("30"), "days", 1, 3650));
}

async::task<std::vector<post_stats>> load_analytics(const context& ctx, const visitor& viewer, int days)
{
    co_return co_await ctx.db.snapshot([&](db::transaction& tx) {
        return list_post_stats(tx, site::rights_of(viewer).viewable_courses(), days);
    });
}

// ---- Pages ----

// Empty if there is none.
std::string format_revenue(const site::page_translator& tr, const conversion_stats& stats)
{
    std::string out;
    for (const auto& [currency, parts] : stats.money)
        out += (out.empty() ? "" : " + ") + base::format_money(to_money(currency, parts), tr.language());
    return out;
}

std::string format_paid_orders(const site::page_translator& tr, const conversion_stats& stats)
{
    return tr.plural(msg("{n} paid order"), msg("{n} paid orders"), stats.orders);
}

nlohmann::json conversion_stats_data(const site::page_translator& tr, const conversion_stats& stats)
{
    auto orders = format_paid_orders(tr, stats);
    if (stats.registrations > 0)
        orders = tr.plural(msg("{n} free registration"), msg("{n} free registrations"), stats.registrations) +
                 " · " + orders;
    return {{"clicks", tr.plural(msg("{n} click"), msg("{n} clicks"), stats.clicks)}, {"orders", orders},
        {"money", format_revenue(tr, stats)}};
}

nlohmann::json metrics_data(const site::page_translator& tr, const conversion_stats& stats,
    const std::optional<conversion_stats>& later_purchases = {})
{
    const auto revenue = [&](const conversion_stats& conversions) {
        return conversions.money.empty() ? "0" : format_revenue(tr, conversions);
    };
    auto out = nlohmann::json::array({site::metric_json(tr.text(msg("Clicks")), tr.number(stats.clicks))});
    if (stats.registrations > 0)
        out.push_back(site::metric_json(tr.text(msg("Free registrations")), tr.number(stats.registrations)));
    out.push_back(site::metric_json(tr.text(msg("Paid orders")), tr.number(stats.orders)));
    out.push_back(site::metric_json(tr.text(msg("Revenue")), revenue(stats)));
    if (later_purchases)
        out.push_back(site::metric_json(tr.text(msg("Bought after registering")), revenue(*later_purchases),
            format_paid_orders(tr, *later_purchases)));
    return out;
}

std::string link_label(const site::page_translator& tr, const link_stats& link)
{
    switch (link.platform) {
    case link_platform::max:
        return "MAX";
    case link_platform::vk:
        return "VK";
    case link_platform::other:
        return tr.text(msg("Other platforms"));
    case link_platform::telegram:
        break;
    }
    return link.channel.empty() ? tr.text(msg("Disconnected channel")) : link.channel;
}

std::string format_ab_test_result(const site::page_translator& tr, std::optional<int> verdict)
{
    return !verdict        ? ""
           : *verdict == 0 ? tr.text(msg("Not enough data to tell which variant converts better."))
                           : tr.text(msg("Variant {number} has the higher conversion rate."),
                                 {{"number", std::to_string(*verdict)}});
}

// `tenths` of a per cent, as "2.5".
std::string format_percent(const site::page_translator& tr, double tenths)
{
    const auto n = std::lround(tenths);
    return std::to_string(n / 10) +
           (n % 10 == 0 ? "" : (tr.language() == "en" ? "." : ",") + std::to_string(n % 10));
}

nlohmann::json variant_comparison_data(const site::page_translator& tr, const post_stats& stats)
{
    auto out = nlohmann::json::array();
    for (const auto& [number, variant_stats] : stats.by_variant) {
        const auto range = confidence_interval(variant_stats.as_conversion());
        auto item = conversion_stats_data(tr, variant_stats);
        item.update({{"number", number}, {"has_clicks", variant_stats.clicks > 0},
            {"low", format_percent(tr, std::floor(range.low * 1000))},
            {"high", format_percent(tr, std::ceil(range.high * 1000))}});
        out.push_back(std::move(item));
    }
    return out;
}

nlohmann::json channel_stats_data(const site::page_translator& tr, const std::vector<post_stats>& posts)
{
    // Two channels may have one title.
    std::map<std::pair<std::string, std::optional<base::uuid>>, conversion_stats> sums;
    for (const auto& stats : posts)
        for (const auto& link : stats.links)
            sums[{link_label(tr, link), link.channel_id}] += link.totals;
    auto out = nlohmann::json::array();
    for (const auto& [channel, sum] : sums) {
        out.push_back(conversion_stats_data(tr, sum));
        out.back()["name"] = channel.first;
    }
    return out;
}

async::task<http::response> analytics_page(const context& ctx, http::request& request, const visitor& viewer)
{
    site::query_reader query(request);
    const int days = parse_days_param(query);
    const int skipped = query.offset();
    query.reject_unread_fields();
    const auto all_stats = co_await load_analytics(ctx, viewer, days);
    const site::page_translator tr(ctx.pages, viewer);
    nlohmann::json data{{"tab", {{"results", true}}}, {"days", days},
        {"periods", site::period_options_json(tr, days, "/admin/posts/results")},
        {"has_posts", !all_stats.empty()}, {"channels", channel_stats_data(tr, all_stats)},
        {"may_export", site::rights_of(viewer, site::right::exports).is_staff()}};
    conversion_stats sum;
    for (int ordinal = 0; const auto& stats : all_stats) {
        sum += stats.totals;
        if (++ordinal > skipped + analytics_page_size)
            data["older"] = skipped + analytics_page_size;
        else if (ordinal > skipped) {
            auto item = conversion_stats_data(tr, stats.totals);
            item.update({{"post_id", base::to_string(stats.post_id)}, {"name", stats.title},
                {"when", tr.format_time(stats.send_at)},
                {"verdict", format_ab_test_result(tr, ab_test_winner(stats))}});
            if (ab_test_winner(stats))
                data["verdict"] = true; // for the note about audiences
            data["posts"].push_back(std::move(item));
        }
    }
    data["metrics"] = metrics_data(tr, sum);
    auto part = ctx.pages.render_content("analytics", data, reader_of(viewer));
    part.is_wide = true;
    co_return to_response(part);
}

// A line for each link and currency. The counts appear in a link's first line only, so that each column adds
// up.
async::task<http::response> analytics_csv(const context& ctx, http::request& request, const visitor& viewer)
{
    site::query_reader query(request);
    const int days = parse_days_param(query);
    query.reject_unread_fields();
    auto list_reader = viewer;
    list_reader.route_needs = site::right::sales;
    const auto all_stats = co_await load_analytics(ctx, list_reader, days);
    std::set<std::int64_t> courses;
    for (const auto& stats : all_stats)
        courses.insert(stats.course_id);
    site::require_can_export(viewer, site::right::sales, courses);
    const site::page_translator tr(ctx.pages, viewer);
    const site::csv_writer csv(viewer.language);
    std::vector<std::string> headings;
    for (const auto heading : {msg("Post ID"), msg("Title"), msg("Time"), msg("Channel"), msg("Text variant"),
             msg("Clicks"), msg("Orders"), msg("Currency"), msg("Amount"), msg("Free registrations")})
        headings.push_back(tr.text(heading));
    auto out = csv.format_row(headings);
    for (const auto& stats : all_stats) {
        for (const auto& link : stats.links) {
            std::vector<std::string> cells{base::to_string(stats.post_id), stats.title,
                base::to_iso8601(stats.send_at), link_label(tr, link),
                std::to_string(link.text_variant_number), std::to_string(link.totals.clicks),
                std::to_string(link.totals.orders), "", "", std::to_string(link.totals.registrations)};
            if (link.totals.money.empty())
                out += csv.format_row(cells);
            for (const auto& [currency, parts] : link.totals.money) {
                cells[7] = currency;
                cells[8] = base::to_decimal_string(to_money(currency, parts));
                if (viewer.language != "en")
                    std::ranges::replace(cells[8], '.', ',');
                out += csv.format_row(cells);
                cells[5] = cells[6] = cells[9] = "";
            }
        }
    }
    co_return site::csv_response("posts.csv", std::move(out));
}

// ---- API ----

nlohmann::json stats_json(const conversion_stats& stats, nlohmann::json out)
{
    out.update({{"clicks", stats.clicks}, {"orders", stats.orders}, {"registrations", stats.registrations},
        {"money", nlohmann::json::array()}});
    for (const auto& [currency, parts] : stats.money)
        out["money"].push_back(site::json_of(to_money(currency, parts)));
    return out;
}

nlohmann::json post_stats_json(const post_stats& stats)
{
    auto out = stats_json(stats.totals, {{"post_id", base::to_string(stats.post_id)},
                                            {"links", nlohmann::json::array()}, {"comparison", nullptr}});
    for (const auto& link : stats.links)
        out["links"].push_back(stats_json(link.totals,
            {{"code", link.code}, {"text_variant_number", link.text_variant_number},
                {"platform", site::json_of(link.platform)}, {"channel_id", site::json_of(link.channel_id)}}));
    if (const auto verdict = ab_test_winner(stats)) {
        out["comparison"]["winning_variant_number"] = site::json_or_null(*verdict);
        for (const auto& [number, variant_stats] : stats.by_variant) {
            const auto range = confidence_interval(variant_stats.as_conversion());
            out["comparison"]["texts"].push_back(stats_json(variant_stats,
                {{"text_variant_number", number}, {"buyers", variant_stats.buyers},
                    {"conversion_rate_low", range.low}, {"conversion_rate_high", range.high}}));
        }
    }
    return out;
}

async::task<http::response> list_analytics_route(
    const context& ctx, http::request& request, const visitor& viewer)
{
    site::query_reader query(request);
    const int days = parse_days_param(query);
    const int skipped = query.offset();
    const int limit = query.limit(analytics_page_size, 500);
    query.reject_unread_fields();
    auto all_stats = co_await load_analytics(ctx, viewer, days);
    all_stats.erase(
        all_stats.begin(), all_stats.begin() + std::min<std::ptrdiff_t>(skipped, std::ssize(all_stats)));
    all_stats.resize(std::min(all_stats.size(), static_cast<std::size_t>(limit) + 1));
    const auto cursor = [&](const post_stats&) { return std::to_string(skipped + limit); };
    co_return http::response::json(
        200, site::list_response("results", std::move(all_stats), limit, post_stats_json, cursor));
}

async::task<http::response> get_analytics_route(
    const context& ctx, http::request& request, const visitor& viewer)
{
    const auto post_id = site::path_uuid(request, "id");
    site::query_reader(request).reject_unread_fields();
    const auto response_body = co_await ctx.db.snapshot([&](db::transaction& tx) {
        load_visible_post(tx, viewer, post_id);
        auto stats = find_post_stats(tx, post_id).value_or(post_stats{});
        stats.post_id = post_id;
        auto out = post_stats_json(stats);
        out["hours"] = site::json_of(clicks_by_hour(tx, post_id));
        return out;
    });
    co_return http::response::json(200, response_body);
}

} // namespace

void add_analytics_data(
    db::transaction& tx, const context& ctx, const post& post, const visitor& viewer, nlohmann::json& data)
{
    data["exports"] = exports_data(tx, ctx, post, viewer);
    const auto stats = find_post_stats(tx, post.post_id);
    if (!stats)
        return;
    const site::page_translator tr(ctx.pages, viewer);
    const auto verdict = ab_test_winner(*stats);
    auto& out = data["performance"];
    const auto later_purchases = load_later_purchases(
        tx, post.post_id, site::rights_of(viewer, site::right::sales).viewable_courses());
    out = {{"metrics", metrics_data(tr, stats->totals, later_purchases)},
        {"event_path", later_purchases ? "/admin/events/" + post.subject_id : ""},
        {"has_two_variants", post.texts.size() > 1}, {"verdict", format_ab_test_result(tr, verdict)},
        {"variants", variant_comparison_data(tr, *stats)}};
    for (const auto& link : stats->links) {
        out["links"].push_back(conversion_stats_data(tr, link.totals));
        out["links"].back().update({{"name", link_label(tr, link)}, {"number", link.text_variant_number}});
    }
}

void register_analytics(wiring& wiring)
{
    const auto by = site::with_context(wiring.ctx);
    wiring.add({
        {"GET", "/admin/posts/results", by(analytics_page)},
        {"GET", "/admin/posts/results/csv", by(analytics_csv)},
        {"GET", "/v1/post-results", by(list_analytics_route)},
        {"GET", "/v1/posts/{id}/results", by(get_analytics_route)},
    });
    register_tracking_links(wiring);
    register_exports(wiring);
    register_approval(wiring);
}

} // namespace coursegate::publisher
