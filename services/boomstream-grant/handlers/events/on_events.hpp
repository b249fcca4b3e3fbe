// Every event here means that some students must be reconciled again. Handlers take no state from the
// message: they mark students in access.reconcile_queue and ack. The workers read the current state from the views.
//
// Crash before the commit: the message is redelivered. Crash after the commit: the students are marked, and a
// redelivery marks them again. Marking is idempotent, so no inbox row is needed.
#pragma once

#include "coursegate/base/keyring.hpp"
#include "coursegate/db/pool.hpp"
#include "coursegate/events/subscriptions.hpp"
#include "storage/students/dirty_students.hpp"

#include <memory>

namespace coursegate::boomstream_grant {

// Registers every handler of this daemon, including those for user requests. `subscriptions` must not outlive the other
// arguments.
void subscribe(
    events::subscriptions& subscriptions, async::executor ex, db::pool& db, const base::keyring& keys);

} // namespace coursegate::boomstream_grant
