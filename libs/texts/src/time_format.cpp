// Formats times in the user's time zone and language. Zones come from the system's tzdata through cctz: the C library
// knows only the one zone of the process, and libstdc++ 12 has no std::chrono::time_zone.
#include "coursegate/texts/localizer.hpp"

#include "coursegate/texts/time_zone_names.hpp"

#include <cctz/civil_time.h>
#include <cctz/time_zone.h>

namespace coursegate::texts {
namespace {

// A zone that this machine's tzdata does not know counts as UTC, and times are then labelled UTC.
cctz::time_zone zone_of(const user_locale& user)
{
    cctz::time_zone out;
    cctz::load_time_zone(user.time_zone, &out);
    return out;
}

bool is_utc(const user_locale& user)
{
    return user.time_zone.empty() || zone_of(user) == cctz::utc_time_zone();
}

std::string_view month_name(int month)
{
    switch (month) {
    case 1:
        return msg("{day} January");
    case 2:
        return msg("{day} February");
    case 3:
        return msg("{day} March");
    case 4:
        return msg("{day} April");
    case 5:
        return msg("{day} May");
    case 6:
        return msg("{day} June");
    case 7:
        return msg("{day} July");
    case 8:
        return msg("{day} August");
    case 9:
        return msg("{day} September");
    case 10:
        return msg("{day} October");
    case 11:
        return msg("{day} November");
    default:
        return msg("{day} December");
    }
}

// Ukrainian writes "at" as "об" before a vowel, which among the hours only eleven begins with.
std::string fix_ukrainian_preposition(std::string text)
{
    constexpr std::string_view original = " о 11:", better = " об 11:";
    if (const auto found = text.find(original); found != text.npos)
        text.replace(found, original.size(), better);
    return text;
}

} // namespace

std::string localizer::format_day(base::time_point moment) const
{
    const auto local_time = cctz::convert(moment, zone_of(locale_));
    return text(msg("{day} {year}"),
        {{"day", text(month_name(local_time.month()), {{"day", std::to_string(local_time.day())}})},
            {"year", std::to_string(local_time.year())}});
}

localizer localizer::with_full_dates() const
{
    auto out = *this;
    out.has_full_dates_ = true;
    return out;
}

localizer localizer::in_zone_for(const event_zone& event_time_zone) const
{
    auto out = *this;
    if (event_time_zone.is_in_person || is_utc(locale_))
        out.locale_.time_zone = event_time_zone.time_zone;
    return out;
}

std::string localizer::format_clock(base::time_point moment) const
{
    return cctz::format("%H:%M ", moment, zone_of(locale_)) +
           (is_utc(locale_) ? "UTC" : "(" + format_time_zone(*this, locale_.time_zone, moment) + ")");
}

std::string localizer::format_event_time(base::time_point moment, const event_zone& event_time_zone) const
{
    const auto in_zone = in_zone_for(event_time_zone);
    return in_zone.prepend_date(moment, in_zone.format_clock(moment));
}

std::string localizer::format_time(base::time_point moment) const
{
    return prepend_date(
        moment, is_utc(locale_) ? format_clock(moment) : cctz::format("%H:%M", moment, zone_of(locale_)));
}

std::string localizer::prepend_date(base::time_point moment, const std::string& time) const
{
    const auto zone = zone_of(locale_);
    const cctz::civil_day day(cctz::convert(moment, zone)), today(cctz::convert(now_, zone));
    if (!has_full_dates_ && day == today)
        return fix_ukrainian_preposition(text(msg("today at {time}"), {{"time", time}}));
    if (!has_full_dates_ && day == today - 1)
        return fix_ukrainian_preposition(text(msg("yesterday at {time}"), {{"time", time}}));
    const auto date = !has_full_dates_ && day.year() == today.year()
                          ? text(month_name(day.month()), {{"day", std::to_string(day.day())}})
                          : format_day(moment);
    return fix_ukrainian_preposition(text(msg("{date} at {time}"), {{"date", date}, {"time", time}}));
}

std::string localizer::format_expiry(base::time_point end, const event_zone& event_time_zone) const
{
    return format_last_day(end) != format_day(end) ? format_last_day(end)
                                                   : format_event_time(end, event_time_zone);
}

std::string localizer::time_ago(base::time_point moment) const
{
    const auto seconds = std::chrono::floor<std::chrono::seconds>(now_ - moment).count();
    if (seconds < 10)
        return text(msg("just now"));
    if (seconds < 60)
        return plural(msg("{n} second ago"), msg("{n} seconds ago"), seconds);
    if (seconds < 3600)
        return plural(msg("{n} minute ago"), msg("{n} minutes ago"), seconds / 60);
    return format_time(moment);
}

} // namespace coursegate::texts
