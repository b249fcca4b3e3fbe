// A handler's decision about a message: exactly one for each message.
#pragma once

#include <chrono>
#include <string>

namespace coursegate::events {

class verdict
{
public:
    enum class kind
    {
        ack,         // done (or nothing to do)
        retry,       // try again after `delay`; counts as an attempt
        dead_letter, // give up: dead-letter it with `reason`
        postpone,    // hold for `delay`, then run again; not an attempt (our own dependency is down)
    };

    static verdict ack() { return verdict{kind::ack, {}, {}}; }
    static verdict retry(std::chrono::milliseconds delay, std::string reason)
    {
        return verdict{kind::retry, delay, std::move(reason)};
    }
    static verdict dead_letter(std::string reason)
    {
        return verdict{kind::dead_letter, {}, std::move(reason)};
    }
    static verdict postpone(std::chrono::milliseconds delay, std::string reason)
    {
        return verdict{kind::postpone, delay, std::move(reason)};
    }

    kind what() const { return kind_; }
    std::chrono::milliseconds delay() const { return delay_; }
    const std::string& reason() const { return reason_; }

private:
    verdict(kind decided, std::chrono::milliseconds delay, std::string reason)
        : kind_(decided), delay_(delay), reason_(std::move(reason))
    {}

    kind kind_;
    std::chrono::milliseconds delay_;
    std::string reason_;
};

} // namespace coursegate::events
