#include "handlers/middleware/body_memory_budget.hpp"

#include "coursegate/async/task_group.hpp"
#include "coursegate/testkit/run.hpp"

#include <catch2/catch.hpp>

#include <map>

using namespace coursegate;
using namespace coursegate::web_gateway;
using namespace std::chrono_literals;

namespace {

constexpr std::size_t unit = max_form_bytes / 10;

// Three files of 100 units fit, two of them from one network.
body_budget_limits budget_for_three_files()
{
    body_budget_limits out;
    out.files = {300 * unit, 200 * unit};
    out.forms = {20 * unit, 10 * unit};
    return out;
}

} // namespace

TEST_CASE("slow senders use only their share of the body budget, and never the reserve for forms")
{
    boost::asio::io_context loop{1};
    body_budget budget(budget_for_three_files());
    async::task_group gate(loop.get_executor());
    std::map<std::string, std::shared_ptr<void>> held;
    std::string admitted;
    // A body's name begins with its sender's letter.
    const auto send = [&](const std::string& name, const std::string& network, std::size_t units) {
        gate.spawn("body", [&, name, network, units]() -> async::task<void> {
            auto reservation = co_await budget.reserve(name.substr(0, 1), network, units * unit);
            held[name] = std::move(reservation);
            admitted += name + " ";
        });
    };
    const auto expect_admitted = [&](std::string expected) -> async::task<void> {
        co_await testkit::eventually_async(5s, [&] { return admitted.size() >= expected.size(); });
        CHECK(admitted == expected);
    };
    auto all = [&]() -> async::task<void> {
        send("a1", "school", 100);
        send("a2", "home", 100); // waits for the sender's first file
        send("b1", "school", 100);
        send("c1", "school", 100); // waits for the network's share
        send("d1", "home", 100);
        send("e1", "office", 11); // waits for the total file budget
        send("a3", "school", 10);
        send("b2", "school", 10); // waits for the network's share of forms
        co_await expect_admitted("a1 b1 d1 a3 ");
        held.erase("a3");
        held.erase("b1"); // the school has had its turn
        co_await expect_admitted("a1 b1 d1 a3 b2 e1 ");
        held.erase("d1");
        co_await expect_admitted("a1 b1 d1 a3 b2 e1 c1 ");
        held.erase("a1");
        co_await expect_admitted("a1 b1 d1 a3 b2 e1 c1 a2 ");
        co_await gate.close(/*cancel=*/false);
    };
    testkit::run(loop, all);
}

TEST_CASE("a body over the budget is asked to retry, and leaks no permit")
{
    boost::asio::io_context loop{1};
    auto shares = budget_for_three_files();
    shares.wait_timeout = 0s;
    body_budget budget(shares);
    const auto take = [&](const std::string& sender) {
        return testkit::run(loop, [&] { return budget.reserve(sender, sender, 200 * unit); });
    };
    auto first = take("a");
    CHECK_THROWS_AS(take("b"), async::busy);
    first = nullptr;
    CHECK(take("b") != nullptr);
}

TEST_CASE("a person's files are transferred without delay up to 12 MB, and then at 4 MB a second")
{
    bandwidth_limiter pace;
    const auto now = bandwidth_limiter::clock::now();
    CHECK(pace.reserve("a", 12'000'000, now) == 0s);
    CHECK(pace.reserve("a", 4'000'000, now) == 1s);
    CHECK(pace.reserve("b", 4'000'000, now) == 0s);
    CHECK(pace.reserve("a", 4'000'000, now + 1s) == 1s);
    CHECK(pace.reserve("a", 400'000'000, now + 2s) == bandwidth_limiter::max_wait);
    CHECK(pace.reserve("a", 12'000'000, now + 1min) == 0s);
}
