#include "domain/discovery.hpp"

#include <catch2/catch.hpp>

using namespace coursegate::stepik_sync;
using namespace std::chrono_literals;
using enum discovery_method;

TEST_CASE("a course takes the discovery with the fewest calls for a round", "[discovery]")
{
    CHECK(cheapest_discovery({.students = 30, .lessons = 50}) == students);
    CHECK(cheapest_discovery({.students = 1000, .lessons = 50}) == submissions);
    CHECK(cheapest_discovery({.pages = 50, .students = 1000, .lessons = 50}) == pages);
    CHECK(cheapest_discovery({.pages = 500, .students = 10'000, .lessons = 50}) == submissions);
    CHECK(cheapest_discovery({.pages = 1500, .students = 30, .lessons = 50}) == students);
}

TEST_CASE("a short gradebook is swept, and so is one with a fixed interval", "[discovery]")
{
    CHECK(cheapest_discovery({.pages = 10, .students = 1, .lessons = 50}) == pages);
    CHECK(cheapest_discovery({.pages = 11, .students = 1, .lessons = 50}) == students);
    CHECK(cheapest_discovery({.pages = 500, .students = 1, .has_fixed_interval = true}) == pages);
}

TEST_CASE("without submissions, the cheaper of the other ways is taken", "[discovery]")
{
    CHECK(cheapest_discovery({.pages = 500, .students = 10'000, .are_submissions_suspended = true}) == pages);
    CHECK(
        cheapest_discovery({.pages = 1500, .students = 300, .are_submissions_suspended = true}) == students);
}

TEST_CASE("three misses suspend the hints, and earlier hits do not excuse them", "[discovery]")
{
    const int trusted = next_miss_score(0, {.hits = 1000});
    CHECK_FALSE(hint_suspension(next_miss_score(trusted, {.misses = 2}), {}));
    const int score = next_miss_score(trusted, {.misses = 3});
    CHECK(hint_suspension(score, {}) == 1h);
    CHECK(hint_suspension(score, {.is_outage = true}) == 2min);
    CHECK(next_miss_score(4, {.hits = 20, .misses = 10}) == 4);
}
