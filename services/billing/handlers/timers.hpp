// Orders that nobody asks about: they expire, end, follow their courses and outlive their accounts, and the ledger is compared with them.
#pragma once

#include "coursegate/runtime/slice_daemon.hpp"

namespace coursegate::billing {

// Subscribes to what others tell and adds the daemon's timers. A crash leaves what was not done for the next tick, of any instance.
// `years`: so long orders outlive their buyer's account.
void start_timers(runtime::slice_daemon& daemon, int years);

} // namespace coursegate::billing
