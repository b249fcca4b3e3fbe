#include "domain/middleware/time_budget.hpp"

#include <catch2/catch.hpp>

namespace coursegate::web_gateway {

TEST_CASE("only work that overlaps uses up a time budget", "[limits]")
{
    using namespace std::chrono_literals;
    time_budget budget(500ms, 500ms);
    auto now = time_budget::clock::now();
    for (int round = 0; round < 7; ++round, now += 100ms) {
        budget.charge("sequential", 100ms, now);
        budget.charge("parallel", 100ms, now);
        budget.charge("parallel", 100ms, now);
    }
    CHECK(budget.wait_of("sequential", now) == 0ms);
    CHECK(budget.wait_of("parallel", now) == 200ms);
    CHECK(budget.wait_of("parallel", now + 200ms) == 0ms);
    CHECK(budget.wait_of("newcomer", now) == 0ms);

    SECTION("requests that hung neither add debt nor clear it")
    {
        for (const auto* caller : {"sequential", "parallel"})
            budget.charge(caller, 25s, now - 25s);
        CHECK(budget.wait_of("sequential", now) == 0ms);
        CHECK(budget.wait_of("parallel", now) == 200ms);
    }
}

} // namespace coursegate::web_gateway
