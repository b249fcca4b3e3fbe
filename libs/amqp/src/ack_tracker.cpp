#include "ack_tracker.hpp"

#include <algorithm>
#include <utility>

namespace coursegate::amqp {

void ack_tracker::record_delivery(std::uint64_t tag)
{
    if (states_.empty())
        first_ = tag;
    while (first_ + states_.size() < tag)
        states_.push_back(state::done); // never happens with one channel; a gap must not shift the rest
    states_.push_back(state::open);
    ++open_;
}

void ack_tracker::settle(std::uint64_t tag, bool requeue)
{
    if (tag < first_ || tag >= first_ + states_.size())
        return;
    auto& tag_state = states_[static_cast<std::size_t>(tag - first_)];
    if (tag_state != state::open)
        return;
    --open_;
    if (requeue) {
        tag_state = state::done;
        requeued_.push_back({tag, /*multiple=*/false, /*requeue=*/true});
        return;
    }
    tag_state = state::acked;
    last_acked_ = std::max(last_acked_, tag);
    lowest_acked_ = lowest_acked_ == 0 ? tag : std::min(lowest_acked_, tag);
}

std::vector<ack_tracker::command> ack_tracker::take_commands()
{
    // Requeues first: a multiple ack after them covers only what is left.
    auto out = std::exchange(requeued_, {});

    std::uint64_t last = 0;
    std::size_t count = 0;
    while (!states_.empty() && states_.front() != state::open) {
        if (states_.front() == state::acked) {
            last = first_;
            ++count;
        }
        states_.pop_front();
        ++first_;
    }
    if (count > 0)
        out.push_back({last, /*multiple=*/count > 1, /*requeue=*/false});

    // Ack the tags behind an open tag one by one, so that a slow handler does not use up the prefetch.
    for (auto tag = std::max(lowest_acked_, first_); tag <= last_acked_ && lowest_acked_ != 0; ++tag) {
        auto& tag_state = states_[static_cast<std::size_t>(tag - first_)];
        if (tag_state != state::acked)
            continue;
        tag_state = state::done;
        out.push_back({tag, /*multiple=*/false, /*requeue=*/false});
    }
    last_acked_ = 0;
    lowest_acked_ = 0;
    return out;
}

void ack_tracker::clear()
{
    *this = ack_tracker{};
}

} // namespace coursegate::amqp
