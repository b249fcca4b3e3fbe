// Leases tasks to workers, and takes the workers' reports.
//
// A worker that finds no task waits here until a NOTIFY from any instance wakes it, so workers need not poll.
#pragma once

#include "storage/task_leases.hpp"

#include "coursegate/async/background_loop.hpp"
#include "coursegate/async/component.hpp"
#include "coursegate/async/signal.hpp"
#include "coursegate/db/pool.hpp"

#include <chrono>
#include <set>
#include <vector>

namespace coursegate::fulfilment {

// Any number of instances may run at once. storage/task_leases.hpp says what a crash leaves.
class task_queue final : public async::component
{
public:
    task_queue(async::executor ex, db::pool& db);

    // Limits of long polling: web-gateway times out after 25 s, and has 64 connections for all pages and
    // calls of this daemon.
    static constexpr std::chrono::seconds max_wait{20};
    // Further workers get their response without waiting.
    static constexpr std::size_t max_waiting_workers = 40;

    // Leases up to `params.max_tasks` tasks; returns none if no task came up within `wait`. If the worker disconnects
    // meanwhile, the tasks that it was just given stay leased until the lease expires.
    async::task<std::vector<task>> wait_and_lease_tasks(
        lease_filter filter, lease_request params, std::chrono::seconds wait);

    async::task<report_result> submit_report(lease_report report);

    void wake_waiting_workers(); // there may be work (NOTIFY)

    std::string_view name() const override { return "task-queue"; }
    async::task<void> start() override { return loops_.start(); }
    async::task<void> stop() override;
    async::health check() const override { return loops_.check(); }

private:
    async::task<std::chrono::microseconds> sweep_expired_leases();
    async::task<std::chrono::microseconds> check_worker_liveness();

    async::executor executor_;
    db::pool& db_;
    std::set<async::signal*> waiting_;
    async::loops loops_;
    bool is_stopping_ = false;
};

} // namespace coursegate::fulfilment
