// A daemon's proof, in the database, that it works. External monitoring reads it from accounts.v_heartbeats.
#pragma once

#include "coursegate/amqp/consumer.hpp"
#include "coursegate/db/pool.hpp"
#include "coursegate/metrics/metrics.hpp"

#include <string>

namespace coursegate::runtime {

// 1 while /ready responds with 200. The daemon updates it every five seconds.
metrics::gauge& readiness_gauge();

// Renews the lease "heartbeat/<service>" while the daemon is ready, until it is cancelled. So the lease expires
// whatever the cause: a process that hangs, a job that keeps failing, a revoked token, a database that cannot write.
//
// keep-queues has no database login, so its heartbeat is renewed here too while `consumer`, which may be null,
// receives its probes.
async::task<void> send_heartbeats(db::pool& database, std::string service, const amqp::consumer* consumer);

} // namespace coursegate::runtime
