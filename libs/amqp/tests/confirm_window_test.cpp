#include "../src/confirm_window.hpp"

#include <catch2/catch.hpp>

#include <string>
#include <vector>

using coursegate::amqp::confirm_window;

namespace {

struct collected
{
    std::string all;
    void operator()(std::string& item) { all += item; }
};

} // namespace

TEST_CASE("a multiple confirm settles all messages up to its tag, once")
{
    confirm_window<std::string> window(10);
    CHECK(window.push("a") == 1);
    CHECK(window.push("b") == 2);
    CHECK(window.push("c") == 3);
    collected received;
    window.settle(2, /*multiple=*/false, [&](std::string& s) { received(s); });
    CHECK(received.all == "b");
    CHECK(window.size() == 2);
    CHECK(window.oldest() == "a");
    window.settle(3, /*multiple=*/true, [&](std::string& s) { received(s); });
    CHECK(received.all == "bac");
    CHECK(window.empty());
    window.settle(3, /*multiple=*/true, [&](std::string& s) { received(s); });
    window.settle(99, /*multiple=*/false, [&](std::string& s) { received(s); });
    CHECK(received.all == "bac");
    CHECK(window.push("d") == 4);
}

TEST_CASE("the window is full at its limit, and also behind one message that is never confirmed")
{
    confirm_window<std::string> window(2);
    window.push("stuck");
    window.push("x");
    CHECK(window.full());
    const auto ignore = [](std::string&) {};
    for (std::uint64_t tag = 2; !window.full() || window.size() >= 2; ++tag) {
        window.settle(tag, /*multiple=*/false, ignore);
        if (window.full())
            break;
        window.push("x");
        REQUIRE(tag < 100);
    }
    CHECK(window.oldest() == "stuck");
}

TEST_CASE("after a lost connection every open message is released and tags restart at 1")
{
    confirm_window<std::string> window(10);
    window.push("a");
    window.push("b");
    window.push("c");
    window.settle(2, /*multiple=*/false, [](std::string&) {});
    collected received;
    window.clear([&](std::string& s) { received(s); });
    CHECK(received.all == "ac");
    CHECK(window.empty());
    CHECK(window.push("d") == 1);
    CHECK(*window.find([](const std::string& s) { return s == "d"; }) == "d");
    CHECK(window.find([](const std::string& s) { return s == "a"; }) == nullptr);
}
