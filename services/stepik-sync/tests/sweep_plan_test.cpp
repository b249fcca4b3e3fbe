#include "domain/sweep_plan.hpp"

#include <catch2/catch.hpp>

using namespace coursegate::stepik_sync;
using namespace std::chrono_literals;

TEST_CASE("the page count comes from the last sweep, or else from the number of students")
{
    CHECK(expected_pages(50, 5000, 20) == 50);
    CHECK(expected_pages(std::nullopt, 1000, 20) == 50);
    // Rather one page too few: the last one schedules the next.
    CHECK(expected_pages(std::nullopt, 1019, 20) == 50);
    CHECK(expected_pages(std::nullopt, 5, 20) == 1);
    CHECK(expected_pages(std::nullopt, std::nullopt, 20) == 1);
    CHECK(expected_pages(0, 100, 0) == 100);
}

TEST_CASE("a course whose last sweep failed is probed with one page")
{
    CHECK(pages_at_start(50, /*last_sweep_was_good=*/true) == 50);
    CHECK(pages_at_start(50, /*last_sweep_was_good=*/false) == 1);
}

TEST_CASE("the last scheduled page schedules what is missing")
{
    CHECK(pages_to_schedule(1, 1, 50) == 50);  // the probe worked
    CHECK(pages_to_schedule(3, 50, 50) == 50); // nothing more
    CHECK(pages_to_schedule(50, 50, 50) == 51);
    CHECK(pages_to_schedule(51, 51, 50) == 52);
}

TEST_CASE("a failing page backs off longer and longer, until the sweep fails")
{
    CHECK(page_backoff(1) == 1s);
    CHECK(page_backoff(2) == 2s);
    CHECK(page_backoff(6) == 32s);
    CHECK_FALSE(page_backoff(7));
}

TEST_CASE("a sweep is stuck only when its pages can't simply be waiting for the budget")
{
    CHECK(stall_timeout(0, 2) == 60s);
    CHECK(stall_timeout(50, 2) == 110s);
    CHECK(stall_timeout(2500, 2) == 2560s);
    CHECK(stall_timeout(1'000'000, 0.01) == 60s + 24h);
}

TEST_CASE("structures are read less often than sweeps")
{
    CHECK(structure_interval(300s) == 1h);
    CHECK(structure_backoff(1) == 5s);
    CHECK(structure_backoff(20) == 600s);
}
