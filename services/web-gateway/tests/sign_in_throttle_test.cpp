#include "domain/sign_in/sign_in_throttle.hpp"

#include <catch2/catch.hpp>

#include <functional>
#include <queue>
#include <vector>

using namespace coursegate::web_gateway;
using namespace std::chrono_literals;

namespace {

using clock = sign_in_throttle::clock;

const std::vector<sign_in_throttle::network> school{{"203.0.113.7"}};
const clock::time_point morning{100h};

// Everybody comes at once, every fifth mistypes the first time and needs ten seconds for the second. Returns when the
// last one has signed in.
clock::duration time_to_sign_in_all(sign_in_throttle& throttle, int students)
{
    struct moment
    {
        clock::time_point at;
        int student;
        bool is_retry;
        bool has_slot;
        bool operator>(const moment& other) const { return at > other.at; }
    };
    std::priority_queue<moment, std::vector<moment>, std::greater<>> next;
    for (int i = 0; i < students; ++i)
        next.push({.at = morning, .student = i, .is_retry = false, .has_slot = false});
    auto last = morning;
    while (!next.empty()) {
        auto attempt = next.top();
        next.pop();
        const auto account = "student " + std::to_string(attempt.student);
        if (!attempt.has_slot) {
            const auto wait = throttle.reserve_slot(school, account, attempt.at);
            CHECK(wait <= sign_in_throttle::max_delay);
            attempt.at += wait;
            attempt.has_slot = true;
            next.push(attempt);
        }
        else if (attempt.student % 5 == 0 && !attempt.is_retry) {
            throttle.record_failure(school, account, attempt.at);
            next.push(
                {.at = attempt.at + 10s, .student = attempt.student, .is_retry = true, .has_slot = false});
        }
        else
            last = std::max(last, attempt.at);
    }
    return last - morning;
}

// The number of attempts per hour for an attacker who retries immediately.
int guesses_in_an_hour(const std::function<std::string(int)>& account)
{
    sign_in_throttle throttle;
    int out = 0;
    for (auto now = morning; now < morning + 1h; ++out) {
        const auto at = account(out);
        now += throttle.reserve_slot(school, at, now) + 1ms;
        throttle.record_failure(school, at, now);
    }
    return out;
}

} // namespace

TEST_CASE(
    "five hundred students behind one address sign in within five minutes, with a hundred typing errors")
{
    const int errors_before = GENERATE(0, 100);
    sign_in_throttle throttle;
    for (int i = 0; i < errors_before; ++i)
        throttle.record_failure(school, "somebody", morning);
    CHECK(time_to_sign_in_all(throttle, 500) < 5min);
}

TEST_CASE("one network gets under 1,500 guesses an hour at one account, and under 5,000 at many")
{
    CHECK(guesses_in_an_hour([](int) { return "one account"; }) < 1500);
    CHECK(guesses_in_an_hour([](int n) { return "account " + std::to_string(n); }) < 5000);
}

TEST_CASE("guesses at some accounts do not delay sign-ins to others")
{
    sign_in_throttle throttle;
    for (int i = 0; i < 300; ++i)
        throttle.record_failure(school, "anna", morning);
    for (int i = 0; i < 10; ++i)
        throttle.reserve_slot(school, "anna", morning);
    CHECK(throttle.reserve_slot(school, "anna", morning) > 10s);
    CHECK(throttle.reserve_slot(school, "boris", morning) == 0s);
    CHECK(throttle.reserve_slot(school, "boris", morning) < 1s);
    CHECK(throttle.reserve_slot({{"203.0.113.8"}}, "anna", morning) == 0s); // another network
}

TEST_CASE("a wide network is throttled when its subnets are not, and old failures expire")
{
    sign_in_throttle throttle;
    const auto from = [](int part) {
        return std::vector<sign_in_throttle::network>{{"part " + std::to_string(part), 50}, {"whole", 100}};
    };
    for (int i = 0; i < 120; ++i)
        throttle.record_failure(from(i), "account " + std::to_string(i), morning);
    throttle.reserve_slot(from(1000), "anna", morning);
    CHECK(throttle.reserve_slot(from(1001), "boris", morning) > 0s);
    throttle.reserve_slot(from(1002), "anna", morning + 2h);
    CHECK(throttle.reserve_slot(from(1003), "boris", morning + 2h) == 0s);
}
