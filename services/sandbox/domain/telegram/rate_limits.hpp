// Rate limits for bots: a burst, then a steady rate. Telegram's real limits are unpublished and change; these
// are the numbers that it documents.
#pragma once

#include "coursegate/base/clock.hpp"

#include <cstdint>
#include <unordered_map>

namespace coursegate::sandbox::telegram {

// A token bucket. A caller that asked too early is rejected until its retry_after has passed.
class token_bucket
{
public:
    // Seconds until a token is available; 0: now.
    double seconds_until_token(base::time_point now, double per_second, double limit);
    void take_token() { left_ -= 1; }
    void block_until(base::time_point until) { closed_until_ = until; }
    bool is_blocked(base::time_point now) const { return now < closed_until_; }

private:
    double left_ = 0;
    bool is_full_ = true;
    base::time_point at_{}, closed_until_{};
};

struct limit_settings // 0: no limit
{
    int per_second = 0;       // per bot; also the burst size
    int chat_per_second = 0;  // to one chat
    int chat_burst = 1;       // the burst size for one chat
    int group_per_minute = 0; // to one group; also the burst size
    int time_scale = 1;       // speed-up factor for all limits
};

class rate_limiter
{
public:
    struct verdict
    {
        int retry_after = 0;         // seconds; 0: go on
        bool is_early_retry = false; // retried before its retry_after had passed
    };
    // One message from the bot to the chat.
    verdict try_acquire(std::int64_t bot, std::int64_t chat, bool is_group, base::time_point now,
        const limit_settings& limits);

private:
    struct pair_hash
    {
        std::size_t operator()(const std::pair<std::int64_t, std::int64_t>& key) const
        {
            return std::hash<std::int64_t>()(key.first * 1'000'003 + key.second);
        }
    };
    struct chat_buckets
    {
        token_bucket second, minute;
    };
    std::unordered_map<std::int64_t, token_bucket> bots_;
    std::unordered_map<std::pair<std::int64_t, std::int64_t>, chat_buckets, pair_hash> chats_;
};

} // namespace coursegate::sandbox::telegram
