// An instance's local state of the budget between two statements.
#pragma once

#include "coursegate/async/gate.hpp"
#include "coursegate/async/signal.hpp"
#include "coursegate/budget/call_budget.hpp"
#include "coursegate/metrics/metrics.hpp"

#include <deque>

namespace coursegate::budget {

using steady = std::chrono::steady_clock;
using std::chrono::microseconds;

struct call_budget::impl : std::enable_shared_from_this<impl>
{
    // One coroutine per lane asks the database and the others queue behind it, so a backlog of callers causes
    // no backlog of statements.
    struct queue
    {
        queue(const async::executor& ex, const std::string& provider, const lane& l);

        const lane& wanted;
        async::semaphore turn;
        async::signal freed;
        metrics::histogram& waited;
        int inside = 0;    // coroutines in enter()
        int in_flight = 0; // calls
    };

    impl(async::executor ex, db::pool& p, settings s);

    bool is_shared() const { return options.per_second > 0 || counts_places(); }
    bool counts_places() const { return options.at_once_in_all > 0; }
    int in_flight() const;
    int granted() const { return steady::now() < good_until ? ready : 0; }
    int held() const { return in_flight() + granted(); } // slots
    int free_places(const queue& q) const;

    // `callers`: how many callers want a call at this moment.
    async::task<permits> take(queue& q, int most, int callers);
    async::task<permits> ask(const lane& l, int calls);
    void finished(queue& q);
    void unused(queue& q, int calls);
    void make_room();
    void leave(queue& q);

    void keep_places();
    async::task<void> tell_places();

    db::pool& pool;
    const settings options;
    std::deque<queue> queues; // one per lane
    std::function<void()> on_free;
    bool urgent_waits = false;
    bool turned_away = false;
    steady::time_point refuses_from = steady::time_point::max();

    int ready = 0;                                // calls granted and not yet started
    steady::time_point good_from{}, good_until{}; // when the `ready` calls may start
    steady::time_point quiet_until{};             // the local pause, until the database has stored it
    int pauses = 0;                               // pauses that are being written to the database

    async::semaphore asking; // one statement at a time: each reports how many slots are held
    async::signal changed;
    async::gate background;
    int told = 0; // held slots, as last stored in the database
    steady::time_point told_at{};
    bool is_keeping = false;
    bool is_closing = false;

    metrics::gauge& in_flight_gauge;
    metrics::counter& pauses_counter;
};

} // namespace coursegate::budget
