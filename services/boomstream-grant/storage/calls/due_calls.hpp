// Which calls may be sent now, and in which order.
#pragma once

#include "coursegate/db/transaction.hpp"
#include "domain/grant_enums.hpp"

namespace coursegate::boomstream_grant {

// An SQL condition on the buyer `b`: no other call for its scope has to end first.
std::string buyer_is_unblocked();

// Locks and returns up to `limit` due calls of each course, most urgent first. `is_connected` has one element for each
// course, and is false for a paused one. Columns: buyer_id, user_id, course_id, subscription_code, boom_media, scope,
// state, call_number and rank.
pqxx::result lock_due_calls(db::transaction& tx, const std::vector<std::int64_t>& course_ids,
    const std::vector<bool>& is_connected, call_priority priority, int limit);

// Makes the course's rejected calls due again. Call it when the course's connection changes.
void retry_blocked_calls(db::transaction& tx, std::int64_t course_id);

// Whether this queue has a dirty student or a due call.
bool has_pending_work(db::transaction& tx, call_priority priority);
db::due_condition work_is_pending(call_priority priority); // the same, for pool::wake_when

} // namespace coursegate::boomstream_grant
