// The hourly job that deletes expired rows. purge.cpp lists the kinds, and each kind's purge function has its retention
// period.
#pragma once

#include "coursegate/async/task.hpp"
#include "coursegate/db/pool.hpp"

namespace coursegate::web_gateway {

// Deletes in batches, one transaction each, so that it blocks no other work. Any number of gateways may run
// it at once.
async::task<void> purge_expired_rows(db::pool& db);

} // namespace coursegate::web_gateway
