#include "domain/telegram/rate_limits.hpp"

#include <algorithm>
#include <array>
#include <cmath>

namespace coursegate::sandbox::telegram {

double token_bucket::seconds_until_token(base::time_point now, double per_second, double limit)
{
    // Clock skew and the network can make a well-behaved bot look too fast, so allow messages that come a
    // little early.
    constexpr double early = 0.25; // seconds
    const auto max_value = limit + per_second * early;
    const auto passed = std::chrono::duration<double>(now - at_).count();
    left_ = is_full_ ? max_value : std::min(max_value, left_ + passed * per_second);
    is_full_ = false;
    at_ = now;
    const auto closed = std::chrono::duration<double>(closed_until_ - now).count();
    return std::max({0.0, closed, (1 - left_) / per_second});
}

rate_limiter::verdict rate_limiter::try_acquire(
    std::int64_t bot, std::int64_t chat, bool is_group, base::time_point now, const limit_settings& limits)
{
    struct bucket_rule
    {
        token_bucket& bucket;
        double per_second, burst;
    };
    auto& to_chat = chats_[{bot, chat}];
    const double scale = limits.time_scale;
    const std::array gates{bucket_rule{bots_[bot], limits.per_second * scale, double(limits.per_second)},
        bucket_rule{to_chat.second, limits.chat_per_second * scale, double(limits.chat_burst)},
        bucket_rule{to_chat.minute, is_group ? limits.group_per_minute * scale / 60 : 0,
            double(limits.group_per_minute)}};

    verdict out;
    for (const auto& gate : gates) {
        if (gate.per_second <= 0)
            continue;
        const auto wait = gate.bucket.seconds_until_token(now, gate.per_second, gate.burst);
        if (wait <= 0)
            continue;
        out.is_early_retry = out.is_early_retry || gate.bucket.is_blocked(now);
        out.retry_after = std::max(out.retry_after, static_cast<int>(std::ceil(wait)));
        gate.bucket.block_until(
            now + std::chrono::duration_cast<base::duration>(std::chrono::duration<double>(wait)));
    }
    if (out.retry_after == 0)
        for (const auto& g : gates)
            if (g.per_second > 0)
                g.bucket.take_token();
    return out;
}

} // namespace coursegate::sandbox::telegram
