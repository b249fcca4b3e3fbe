#include "domain/event_log/feed_position.hpp"

#include <catch2/catch.hpp>

using namespace coursegate::web_gateway;

TEST_CASE("an event log cursor survives a round trip through the client")
{
    feed_cursor cursor;
    cursor.after = {18446744073709551615ULL, 42};
    auto back = parse_feed_cursor(to_string(cursor));
    REQUIRE(back.has_value());
    CHECK(back->after == cursor.after);
    CHECK(to_string(cursor) == "18446744073709551615.42");
    for (const auto* text :
        {"", ".", "1", "1.", ".1", "1.2.", "1.2.9.5.4", "1.-2", "x.1", "1.2 ", "18446744073709551616.1"})
        CHECK_FALSE(parse_feed_cursor(text).has_value());
    CHECK(feed_position{1, 9} < feed_position{2, 1});
    CHECK(feed_position{2, 1} < feed_position{2, 2});
}

TEST_CASE("a cursor remembers which transactions ran when the stream began, until the log is beyond them")
{
    feed_cursor cursor;
    cursor.after = {10, 0};
    cursor.started_at = 14;
    cursor.running = {10, 12};
    CHECK(to_string(cursor) == "10.0.14.10.12");
    auto back = parse_feed_cursor(to_string(cursor));
    REQUIRE(back.has_value());
    CHECK_FALSE(back->existed_at_start({10, 5})); // was not committed yet
    CHECK(back->existed_at_start({11, 6}));
    CHECK_FALSE(back->existed_at_start({12, 7}));
    CHECK(back->existed_at_start({13, 8}));
    CHECK_FALSE(back->existed_at_start({14, 9}));
    back->advance_to({12, 7});
    back->advance_to({10, 5});
    CHECK(to_string(*back) == "12.7.14.10.12");
    back->advance_to({14, 9});
    CHECK(to_string(*back) == "14.9");
}
