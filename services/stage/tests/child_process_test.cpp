#include "clients/child_process.hpp"

#include "coursegate/testkit/run.hpp"

#include <catch2/catch.hpp>

using namespace coursegate;
using namespace std::chrono_literals;

TEST_CASE("a child process has memory and time limits by default", "[process]")
{
    const auto run = [](const char* script, stage::process_limits limits = {}) {
        boost::asio::io_context loop;
        return testkit::run(loop, [&] { return stage::run_process({"sh", "-c", script}, limits); });
    };
    CHECK(run("dd if=/dev/null bs=100M").is_ok());
    CHECK_THAT(run("dd if=/dev/null bs=400M").errors, Catch::Contains("memory exhausted"));
    CHECK(run("ulimit -H -t").output == "10\n");
    CHECK(run("until grep -qx 1000 /proc/$$/oom_score_adj; do :; done").is_ok());

    stage::child_process waiting({"cat"}, {.time = 0s, .processor_time = 10s});
    CHECK(testkit::eventually(30s, [&] { return waiting.has_ended(); }));
}
