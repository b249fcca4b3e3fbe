#include "config.hpp"

#include <catch2/catch.hpp>

using namespace coursegate;
using namespace coursegate::stepik_sync;

TEST_CASE("everything has a default")
{
    runtime::environment env(std::vector<std::pair<std::string, std::string>>{});
    const auto config = read_config(env);
    env.throw_if_errors();
    CHECK(config.stepik_url == "https://stepik.org");
    CHECK(config.requests_per_second == 2);
    CHECK(config.concurrency == 2);
    CHECK(config.sweep_every.count() == 300);
    CHECK_FALSE(config.sweep_interval_seconds);
}

TEST_CASE("all configuration errors are reported together")
{
    runtime::environment env(std::vector<std::pair<std::string, std::string>>{{"STEPIK_URL", "ftp://x"},
        {"STEPIK_CONCURRENCY", "0"}, {"STEPIK_SWEEP_SECONDS", "soon"}, {"STEPIK_REQUESTS_PER_SECOND", "-1"}});
    read_config(env);
    try {
        env.throw_if_errors();
        FAIL("no fault was found");
    }
    catch (const base::bad_configuration& error) {
        for (const char* name :
            {"STEPIK_URL", "STEPIK_CONCURRENCY", "STEPIK_SWEEP_SECONDS", "STEPIK_REQUESTS_PER_SECOND"})
            CHECK_THAT(std::string(error.what()), Catch::Contains(name));
    }
}
