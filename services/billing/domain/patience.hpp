// How long to wait before a provider is asked again.
#pragma once

#include <algorithm>
#include <chrono>

namespace coursegate::billing {

// `looks`: how often we have asked since the last notice, 1 or more. The delay doubles up to a minute while a
// buyer is waiting, otherwise up to an hour.
constexpr std::chrono::seconds next_look_in(int looks, bool somebody_waits)
{
    const std::chrono::seconds longest{
        somebody_waits ? 55 : 3600}; // 55: leaves the worker a few seconds of the minute
    return std::min(longest, std::chrono::seconds(2 << std::clamp(looks - 1, 0, 11)));
}

} // namespace coursegate::billing
