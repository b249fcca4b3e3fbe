#include "domain/sign_in/sign_in_throttle.hpp"

#include <algorithm>

namespace coursegate::web_gateway {
namespace {

using clock = sign_in_throttle::clock;
using fractional_seconds = std::chrono::duration<double>;

constexpr std::chrono::hours decay_period{1};

double decayed_failures(double failures, clock::duration since, double free)
{
    return std::max(0.0, failures - free * (fractional_seconds(since) / fractional_seconds(decay_period)));
}

// The interval between two attempts. At twice the free failures, 500 people take 20 seconds; at ten times,
// one attempt passes per second.
clock::duration attempt_interval(double failures, double free, bool has_failed)
{
    const auto times = failures / free;
    if (times < 1)
        return {};
    constexpr fractional_seconds initial_interval{0.01};
    constexpr fractional_seconds max_interval{1};
    constexpr double failure_multiplier = 3;
    const auto interval = initial_interval * times * times;
    return std::chrono::duration_cast<clock::duration>(
        has_failed ? interval * failure_multiplier : std::min(interval, max_interval));
}

} // namespace

clock::duration sign_in_throttle::reserve_slot(
    const std::vector<network>& from, const std::string& account, clock::time_point now)
{
    const auto failed = failed_at_.find(account);
    const bool has_failed = failed != failed_at_.end() && now - failed->second < decay_period;
    auto slot = now;
    for (const auto& n : from)
        if (const auto it = networks_.find(n.name); it != networks_.end())
            slot = std::max(slot, it->second.next[has_failed]);
    if (slot - now > max_delay)
        return slot - now;
    for (const auto& network : from)
        if (const auto it = networks_.find(network.name); it != networks_.end()) {
            const auto failures =
                decayed_failures(it->second.failures, now - it->second.counted_at, network.free);
            it->second.next[has_failed] = slot + attempt_interval(failures, network.free, has_failed);
        }
    return slot - now;
}

void sign_in_throttle::record_failure(
    const std::vector<network>& from, const std::string& account, clock::time_point now)
{
    prune_expired(now);
    failed_at_[account] = now;
    for (const auto& n : from) {
        auto& s = networks_[n.name];
        s.failures = decayed_failures(s.failures, now - s.counted_at, n.free) + 1;
        s.counted_at = now;
    }
}

// The scan is linear in the size of the maps, so it runs only when they have doubled.
void sign_in_throttle::prune_expired(clock::time_point now)
{
    if (networks_.size() + failed_at_.size() < prune_at_size_)
        return;
    std::erase_if(failed_at_, [&](const auto& entry) { return now - entry.second >= decay_period; });
    std::erase_if(networks_, [&](const auto& entry) {
        return decayed_failures(entry.second.failures, now - entry.second.counted_at, free_failures) == 0;
    });
    prune_at_size_ = std::max<std::size_t>(1000, 2 * (networks_.size() + failed_at_.size()));
}

} // namespace coursegate::web_gateway
