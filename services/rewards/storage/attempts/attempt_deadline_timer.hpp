// The exam timer: extends open attempts after an outage, and submits those whose time has expired.
//
// It uses the database's clock, with a grace period of five seconds. A gap of more than three seconds between
// heartbeats is an outage. web-gateway counts as down while it has no database connection. No time is given back for
// a gateway that hangs with open connections, a failed proxy or the student's network.
#pragma once

#include "coursegate/async/task.hpp"
#include "coursegate/db/pool.hpp"

namespace coursegate::rewards {

// Call every second, in any number of instances. Costs one statement while no attempt is open.
//
// A gap between two heartbeats is an outage of this daemon, of the database or of web-gateway. One transaction adds
// the gap to the open attempts and writes the new heartbeat, so the gap is credited once. A crash before COMMIT makes
// the gap longer.
async::task<void> tick_exam_clock(db::pool& db);

// Call when an attempt starts, because web-gateway is up then. If its connections don't show in the database even then
// (behind a pooler), their absence must not stop the clock.
void record_gateway_reachability(db::transaction& tx);

} // namespace coursegate::rewards
