// How fast tries to sign in may follow each other from one network, without a clock of its own. Nobody is refused for what
// their neighbours do: a school behind one address gets in on a morning of typing errors, and who guesses for hours gets
// slower with every guess. Of this process alone.
#pragma once

#include <array>
#include <chrono>
#include <string>
#include <unordered_map>
#include <vector>

namespace coursegate::web_gateway {

// One thread at a time.
class sign_in_pace
{
public:
    using clock = std::chrono::steady_clock;

    static constexpr double free_failures = 50; // an hour, of one address: a school makes some, too

    struct network
    {
        std::string name;
        double free = free_failures; // or more
    };

    // Longer than this nobody is kept waiting.
    static constexpr std::chrono::seconds longest{50};

    // How long the next try from there waits for its turn; the turn is taken, unless that is longer than `longest`. An
    // account at which a try has failed within the hour has slower turns of its own kind: who guesses there holds up nobody
    // else.
    clock::duration take(const std::vector<network>& from, const std::string& account, clock::time_point now);

    void note_failure(const std::vector<network>& from, const std::string& account, clock::time_point now);

private:
    struct state
    {
        double failures = 0; // `free` of them are forgotten each hour
        clock::time_point counted_at{};
        std::array<clock::time_point, 2> next{}; // turn, without and with a failure at the account
    };

    void forget_old(clock::time_point now);

    std::unordered_map<std::string, state> networks_;
    std::unordered_map<std::string, clock::time_point> failed_at_; // accounts
    std::size_t look_again_at_ = 1000;
};

} // namespace coursegate::web_gateway
