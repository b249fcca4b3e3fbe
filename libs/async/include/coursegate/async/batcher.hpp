// Batches the database work of concurrent coroutines into one transaction or one statement. Items that arrive
// while a batch runs go into the next batch. There is no timer, so a single item never waits.
#pragma once

#include "coursegate/async/signal.hpp"
#include "coursegate/async/task.hpp"

#include <algorithm>
#include <deque>
#include <exception>
#include <functional>
#include <memory>
#include <utility>
#include <vector>

namespace coursegate::async {

// Lives on one executor and must outlive every running add().
template <class Item>
class batcher
{
public:
    using worker = std::function<task<void>(std::vector<Item>)>;

    // `work` processes all items of a batch or throws; a batch has at most `most` items. Up to `side_by_side`
    // batches run concurrently; with 1, the callers and the database take turns waiting for each other.
    batcher(executor ex, std::size_t most, worker work, std::size_t side_by_side = 1)
        : executor_(std::move(ex)), most_(most), work_(std::move(work)), free_(side_by_side)
    {}
    batcher(const batcher&) = delete;
    batcher& operator=(const batcher&) = delete;

    // Returns when `item` is done; throws what `work` threw.
    task<void> add(Item item)
    {
        const auto mine = std::make_shared<seat>(executor_, std::move(item));
        waiting_.push_back(mine);
        const leaver leaving{*this, mine};
        if (free_ > 0) {
            --free_;
            mine->leads = true;
        }
        while (!mine->leads && !mine->finished)
            co_await mine->called.wait_for(std::chrono::hours(1));
        if (mine->leads)
            co_await lead(mine);
        if (mine->error)
            std::rethrow_exception(mine->error);
    }

private:
    struct seat
    {
        seat(const executor& ex, Item i) : item(std::move(i)), called(ex) {}
        Item item;
        signal called;
        bool leads = false; // this caller starts a batch, and its item is in that batch only
        bool finished = false;
        std::exception_ptr error;
    };
    using seats = std::deque<std::shared_ptr<seat>>;

    // However add() exits, removes the caller's unfinished item and passes the lead to the next waiter.
    struct leaver
    {
        batcher& owner;
        const std::shared_ptr<seat>& mine;
        ~leaver()
        {
            if (!mine->finished)
                std::erase(owner.waiting_, mine);
            if (!mine->leads)
                return;
            const auto next = owner.next_follower(owner.waiting_.begin());
            if (next == owner.waiting_.end())
                ++owner.free_;
            else {
                (*next)->leads = true;
                (*next)->called.set();
            }
        }
    };

    typename seats::iterator next_follower(typename seats::iterator from)
    {
        return std::find_if(from, waiting_.end(), [](const auto& s) { return !s->leads; });
    }

    task<void> lead(std::shared_ptr<seat> first)
    {
        std::erase(waiting_, first);
        std::vector<std::shared_ptr<seat>> batch{std::move(first)};
        for (auto at = next_follower(waiting_.begin()); at != waiting_.end() && batch.size() < most_;
             at = next_follower(at))
        {
            batch.push_back(std::move(*at));
            at = waiting_.erase(at);
        }
        std::vector<Item> items;
        for (const auto& s : batch)
            items.push_back(std::move(s->item));
        std::exception_ptr error;
        try {
            co_await work_(std::move(items));
        }
        catch (...) {
            error = std::current_exception();
        }
        for (const auto& s : batch) {
            s->error = error;
            s->finished = true;
            s->called.set();
        }
    }

    executor executor_;
    std::size_t most_;
    worker work_;
    seats waiting_;
    std::size_t free_; // how many more batches may start now
};

} // namespace coursegate::async
