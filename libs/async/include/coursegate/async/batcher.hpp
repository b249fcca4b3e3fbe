// Batches the database work of concurrent coroutines into one transaction or statement. Items that arrive while a
// batch runs go into the next one. Unless a pause is configured, a single caller does not wait.
#pragma once

#include "coursegate/async/signal.hpp"
#include "coursegate/async/task.hpp"
#include "coursegate/base/error.hpp"

#include <algorithm>
#include <chrono>
#include <deque>
#include <exception>
#include <functional>
#include <memory>
#include <utility>
#include <vector>

namespace coursegate::async {

struct batch_options
{
    // Batches that run at the same moment. With one, the callers and the database wait for each other in turn.
    std::size_t concurrency = 1;
    // A batch that is not full waits this long for more items.
    std::chrono::milliseconds pause{0};
    // When a batch throws, each of its items is run again alone, so that only a bad item fails. Not after
    // base::dependency_down, which is no item's fault.
    bool isolate_failures = false;
};

// Lives on one executor, longer than every add() that runs.
template <class Item>
class batcher
{
public:
    using worker = std::function<task<void>(std::vector<Item>)>;

    // `work` processes a whole batch or throws. A batch has at most `limit` items.
    batcher(executor ex, std::size_t limit, worker work, const batch_options& options = {})
        : executor_(std::move(ex)), limit_(limit), work_(std::move(work)), options_(options),
          free_(options.concurrency)
    {}
    batcher(const batcher&) = delete;
    batcher& operator=(const batcher&) = delete;

    // Returns when `item` is done; throws what `work` threw.
    task<void> add(Item item)
    {
        const auto own_item = std::make_shared<pending_item>(executor_, std::move(item));
        waiting_.push_back(own_item);
        const exit_guard leaving{*this, own_item};
        if (free_ > 0) {
            --free_;
            own_item->leads = true;
        }
        while (!own_item->leads && !own_item->finished)
            co_await own_item->wake_up.wait_for(std::chrono::hours(1));
        if (own_item->leads)
            co_await run_batch(own_item);
        if (own_item->error)
            std::rethrow_exception(own_item->error);
    }

private:
    struct pending_item
    {
        pending_item(const executor& ex, Item submitted) : item(std::move(submitted)), wake_up(ex) {}
        Item item;
        signal wake_up;
        bool leads = false; // this caller starts a batch, and its item is in that batch only
        bool finished = false;
        std::exception_ptr error;
    };
    using pending_items = std::deque<std::shared_ptr<pending_item>>;

    // However add() exits, removes the caller's unfinished item and passes the lead to the next waiter.
    struct exit_guard
    {
        batcher& owner;
        const std::shared_ptr<pending_item>& own_item;
        ~exit_guard()
        {
            if (!own_item->finished)
                std::erase(owner.waiting_, own_item);
            if (!own_item->leads)
                return;
            const auto next = owner.next_follower(owner.waiting_.begin());
            if (next == owner.waiting_.end())
                ++owner.free_;
            else {
                (*next)->leads = true;
                (*next)->wake_up.set();
            }
        }
    };

    typename pending_items::iterator next_follower(typename pending_items::iterator from)
    {
        return std::find_if(from, waiting_.end(), [](const auto& s) { return !s->leads; });
    }

    task<void> run_batch(std::shared_ptr<pending_item> first)
    {
        if (options_.pause.count() > 0 && waiting_.size() < limit_)
            co_await sleep_for(options_.pause);
        std::erase(waiting_, first);
        std::vector<std::shared_ptr<pending_item>> batch{std::move(first)};
        for (auto at = next_follower(waiting_.begin()); at != waiting_.end() && batch.size() < limit_;
            at = next_follower(at))
        {
            batch.push_back(std::move(*at));
            at = waiting_.erase(at);
        }
        bool isolates = options_.isolate_failures && batch.size() > 1;
        std::vector<Item> items;
        for (const auto& s : batch)
            items.push_back(isolates ? s->item : std::move(s->item));
        std::exception_ptr error;
        try {
            co_await work_(std::move(items));
        }
        catch (const base::dependency_down&) {
            error = std::current_exception();
            isolates = false;
        }
        catch (...) {
            error = std::current_exception();
        }
        for (const auto& pending : batch) {
            try {
                if (error && isolates) {
                    std::vector<Item> alone{pending->item};
                    co_await work_(std::move(alone));
                }
                else
                    pending->error = error;
            }
            catch (...) { // a cancelled leader, too: no caller is left waiting
                pending->error = std::current_exception();
            }
            pending->finished = true;
            pending->wake_up.set();
        }
    }

    executor executor_;
    std::size_t limit_;
    worker work_;
    batch_options options_;
    pending_items waiting_;
    std::size_t free_; // how many more batches may start now
};

} // namespace coursegate::async
