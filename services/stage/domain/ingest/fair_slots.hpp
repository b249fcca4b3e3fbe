// A fixed number of slots that no owner can keep from the others. A newcomer always gets one: if none is free, the
// owner with the most slots loses its oldest. A fixed limit per address would let one attacker lock out everybody
// behind the same NAT or load balancer.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <string>

namespace coursegate::stage {

// Must outlive its slots.
class fair_slots
{
public:
    using slot = std::shared_ptr<void>; // released on destruction

    explicit fair_slots(std::size_t capacity) : capacity_(capacity) {}

    // A later take() calls `on_evicted` if it takes this slot away.
    slot take(const std::string& owner, std::function<void()> on_evicted);

private:
    void evict_one();
    void release(const std::string& owner, std::uint64_t serial);

    std::size_t capacity_;
    std::size_t taken_ = 0;
    std::uint64_t last_serial_ = 0;
    std::map<std::string, std::map<std::uint64_t, std::function<void()>>> by_owner_;
};

} // namespace coursegate::stage
