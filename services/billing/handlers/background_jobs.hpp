// Background work on orders: expiry, reminders, changed courses, deleted accounts, and the ledger check.
#pragma once

#include "coursegate/runtime/slice_daemon.hpp"

namespace coursegate::billing {

// Subscribes to events and adds the daemon's timers. Work that a crash interrupts is done at the next tick of
// any instance. `retention_years`: how long orders outlive their buyer's account.
void start_timers(runtime::slice_daemon& daemon, int retention_years);

} // namespace coursegate::billing
