#include "coursegate/events/event.hpp"
#include "coursegate/events/notification_requested.hpp"

#include <catch2/catch.hpp>

using namespace coursegate;

namespace {

events::notification_requested ticket_notification()
{
    events::notification_requested n(events::sender::school(),
        *base::parse_uuid("0197a1b0-1000-7c33-9a01-a1b2c3d4e5f6"), "ticket/7", "Your ticket is here",
        "{title} begins {when}.", {{"title", "C++"}});
    n.times = {{"when", *base::parse_iso8601("2026-07-03T10:00:00Z")}};
    n.set_link("/tickets/7?from=notice", "To the ticket");
    return n;
}

std::string error_of(const events::notification_requested& n)
{
    const auto read = events::unwrap<events::notification_requested>(events::wrap("test", n));
    return read.has_value() ? "" : read.error().detail;
}

} // namespace

TEST_CASE("a notification request round-trips through serialization")
{
    const auto n = ticket_notification();
    const auto read = events::unwrap<events::notification_requested>(events::wrap("test", n));
    REQUIRE(read.has_value());
    CHECK(read->values == n.values);
    CHECK(read->times == n.times);
    CHECK(read->link == n.link);
    CHECK(read->button == n.button);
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
