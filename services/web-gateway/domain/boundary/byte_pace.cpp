#include "domain/boundary/byte_pace.hpp"

#include <algorithm>
#include <cstdint>

namespace coursegate::web_gateway {

std::chrono::microseconds byte_pace::take(const std::string& caller, std::size_t bytes, clock::time_point now)
{
    if (paid_at_.size() >= forget_at_size_) {
        std::erase_if(paid_at_, [&](const auto& one) { return one.second <= now; });
        forget_at_size_ = 2 * paid_at_.size() + 1000;
    }
    auto& paid_at = paid_at_[caller];
    paid_at = std::min(
        std::max(paid_at, now) + each_byte * static_cast<std::int64_t>(bytes), now + burst + longest_wait);
    return std::chrono::ceil<std::chrono::microseconds>(std::max(paid_at - burst, now) - now);
}

} // namespace coursegate::web_gateway
