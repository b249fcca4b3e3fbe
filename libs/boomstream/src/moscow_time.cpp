#include "coursegate/boomstream/moscow_time.hpp"

#include <cstdio>

namespace coursegate::boomstream {

namespace {

constexpr std::chrono::hours offset{3};

// Digits only: sscanf would take "+1" and " 1" for a number as well.
std::optional<int> parse_digits(std::string_view text)
{
    int out = 0;
    if (text.empty())
        return std::nullopt;
    for (const char c : text) {
        if (c < '0' || c > '9')
            return std::nullopt;
        out = out * 10 + (c - '0');
    }
    return out;
}

base::error invalid_date_error(std::string_view text)
{
    return base::fail(
        base::errc::malformed, "not a date of the form YYYY-MM-DD HH:MM:SS: '" + std::string(text) + "'");
}

} // namespace

std::string format_moscow_time(base::time_point moment)
{
    using namespace std::chrono;
    const auto local = floor<seconds>(moment) + offset;
    const auto day = floor<days>(local);
    const year_month_day date{day};
    const hh_mm_ss time{local - day};
    char out[40];
    std::snprintf(out, sizeof out, "%04d-%02u-%02u %02d:%02d:%02d", static_cast<int>(date.year()),
        static_cast<unsigned>(date.month()), static_cast<unsigned>(date.day()),
        static_cast<int>(time.hours().count()), static_cast<int>(time.minutes().count()),
        static_cast<int>(time.seconds().count()));
    return out;
}

base::result<std::optional<base::time_point>> parse_moscow_time(std::string_view text)
{
    using namespace std::chrono;
    if (text.empty() || text == "0000-00-00 00:00:00" || text == "0000-00-00")
        return std::optional<base::time_point>{};

    const bool date_only = text.size() == 10;
    if ((!date_only && text.size() != 19) || text[4] != '-' || text[7] != '-')
        return invalid_date_error(text);
    const auto year_number = parse_digits(text.substr(0, 4));
    const auto month_number = parse_digits(text.substr(5, 2));
    const auto day_number = parse_digits(text.substr(8, 2));
    std::optional<int> hour = 23, minute = 59, second = 59;
    if (!date_only) {
        if ((text[10] != ' ' && text[10] != 'T') || text[13] != ':' || text[16] != ':')
            return invalid_date_error(text);
        hour = parse_digits(text.substr(11, 2));
        minute = parse_digits(text.substr(14, 2));
        second = parse_digits(text.substr(17, 2));
    }
    if (!year_number || !month_number || !day_number || !hour || !minute || !second || *hour > 23 ||
        *minute > 59 || *second > 60)
        return invalid_date_error(text);
    const year_month_day date{year{*year_number}, month{static_cast<unsigned>(*month_number)},
        day{static_cast<unsigned>(*day_number)}};
    if (!date.ok())
        return invalid_date_error(text);
    const auto local = sys_days{date} + hours{*hour} + minutes{*minute} + seconds{*second};
    return std::optional<base::time_point>{time_point_cast<microseconds>(local - offset)};
}

base::time_point no_expiry_date()
{
    using namespace std::chrono;
    return sys_days{year{2100} / 12 / 12} + hours{23} + minutes{59} + seconds{59} - offset;
}

} // namespace coursegate::boomstream
