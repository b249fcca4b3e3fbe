#include "../src/pool_load.hpp"

#include <catch2/catch.hpp>

using namespace std::chrono_literals;

TEST_CASE("a pool is quiet under timers, and busy under load", "[idle]")
{
    coursegate::db::pool_load::clock::time_point now{};
    coursegate::db::pool_load load(15s, now);
    // One transaction each second; returns how often the pool was quiet.
    const auto quiet_seconds = [&](int seconds, std::chrono::milliseconds length) {
        int quiet = 0;
        for (int i = 0; i < seconds; ++i) {
            now += 1s;
            load.add_transaction(now - length, now);
            quiet += load.is_quiet(now) ? 1 : 0;
        }
        return quiet;
    };
    CHECK(quiet_seconds(14, 10ms) == 0);
    CHECK(quiet_seconds(600, 10ms) == 600);
    CHECK(quiet_seconds(1, 300ms) == 0);
    CHECK(quiet_seconds(600, 30ms) == 0);
    CHECK(load.is_quiet(now + 30s));
}
