// The fast path from add() to the relay of the same process. Rows are inserted already claimed in the relay's
// name, and are passed to the relay in memory after COMMIT, so a new event needs no separate claim.
//
// After a crash between COMMIT and the broker's confirm, the claim expires or the next relay on this host
// sees that its owner is dead; the rows are then sent from the table. A COMMIT in doubt hands nothing over:
// if it did commit, the claim expires.
#pragma once

#include "coursegate/events/publisher.hpp"

#include <chrono>
#include <cstdint>
#include <deque>
#include <functional>
#include <mutex>
#include <optional>
#include <string>
#include <vector>

namespace coursegate::outbox {

struct handoff_row
{
    std::int64_t id = 0; // in the outbox table
    events::outgoing message;
    std::chrono::steady_clock::time_point since{};
};

struct claim_terms
{
    std::string name; // claimed_by
    std::chrono::milliseconds claim_duration{};
};

// Any thread.
class handoff_queue
{
public:
    // `wake` is called from any thread when rows have come.
    handoff_queue(claim_terms terms, std::size_t limit, std::function<void()> wake)
        : terms_(std::move(terms)), limit_(limit), wake_(std::move(wake))
    {}

    // The terms for claiming `rows` new rows. Returns nullopt when the relay is not running, is full, or has
    // no broker; the rows are then left for any relay to claim.
    std::optional<claim_terms> try_reserve(std::size_t rows) const
    {
        const std::lock_guard lock(mutex_);
        if (!open_ || waiting_.size() + rows > limit_)
            return std::nullopt;
        return terms_;
    }

    void put(std::vector<handoff_row> rows)
    {
        {
            const std::lock_guard lock(mutex_);
            for (auto& row : rows)
                waiting_.push_back(std::move(row));
        }
        wake_();
    }

    std::vector<handoff_row> take(std::size_t limit)
    {
        std::vector<handoff_row> out;
        const std::lock_guard lock(mutex_);
        while (!waiting_.empty() && out.size() < limit) {
            out.push_back(std::move(waiting_.front()));
            waiting_.pop_front();
        }
        return out;
    }

    bool empty() const
    {
        const std::lock_guard lock(mutex_);
        return waiting_.empty();
    }

    void set_open(bool is_open)
    {
        const std::lock_guard lock(mutex_);
        open_ = is_open;
    }

    const claim_terms& terms() const { return terms_; }

private:
    const claim_terms terms_;
    const std::size_t limit_;
    const std::function<void()> wake_;
    mutable std::mutex mutex_;
    std::deque<handoff_row> waiting_;
    bool open_ = false;
};

} // namespace coursegate::outbox
