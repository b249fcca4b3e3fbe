#include "coursegate/site/icalendar.hpp"

#include "coursegate/base/encoding.hpp"

#include <string_view>

namespace coursegate::site {
namespace {

constexpr std::size_t max_ical_line_length = 75; // bytes

// Section 3.3.11.
std::string escape_ical_text(std::string_view text)
{
    std::string out;
    for (const char c : text) {
        if (c == '\\' || c == ';' || c == ',')
            out += {'\\', c};
        else if (c == '\n')
            out += "\\n";
        else if (static_cast<unsigned char>(c) >= ' ' && c != 0x7f)
            out += c;
    }
    return out;
}

// Section 3.1: a long line continues after a blank. It is never folded inside a character.
std::string fold_ical_line(std::string_view line)
{
    std::string out;
    for (auto capacity = max_ical_line_length; line.size() > capacity; capacity = max_ical_line_length - 1) {
        auto cut = capacity;
        while (cut > 1 && (static_cast<unsigned char>(line[cut]) & 0xc0) == 0x80)
            --cut;
        out += std::string(line.substr(0, cut)) + "\r\n ";
        line.remove_prefix(cut);
    }
    return out + std::string(line) + "\r\n";
}

// "20270131T120000" of "2027-01-31T12:00:00"
std::string in_basic_format(std::string iso)
{
    std::erase_if(iso, [](char c) { return c == '-' || c == ':'; });
    return iso;
}

std::string ical_timestamp(base::time_point time)
{
    return in_basic_format(base::to_iso8601(time).substr(0, 19)) + "Z";
}

std::string ical_event(const calendar_event& event, base::time_point now)
{
    auto out = "BEGIN:VEVENT\r\n" + fold_ical_line("UID:" + escape_ical_text(event.uid)) +
               fold_ical_line("DTSTAMP:" + ical_timestamp(now)) +
               fold_ical_line("DTSTART:" + ical_timestamp(event.starts_at)) +
               fold_ical_line("DTEND:" + ical_timestamp(event.ends_at)) +
               fold_ical_line("SEQUENCE:" + std::to_string(event.sequence)) +
               fold_ical_line(event.is_cancelled ? "STATUS:CANCELLED" : "STATUS:CONFIRMED");
    out += fold_ical_line("SUMMARY:" + escape_ical_text(event.summary)) +
           fold_ical_line("DESCRIPTION:" + escape_ical_text(event.description));
    if (!event.location.empty())
        out += fold_ical_line("LOCATION:" + escape_ical_text(event.location));
    if (!event.url.empty())
        out += fold_ical_line("URL:" + event.url);
    return out + "END:VEVENT\r\n";
}

} // namespace

http::response icalendar_response(
    const std::string& name, const std::vector<calendar_event>& events, base::time_point now)
{
    std::string out = "BEGIN:VCALENDAR\r\nVERSION:2.0\r\nPRODID:-//Coursegate//Calendar//EN\r\n"
                      "REFRESH-INTERVAL;VALUE=DURATION:PT1H\r\n";
    if (!name.empty())
        out += fold_ical_line("X-WR-CALNAME:" + escape_ical_text(name));
    // The format demands a component, also in a calendar without events.
    if (events.empty())
        out +=
            "BEGIN:VTIMEZONE\r\nTZID:UTC\r\nBEGIN:STANDARD\r\nDTSTART:19700101T000000\r\nTZOFFSETFROM:+0000\r\n"
            "TZOFFSETTO:+0000\r\nEND:STANDARD\r\nEND:VTIMEZONE\r\n";
    for (const auto& e : events)
        out += ical_event(e, now);
    return http::response::text(200, out + "END:VCALENDAR\r\n", "text/calendar; charset=utf-8");
}

std::string google_calendar_url(const calendar_event& event)
{
    return "https://calendar.google.com/calendar/render?action=TEMPLATE&text=" +
           base::percent_encode(event.summary) + "&dates=" + ical_timestamp(event.starts_at) + "/" +
           ical_timestamp(event.ends_at) + "&details=" + base::percent_encode(event.description) +
           "&location=" + base::percent_encode(event.location);
}

} // namespace coursegate::site
