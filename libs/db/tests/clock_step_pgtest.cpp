// libpq measures connect_timeout by time(), which this program can set forward.
#include "pool_fixture.hpp"

#include "coursegate/testkit/tcp_proxy.hpp"

#include <catch2/catch.hpp>

#include <atomic>
#include <ctime>
#include <future>

using namespace coursegate;
using namespace coursegate::db::tests;

namespace {

std::atomic<int> seconds_ahead{0};

} // namespace

extern "C" std::time_t time(std::time_t* copy) noexcept
{
    const auto now = std::chrono::system_clock::to_time_t(std::chrono::system_clock::now()) + seconds_ahead;
    if (copy != nullptr)
        *copy = now;
    return now;
}

TEST_CASE("a clock that is set forward while a connection is being made is no timeout")
{
    fixture fixture;
    testkit::tcp_proxy proxy(fixture.empty.url());
    fixture.options.url = base::secret(proxy.url(fixture.empty.url()));
    proxy.pause();
    proxy.set_delay(20ms); // no response is there when libpq first looks for it
    auto connected =
        std::async(std::launch::async, [&] { db::session(fixture.options).execute_plain("select"); });
    REQUIRE(testkit::eventually(20s, [&] { return proxy.accepted_connections() > 0; }));
    seconds_ahead = 12;
    proxy.resume();
    CHECK_NOTHROW(connected.get());
    seconds_ahead = 0;
}
