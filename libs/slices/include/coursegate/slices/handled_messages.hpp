// The messages that daemons have handled. accounts.v_handled_messages is the union of all slices' inboxes,
// for the tools that inspect and redrive dead letters. Columns: slice, handler, message_id. A redriven
// message is also listed under its queue's name, whether or not its handler keeps an inbox.
#pragma once

#include "coursegate/db/pool.hpp"

namespace coursegate::slices {

// Recreates the view if the set of slices has changed, like join_entitlements.
void join_handled_messages(db::session& owner);

} // namespace coursegate::slices
