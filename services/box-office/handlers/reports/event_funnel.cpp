#include "handlers/reports/event_funnel.hpp"

#include "coursegate/site/json_of.hpp"
#include "coursegate/site/local_dates.hpp"
#include "coursegate/site/report_period.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <map>

namespace coursegate::box_office {
namespace {

using texts::msg;

std::string format_sums(const site::page_translator& tr, const std::vector<base::money>& sums)
{
    std::string out;
    for (const auto& sum : sums)
        out += (out.empty() ? "" : " + ") + base::format_money(sum, tr.language());
    return out;
}

std::string format_total_revenue(const site::page_translator& tr, const funnel_figures& figures)
{
    std::map<base::currency, std::int64_t> by_currency;
    for (const auto* part : {&figures.tickets, &figures.tips, &figures.products})
        for (const auto& sum : part->sums)
            by_currency[sum.currency] += sum.parts;
    std::vector<base::money> sums;
    for (const auto& [currency, parts] : by_currency)
        sums.push_back({parts, currency});
    return sums.empty() ? "0" : format_sums(tr, sums);
}

nlohmann::json revenue_metrics_data(const site::page_translator& tr, const event_funnel& funnel)
{
    const auto& figures = funnel.current;
    auto out =
        nlohmann::json::array({site::metric_json(tr.text(msg("Revenue")), format_total_revenue(tr, figures),
            funnel.previous ? tr.text(msg("Previous event: {title}"),
                                  {{"title", format_total_revenue(tr, *funnel.previous)}})
                            : "")});
    const auto add = [&](std::string_view title, const revenue_part& part) {
        if (part.orders > 0)
            out.push_back(site::metric_json(tr.text(title), format_sums(tr, part.sums),
                tr.plural(msg("{n} paid order"), msg("{n} paid orders"), part.orders)));
    };
    add(msg("Tickets"), figures.tickets);
    add(msg("Tips"), figures.tips);
    add(msg("Products"), figures.products);
    add(msg("Of these, through the live offer"), figures.offered);
    return out;
}

// The seats that were taken on each day, up to the last such day. null: there were fewer than two days.
nlohmann::json daily_seats_chart(const site::page_translator& tr, const show_analytics& sales)
{
    if (sales.days.empty() || sales.days.front().key == sales.days.back().key)
        return nullptr;
    // The keys are dates in the show's zone. They are only chart labels, so parsing them in any zone will do.
    const auto start_of = [&](const revenue_row& day) {
        return site::parse_day_range(day.key, tr.page_reader).value().from;
    };
    const auto last = start_of(sales.days.front());
    const auto span = std::chrono::round<std::chrono::days>(last - start_of(sales.days.back())).count() + 1;
    const site::report_period period(static_cast<int>(span), last, tr.page_reader);
    auto chart = site::period_chart(
        tr, period, "seats", tr.text(msg("Registrations over time")), site::count_scale(tr));
    std::vector<std::int64_t> seats(chart.points.size());
    for (const auto& day : sales.days) {
        const auto next = std::ranges::upper_bound(period.bounds, start_of(day));
        seats.at(static_cast<std::size_t>(next - period.bounds.begin() - 1)) += day.seats;
    }
    chart.series = {{tr.text(msg("Seats taken")), site::chart_style::bars, {seats.begin(), seats.end()}}};
    return site::chart_json(chart);
}

} // namespace

nlohmann::json event_funnel_data(const site::page_translator& tr, const site::visitor& viewer,
    const show& show, const event_funnel& funnel, const show_analytics& sales)
{
    if (show.is_draft())
        return nullptr;
    const auto rights = site::rights_of(viewer, site::right::students);
    const auto id = base::to_string(show.show_id);
    const auto registered = "registered:" + id, attended = "attended:" + id, buyers = "event_buyers:" + id;
    const auto list_path = [&](const std::string& audience) {
        return rights.can_view(show.course_id) ? "/admin/students?audience=" + audience : "";
    };
    const auto& people = funnel.current.people;

    site::row_chart chart{tr.text(msg("Event funnel")), {}, tr.text(msg("This event")),
        funnel.previous ? tr.text(msg("Previous event: {title}"), {{"title", funnel.previous->title}}) : ""};
    const auto add_step = [&](std::string_view title, int funnel_counts::* count, std::string path) {
        chart.rows.push_back({tr.text(title), people.*count,
            funnel.previous ? std::optional(funnel.previous->people.*count) : std::nullopt, std::move(path)});
    };
    add_step(msg("Clicked the link"), &funnel_counts::clicked, "");
    add_step(msg("Registered"), &funnel_counts::registered, list_path(registered));
    add_step(msg("Attended"), &funnel_counts::attended, list_path(attended));
    if (funnel.has_purchases)
        add_step(msg("Attended and bought"), &funnel_counts::bought, list_path(attended + "," + buyers));

    nlohmann::json out{{"chart", site::funnel_json(tr, chart)}, {"metrics", revenue_metrics_data(tr, funnel)},
        {"has_purchases", funnel.has_purchases}, {"has_sources", !funnel.sources.empty()},
        {"follow_ups", nlohmann::json::array()}, {"sources", nlohmann::json::array()}};
    const auto add_follow_up = [&](std::string_view sentence, int count, const std::string& audience) {
        if (count > 0)
            out["follow_ups"].push_back(
                {{"sentence", tr.text(sentence, {{"n", tr.number(count)}})}, {"count", tr.number(count)},
                    {"list_path", list_path(audience)}, {"is_main", out["follow_ups"].empty()},
                    {"message_path",
                        rights.can_edit(show.course_id) ? "/admin/new-message?audience=" + audience : ""}});
    };
    if (funnel.has_purchases)
        add_follow_up(msg("Attended, no other purchases: {n}"), people.attended - people.bought,
            attended + ",-" + buyers);
    if (people.attended > 0 || (!show.is_cancelled() && show.starts_at <= tr.now())) {
        add_follow_up(msg("Registered and did not attend: {n}"), people.registered - people.attended,
            registered + ",-" + attended);
    }
    add_follow_up(
        msg("Bought without attending: {n}"), people.bought_without_attending, buyers + ",-" + attended);

    for (const auto& source : funnel.sources)
        out["sources"].push_back({{"source_title", source.title}, {"source_path", source.path},
            {"source_note", source.note.empty() ? "" : tr.text(source.note)},
            {"source_day", source.event_starts_at ? tr.format_day(*source.event_starts_at) : ""},
            {"clicks", tr.number(source.clicks)}, {"seats", tr.number(source.seats)},
            {"revenue", format_sums(tr, source.revenue)}});
    out["daily_chart"] = daily_seats_chart(tr, sales);
    return out;
}

nlohmann::json event_funnel_json(const event_funnel& funnel)
{
    const auto& figures = funnel.current;
    const auto part = [](const revenue_part& revenue) -> nlohmann::json {
        return {{"orders", revenue.orders}, {"revenue", site::json_of(revenue.sums)}};
    };
    const auto purchases = [&](nlohmann::json value) { return funnel.has_purchases ? value : nullptr; };
    return {{"clicked", figures.people.clicked}, {"registered", figures.people.registered},
        {"attended", figures.people.attended}, {"bought", purchases(figures.people.bought)},
        {"bought_without_attending", purchases(figures.people.bought_without_attending)},
        {"tickets", part(figures.tickets)}, {"tips", part(figures.tips)},
        {"products", purchases(part(figures.products))}};
}

} // namespace coursegate::box_office
