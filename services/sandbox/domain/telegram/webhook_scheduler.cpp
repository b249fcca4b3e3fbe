#include "domain/telegram/webhook_scheduler.hpp"

#include <algorithm>

namespace coursegate::sandbox::telegram {

bool webhook::should_disable(int status, base::time_point now)
{
    constexpr int gone = 410;
    constexpr std::chrono::hours timeout{23};
    if (status != gone) {
        gone_since.reset();
        return false;
    }
    if (!gone_since)
        gone_since = now;
    return now >= *gone_since + timeout;
}

void delivery_scheduler::add(std::int32_t update, queue_key key, moment now)
{
    last_added_ = update;
    auto& queue = queues_[key];
    queue.updates.push_back(update);
    if (queue.updates.size() == 1) {
        queue.due = now;
        due_.emplace(now, key);
    }
}

std::optional<std::int32_t> delivery_scheduler::take_next_due(moment now)
{
    if (due_.empty() || due_.begin()->first > now)
        return std::nullopt;
    const auto key = due_.begin()->second;
    due_.erase(due_.begin());
    const auto update = queues_.at(key).updates.front();
    in_flight_.emplace(update, key);
    return update;
}

std::optional<delivery_scheduler::moment> delivery_scheduler::next_due() const
{
    return due_.empty() ? std::nullopt : std::optional(due_.begin()->first);
}

void delivery_scheduler::mark_done(std::int32_t update, moment now)
{
    const auto key = in_flight_.at(update);
    in_flight_.erase(update);
    auto& queue = queues_.at(key);
    queue.updates.pop_front();
    if (queue.updates.empty()) {
        queues_.erase(key);
        return;
    }
    queue.failures = 0;
    queue.delay = std::chrono::seconds(1);
    queue.due = now;
    due_.emplace(now, key);
}

std::chrono::milliseconds delivery_scheduler::schedule_retry(
    std::int32_t update, moment now, int retry_after, int time_scale)
{
    constexpr std::chrono::seconds max_wait{60}, max_retry_after{3600};
    const auto key = in_flight_.at(update);
    in_flight_.erase(update);
    auto& queue = queues_.at(key);
    std::chrono::milliseconds wait =
        std::min(std::chrono::seconds(std::max(0, retry_after)), max_retry_after);
    if (retry_after <= 0 && queue.failures > 0)
        wait = queue.delay = std::min<std::chrono::milliseconds>(queue.delay * 2, max_wait);
    ++queue.failures;
    wait /= time_scale;
    queue.due = now + wait;
    due_.emplace(queue.due, key);
    return wait;
}

} // namespace coursegate::sandbox::telegram
