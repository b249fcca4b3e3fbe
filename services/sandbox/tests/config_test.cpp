#include "config.hpp"

#include <catch2/catch.hpp>

using namespace coursegate;
using namespace coursegate::sandbox;

TEST_CASE("a sandbox needs no setting at all")
{
    runtime::environment env(std::vector<std::pair<std::string, std::string>>{});
    const auto config = read_config(env);
    env.throw_if_errors();
    CHECK(config.port == 8090);
    CHECK(config.students == 0);
}

TEST_CASE("all errors in the sandbox's settings are reported together")
{
    runtime::environment env(std::vector<std::pair<std::string, std::string>>{
        {"PORT", "0"}, {"SANDBOX_STUDENTS", "many"}, {"ADMIN_PORT", "-1"}, {"LOG_LEVEL", "loud"}});
    read_config(env);
    try {
        env.throw_if_errors();
        FAIL("no fault was found");
    }
    catch (const base::bad_configuration& e) {
        for (const char* name : {"PORT", "SANDBOX_STUDENTS", "ADMIN_PORT", "LOG_LEVEL"})
            CHECK_THAT(std::string(e.what()),
                Catch::Contains(std::string(name) + ":") || Catch::Contains(std::string(name) + " "));
    }
}
