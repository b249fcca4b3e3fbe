#include "domain/analytics/variant_comparison.hpp"

#include <catch2/catch.hpp>

#include <random>

using namespace coursegate::publisher;

namespace {

struct simulation_result
{
    int verdicts[3] = {}; // posts by the first winner that the author saw; 0: none
    int missed = 0;       // posts in which the first text's interval ever lost its true share
};

// 300 posts. For 30 days the first text gets 60 clicks a day and the second 20.
simulation_result simulate_daily_checks(double first_share, double second_share)
{
    std::mt19937 random(37);
    simulation_result out;
    for (int post = 0; post < 300; ++post) {
        conversion first, second;
        int verdict = 0;
        bool is_missed = false;
        for (int day = 0; day < 30 && verdict == 0; ++day) {
            first = {first.clicks + 60, first.buyers + std::binomial_distribution(60, first_share)(random)};
            second = {
                second.clicks + 20, second.buyers + std::binomial_distribution(20, second_share)(random)};
            verdict = winning_variant(first, second);
            const auto range = confidence_interval(first);
            is_missed = is_missed || first_share < range.low || first_share > range.high;
        }
        ++out.verdicts[verdict];
        out.missed += is_missed ? 1 : 0;
    }
    return out;
}

} // namespace

TEST_CASE("equal variants rarely get a winner, even when checked daily", "[results]")
{
    const double share = GENERATE(0.01, 0.05, 0.4);
    const auto result = simulate_daily_checks(share, share);
    CHECK(result.verdicts[1] + result.verdicts[2] <= 15);
    CHECK(result.missed <= 15);
}

TEST_CASE("a variant that converts three times as well wins", "[results]")
{
    const auto result = simulate_daily_checks(0.03, 0.09);
    CHECK(result.verdicts[2] >= 240);
    CHECK(result.verdicts[1] == 0);
}

TEST_CASE("a few orders, or more clicks alone, produce no winner", "[results]")
{
    // A variant is {clicks, buyers}, and the result 0 means no winner.
    CHECK(winning_variant({}, {}) == 0);
    CHECK(winning_variant({20, 3}, {20, 0}) == 0);
    CHECK(winning_variant({5000, 100}, {50, 1}) == 0);
    CHECK(winning_variant({0, 30}, {}) == 0);
    CHECK(confidence_interval({}).low == 0);
    CHECK(confidence_interval({}).high == 1);
    CHECK(confidence_interval({1, 5}).high == 1);
}

// The figures come from mpmath, which integrated the prior numerically.
TEST_CASE("intervals and verdicts agree with a reference", "[results]")
{
    CHECK(confidence_interval({20, 3}).low == Approx(0.016720416));
    CHECK(confidence_interval({20, 3}).high == Approx(0.45005249));
    CHECK(confidence_interval({100, 0}).high == Approx(0.045480768));
    CHECK(confidence_interval({5000, 2000}).low == Approx(0.37246554));
    CHECK(winning_variant({600, 18}, {600, 48}) == 0);
    CHECK(winning_variant({600, 18}, {600, 49}) == 2);
    CHECK(winning_variant({200, 14}, {2000, 40}) == 0);
    CHECK(winning_variant({200, 15}, {2000, 40}) == 1);
}
