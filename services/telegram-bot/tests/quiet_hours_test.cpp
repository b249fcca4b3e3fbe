#include "handlers/notifications/quiet_hours.hpp"

#include <catch2/catch.hpp>

using namespace coursegate;
using namespace coursegate::telegram_bot;
using namespace std::chrono_literals;

namespace {

base::time_point parse_time(const char* text)
{
    return *base::parse_iso8601(text);
}

// "-": they may be notified now.
std::string quiet_hours_end(const quiet_hours& hours, const char* now)
{
    const auto until = quiet_until(hours, parse_time(now));
    if (until)
        CHECK(*until > parse_time(now));
    return until ? base::to_iso8601(*until).substr(0, 16) : "-";
}

} // namespace

TEST_CASE("quiet hours use the student's time zone, also across midnight")
{
    const quiet_hours night{22h, 7h + 30min, "Europe/Moscow"}; // UTC+3
    CHECK(quiet_hours_end(night, "2026-01-10T18:59:59Z") == "-");
    CHECK(quiet_hours_end(night, "2026-01-10T19:00:00Z") == "2026-01-11T04:30");
    CHECK(quiet_hours_end(night, "2026-01-10T22:00:00Z") == "2026-01-11T04:30"); // after midnight there
    CHECK(quiet_hours_end(night, "2026-01-11T04:29:59Z") == "2026-01-11T04:30");
    CHECK(quiet_hours_end(night, "2026-01-11T04:30:00Z") == "-");

    const quiet_hours lessons{9h, 15h, "Asia/Kathmandu"}; // UTC+5:45
    CHECK(quiet_hours_end(lessons, "2026-01-10T03:14:00Z") == "-");
    CHECK(quiet_hours_end(lessons, "2026-01-10T03:15:00Z") == "2026-01-10T09:15");
    CHECK(quiet_hours_end(lessons, "2026-01-10T09:15:00Z") == "-");

    const quiet_hours nowhere{9h, 15h, "Europe/Atlantis"}; // counts as UTC
    CHECK(quiet_hours_end(nowhere, "2026-01-10T09:00:00Z") == "2026-01-10T15:00");
}

TEST_CASE("the next quiet hours are this evening's, or tomorrow's")
{
    const auto next = [](const quiet_hours& hours, const char* now) {
        const auto t = next_quiet_time(hours, parse_time(now));
        return base::to_iso8601(t.from).substr(0, 16) + " " + base::to_iso8601(t.until).substr(0, 16);
    };
    const quiet_hours night{22h, 7h, "Europe/Moscow"}; // UTC+3
    CHECK(next(night, "2026-01-10T18:59:00Z") == "2026-01-10T19:00 2026-01-11T04:00");
    CHECK(next(night, "2026-01-11T04:00:00Z") == "2026-01-11T19:00 2026-01-12T04:00");
    const quiet_hours noon{12h, 13h, "UTC"};
    CHECK(next(noon, "2026-01-10T13:00:00Z") == "2026-01-11T12:00 2026-01-11T13:00");
    const quiet_hours late{23h, 1h, "Europe/Kyiv"}; // 25 October 2026: 04:00 becomes 03:00
    CHECK(next(late, "2026-10-25T10:00:00Z") == "2026-10-25T21:00 2026-10-25T23:00");
}

TEST_CASE("local time is formatted in the given time zone")
{
    CHECK(format_local_time("Europe/Moscow", parse_time("2026-01-10T05:04:59Z")) == "08:04");
    CHECK(format_local_time("Asia/Vladivostok", parse_time("2026-01-10T20:00:00Z")) == "06:00");
    CHECK(format_local_time("Europe/Atlantis", parse_time("2026-01-10T20:00:00Z")) == "20:00");
}

TEST_CASE("quiet hours hold across daylight saving changes")
{
    // Kyiv, 29 March 2026: 03:00 becomes 04:00.
    const quiet_hours spring{22h, 7h, "Europe/Kyiv"};
    CHECK(quiet_hours_end(spring, "2026-03-28T21:00:00Z") == "2026-03-29T04:00");
    const quiet_hours into_the_gap{22h, 3h + 30min, "Europe/Kyiv"};
    // When the clocks jump.
    CHECK(quiet_hours_end(into_the_gap, "2026-03-28T23:00:00Z") == "2026-03-29T01:00");
    CHECK(quiet_hours_end(into_the_gap, "2026-03-29T01:00:00Z") == "-");

    // 25 October 2026: 04:00 becomes 03:00, and 03:30 comes twice.
    const quiet_hours autumn{22h, 7h, "Europe/Kyiv"};
    CHECK(quiet_hours_end(autumn, "2026-10-24T20:00:00Z") == "2026-10-25T05:00");
    const quiet_hours into_the_double{22h, 3h + 30min, "Europe/Kyiv"};
    CHECK(quiet_hours_end(into_the_double, "2026-10-24T23:00:00Z") == "2026-10-25T01:30");
    // 03:10 for the second time
    CHECK(quiet_hours_end(into_the_double, "2026-10-25T01:10:00Z") == "2026-10-25T01:30");
    CHECK(quiet_hours_end(into_the_double, "2026-10-25T01:30:00Z") == "-");
}
