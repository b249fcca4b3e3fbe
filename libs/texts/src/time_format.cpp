// Formats times in the user's time zone and language. Zones come from the system's tzdata through cctz: the C library
// knows only the one zone of the process, and libstdc++ 12 has no std::chrono::time_zone.
#include "coursegate/texts/localizer.hpp"

#include "coursegate/texts/time_zone_names.hpp"

#include <cctz/civil_time.h>
#include <cctz/time_zone.h>

namespace coursegate::texts {
namespace {

// A zone that this machine's tzdata does not know counts as UTC, and times are then labelled UTC.
cctz::time_zone zone_of(const user_locale& who)
{
    cctz::time_zone out;
    cctz::load_time_zone(who.time_zone, &out);
    return out;
}

bool is_utc(const user_locale& who)
{
    return who.time_zone.empty() || zone_of(who) == cctz::utc_time_zone();
}

std::string_view month_name(int month)
{
    switch (month) {
    case 1:
        return say("{day} January");
    case 2:
        return say("{day} February");
    case 3:
        return say("{day} March");
    case 4:
        return say("{day} April");
    case 5:
        return say("{day} May");
    case 6:
        return say("{day} June");
    case 7:
        return say("{day} July");
    case 8:
        return say("{day} August");
    case 9:
        return say("{day} September");
    case 10:
        return say("{day} October");
    case 11:
        return say("{day} November");
    default:
        return say("{day} December");
    }
}

// Before the eleventh hour Ukrainian has another word for "at".
std::string fix_ukrainian_preposition(std::string text)
{
    constexpr std::string_view at = " о 11:", better = " об 11:";
    if (const auto found = text.find(at); found != text.npos)
        text.replace(found, at.size(), better);
    return text;
}

} // namespace

std::string localizer::format_day(base::time_point moment) const
{
    const auto at = cctz::convert(moment, zone_of(locale_));
    return text(
        say("{day} {year}"), {{"day", text(month_name(at.month()), {{"day", std::to_string(at.day())}})},
                                 {"year", std::to_string(at.year())}});
}

localizer localizer::with_full_dates() const
{
    auto out = *this;
    out.has_full_dates_ = true;
    return out;
}

localizer localizer::in_zone_for(const event_zone& where) const
{
    auto out = *this;
    if (where.is_in_person || is_utc(locale_))
        out.locale_.time_zone = where.time_zone;
    return out;
}

std::string localizer::format_clock(base::time_point moment) const
{
    return cctz::format("%H:%M ", moment, zone_of(locale_)) +
           (is_utc(locale_) ? "UTC" : "(" + format_time_zone(*this, locale_.time_zone, moment) + ")");
}

std::string localizer::format_event_time(base::time_point moment, const event_zone& where) const
{
    const auto there = in_zone_for(where);
    return there.prepend_date(moment, there.format_clock(moment));
}

std::string localizer::format_time(base::time_point moment) const
{
    return prepend_date(
        moment, is_utc(locale_) ? format_clock(moment) : cctz::format("%H:%M", moment, zone_of(locale_)));
}

std::string localizer::prepend_date(base::time_point moment, const std::string& time) const
{
    const auto zone = zone_of(locale_);
    const cctz::civil_day at(cctz::convert(moment, zone)), today(cctz::convert(now_, zone));
    if (!has_full_dates_ && at == today)
        return fix_ukrainian_preposition(text(say("today at {time}"), {{"time", time}}));
    if (!has_full_dates_ && at == today - 1)
        return fix_ukrainian_preposition(text(say("yesterday at {time}"), {{"time", time}}));
    const auto date = !has_full_dates_ && at.year() == today.year()
                          ? text(month_name(at.month()), {{"day", std::to_string(at.day())}})
                          : format_day(moment);
    return fix_ukrainian_preposition(text(say("{date} at {time}"), {{"date", date}, {"time", time}}));
}

std::string localizer::format_expiry(base::time_point end, const event_zone& where) const
{
    return format_last_day(end) != format_day(end) ? format_last_day(end) : format_event_time(end, where);
}

std::string localizer::time_ago(base::time_point moment) const
{
    const auto seconds = std::chrono::floor<std::chrono::seconds>(now_ - moment).count();
    if (seconds < 10)
        return text(say("just now"));
    if (seconds < 60)
        return plural(say("{n} second ago"), say("{n} seconds ago"), seconds);
    if (seconds < 3600)
        return plural(say("{n} minute ago"), say("{n} minutes ago"), seconds / 60);
    return format_time(moment);
}

} // namespace coursegate::texts
