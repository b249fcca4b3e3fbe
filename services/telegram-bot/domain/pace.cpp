#include "domain/pace.hpp"

#include <algorithm>
#include <cmath>

namespace coursegate::telegram_bot {
namespace {

constexpr int messages_at_once = 3; // to one chat

std::chrono::microseconds every(double seconds)
{
    return std::chrono::microseconds(std::llround(seconds * 1e6));
}

} // namespace

pace pace_of_bot(const limits& l)
{
    // 2% slower, so that no second exceeds the limit, except through answers claimed early (answers_ahead).
    constexpr double slower = 1.02;
    return l.per_second <= 0 ? pace{} : pace{every(slower / l.per_second)};
}

pace pace_of_chat(const limits& l)
{
    return l.chat_per_second <= 0 ? pace{} : pace{every(1 / l.chat_per_second), messages_at_once};
}

pace pace_of_group(const limits& l)
{
    if (l.group_per_minute <= 0)
        return pace_of_chat(l);
    const auto at_once = std::clamp(static_cast<int>(l.group_per_minute) - 1, 1, messages_at_once);
    const pace by_minute{every(60 / std::max(1.0, l.group_per_minute - at_once)), at_once};
    return std::max(by_minute, pace_of_chat(l), [](auto& a, auto& b) { return a.interval < b.interval; });
}

std::size_t room(
    const pace& p, std::chrono::microseconds ahead, std::chrono::microseconds most_ahead, std::size_t most)
{
    if (p.interval.count() <= 0)
        return most;
    if (ahead > most_ahead)
        return 0;
    return std::min(most, static_cast<std::size_t>((most_ahead - ahead) / p.interval) + 1);
}

} // namespace coursegate::telegram_bot
