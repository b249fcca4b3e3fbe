#include "coursegate/async/batcher.hpp"
#include "coursegate/async/task_group.hpp"
#include "coursegate/testkit/run.hpp"

#include <catch2/catch.hpp>

#include <algorithm>
#include <stdexcept>
#include <vector>

using namespace coursegate;
using namespace std::chrono_literals;

namespace {

using batches = std::vector<std::vector<int>>;

// Serves callers in batches; the test decides when each batch ends.
struct batch_fixture
{
    batch_fixture(async::executor ex, std::size_t limit, const async::batch_options& options)
        : callers(ex), batcher(
                           ex, limit,
                           [this](std::vector<int> all) -> async::task<void> {
                               begun.push_back(all);
                               ++running;
                               max_running = std::max(max_running, running);
                               while (!may_end)
                                   co_await testkit::yield();
                               --running;
                               if (is_down)
                                   throw base::dependency_down("away");
                               if (all.front() == failing_item)
                                   throw std::runtime_error("no");
                           },
                           options)
    {}

    void submit(int item)
    {
        callers.spawn("somebody", [this, item]() -> async::task<void> {
            try {
                co_await batcher.add(item);
                served.push_back(item);
            }
            catch (const std::runtime_error&) {
                failed.push_back(item);
            }
        });
    }

    async::task_group callers;
    batches begun;
    int running = 0, max_running = 0, failing_item = -1;
    bool may_end = false, is_down = false;
    std::vector<int> served, failed;
    async::batcher<int> batcher;
};

} // namespace

TEST_CASE("items added during a batch go into the next one, and no batch exceeds the limit")
{
    boost::asio::io_context loop;
    testkit::run(loop, []() -> async::task<void> {
        const auto ex = co_await async::this_executor();
        batch_fixture fixture{ex, 3, {}};
        for (int i = 0; i < 6; ++i)
            fixture.submit(i);
        co_await testkit::yield();
        fixture.may_end = true;
        co_await fixture.callers.close(/*cancel=*/false);
        CHECK(fixture.begun == batches{{0}, {1, 2, 3}, {4, 5}});
        CHECK(fixture.served.size() == 6);
        CHECK(fixture.max_running == 1);
    });
}

TEST_CASE("batches run concurrently up to the limit, and every item is in one of them")
{
    boost::asio::io_context loop;
    testkit::run(loop, []() -> async::task<void> {
        const auto ex = co_await async::this_executor();
        batch_fixture fixture{ex, 4, {.concurrency = 2}};
        for (int i = 0; i < 50; ++i)
            fixture.submit(i);
        co_await testkit::yield();
        fixture.may_end = true;
        co_await fixture.callers.close(/*cancel=*/false);
        CHECK(fixture.max_running == 2);
        std::vector<int> all;
        for (const auto& b : fixture.begun) {
            CHECK(b.size() <= 4);
            all.insert(all.end(), b.begin(), b.end());
        }
        std::sort(all.begin(), all.end());
        CHECK(all.size() == 50);
        CHECK(std::adjacent_find(all.begin(), all.end()) == all.end());
        CHECK(fixture.served.size() == 50);
    });
}

TEST_CASE("an exception in a batch reaches only the callers in that batch")
{
    boost::asio::io_context loop;
    testkit::run(loop, []() -> async::task<void> {
        const auto ex = co_await async::this_executor();
        batch_fixture fixture{ex, 3, {}};
        fixture.failing_item = 1;
        for (int i = 0; i < 6; ++i)
            fixture.submit(i);
        co_await testkit::yield();
        fixture.may_end = true;
        co_await fixture.callers.close(/*cancel=*/false);
        std::sort(fixture.failed.begin(), fixture.failed.end());
        CHECK(fixture.failed == std::vector{1, 2, 3});
        CHECK(fixture.served.size() == 3);
    });
}

TEST_CASE("a caller that is cancelled while waiting is skipped, and the others are served")
{
    boost::asio::io_context loop;
    testkit::run(loop, []() -> async::task<void> {
        const auto ex = co_await async::this_executor();
        batch_fixture fixture{ex, 3, {}};
        fixture.submit(0);
        co_await testkit::yield();
        {
            async::task_group impatient{co_await async::this_executor()};
            impatient.spawn(
                "impatient", [&fixture]() -> async::task<void> { co_await fixture.batcher.add(9); });
            co_await testkit::yield();
            co_await impatient.close();
        }
        fixture.submit(1);
        co_await testkit::yield();
        fixture.may_end = true;
        co_await fixture.callers.close(/*cancel=*/false);
        CHECK(fixture.begun == batches{{0}, {1}});
    });
}

TEST_CASE("with a pause the first caller waits for the others")
{
    boost::asio::io_context loop;
    testkit::run(loop, []() -> async::task<void> {
        const auto ex = co_await async::this_executor();
        batch_fixture fixture{ex, 3, {.pause = 20ms}};
        for (int i = 0; i < 6; ++i)
            fixture.submit(i);
        fixture.may_end = true;
        co_await fixture.callers.close(/*cancel=*/false);
        CHECK(fixture.begun == batches{{0, 1, 2}, {3, 4, 5}});
    });
}

TEST_CASE("where failures are isolated only the bad item fails, and an outage is not tried item by item")
{
    const bool is_down = GENERATE(false, true);
    boost::asio::io_context loop;
    testkit::run(loop, [&]() -> async::task<void> {
        const auto ex = co_await async::this_executor();
        batch_fixture fixture{ex, 3, {.isolate_failures = true}};
        fixture.failing_item = 1;
        fixture.is_down = is_down;
        for (int i = 0; i < 4; ++i)
            fixture.submit(i);
        co_await testkit::yield();
        fixture.may_end = true;
        co_await fixture.callers.close(/*cancel=*/false);
        std::sort(fixture.failed.begin(), fixture.failed.end());
        CHECK(fixture.begun == (is_down ? batches{{0}, {1, 2, 3}} : batches{{0}, {1, 2, 3}, {1}, {2}, {3}}));
        CHECK(fixture.failed == (is_down ? std::vector{0, 1, 2, 3} : std::vector{1}));
    });
}
