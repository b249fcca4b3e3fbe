#include "domain/rate_limits.hpp"

#include <algorithm>
#include <cmath>

namespace coursegate::telegram_bot {
namespace {

constexpr int chat_burst_size = 3; // to one chat

std::chrono::microseconds seconds_to_interval(double seconds)
{
    return std::chrono::microseconds(std::llround(seconds * 1e6));
}

} // namespace

send_rate bot_send_rate(const rate_limits& limits)
{
    // 2% slower, so that no second exceeds the limit, except through replies claimed early (reply_lookahead).
    constexpr double safety_margin = 1.02;
    return limits.per_second <= 0 ? send_rate{}
                                  : send_rate{seconds_to_interval(safety_margin / limits.per_second)};
}

send_rate chat_send_rate(const rate_limits& limits)
{
    return limits.chat_per_second <= 0
               ? send_rate{}
               : send_rate{seconds_to_interval(1 / limits.chat_per_second), chat_burst_size};
}

send_rate group_send_rate(const rate_limits& limits)
{
    if (limits.group_per_minute <= 0)
        return chat_send_rate(limits);
    const auto burst = std::clamp(static_cast<int>(limits.group_per_minute) - 1, 1, chat_burst_size);
    const send_rate by_minute{
        seconds_to_interval(60 / std::max(1.0, limits.group_per_minute - burst)), burst};
    return std::max(
        by_minute, chat_send_rate(limits), [](auto& a, auto& b) { return a.interval < b.interval; });
}

std::size_t available_capacity(const send_rate& rate, std::chrono::microseconds used_ahead,
    std::chrono::microseconds max_ahead, std::size_t limit)
{
    if (rate.interval.count() <= 0)
        return limit;
    if (used_ahead > max_ahead)
        return 0;
    return std::min(limit, static_cast<std::size_t>((max_ahead - used_ahead) / rate.interval) + 1);
}

} // namespace coursegate::telegram_bot
