// How many requests a caller may send: a bucket that holds a minute's worth and fills evenly, so that a burst
// is served and a steady stream is held to the rate. Of this process alone: with several gateways behind a
// balancer a caller has as many buckets.
#pragma once

#include <chrono>
#include <string>
#include <unordered_map>

namespace coursegate::web_gateway {

struct allowance
{
    bool allowed = true;
    int limit = 0;                   // requests a minute
    int remaining = 0;               // that would be let through now
    std::chrono::seconds full_in{0}; // until `remaining` is `limit` again, rounded up
    std::chrono::seconds next_in{0}; // when not allowed: until one would be, at least 1
};

// One thread at a time.
class rate_limiter
{
public:
    using clock = std::chrono::steady_clock;

    explicit rate_limiter(int per_minute); // 0: there is no limit

    bool is_on() const { return limit_ > 0; }

    // Where there is a limit: takes one of `caller`'s requests, if one is left; a refused one costs nothing.
    allowance take(const std::string& caller, clock::time_point now);

    // Callers that are remembered: those with less than a full bucket, and some that have filled up since.
    std::size_t size() const { return full_at_.size(); }

private:
    void forget_full(clock::time_point now);

    int limit_;
    clock::duration each_; // in which one request's worth comes back
    std::unordered_map<std::string, clock::time_point> full_at_;
    std::size_t look_again_at_ = 1000;
};

} // namespace coursegate::web_gateway
