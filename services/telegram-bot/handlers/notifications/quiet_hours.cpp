#include "handlers/notifications/quiet_hours.hpp"

#include <cctz/civil_time.h>
#include <cctz/time_zone.h>

namespace coursegate::telegram_bot {
namespace {

cctz::time_zone load_zone_or_utc(const std::string& name)
{
    cctz::time_zone out = cctz::utc_time_zone();
    cctz::load_time_zone(name, &out); // keeps UTC if the zone can't be loaded
    return out;
}

// The moment when the local time on `day` is `clock` after midnight. A skipped time maps to the moment of the
// jump. A repeated time maps to its second occurrence, because the first may be over.
base::time_point local_to_time_point(
    cctz::civil_day day, std::chrono::minutes clock, const cctz::time_zone& zone)
{
    const cctz::civil_second local_time(
        day.year(), day.month(), day.day(), 0, static_cast<int>(clock.count()), 0);
    const auto lookup = zone.lookup(local_time);
    return std::chrono::time_point_cast<base::duration>(
        lookup.kind == cctz::time_zone::civil_lookup::SKIPPED ? lookup.trans : lookup.post);
}

} // namespace

std::optional<base::time_point> quiet_until(const quiet_hours& hours, base::time_point now)
{
    const auto zone = load_zone_or_utc(hours.time_zone);
    const auto local_time = cctz::convert(now, zone);
    const std::chrono::minutes clock{local_time.hour() * 60 + local_time.minute()};
    const bool over_midnight = hours.to < hours.from;
    const bool is_quiet =
        over_midnight ? clock >= hours.from || clock < hours.to : clock >= hours.from && clock < hours.to;
    if (!is_quiet)
        return std::nullopt;
    const auto day = cctz::civil_day(local_time) + (clock >= hours.to ? 1 : 0);
    return local_to_time_point(day, hours.to, zone);
}

quiet_time next_quiet_time(const quiet_hours& hours, base::time_point now)
{
    const auto zone = load_zone_or_utc(hours.time_zone);
    const cctz::civil_day today(cctz::convert(now, zone));
    quiet_time out;
    out.from = local_to_time_point(today, hours.from, zone);
    if (out.from <= now)
        out.from = local_to_time_point(today + 1, hours.from, zone);
    out.until = quiet_until(hours, out.from).value_or(out.from);
    return out;
}

std::string format_local_time(const std::string& time_zone, base::time_point now)
{
    return cctz::format("%H:%M", now, load_zone_or_utc(time_zone));
}

} // namespace coursegate::telegram_bot
