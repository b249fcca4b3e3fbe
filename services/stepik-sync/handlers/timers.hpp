// The daemon's timers: the schedule, the health check of each connection, and the cleanup.
#pragma once

#include "coursegate/runtime/slice_daemon.hpp"
#include "handlers/connection_monitor.hpp"
#include "handlers/poller.hpp"
#include "handlers/student_lookups.hpp"
#include "storage/sweep_store.hpp"
#include "storage/token_store.hpp"

namespace coursegate::stepik_sync {

// Everything referenced here must outlive the timers.
struct timer_targets
{
    stepik_sync::poller& poller;
    stepik_sync::lookups& lookups;
    stepik_sync::connection_monitor& connection_monitor;
    stepik_sync::sweep_store& sweep_store;
    stepik_sync::lookup_store& lookup_store;
    stepik_sync::email_store& email_store;
    stepik_sync::token_store& token_store;
};

void start_timers(
    runtime::slice_daemon& daemon, const timer_targets& targets, std::chrono::seconds sweep_every);

} // namespace coursegate::stepik_sync
