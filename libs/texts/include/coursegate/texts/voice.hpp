// The catalogue for one listener: texts, numbers and times in their language and time zone.
#pragma once

#include "coursegate/base/clock.hpp"
#include "coursegate/texts/catalogue.hpp"

#include <string>
#include <string_view>

namespace coursegate::texts {

struct listener
{
    std::string language = "ru";   // "ru", "uk", "en"
    std::string time_zone = "UTC"; // IANA name; an unknown zone counts as UTC and is labelled so
};

// A time within the last day of what ends at `end`. An end that was given as a day is the midnight after that day.
inline base::time_point within_last_day(base::time_point end)
{
    return end - std::chrono::seconds(1);
}

// Must not outlive `all`.
class voice
{
public:
    voice(const catalogue& all, listener to, base::time_point now = base::now())
        : all_(all), to_(std::move(to)), now_(now)
    {}

    const std::string& language() const { return to_.language; }
    base::time_point now() const { return now_; }

    std::string text(std::string_view msgid, const values& with = {}) const
    {
        return all_.text(to_.language, msgid, with);
    }
    // Picks the plural form for `n`, and fills in {n}.
    std::string plural(
        std::string_view one, std::string_view many, std::int64_t n, const values& with = {}) const
    {
        return all_.text(to_.language, one, many, n, with);
    }
    std::string number(std::int64_t n) const { return whole_number(n, to_.language); }

    // "5 January at 14:03", "today at 14:03", "yesterday at 14:03". The current year is left out.
    std::string moment(base::time_point t) const;
    // "5 January 2027"
    std::string day(base::time_point t) const;
    // The last day of what ends at `end`: "31 January 2027" for the midnight after it.
    std::string last_day(base::time_point end) const { return day(within_last_day(end)); }
    // last_day() of an end at the listener's midnight, moment() of any other end.
    std::string last_day_or_moment(base::time_point end) const;
    // "just now", "3 minutes ago"; after an hour, the same as moment().
    std::string ago(base::time_point t) const;

private:
    const catalogue& all_;
    listener to_;
    base::time_point now_;
};

} // namespace coursegate::texts
