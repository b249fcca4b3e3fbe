#include "coursegate/courses/sync_estimate.hpp"

#include <catch2/catch.hpp>

using namespace coursegate::courses;

TEST_CASE("without recent syncs the estimate is the default")
{
    const auto estimate = estimate_sync({});
    CHECK(estimate.seconds == 2);
    CHECK(estimate.waiting == 0);
    CHECK(estimate.note.empty());
}

TEST_CASE("the estimate includes the requests queued ahead")
{
    recent_syncs recent;
    recent.waiting = 40;
    CHECK(estimate_sync(recent).seconds == 22);
    recent.gaps_seconds = {1, 1, 1, 30};
    CHECK(estimate_sync(recent).seconds == 42);
}

TEST_CASE("the estimate is the 90th percentile, not the fastest time")
{
    recent_syncs recent;
    recent.took_seconds = {0.2, 0.2, 0.3, 0.2, 0.2, 0.2, 0.3, 0.2, 0.2, 6.5, 0.2}; // one of eleven
    CHECK(estimate_sync(recent).seconds == 1);
    recent.took_seconds = {0.2, 6.5};
    CHECK(estimate_sync(recent).seconds == 7);
}

TEST_CASE("there is no estimate while Stepik is unavailable")
{
    recent_syncs recent;
    recent.stepik_readable = false;
    recent.problem = "The secret is wrong.";
    const auto e = estimate_sync(recent);
    CHECK_FALSE(e.seconds);
    CHECK(e.note.contains("The secret is wrong."));
}
