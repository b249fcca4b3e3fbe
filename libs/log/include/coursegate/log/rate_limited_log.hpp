// Rate-limits log lines that outsiders can cause at will. A limited number of each kind is written per
// minute, and the rest become one line with their count. So a client that is refused a million times leaves a
// trace but does not fill the disk.
//
//   refused.write(network + " password", request.log, log::level::warning, "sign-in failed", {{"network", network}});
#pragma once

#include "coursegate/log/log.hpp"

#include <chrono>
#include <cstddef>
#include <mutex>
#include <string>
#include <string_view>
#include <unordered_map>

namespace coursegate::log {

// Thread safe. A crash loses the counts that are not yet written; metrics count these events, too.
class rate_limited_log
{
public:
    using clock = std::chrono::steady_clock;

    // Tracks at most `kinds` kinds at once; all further kinds count together as one more kind.
    explicit rate_limited_log(
        int max_per_minute, std::size_t kinds = 1'000, clock::time_point (*now)() = clock::now)
        : limit_(max_per_minute), kinds_(kinds), now_(now)
    {}
    ~rate_limited_log() { flush_summaries(); }

    rate_limited_log(const rate_limited_log&) = delete;
    rate_limited_log& operator=(const rate_limited_log&) = delete;

    // A summary line has the fields of the first suppressed line, and the count as `times`.
    void write(const std::string& kind, const logger& context, level severity, std::string_view message,
        fields extra_fields);

    // Writes the summaries of the minutes that have ended. Cheap; write() does it too.
    void write_summaries();
    void flush_summaries(); // also the current minute's summaries; for shutdown

private:
    struct minute
    {
        clock::time_point ends;
        int written = 0;
        int suppressed = 0;
        level suppressed_level = level::info;
        std::string message{};
        logger first{};
    };

    void write_summaries(clock::time_point now);
    static void write_summaries(const minute& window);

    const int limit_;
    const std::size_t kinds_;
    clock::time_point (*const now_)();
    std::mutex mutex_;
    clock::time_point next_check_at_{};
    std::unordered_map<std::string, minute> minutes_;
};

} // namespace coursegate::log
