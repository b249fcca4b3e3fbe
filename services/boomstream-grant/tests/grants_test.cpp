#include "domain/grant_enums.hpp"
#include "domain/retry_backoff.hpp"

#include <catch2/catch.hpp>

using namespace coursegate::boomstream_grant;
using namespace std::chrono_literals;

TEST_CASE("the backoff after a rejection doubles up to an hour")
{
    CHECK(backoff_after_rejection(1, 0) == 2s);
    CHECK(backoff_after_rejection(2, 0) == 4s);
    CHECK(backoff_after_rejection(5, 0) == 32s);
    CHECK(backoff_after_rejection(100, 0) == 1h);
    CHECK(backoff_after_rejection(1, 1) == 1500ms); // spread: at most a quarter less
}

TEST_CASE("the backoff after a call that was not sent doubles up to half a minute")
{
    CHECK(backoff_after_unsent(1, 0) == 500ms);
    CHECK(backoff_after_unsent(3, 0) == 2s);
    CHECK(backoff_after_unsent(60, 0) == 30s);
}

TEST_CASE("a rejected key is distinguished from a rejected student")
{
    for (const auto* message : {"Invalid API key", "Unauthorized", "Application not found", "Access denied"})
    {
        CAPTURE(message);
        CHECK(is_api_key_error(message));
        CHECK_FALSE(needs_manual_fix(message));
    }
    for (const auto* message : {"Media not found", "Subscription NOT FOUND"}) {
        CAPTURE(message);
        CHECK_FALSE(is_api_key_error(message));
        CHECK(needs_manual_fix(message));
    }
    CHECK_FALSE(is_api_key_error("Something went wrong"));
    CHECK_FALSE(needs_manual_fix("Something went wrong"));
    CHECK_FALSE(needs_manual_fix("Method not found"));
}
