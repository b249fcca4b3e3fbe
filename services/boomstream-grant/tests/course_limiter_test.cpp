#include "domain/course_limiter.hpp"

#include <catch2/catch.hpp>

using namespace coursegate::boomstream_grant;
using namespace std::chrono_literals;

TEST_CASE("backfill leaves a slot to its course, and a course leaves one to the others", "[isolation]")
{
    course_limiter limiter(3);
    limiter.set_course_count(2);
    const auto backfill = limiter.try_acquire(1, call_priority::backfill);
    CHECK_FALSE(limiter.has_free_slot(1, call_priority::backfill));
    auto fresh = limiter.try_acquire(1, call_priority::fresh);
    CHECK(fresh);
    CHECK_FALSE(limiter.has_free_slot(1, call_priority::fresh));
    CHECK(limiter.has_free_slot(2, call_priority::fresh));
    fresh.reset();
    CHECK(limiter.has_free_slot(1, call_priority::fresh));
}

TEST_CASE("a 429 pauses its course, and everyone once a second course gets one", "[isolation]")
{
    course_limiter limiter;
    limiter.set_course_count(3);
    CHECK_FALSE(limiter.record_rate_limit(1, 1h));
    CHECK_FALSE(limiter.record_rate_limit(1, 1h));
    CHECK_FALSE(limiter.has_free_slot(1, call_priority::fresh));
    CHECK(limiter.record_rate_limit(2, 1h));
}
