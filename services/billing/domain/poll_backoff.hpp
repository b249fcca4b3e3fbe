// Exponential backoff for polling a payment provider.
#pragma once

#include <algorithm>
#include <chrono>

namespace coursegate::billing {

// `poll_count`: polls since the last webhook, 1 or more. The delay doubles up to a minute while a buyer is waiting,
// otherwise up to an hour.
constexpr std::chrono::seconds next_poll_delay(int poll_count, bool is_buyer_waiting)
{
    // 55 seconds, so that the poll has finished within a minute even if the worker picks it up a little late.
    const std::chrono::seconds max_delay{is_buyer_waiting ? 55 : 3600};
    return std::min(max_delay, std::chrono::seconds(2 << std::clamp(poll_count - 1, 0, 11)));
}

} // namespace coursegate::billing
