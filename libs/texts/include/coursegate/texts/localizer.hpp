// Formats texts, numbers and times in one user's language and time zone.
#pragma once

#include "coursegate/base/clock.hpp"
#include "coursegate/texts/catalogue.hpp"

#include <string>
#include <string_view>

namespace coursegate::texts {

struct user_locale
{
    std::string language = "ru";   // "ru", "uk", "en"
    std::string time_zone = "UTC"; // IANA name; an unknown zone counts as UTC and is labelled so
};

// Decides whose clock the times of an event follow.
struct event_zone
{
    std::string time_zone = "UTC"; // the venue's, or the organizer's for an online event
    bool is_in_person = false;
};

// A time within the last day of what ends at `end`. An end that was given as a day is the midnight after that day.
inline base::time_point within_last_day(base::time_point end)
{
    return end - std::chrono::seconds(1);
}

// Must not outlive `all`.
class localizer
{
public:
    localizer(const catalogue& all, user_locale user, base::time_point now = base::now())
        : catalogue_(all), locale_(std::move(user)), now_(now)
    {}

    const std::string& language() const { return locale_.language; }
    base::time_point now() const { return now_; }

    std::string text(std::string_view msgid, const values& args = {}) const
    {
        return catalogue_.text(locale_.language, msgid, args);
    }
    // Picks the plural form for `count`, and fills in {n}.
    std::string plural(std::string_view singular, std::string_view plural_form, std::int64_t count,
        const values& args = {}) const
    {
        return catalogue_.text(locale_.language, singular, plural_form, count, args);
    }
    std::string number(std::int64_t value) const { return format_integer(value, locale_.language); }

    // For what is read later, such as notifications, PDFs and link previews: a copy that writes the whole date, and
    // never "today".
    localizer with_full_dates() const;

    // An event or a deadline: "today at 19:00 (Moscow, UTC+3)". It is the venue's time for an in-person event.
    // Otherwise it is the reader's time, or the organizer's when the reader's zone is unknown, which is stored as
    // "UTC".
    std::string format_event_time(base::time_point moment, const event_zone& event_time_zone = {}) const;
    // A row of a log, in the reader's zone: "5 January at 14:03", "today at 14:03". The current year is left out.
    std::string format_time(base::time_point moment) const;
    // "19:00 (Moscow, UTC+3)", "16:00 UTC"
    std::string format_clock(base::time_point moment) const;
    // "5 January 2027"
    std::string format_day(base::time_point moment) const;
    // The last day of what ends at `end`: "31 January 2027" for the midnight after it.
    std::string format_last_day(base::time_point end) const { return format_day(within_last_day(end)); }
    // format_last_day() of an end at the user's midnight, format_event_time() of any other end.
    std::string format_expiry(base::time_point end, const event_zone& event_time_zone = {}) const;
    // "just now", "3 minutes ago"; after an hour, the same as format_time().
    std::string time_ago(base::time_point moment) const;

private:
    localizer in_zone_for(const event_zone& event_time_zone) const;
    std::string prepend_date(base::time_point moment, const std::string& time) const;

    const catalogue& catalogue_;
    user_locale locale_;
    base::time_point now_;
    bool has_full_dates_ = false;
};

} // namespace coursegate::texts
