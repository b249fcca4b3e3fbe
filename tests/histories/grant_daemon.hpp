// boomstream-grant without its loops: its real event handlers, rounds and settlements run one after the other, so
// that a history always has the same result. The hourly sweep runs only on request, because it would hide an event
// that is missing.
#pragma once

#include "coursegate/events/subscriptions.hpp"
#include "handlers/workers/reconciler.hpp"
#include "school_database.hpp"
#include "simulated_boomstream.hpp"

#include <boost/asio/io_context.hpp>

namespace coursegate::histories {

class grant_daemon
{
public:
    grant_daemon(school_database& database, const base::keyring& keys);
    ~grant_daemon();

    void enqueue(events::envelope event) { queued_.push_back(std::move(event)); }
    void pass_time(std::chrono::seconds elapsed);
    // Loses what a process keeps in memory, including the responses that are on their way.
    void crash();
    void purge_queue() { queued_.clear(); }
    void mark_everybody();
    void mark_unfinished_students();
    // Marks the students whose date has come, and requeues the calls whose claim has expired.
    void run_timers();

    // Does everything that is due. Throws std::runtime_error if the work does not end.
    void work(simulated_boomstream& boomstream);

    // Whether the daemon wants to look at a student again within that time.
    bool has_work_within(std::chrono::seconds delay);
    // Plans those students now. No time passes, so late responses stay late.
    void recheck_students_within(std::chrono::seconds delay, simulated_boomstream& boomstream);

private:
    void deliver(events::envelope event);
    void check_keys(const simulated_boomstream& boomstream);
    void inspect_project(const simulated_boomstream& boomstream);
    void run_until_idle(simulated_boomstream& boomstream);
    bool run_round(simulated_boomstream& boomstream, boomstream_grant::call_priority priority);
    void save(const std::vector<boomstream_grant::call_outcome>& responses);

    const base::keyring& keys_;
    db::session session_;
    boost::asio::io_context loop_;
    db::pool pool_; // for the event handlers
    events::subscriptions handlers_;
    std::vector<events::envelope> queued_;
    std::optional<boomstream_grant::settings_cache> settings_{std::in_place};
    std::vector<boomstream_grant::call_outcome> late_responses_;
    bool has_time_passed_ = false;
};

} // namespace coursegate::histories
