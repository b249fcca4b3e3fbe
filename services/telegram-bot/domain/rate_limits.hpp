// Rate limits for sending. Telegram allows about 30 messages a second for a bot, one a second to a chat (a few at once
// are fine) and 20 a minute to a group; a bot within these limits is never throttled.
//
// An allowance is a timestamp that means "used up to here". Each message advances it by one interval, and it may run
// ahead of now by as many intervals as the burst size permits. One column holds it for all instances.
#pragma once

#include <chrono>
#include <cstddef>

namespace coursegate::telegram_bot {

struct send_rate
{
    std::chrono::microseconds interval{0}; // 0: no limit
    int burst = 1;

    std::chrono::microseconds burst_window() const { return interval * (burst - 1); }
};

struct rate_limits // 0: none
{
    double per_second = 30;       // of a bot
    double chat_per_second = 1;   // to a chat, after a burst of three
    double group_per_minute = 20; // to a group, including the burst
};

send_rate bot_send_rate(const rate_limits& limits);
send_rate chat_send_rate(const rate_limits& limits);
send_rate group_send_rate(const rate_limits& limits);

// Messages are claimed a little early, so that one claim takes several of them.
inline constexpr std::chrono::milliseconds claim_lookahead{100};
// Replies may be claimed this much earlier still. They go before notifications and broadcasts, which then wait that
// much longer.
inline constexpr std::chrono::milliseconds reply_lookahead{200};

// How many messages may be claimed when the allowance is used up for `used_ahead` from now and may be used up to
// `max_ahead`.
std::size_t available_capacity(const send_rate& rate, std::chrono::microseconds used_ahead,
    std::chrono::microseconds max_ahead, std::size_t limit);

} // namespace coursegate::telegram_bot
