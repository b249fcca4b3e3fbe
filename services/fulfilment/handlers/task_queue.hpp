// Hands out work: workers come for tasks, and report what became of them.
//
// A worker that finds no task waits here until there is one (NOTIFY, from whichever instance), and does not poll.
#pragma once

#include "storage/leases.hpp"

#include "coursegate/async/component.hpp"
#include "coursegate/async/loop.hpp"
#include "coursegate/async/signal.hpp"
#include "coursegate/db/pool.hpp"

#include <chrono>
#include <set>
#include <vector>

namespace coursegate::fulfilment {

// Any number of instances may do it at once. Crashes: storage/leases.hpp says what they leave.
class task_queue final : public async::component
{
public:
    task_queue(async::executor ex, db::pool& db);

    // web-gateway gives up after 25 s, and it has 64 connections for all pages and calls of this daemon.
    static constexpr std::chrono::seconds longest_wait{20};
    static constexpr std::size_t most_waiting = 40; // whoever comes then is answered at once

    // Up to `wish.most` tasks; none when nothing came up in `wait`. A worker that goes away meanwhile leaves what it was just given to
    // the end of its lease.
    async::task<std::vector<task>> lease(wanted_work what, lease_wish wish, std::chrono::seconds wait);

    async::task<report_answer> report(lease_report r);

    void wake(); // there may be work (NOTIFY)

    std::string_view name() const override { return "task-queue"; }
    async::task<void> start() override { return loops_.start(); }
    async::task<void> stop() override;
    async::health check() const override { return loops_.check(); }

private:
    async::task<std::chrono::microseconds> take_back();
    async::task<std::chrono::microseconds> look_for_silent();

    async::executor executor_;
    db::pool& db_;
    std::set<async::signal*> waiting_;
    async::loops loops_;
    bool is_stopping_ = false;
};

} // namespace coursegate::fulfilment
