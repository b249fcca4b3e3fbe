#include "coursegate/testkit/process.hpp"

#include <catch2/catch.hpp>

#include <csignal>
#include <cstdlib>
#include <set>

using namespace coursegate;
using namespace std::chrono_literals;

namespace {

testkit::process_options shell(const std::string& script)
{
    testkit::process_options options;
    options.program = "/bin/sh";
    options.arguments = {"-c", script};
    return options;
}

} // namespace

TEST_CASE("a program gets the environment it is given and nothing of the test's own")
{
    ::setenv("TEST_OF_PROCESS", "inherited", 1);
    auto o = shell("echo \"[$GIVEN] [$TEST_OF_PROCESS]\"; echo to-stderr >&2; exit 3");
    o.environment["GIVEN"] = "it's = \"given\"";
    testkit::process process(o);
    CHECK(process.wait(10s) == 3);
    CHECK(process.output().contains("[it's = \"given\"] []"));
    CHECK(process.output().contains("to-stderr"));
}

TEST_CASE("a running program can be watched, killed and waited for")
{
    testkit::process process(
        shell("echo '{\"message\":\"ready\",\"port\":4711,\"host\":\"h\"}'; exec tail -f /dev/null"));
    CHECK(process.wait_for_output("ready", 10s));
    CHECK(process.logged_field("ready", "port") == "4711");
    CHECK(process.logged_field("ready", "host") == "h");
    CHECK_FALSE(process.logged_field("ready", "none"));
    CHECK_FALSE(process.logged_field("never", "port"));
    CHECK(process.running());
    CHECK_FALSE(process.wait(50ms));
    process.kill(SIGKILL);
    CHECK(process.wait(10s) == 128 + SIGKILL);
    CHECK_FALSE(process.running());
    process.kill(SIGKILL);
}

TEST_CASE("stop sends SIGTERM first and SIGKILL later")
{
    testkit::process polite(shell("trap 'exit 0' TERM; echo up; while :; do :; done"));
    REQUIRE(polite.wait_for_output("up", 10s));
    CHECK(polite.stop() == 0);
    testkit::process deaf(shell("trap '' TERM; echo up; exec tail -f /dev/null"));
    REQUIRE(deaf.wait_for_output("up", 10s));
    CHECK(deaf.stop(200ms) == 128 + SIGKILL);
}

TEST_CASE("waiting for output of a program that ended does not take the whole limit")
{
    testkit::process process(shell("echo one"));
    const auto began = std::chrono::steady_clock::now();
    CHECK_FALSE(process.wait_for_output("two", 60s));
    CHECK(std::chrono::steady_clock::now() - began < 30s);
}

TEST_CASE("a process ends with the object that started it")
{
    pid_t pid = 0;
    {
        testkit::process process(shell("exec tail -f /dev/null"));
        pid = process.pid();
        CHECK(::kill(pid, 0) == 0);
    }
    CHECK(::kill(pid, 0) != 0);
}

TEST_CASE("a program that is not there is an error at once")
{
    testkit::process_options o;
    o.program = "/no/such/program";
    CHECK_THROWS_AS(testkit::process(o), std::system_error);
}

TEST_CASE("a free port is given out once, also while nobody listens on it")
{
    std::set<int> ports;
    for (int i = 0; i < 400; ++i) // by chance alone, ten of them would repeat
        REQUIRE(ports.insert(testkit::free_port()).second);
    CHECK_FALSE(testkit::reserve_port(*ports.begin()));
}
