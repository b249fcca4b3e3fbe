#include "domain/middleware/rate_limiter.hpp"

#include <algorithm>

namespace coursegate::web_gateway {

rate_limiter::rate_limiter(int per_minute)
    : limit_(per_minute),
      refill_interval_(
          std::chrono::duration_cast<clock::duration>(std::chrono::minutes(1)) / std::max(1, per_minute))
{}

rate_limit_status rate_limiter::try_acquire(const std::string& caller, clock::time_point now)
{
    prune_full_buckets(now);
    auto& full_at = full_at_.try_emplace(caller, now).first->second;
    const auto refill_time = std::max(full_at, now) - now; // the missing tokens, as time to refill
    const auto refill_time_if_allowed = refill_time + refill_interval_;
    const auto window = refill_interval_ * limit_;

    rate_limit_status out;
    out.limit = limit_;
    out.allowed = refill_time_if_allowed <= window;
    const auto new_refill_time = out.allowed ? refill_time_if_allowed : refill_time;
    full_at = now + new_refill_time;
    out.remaining = static_cast<int>((window - new_refill_time) / refill_interval_);
    out.reset_after = std::chrono::ceil<std::chrono::seconds>(new_refill_time);
    if (!out.allowed)
        out.retry_after = std::max(std::chrono::seconds(1),
            std::chrono::ceil<std::chrono::seconds>(refill_time_if_allowed - window));
    return out;
}

// A full bucket need not be stored. The scan is linear in the size of the map, so it runs only when the map
// has doubled.
void rate_limiter::prune_full_buckets(clock::time_point now)
{
    if (full_at_.size() < prune_at_size_)
        return;
    std::erase_if(full_at_, [&](const auto& bucket) { return bucket.second <= now; });
    prune_at_size_ = std::max<std::size_t>(1000, 2 * full_at_.size());
}

} // namespace coursegate::web_gateway
