// The daemon's timers: the schedule, the health check of each connection, and the cleanup.
#pragma once

#include "coursegate/runtime/slice_daemon.hpp"
#include "handlers/connection_monitor.hpp"
#include "handlers/poller.hpp"
#include "handlers/student_lookups.hpp"
#include "storage/sweep_store.hpp"

namespace coursegate::stepik_sync {

// start_timers() registers the timers with the daemon; all arguments must outlive the daemon.
struct timer_targets
{
    poller& schedule;
    sweep_store& sweeps;
    connection_monitor& monitor;
    lookups& people;
    lookup_store& students;
    email_store& emails;
};
void start_timers(
    runtime::slice_daemon& daemon, const timer_targets& targets, std::chrono::seconds sweep_every);

} // namespace coursegate::stepik_sync
