#include "coursegate/site/report_period.hpp"

#include "coursegate/site/local_dates.hpp"

#include <nlohmann/json.hpp>

#include <array>
#include <span>
#include <utility>

namespace coursegate::site {
namespace {

constexpr auto period_names = std::to_array<std::pair<int, std::string_view>>(
    {{1, msg("Today")}, {7, msg("7 days")}, {30, msg("30 days")}, {90, msg("90 days")}, {365, msg("Year")}});

constexpr int max_daily_bars = 90;

std::vector<base::time_point> bars_of(std::span<const base::time_point> day_starts, const reader& viewer)
{
    const auto days = day_starts.size() - 1;
    if (days == 1)
        return hours_of_today(day_starts.front(), viewer);
    std::vector<base::time_point> out;
    for (std::size_t i = 0; i <= days; ++i)
        if (days <= max_daily_bars || i == 0 || (days - i) % 7 == 0)
            out.push_back(day_starts[i]);
    return out;
}

// "Dec 29", "29.12"
std::string short_date(base::time_point time, const reader& viewer)
{
    constexpr std::string_view months = "JanFebMarAprMayJunJulAugSepOctNovDec";
    const auto date = format_iso_date(time, viewer);
    const auto month = date.substr(5, 2), day = date.substr(8, 2);
    return viewer.language == "en" ? std::string(months.substr((std::stoul(month) - 1) * 3, 3)) + " " +
                                         std::to_string(std::stoi(day))
                                   : day + "." + month;
}

} // namespace

int read_period_days(query_reader& query)
{
    const auto days_text = query.text("days");
    if (!days_text)
        return default_period_days;
    for (const auto& [days, name] : period_names)
        if (*days_text == std::to_string(days))
            return days;
    throw invalid("days", "The value must be 1, 7, 30, 90 or 365.");
}

report_period::report_period(int length, base::time_point now, const reader& viewer) : days(length)
{
    const auto starts = recent_day_starts(now, 2 * days, viewer);
    const auto count = static_cast<std::size_t>(days) + 1;
    bounds = bars_of(std::span(starts).last(count), viewer);
    previous_bounds = bars_of(std::span(starts).first(count), viewer);
}

chart period_chart(const page_translator& tr, const report_period& period, std::string id, std::string title,
    chart_scale scale)
{
    const bool is_hourly = period.days == 1, is_weekly = period.days > max_daily_bars;
    chart out{std::move(id), std::move(title),
        tr.text(is_hourly   ? msg("Hour")
                : is_weekly ? msg("Week")
                            : msg("Day")),
        std::move(scale)};
    for (std::size_t i = 0; i + 1 < period.bounds.size(); ++i) {
        const auto from = period.bounds[i];
        if (is_hourly) {
            const auto hour = format_hour(from, tr.page_reader) + ":00";
            out.points.push_back({hour, hour});
        }
        else
            out.points.push_back({short_date(from, tr.page_reader),
                tr.format_day(from) + (is_weekly ? " – " + tr.format_last_day(period.bounds[i + 1]) : "")});
    }
    return out;
}

nlohmann::json period_options_json(const page_translator& tr, int chosen_days, const std::string& path)
{
    const auto front = path + (path.find('?') == path.npos ? "?days=" : "&days=");
    auto out = nlohmann::json::array();
    for (const auto& [days, name] : period_names)
        out.push_back({{"label", tr.text(name)}, {"chosen", days == chosen_days},
            {"path", front + std::to_string(days)}});
    return out;
}

nlohmann::json metric_json(std::string title, std::string value, std::string note, std::string path)
{
    return {{"metric", std::move(title)}, {"value", std::move(value)}, {"note", std::move(note)},
        {"path", std::move(path)}};
}

std::string previous_period_note(const page_translator& tr, const std::string& value)
{
    return tr.text(msg("Previous period: {value}"), {{"value", value}});
}

} // namespace coursegate::site
