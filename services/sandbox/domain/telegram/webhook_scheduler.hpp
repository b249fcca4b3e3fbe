// Schedules updates for a bot's webhook. The queues of different ordering keys run in parallel, each with one update
// at a time. A failed update is retried at once, then after 2, 4, 8 … seconds, and blocks its queue.
#pragma once

#include "coursegate/base/clock.hpp"

#include <chrono>
#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>

namespace coursegate::sandbox::telegram {

struct webhook
{
    std::string url, secret, ip;
    int max_connections = 40;
    std::optional<base::time_point> last_error_at, gone_since; // gone_since: HTTP 410 since then
    std::string last_error;

    // Records the webhook's response. True: the webhook has returned 410 for 23 hours and is disabled.
    bool should_disable(int status, base::time_point now);
};

class delivery_scheduler
{
public:
    using queue_key = std::pair<int, std::int64_t>;
    using moment = std::chrono::steady_clock::time_point;

    void add(std::int32_t update, queue_key key, moment now);
    std::int32_t last_added() const { return last_added_; }

    // Returns the next due update and marks it as in flight; nullopt if none is due.
    std::optional<std::int32_t> take_next_due(moment now);
    std::optional<moment> next_due() const;

    void mark_done(std::int32_t update, moment now); // delivered or dropped
    // Returns the delay until the retry: `retry_after` seconds if the webhook asked for that.
    std::chrono::milliseconds schedule_retry(
        std::int32_t update, moment now, int retry_after, int time_scale);

private:
    struct ordered_queue
    {
        std::deque<std::int32_t> updates; // the first is the one due or in progress
        moment due{};
        int failures = 0;
        std::chrono::milliseconds delay{1000};
    };
    std::map<queue_key, ordered_queue> queues_;
    std::set<std::pair<moment, queue_key>> due_;
    std::map<std::int32_t, queue_key> in_flight_;
    std::int32_t last_added_ = 0;
};

} // namespace coursegate::sandbox::telegram
