// Histories of one student's access, played against web-gateway, boomstream-grant and PostgreSQL in one process.
// docs/development/testing.md explains the method, and how to start a run or replay a failure.
#include "kept_histories.hpp"
#include "random_history.hpp"
#include "shrink.hpp"

#include <catch2/catch.hpp>
#include <fmt/format.h>

#include <cstdlib>
#include <iostream>
#include <random>

using namespace coursegate::histories;

namespace {

constexpr std::uint64_t fixed_seeds = 5;
constexpr int default_run_minutes = 45;
// What a run of the default length must reach.
constexpr int min_steps = 20'000;
constexpr int min_steps_of_each_action = 100;

std::uint64_t number_from_environment(const char* name, std::uint64_t otherwise)
{
    const char* text = std::getenv(name);
    return text ? std::stoull(text) : otherwise;
}

std::string describe(const playback& played)
{
    if (!played.failure)
        return "no failure after\n" + format_history(played.steps);
    return fmt::format("{}: {}, after\n{}", word_of(played.failure->kind), played.failure->detail,
        format_history(played.steps));
}

// Plays random histories, and goes on after a failure.
struct search
{
    void play_seed(std::uint64_t seed)
    {
        const auto played = school.play(random_history(seed));
        steps += std::ssize(played.steps);
        for (const auto& one : played.steps)
            ++steps_by_action[one.kind];
        if (!played.failure)
            return;
        const auto shrunk = shrink(school, played);
        if (failures.insert(describe(shrunk)).second)
            std::cout << fmt::format("after {} steps, seed {}: failure {}", steps, seed, describe(shrunk))
                      << std::endl;
    }

    void require_no_failure() const
    {
        for (const auto& text : failures)
            FAIL_CHECK(text);
    }

    player school;
    std::int64_t steps = 0; // without those of shrinking
    std::map<action, int> steps_by_action;
    std::set<std::string> failures;
};

} // namespace

TEST_CASE("the kept histories pass")
{
    player school;
    for (const auto& [claim, text] : kept_histories) {
        const auto steps = parse_history(text);
        const auto played = school.play(steps);
        INFO(claim << ": " << describe(played));
        CHECK_FALSE(played.failure.has_value());
        CHECK(format_history(played.steps) == format_history(steps)); // No step was impossible.
    }
}

TEST_CASE("the random histories of fixed seeds have no failure", "[slow]")
{
    search fixed;
    for (std::uint64_t seed = 1; seed <= fixed_seeds; ++seed)
        fixed.play_seed(seed);
    fixed.require_no_failure();
}

TEST_CASE("a run of new histories has no failure", "[.long]")
{
    using clock = std::chrono::steady_clock;
    const auto first_seed = number_from_environment("TEST_SEED", std::random_device()());
    const auto minutes = number_from_environment("HISTORY_MINUTES", default_run_minutes);
    std::cout << fmt::format("a run of {} minutes from TEST_SEED={}", minutes, first_seed) << std::endl;

    search run;
    const auto start = clock::now();
    auto seed = first_seed;
    while (clock::now() < start + std::chrono::minutes(minutes))
        run.play_seed(seed++);

    const std::chrono::duration<double> elapsed = clock::now() - start;
    std::cout << fmt::format("{} histories from TEST_SEED={}: {} steps, {:.1f} a second\n", seed - first_seed,
        first_seed, run.steps, static_cast<double>(run.steps) / elapsed.count());
    for (const auto kind : every<action>())
        std::cout << fmt::format("{:6} {}\n", run.steps_by_action[kind], word_of(kind));

    run.require_no_failure();
    if (minutes < default_run_minutes)
        return;
    CHECK(run.steps >= min_steps);
    for (const auto& [kind, count] : run.steps_by_action) {
        INFO(word_of(kind));
        CHECK(count >= min_steps_of_each_action);
    }
}

TEST_CASE("the history in HISTORY passes", "[.replay]")
{
    const char* text = std::getenv("HISTORY");
    REQUIRE(text != nullptr);
    const auto played = player().play(parse_history(text));
    INFO(describe(played));
    CHECK_FALSE(played.failure.has_value());
}
