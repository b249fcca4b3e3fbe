#include "coursegate/site/time_input.hpp"

#include "coursegate/site/text_validation.hpp"
#include "coursegate/site/time_zones.hpp"
#include "coursegate/texts/catalogue.hpp"

#include <cctz/time_zone.h>
#include <nlohmann/json.hpp>

#include <algorithm>
#include <chrono>
#include <cstdlib>
#include <optional>

namespace coursegate::site {
namespace {

using civil_lookup = cctz::time_zone::civil_lookup;

constexpr auto local_time_format = "%Y-%m-%dT%H:%M";

// nullopt: the text is no time, or the zone is unknown.
std::optional<civil_lookup> look_up_local_time(const time_input& entered_time)
{
    cctz::time_zone zone;
    cctz::time_point<cctz::seconds> as_utc;
    const auto utc = cctz::utc_time_zone();
    if (entered_time.local.size() != 16 ||
        !cctz::parse(local_time_format, entered_time.local, utc, &as_utc) ||
        !is_time_zone(entered_time.time_zone) || !cctz::load_time_zone(entered_time.time_zone, &zone))
        return std::nullopt;
    const auto civil = cctz::convert(as_utc, utc);
    if (civil.year() < 2000 || civil.year() > 2200) // base::time_point ends soon after
        return std::nullopt;
    return zone.lookup(civil);
}

} // namespace

time_input to_time_input(base::time_point time, const std::string& time_zone)
{
    cctz::time_zone zone;
    cctz::load_time_zone(time_zone, &zone);
    time_input out{cctz::format(local_time_format, time, zone), time_zone, {}};
    if (const auto found = look_up_local_time(out); found && found->kind == civil_lookup::REPEATED)
        out.repeat = time < found->trans ? time_occurrence::first : time_occurrence::second;
    return out;
}

base::time_point validate_time_input(const time_input& entered_time, const std::string& field)
{
    using texts::msg;
    const auto found = look_up_local_time(entered_time);
    if (!found)
        throw validation_error(field, msg("Select a date and time."));
    if (found->kind == civil_lookup::SKIPPED)
        throw validation_error(field,
            msg("This time is skipped when the clocks go forward for daylight saving time. Select another "
                "time."));
    if (found->kind == civil_lookup::REPEATED && !entered_time.repeat)
        throw validation_error(field,
            msg("This time occurs twice because the clocks go back that night. Select the one you mean."));
    return entered_time.repeat == time_occurrence::second ? found->post : found->pre;
}

base::time_point add_calendar_days(base::time_point time, int days, const std::string& time_zone)
{
    if (days == 0)
        return time;
    cctz::time_zone zone;
    cctz::load_time_zone(time_zone, &zone);
    const auto later = cctz::convert(time, zone) + std::chrono::seconds(std::chrono::days(days)).count();
    return cctz::convert(later, zone);
}

int calendar_days_until(
    base::time_point time, const std::string& time_zone, const std::string& day, const std::string& field)
{
    const auto midnight = look_up_local_time({day + "T00:00", "UTC", {}});
    if (!midnight)
        throw validation_error(field, texts::msg("Select a date."));
    cctz::time_zone zone;
    cctz::load_time_zone(time_zone, &zone);
    return static_cast<int>(cctz::civil_day(cctz::convert(midnight->pre, cctz::utc_time_zone())) -
                            cctz::civil_day(cctz::convert(time, zone)));
}

nlohmann::json time_choices(const texts::localizer& tr, const time_input& entered_time)
{
    nlohmann::json out;
    bool is_listed = false;
    const auto add = [&](const char* group, const std::string& zone, const std::string& label) {
        out["zones"][group].push_back(
            {{"value", zone}, {"label", label}, {"is_chosen", !is_listed && zone == entered_time.time_zone}});
        is_listed = is_listed || zone == entered_time.time_zone;
    };
    for (const auto& c : cities())
        add("cities", std::string(c.time_zone), tr.text(c.name));
    for (const auto& zone : time_zones())
        add("others", zone, zone);
    if (!is_listed && is_time_zone(entered_time.time_zone))
        add("others", entered_time.time_zone, entered_time.time_zone);
    if (const auto found = look_up_local_time(entered_time); found && found->kind == civil_lookup::REPEATED) {
        out["is_repeated"] = true;
        for (const auto& [which, t] :
            {std::pair(time_occurrence::first, found->pre), std::pair(time_occurrence::second, found->post)})
            out[std::string(base::name_of(which))] = {
                {"zone", format_time_zone(tr, entered_time.time_zone, t)},
                {"is_chosen", entered_time.repeat == which}};
    }
    return out;
}

} // namespace coursegate::site
