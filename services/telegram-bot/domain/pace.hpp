// Rate limits for sending. Telegram allows about 30 messages a second for a bot, one a second to a chat (a
// few at once are fine) and 20 a minute to a group; a bot within these limits is never told to wait.
//
// An allowance is a timestamp that means "used up to here". Each message advances it by one interval, and it
// may run ahead of now by as many intervals as the burst size permits. One column holds it for all instances.
#pragma once

#include <chrono>
#include <cstddef>

namespace coursegate::telegram_bot {

struct pace
{
    std::chrono::microseconds interval{0}; // 0: no limit
    int at_once = 1;

    std::chrono::microseconds may_be_ahead() const { return interval * (at_once - 1); }
};

struct limits // 0: none
{
    double per_second = 30;       // of a bot
    double chat_per_second = 1;   // to a chat, after a burst of three
    double group_per_minute = 20; // to a group, including the burst
};

pace pace_of_bot(const limits& l);
pace pace_of_chat(const limits& l);
pace pace_of_group(const limits& l);

// Messages are claimed a little early, so that one claim takes several of them.
inline constexpr std::chrono::milliseconds taken_ahead{100};
// Answers may be claimed this much earlier still. They go before notices and broadcasts, which then wait that
// much longer.
inline constexpr std::chrono::milliseconds answers_ahead{200};

// How many messages may be claimed when the allowance is used up for `ahead` from now and may be used up to
// `most_ahead`.
std::size_t room(
    const pace& p, std::chrono::microseconds ahead, std::chrono::microseconds most_ahead, std::size_t most);

} // namespace coursegate::telegram_bot
