#include "handlers/boundary/body_budget.hpp"

#include "coursegate/async/gate.hpp"
#include "coursegate/testkit/run.hpp"

#include <catch2/catch.hpp>

#include <map>

using namespace coursegate;
using namespace coursegate::web_gateway;
using namespace std::chrono_literals;

namespace {

// Three files of 100 bytes fit, two of them from one network.
body_shares room_for_three_files()
{
    body_shares out;
    out.all = 320;
    out.small = 10;
    out.kept_for_small = 20;
    out.of_network = 200;
    return out;
}

} // namespace

TEST_CASE("slow senders hold their own share of the bodies' budget, and never the room of forms")
{
    boost::asio::io_context loop{1};
    body_budget budget(room_for_three_files());
    async::gate gate(loop.get_executor());
    std::map<std::string, std::shared_ptr<void>> held;
    std::string admitted;
    // A body's name begins with its sender's letter.
    const auto send = [&](const std::string& name, const std::string& network, std::size_t bytes) {
        gate.spawn("body", [&, name, network, bytes]() -> async::task<void> {
            auto room = co_await budget.take(name.substr(0, 1), network, bytes);
            held[name] = std::move(room);
            admitted += name + " ";
        });
    };
    const auto until = [&](std::string wanted) -> async::task<void> {
        co_await testkit::eventually_async(5s, [&] { return admitted.size() >= wanted.size(); });
        CHECK(admitted == wanted);
    };
    auto all = [&]() -> async::task<void> {
        send("a1", "school", 100);
        send("a2", "home", 100); // waits for the sender's first file
        send("b1", "school", 100);
        send("c1", "school", 100); // waits for the network's share
        send("d1", "home", 100);
        send("e1", "office", 11); // waits for the room of all files
        send("a3", "school", 10);
        co_await until("a1 b1 d1 a3 ");
        held.erase("a3");
        held.erase("b1");
        co_await until("a1 b1 d1 a3 c1 ");
        held.erase("d1");
        co_await until("a1 b1 d1 a3 c1 e1 ");
        held.erase("a1");
        co_await until("a1 b1 d1 a3 c1 e1 a2 ");
        co_await gate.close(false);
    };
    testkit::run(loop, all);
}

TEST_CASE("a body that finds no room is told to come back, and takes no place along")
{
    boost::asio::io_context loop{1};
    auto shares = room_for_three_files();
    shares.patience = 0s;
    body_budget budget(shares);
    const auto take = [&](const std::string& sender) {
        return testkit::run(loop, [&] { return budget.take(sender, sender, 200); });
    };
    auto first = take("a");
    CHECK_THROWS_AS(take("b"), async::busy);
    first = nullptr;
    CHECK(take("b") != nullptr);
}

TEST_CASE("a person's files travel at once up to 12 MB, and then at 4 MB a second")
{
    byte_pace pace;
    const auto now = byte_pace::clock::now();
    CHECK(pace.take("a", 12'000'000, now) == 0s);
    CHECK(pace.take("a", 4'000'000, now) == 1s);
    CHECK(pace.take("b", 4'000'000, now) == 0s);
    CHECK(pace.take("a", 4'000'000, now + 1s) == 1s);
    CHECK(pace.take("a", 400'000'000, now + 2s) == byte_pace::longest_wait);
    CHECK(pace.take("a", 12'000'000, now + 1min) == 0s);
}
