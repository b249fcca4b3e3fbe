#include "coursegate/courses/home_view.hpp"

#include <catch2/catch.hpp>

using namespace coursegate;
using namespace coursegate::courses;

namespace {

const auto home_noon = *base::parse_iso8601("2027-01-05T09:00:00Z");

texts::localizer home_reader()
{
    static const texts::catalogue all;
    return {all, {"en", "Asia/Novosibirsk"}, home_noon};
}

library_item item_in(int hours, const std::string& kind, const std::string& title)
{
    const auto at = home_noon + std::chrono::hours(hours);
    return {kind, 5, title, "/there", at, at, "Europe/Moscow", kind == "ticket"};
}

course_view course_with_video(const std::string& title)
{
    course_view out;
    out.course_id = 5;
    auto& l = out.card.emplace().lesson;
    l.title = title;
    l.state = display_state::open;
    out.next.type = next_action::kind::watch;
    return out;
}

dashboard_view home_with(std::vector<course_view> all, std::vector<library_item> items)
{
    dashboard_view out;
    out.courses = std::move(all);
    out.sentence = "Link Stepik";
    select_course(out, std::nullopt);
    arrange_home(home_reader(), std::move(items), out);
    return out;
}

// The page from top to bottom: the urgent rows, a "[]" for each course, then the later rows. "*" marks the primary
// action.
std::string outline_of(const dashboard_view& home)
{
    std::string out;
    for (const auto& row : home.now)
        out += (row.is_primary ? "*" : "") + row.title + " ";
    for (const auto& c : home.courses)
        out += c.primary == course_action::none ? "[]" : "[*]";
    for (const auto& row : home.later)
        out += " " + row.title;
    return out;
}

} // namespace

TEST_CASE("items with a deadline come first on the home page and in the library, the earliest first")
{
    const std::vector items{item_in(-1, "live", "air"), item_in(72, "failed_renewal", "club"),
        item_in(2, "reserved_seat", "seat"), item_in(1, "failed_renewal", "channel")};
    CHECK(outline_of(home_with({course_with_video("loops")}, items)) == "*channel seat club air []");
    const auto first = library_sections(home_reader(), items).front();
    REQUIRE(first.items.size() == 3);
    CHECK_THAT(first.items[0].when, Catch::StartsWith("Payment is due by") && Catch::Contains("17:00"));
    CHECK_THAT(first.items[1].when, Catch::StartsWith("Your seat is reserved") && Catch::Contains("18:00"));
}

TEST_CASE("the home page has one primary action: what is urgent, then the lesson, then what waits")
{
    const auto loops = course_with_video("loops");
    const auto exam = item_in(0, "exam", "exam");
    CHECK(outline_of(home_with({loops, loops}, {})) == "[*][]");
    CHECK(outline_of(home_with({loops}, {exam, item_in(7, "ticket", "gig"), item_in(-1, "live", "air")})) ==
          "*air gig [] exam");
    CHECK(outline_of(home_with({loops}, {item_in(12, "ticket", "gig")})) == "*gig []");
    CHECK(outline_of(home_with({loops}, {item_in(13, "ticket", "gig")})) == "[*] gig");
    CHECK(outline_of(home_with({loops}, {item_in(2, "event", "later"), item_in(1, "event", "soon"),
                                            item_in(3, "event", "third")})) == "*soon [] later");

    auto to_buy = loops;
    to_buy.next.type = next_action::kind::buy;
    to_buy.card->lesson.state = display_state::locked;
    to_buy.card->lesson.link = "/buy";
    CHECK(outline_of(home_with({to_buy}, {exam})) == "*exam []");
    CHECK(outline_of(home_with({to_buy, course_view()}, {})) == "[*][]");
}

TEST_CASE("courses are ordered by deadline, then by the latest activity")
{
    using enum next_action::kind;
    const auto long_ago = home_noon - std::chrono::days(21);
    const next_action old_video{.type = resume, .active_at = long_ago},
        new_tasks{.type = solve, .active_at = home_noon};
    CHECK(comes_before(new_tasks, old_video));
    CHECK(comes_before({.type = solve, .deadline = home_noon, .active_at = long_ago}, new_tasks));
    CHECK(comes_before(old_video, {.type = buy, .deadline = home_noon, .active_at = home_noon}));
}

TEST_CASE("a ticket holder reads the venue's time, and nothing about Stepik")
{
    CHECK(home_with({}, {item_in(7, "ticket", "gig")}).now.at(0).when == "today at 19:00 (Moscow, UTC+3)");
    CHECK(home_with({}, {{"tickets"}}).sentence == "Everything you own is in your library.");
    CHECK(home_with({}, {}).sentence == "Link Stepik");
}

TEST_CASE("a recording is listed with its course, or on top for a person without that course")
{
    const auto talk = item_in(72, "recording", "talk");
    const auto home = home_with({course_with_video("loops")}, {talk});
    CHECK(outline_of(home) == "[*]");
    CHECK(home.courses[0].recordings.at(0).when == "Access ends: 8 January at 16:00 (Novosibirsk, UTC+7)");
    CHECK(outline_of(home_with({}, {talk})) == "*talk ");
}

TEST_CASE("the library lists every known item in its section, and each link once")
{
    std::string shown;
    for (const auto& section : library_sections(
             home_reader(), {{"purchases"}, item_in(-9, "module_completed", "old"), item_in(3, "event", "c"),
                                {"unknown"}, item_in(1, "event", "a"), {"purchases"},
                                item_in(-1, "module_completed", "new"), item_in(2, "event", "b")}))
    {
        shown += "/" + section.title + ":";
        for (const auto& item : section.items)
            shown += " " + item.title;
    }
    CHECK(shown == "/Events: a b c/Achievements: new old/More: Purchases");
}
