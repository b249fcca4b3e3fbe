#include "domain/middleware/time_budget.hpp"

#include <algorithm>

namespace coursegate::web_gateway {

void time_budget::charge(const std::string& caller, clock::duration cost, clock::time_point start)
{
    if (refilled_at_.size() >= prune_at_size_) {
        std::erase_if(refilled_at_, [&](const auto& entry) { return entry.second <= start; });
        prune_at_size_ = 2 * refilled_at_.size() + 1000;
    }
    auto& refilled_at = refilled_at_[caller];
    refilled_at =
        std::max(refilled_at, std::min(std::max(refilled_at, start) + cost, start + burst_ + max_wait_));
}

std::chrono::microseconds time_budget::wait_of(const std::string& caller, clock::time_point now) const
{
    const auto found = refilled_at_.find(caller);
    if (found == refilled_at_.end())
        return {};
    return std::chrono::ceil<std::chrono::microseconds>(std::max(found->second - burst_, now) - now);
}

} // namespace coursegate::web_gateway
