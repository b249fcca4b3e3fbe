// A broadcast: its audience, and how far the send queue is filled ahead of the sender.
#pragma once

#include "coursegate/base/enums.hpp"

#include <chrono>
#include <cstdint>
#include <deque>
#include <optional>
#include <string>
#include <string_view>

namespace coursegate::telegram_bot {

// The name of an audience. Those that the bot offers, or that have a default message, have a kind of their own;
// accounts.audience_members() defines them all.
struct audience
{
    enum class kind
    {
        everybody,
        quiet,    // `number` is days
        passed,   // `number` is a lesson
        unpassed, // the same
        stuck,
        away,
        finishing,
        one,      // a single person, whom the broadcast names
        filtered, // any other `terms`
    };
    BOOST_DESCRIBE_NESTED_ENUM(
        kind, everybody, quiet, passed, unpassed, stuck, away, finishing, one, filtered)

    kind segment = kind::everybody;
    std::int64_t number = 0;
    std::string terms{}; // as in coursegate/site/audience.hpp

    bool operator==(const audience&) const = default;
};

// "everybody", "stuck", "quiet_7", "passed_501", "unpassed_501": in buttons and in the database.
std::string to_string(const audience& audience);
// nullopt for the terms of a filtered audience, too.
std::optional<audience> parse_audience(std::string_view name);

// Sizes the batches in which a broadcast enters the send queue: enough that the sender never waits, and no more than
// goes out within about two seconds. The rate is measured from what has gone out, because the sender owns the rate
// limits, and the share that personal notifications leave changes all the time.
class batch_sizer
{
public:
    using time = std::chrono::steady_clock::time_point;

    // How many messages to add, when `settled_count` have been settled since the start and `ready_count` are ready to
    // go out.
    int next_batch_size(time now, int settled_count, int ready_count) const;
    void record_progress(time now, int settled_count);
    // The delay until the next check, when `ready_count` messages are ready.
    std::chrono::milliseconds next_poll_delay(time now, int ready_count) const;

private:
    double messages_per_second(time now, int settled_count) const; // recent messages per second

    struct sample
    {
        time at;
        int settled_count;
    };
    std::deque<sample> samples_;
};

} // namespace coursegate::telegram_bot
