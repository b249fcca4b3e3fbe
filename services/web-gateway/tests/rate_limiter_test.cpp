#include "domain/middleware/rate_limiter.hpp"

#include <catch2/catch.hpp>

using namespace coursegate::web_gateway;
using namespace std::chrono_literals;

TEST_CASE("a burst up to the limit is allowed, and then requests follow the refill rate")
{
    rate_limiter limiter(60);
    const rate_limiter::clock::time_point start{1h};
    for (int i = 59; i >= 0; --i) {
        const auto decision = limiter.try_acquire("anna", start);
        CHECK(decision.allowed);
        CHECK(decision.limit == 60);
        CHECK(decision.remaining == i);
        CHECK(decision.reset_after == std::chrono::seconds(60 - i));
    }
    const auto over = limiter.try_acquire("anna", start);
    CHECK_FALSE(over.allowed);
    CHECK(over.remaining == 0);
    CHECK(over.retry_after == 1s);
    CHECK(over.reset_after == 60s);
    CHECK(limiter.try_acquire("boris", start).allowed); // nobody pays for another

    // What was rejected has cost nothing: a second brings one request back, whatever was tried in it.
    CHECK_FALSE(limiter.try_acquire("anna", start + 999ms).allowed);
    CHECK(limiter.try_acquire("anna", start + 1s).allowed);
    CHECK_FALSE(limiter.try_acquire("anna", start + 1s).allowed);
    const auto later = limiter.try_acquire("anna", start + 10min);
    CHECK(later.allowed);
    CHECK(later.remaining == 59);
}

TEST_CASE("a steady stream below the rate is never refused, one above it is held to it")
{
    rate_limiter limiter(600);
    rate_limiter::clock::time_point now{1h};
    int allowed = 0;
    for (int i = 0; i < 6000; ++i, now += 100ms) // ten a second, ten minutes
        allowed += limiter.try_acquire("steady", now).allowed;
    CHECK(allowed == 6000);

    allowed = 0;
    for (int i = 0; i < 6000; ++i, now += 10ms) // a hundred a second, one minute
        allowed += limiter.try_acquire("fast", now).allowed;
    CHECK(allowed == 600 + 599); // what the bucket held, and what came back in 59.99 s
}

TEST_CASE("the bucket of a caller that was idle for a minute is removed")
{
    rate_limiter limiter(60);
    const rate_limiter::clock::time_point start{1h};
    for (int i = 0; i < 5000; ++i)
        limiter.try_acquire("caller " + std::to_string(i), start);
    CHECK(limiter.size() == 5000);
    for (int i = 0; i < 5000; ++i)
        limiter.try_acquire("other " + std::to_string(i), start + 2min);
    CHECK(limiter.size() <= 5000);
}
