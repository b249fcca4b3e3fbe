// A sliding window of unconfirmed messages, indexed by the tag that their confirm will carry.
#pragma once

#include <cstddef>
#include <cstdint>
#include <deque>
#include <utility>

namespace coursegate::amqp {

// Tags count from 1 on each connection. One thread.
template <class T>
class confirm_window
{
public:
    explicit confirm_window(std::size_t limit) : limit_(limit) {}

    // Full at `limit` open messages, or when one unconfirmed message holds up a long run of confirmed
    // messages.
    bool full() const { return open_ >= limit_ || slots_.size() >= 4 * limit_; }
    bool empty() const { return open_ == 0; }
    std::size_t size() const { return open_; }

    std::uint64_t push(T value) // returns the tag
    {
        slots_.push_back({std::move(value), true});
        ++open_;
        return first_ + slots_.size() - 1;
    }

    // Calls on_settled(T&) for the open message `tag`, or with `multiple` for all up to it. A tag that is not open
    // is ignored.
    template <class F>
    void settle(std::uint64_t tag, bool multiple, F on_settled)
    {
        if (tag < first_ || tag >= first_ + slots_.size())
            return;
        const std::size_t last = static_cast<std::size_t>(tag - first_);
        for (std::size_t i = multiple ? 0 : last; i <= last; ++i)
            close(slots_[i], on_settled);
        pop_settled_slots();
    }

    // The oldest open message. The window must not be empty.
    T& oldest() { return slots_.front().value; }
    const T& oldest() const { return slots_.front().value; }
    T& newest() { return slots_.back().value; } // the one pushed last

    // The first open message for which found(T&) is true, or nullptr.
    template <class F>
    T* find(F found)
    {
        for (auto& s : slots_)
            if (s.open && found(s.value))
                return &s.value;
        return nullptr;
    }

    // Calls on_settled(T&) for every open message and restarts the tags at 1, as a new connection does.
    template <class F>
    void clear(F on_settled)
    {
        for (auto& s : slots_)
            close(s, on_settled);
        slots_.clear();
        first_ = 1;
    }

private:
    struct slot
    {
        T value;
        bool open;
    };

    template <class F>
    void close(slot& confirmed, F& on_settled)
    {
        if (!confirmed.open)
            return;
        confirmed.open = false;
        --open_;
        on_settled(confirmed.value);
        confirmed.value = T{};
    }

    void pop_settled_slots()
    {
        while (!slots_.empty() && !slots_.front().open) {
            slots_.pop_front();
            ++first_;
        }
    }

    std::size_t limit_;
    std::deque<slot> slots_;
    std::uint64_t first_ = 1;
    std::size_t open_ = 0;
};

} // namespace coursegate::amqp
