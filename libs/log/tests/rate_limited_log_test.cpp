#include "log_capture.hpp"

#include "coursegate/log/rate_limited_log.hpp"

#include <catch2/catch.hpp>

using namespace coursegate;
using namespace std::chrono_literals;
using log::log_capture;
using log::rate_limited_log;

namespace {

rate_limited_log::clock::time_point fake_now{1h};

void log_rejections(rate_limited_log& limiter, const std::string& network, int times = 1)
{
    for (int i = 0; i < times; ++i)
        limiter.write(
            network, log::logger(), log::level::warning, "refused", {{"network", network}, {"number", i}});
}

} // namespace

TEST_CASE("repeated lines are limited per minute, and the rest are summarized with a count")
{
    const log_capture lines;
    rate_limited_log limiter(3, 100, [] { return fake_now; });
    log_rejections(limiter, "a", 10);
    log_rejections(limiter, "b");
    CHECK(lines.all().size() == 4);

    fake_now += 61s;
    limiter.write_summaries();
    REQUIRE(lines.all().size() == 5);
    const auto sum = lines.last();
    CHECK(sum["message"] == "refused");
    CHECK(sum["network"] == "a");
    CHECK(sum["number"] == 3); // the first that it stands for
    CHECK(sum["times"] == 7);

    log_rejections(limiter, "a");
    CHECK(lines.all().size() == 6);
}

TEST_CASE("log lines and memory are bounded for any number of networks")
{
    const log_capture lines;
    {
        rate_limited_log limiter(2, 10, [] { return fake_now; });
        for (int i = 0; i < 1'000; ++i)
            log_rejections(limiter, std::to_string(i));
        CHECK(lines.all().size() == 12);
    }
    CHECK(lines.last()["times"] == 988);
    CHECK_FALSE(lines.last().contains("network"));
}
