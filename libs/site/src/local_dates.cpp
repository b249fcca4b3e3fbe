#include "coursegate/site/local_dates.hpp"

#include <cctz/civil_time.h>
#include <cctz/time_zone.h>

#include <algorithm>

namespace coursegate::site {
namespace {

cctz::time_zone zone_of(const reader& viewer)
{
    cctz::time_zone out = cctz::utc_time_zone();
    cctz::load_time_zone(viewer.time_zone, &out); // an unknown zone counts as UTC
    return out;
}

base::time_point to_time_point(cctz::civil_second local_time, const cctz::time_zone& zone)
{
    return std::chrono::time_point_cast<base::duration>(cctz::convert(local_time, zone));
}

} // namespace

std::vector<base::time_point> recent_day_starts(base::time_point now, int count, const reader& viewer)
{
    const auto zone = zone_of(viewer);
    const cctz::civil_day today(cctz::convert(now, zone));
    std::vector<base::time_point> out;
    for (int i = count - 1; i >= -1; --i)
        out.push_back(to_time_point(cctz::civil_second(today - i), zone));
    return out;
}

std::vector<base::time_point> hours_of_today(base::time_point now, const reader& viewer)
{
    const auto day = recent_day_starts(now, 1, viewer);
    std::vector<base::time_point> out;
    for (auto hour = day[0]; hour < day[1]; hour += std::chrono::hours(1))
        out.push_back(hour);
    out.push_back(day[1]);
    return out;
}

std::string format_iso_date(base::time_point time, const reader& viewer)
{
    return cctz::format("%Y-%m-%d", time, zone_of(viewer));
}

std::string format_hour(base::time_point time, const reader& viewer)
{
    return cctz::format("%H", time, zone_of(viewer));
}

std::string format_date_time(base::time_point time, const reader& viewer)
{
    return cctz::format("%Y-%m-%d %H:%M:%S", time, zone_of(viewer));
}

std::optional<time_range> parse_day_range(std::string_view date, const reader& viewer)
{
    const auto is_date =
        date.size() == 10 && std::count(date.begin(), date.end(), '-') == 2 &&
        std::all_of(date.begin(), date.end(), [](char c) { return c == '-' || (c >= '0' && c <= '9'); });
    std::chrono::time_point<std::chrono::system_clock, cctz::seconds> parsed;
    if (!is_date || !cctz::parse("%Y-%m-%d", std::string(date), cctz::utc_time_zone(), &parsed))
        return std::nullopt;
    const cctz::civil_day day(cctz::convert(parsed, cctz::utc_time_zone()));
    const auto zone = zone_of(viewer);
    time_range out;
    out.from = to_time_point(cctz::civil_second(day), zone);
    out.to = to_time_point(cctz::civil_second(day + 1), zone);
    return out;
}

std::string format_duration(base::duration duration, const pages& site_pages, const reader& viewer)
{
    const auto ms =
        std::max<std::int64_t>(0, std::chrono::round<std::chrono::milliseconds>(duration).count());
    const auto tr = [&](std::string_view unit, std::string n) {
        return site_pages.text(viewer.language, unit, {{"n", std::move(n)}});
    };
    if (ms < 1000)
        return tr(msg("{n} ms"), std::to_string(ms));
    if (ms < 9'950) {
        const auto tenths = (ms + 50) / 100;
        return tr(msg("{n} s"), std::to_string(tenths / 10) + (viewer.language == "en" ? "." : ",") +
                                    std::to_string(tenths % 10));
    }
    const auto seconds = (ms + 500) / 1000;
    if (seconds < 120)
        return tr(msg("{n} s"), std::to_string(seconds));
    if (seconds < 120 * 60)
        return tr(msg("{n} min"), std::to_string((seconds + 30) / 60));
    return tr(msg("{n} h"), format_integer((seconds + 1800) / 3600, viewer.language));
}

} // namespace coursegate::site
