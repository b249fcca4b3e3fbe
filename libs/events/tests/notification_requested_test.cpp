#include "coursegate/events/event.hpp"
#include "coursegate/events/notification_requested.hpp"

#include <catch2/catch.hpp>

using namespace coursegate;

namespace {

events::notification_requested ticket_notification()
{
    events::notification_requested notification(events::sender::school(),
        *base::parse_uuid("0197a1b0-1000-7c33-9a01-a1b2c3d4e5f6"), "ticket/7", "Your ticket is here",
        "{title} begins {when}.", {{"title", "C++"}});
    notification.times = {{"when", *base::parse_iso8601("2026-07-03T10:00:00Z")}};
    notification.set_link("/tickets/7?from=notice", "To the ticket");
    return notification;
}

std::string error_of(const events::notification_requested& notification)
{
    const auto read = events::unwrap<events::notification_requested>(events::wrap("test", notification));
    return read.has_value() ? "" : read.error().detail;
}

} // namespace

TEST_CASE("a notification request round-trips through serialization")
{
    const auto notification = ticket_notification();
    const auto read = events::unwrap<events::notification_requested>(events::wrap("test", notification));
    REQUIRE(read.has_value());
    CHECK(read->values == notification.values);
    CHECK(read->times == notification.times);
    CHECK(read->link == notification.link);
    CHECK(read->button == notification.button);
}

TEST_CASE("an external link or an empty placeholder value is rejected by field name")
{
    for (const auto* elsewhere :
        {"https://example.org/", "//example.org", "/\\example.org", "@example.org", ".org", "/a b", "/a\nb"})
    {
        CAPTURE(elsewhere);
        auto n = ticket_notification();
        n.link = elsewhere;
        CHECK_THAT(error_of(n), Catch::StartsWith("link: must be a site path"));
    }
    auto n = ticket_notification();
    n.values["title"] = "";
    CHECK(error_of(n) == "values.title: must not be empty");
}
