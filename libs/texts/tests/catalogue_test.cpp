#include "coursegate/texts/catalogue.hpp"
#include "coursegate/texts/localizer.hpp"

#include <catch2/catch.hpp>

using namespace coursegate;
using namespace coursegate::texts;

namespace {

const catalogue& shared_catalogue()
{
    static const catalogue instance;
    return instance;
}

base::time_point parse_time(const char* text)
{
    return base::parse_iso8601(text).value();
}

} // namespace

TEST_CASE("one, two, five, eleven and twenty-one take the form the language gives them")
{
    const auto ago = [](std::string_view language, int n) {
        return shared_catalogue().text(language, "{n} minute ago", "{n} minutes ago", n);
    };
    CHECK(ago("ru", 1) == "1 минуту назад");
    CHECK(ago("ru", 2) == "2 минуты назад");
    CHECK(ago("ru", 5) == "5 минут назад");
    CHECK(ago("ru", 11) == "11 минут назад");
    CHECK(ago("ru", 21) == "21 минуту назад");
    CHECK(ago("ru", 112) == "112 минут назад");
    CHECK(ago("uk", 1) == "1 хвилину тому");
    CHECK(ago("uk", 2) == "2 хвилини тому");
    CHECK(ago("uk", 5) == "5 хвилин тому");
    CHECK(ago("uk", 11) == "11 хвилин тому");
    CHECK(ago("uk", 21) == "21 хвилину тому");
    CHECK(ago("en", 1) == "1 minute ago");
    CHECK(ago("en", 2) == "2 minutes ago");
    CHECK(ago("en", 11) == "11 minutes ago");
    CHECK(ago("en", 21) == "21 minutes ago");
    CHECK(ago("en", 0) == "0 minutes ago");
}

TEST_CASE("numbers are grouped as the language does")
{
    CHECK(format_integer(999, "en") == "999");
    CHECK(format_integer(1000, "en") == "1,000");
    CHECK(format_integer(1234567, "en") == "1,234,567");
    CHECK(format_integer(-1234, "en") == "-1,234");
    CHECK(format_integer(1000, "ru") == "1000");
    CHECK(format_integer(10000, "ru") == "10\u00a0000");
    CHECK(format_integer(1234567, "uk") == "1\u00a0234\u00a0567");
    CHECK(format_integer(0, "ru") == "0");
}

TEST_CASE("a text missing from the catalogue is returned untranslated, with its placeholders filled")
{
    CHECK(shared_catalogue().text("ru", "nobody translated {what}", {{"what", "this"}}) ==
          "nobody translated this");
    CHECK(shared_catalogue().text("en", "{date} at {time}", {{"date", "{time}"}, {"time", "14:03"}}) ==
          "{time} at 14:03");
    CHECK(shared_catalogue().text("en", "open { brace") == "open { brace");
}

TEST_CASE("a text from another program can be looked up, and its placeholders listed")
{
    CHECK(shared_catalogue().has("{date} at {time}"));
    CHECK(shared_catalogue().has("{n} minute ago"));
    CHECK_FALSE(shared_catalogue().has("nobody translated this"));
    CHECK_FALSE(shared_catalogue().has("")); // the catalogue's own header
    CHECK(placeholders_in("{date} at {time}") == std::vector<std::string_view>{"date", "time"});
    CHECK(placeholders_in("open { brace").empty());
}

TEST_CASE("the caller's language is the first of ours that they prefer")
{
    CHECK(preferred_language("uk-UA,uk;q=0.9,en;q=0.8") == "uk");
    CHECK(preferred_language("de, en;q=0.3, ru;q=0.7") == "ru");
    CHECK(preferred_language("EN-gb") == "en");
    CHECK_FALSE(preferred_language("de-DE,fr;q=0.5"));
    CHECK_FALSE(preferred_language(""));
    CHECK_FALSE(preferred_language("*"));
    CHECK_FALSE(preferred_language("ru;q=0"));
    CHECK_FALSE(preferred_language("rus"));
    CHECK_FALSE(preferred_language(",;q=,;;,ru;q=x"));
}

TEST_CASE("times are formatted in the user's time zone and language")
{
    const auto now = parse_time("2026-07-03T10:00:00Z");
    const localizer kyiv(shared_catalogue(), {"uk", "Europe/Kyiv"}, now);
    const auto moment = [&](const char* t) { return kyiv.format_time(parse_time(t)); };
    CHECK(moment("2026-07-03T08:05:00Z") == "сьогодні об 11:05"); // summer time
    CHECK(moment("2026-07-02T20:59:59Z") == "учора о 23:59");
    CHECK(moment("2026-07-02T21:00:00Z") == "сьогодні о 00:00"); // the day begins at their midnight
    CHECK(moment("2026-01-05T08:05:00Z") == "5 січня о 10:05");
    CHECK(moment("2025-01-05T08:05:00Z") == "5 січня 2025 о 10:05");

    const localizer moscow(shared_catalogue(), {"ru", "Europe/Moscow"}, now);
    CHECK(moscow.format_day(parse_time("2026-03-31T22:00:00Z")) == "1 апреля 2026");
    CHECK(moscow.time_ago(now - std::chrono::seconds(3)) == "только что");
    CHECK(moscow.time_ago(now - std::chrono::seconds(22)) == "22 секунды назад");
    CHECK(moscow.time_ago(now - std::chrono::minutes(21)) == "21 минуту назад");
    CHECK(moscow.time_ago(now - std::chrono::hours(2)) == "сегодня в 11:00");

    // An unknown zone falls back to UTC and is labelled so.
    for (const auto* zone : {"UTC", "Nowhere/Land", "../../../etc/passwd"})
        CHECK(localizer(shared_catalogue(), {"en", zone}, now)
                  .format_time(parse_time("2026-07-03T08:05:00Z")) == "today at 08:05 UTC");
}

TEST_CASE("the English plural is found by the singular alone, which is all that a notification carries")
{
    const coursegate::texts::catalogue embedded;
    const auto* singular = "{n} second ago";
    CHECK(embedded.text("en", singular, singular, 1) == "1 second ago");
    CHECK(embedded.text("en", singular, singular, 21) == "21 seconds ago");
}

TEST_CASE("an event follows the venue's, the reader's or the organizer's clock, and names it")
{
    const auto now = parse_time("2026-07-03T10:00:00Z"), start = parse_time("2026-07-03T18:00:00Z");
    const auto reader = [&](const char* zone) { return localizer(shared_catalogue(), {"en", zone}, now); };
    const auto far = reader("Asia/Novosibirsk");
    CHECK(far.format_event_time(start, {"Europe/Moscow", true}) == "today at 21:00 (Moscow, UTC+3)");
    CHECK(far.format_event_time(start, {"Europe/Moscow"}) == "4 July at 01:00 (Novosibirsk, UTC+7)");
    CHECK(far.format_event_time(start, {"UTC", true}) == "today at 18:00 UTC");
    CHECK(far.with_full_dates().format_event_time(start, {"Asia/Kathmandu", true}) ==
          "3 July 2026 at 23:45 (Kathmandu, UTC+5:45)");
    CHECK(far.format_event_time(parse_time("2026-12-01T18:00:00Z"), {"Europe/Berlin", true}) ==
          "1 December at 19:00 (Berlin, UTC+1)");
    for (const auto* unknown : {"UTC", "", "Nowhere/Land"}) {
        CHECK(
            reader(unknown).format_event_time(start, {"Europe/Berlin"}) == "today at 20:00 (Berlin, UTC+2)");
        CHECK(reader(unknown).format_event_time(start) == "today at 18:00 UTC");
    }
}
