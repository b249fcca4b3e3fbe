#include "domain/retry_backoff.hpp"

#include <algorithm>

namespace coursegate::boomstream_grant {

namespace {

std::chrono::milliseconds exponential_backoff(
    int failures, std::chrono::milliseconds first, std::chrono::milliseconds max_wait, double jitter)
{
    auto wait = first;
    for (int i = 1; i < failures && wait < max_wait; ++i)
        wait *= 2;
    wait = std::min(wait, max_wait);
    const double share = 1.0 - 0.25 * std::clamp(jitter, 0.0, 1.0);
    return std::chrono::milliseconds(static_cast<std::int64_t>(static_cast<double>(wait.count()) * share));
}

} // namespace

std::chrono::milliseconds backoff_after_rejection(int failures, double jitter)
{
    return exponential_backoff(failures, std::chrono::seconds(2), std::chrono::hours(1), jitter);
}

std::chrono::milliseconds backoff_after_unsent(int unsent_count, double jitter)
{
    return exponential_backoff(
        unsent_count, std::chrono::milliseconds(500), std::chrono::seconds(30), jitter);
}

} // namespace coursegate::boomstream_grant
