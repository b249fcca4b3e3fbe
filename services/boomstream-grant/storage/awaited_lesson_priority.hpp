// A student who waits at a lesson's page goes before the rest of the course's queue, even if the grant is backfill.
// web-gateway stores the request, so it also counts for buyers that are planned after its event. A crash or a lost
// event costs only time: the page repeats its request.
#pragma once

#include "coursegate/base/uuid.hpp"
#include "coursegate/db/pool.hpp"

#include <vector>

namespace coursegate::boomstream_grant {

// Moves the due calls of the lessons that these students requested within the last minute to the front of the fresh
// queue. A call that is backing off keeps its time. Returns whether any call moved.
bool prioritize_awaited_lessons(db::transaction& tx, const std::vector<base::uuid>& user_ids);

// True if this device_reset_requested comes from a page that waits for a grant, not from a player that did not start.
bool is_wait_request(db::transaction& tx, const base::uuid& request_id);

} // namespace coursegate::boomstream_grant
