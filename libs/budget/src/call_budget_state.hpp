// An instance's local state of the budget between two statements.
#pragma once

#include "coursegate/async/signal.hpp"
#include "coursegate/async/task_group.hpp"
#include "coursegate/budget/call_budget.hpp"
#include "coursegate/metrics/metrics.hpp"

#include <deque>

namespace coursegate::budget {

using steady = std::chrono::steady_clock;
using std::chrono::microseconds;

struct call_budget::impl : std::enable_shared_from_this<impl>
{
    // One coroutine per priority class asks the database and the others queue behind it, so a backlog of callers
    // causes no backlog of statements.
    struct queue
    {
        queue(const async::executor& ex, const std::string& provider, const priority_class& priority);

        const priority_class& priority_settings;
        async::semaphore query_lock;
        async::signal freed;
        metrics::histogram& waited;
        int inside = 0;    // coroutines in acquire()
        int in_flight = 0; // calls
    };

    impl(async::executor ex, db::pool& database, settings configured);

    bool is_shared() const { return options.per_second > 0 || tracks_slots(); }
    bool tracks_slots() const { return options.max_concurrent_total > 0; }
    int in_flight() const;
    int granted_calls() const { return steady::now() < good_until ? ready : 0; }
    int held_slots() const { return in_flight() + granted_calls(); } // slots
    int free_slots(const queue& waiters) const;

    // `callers`: how many callers want a call at this moment.
    async::task<permits> try_acquire(queue& waiters, int limit, int callers);
    async::task<permits> request_permits(const priority_class& priority, int calls);
    void finish_call(queue& waiters);
    void return_unused(queue& waiters, int calls);
    void wake_waiters();
    void leave_queue(queue& waiters);

    void start_lease_renewal();
    async::task<void> report_held_slots();

    db::pool& pool;
    const settings options;
    std::deque<queue> queues; // one per priority class
    std::function<void()> on_free;
    bool urgent_waits = false;
    bool has_rejected = false;
    steady::time_point refuses_from = steady::time_point::max();

    int ready = 0;                                // calls granted and not yet started
    steady::time_point good_from{}, good_until{}; // when the `ready` calls may start
    steady::time_point paused_until{};            // the local pause, until the database has stored it
    int pauses = 0;                               // pauses that are being written to the database

    async::semaphore asking; // one statement at a time: each reports how many slots are held
    async::signal changed;
    async::task_group background;
    int reported_slots = 0; // held slots, as last stored in the database
    steady::time_point reported_at{};
    bool is_renewing = false;
    bool is_closing = false;

    metrics::gauge& in_flight_gauge;
    metrics::counter& pauses_counter;
};

} // namespace coursegate::budget
