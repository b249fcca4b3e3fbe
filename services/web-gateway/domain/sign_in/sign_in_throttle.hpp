// Throttles sign-in attempts per network; it has no clock of its own. Failures delay a network but do not
// lock it out: a school behind one address gets in on a morning of typing errors, while somebody who guesses
// for hours gets slower with every guess. The state is per process.
#pragma once

#include <array>
#include <chrono>
#include <string>
#include <unordered_map>
#include <vector>

namespace coursegate::web_gateway {

// Not thread-safe.
class sign_in_throttle
{
public:
    using clock = std::chrono::steady_clock;

    static constexpr double free_failures = 50; // per hour and IP address, which a whole school may share

    struct network
    {
        std::string name;
        double free = free_failures; // failures per hour that cause no delay; a wider network gets more
    };

    // The longest delay of an attempt.
    static constexpr std::chrono::seconds max_delay{50};

    // Returns how long the next attempt from these networks must wait, and reserves that slot unless the wait
    // exceeds `max_delay`. Attempts at accounts with a failure in the last hour have their own, slower slots,
    // so guessing there delays nobody else.
    clock::duration reserve_slot(
        const std::vector<network>& from, const std::string& account, clock::time_point now);

    void record_failure(const std::vector<network>& from, const std::string& account, clock::time_point now);

private:
    struct state
    {
        double failures = 0; // decays by `free` per hour
        clock::time_point counted_at{};
        std::array<clock::time_point, 2> next{}; // next slot, without and with a failure at the account
    };

    void prune_expired(clock::time_point now);

    std::unordered_map<std::string, state> networks_;
    std::unordered_map<std::string, clock::time_point> failed_at_; // by account
    std::size_t prune_at_size_ = 1000;
};

} // namespace coursegate::web_gateway
