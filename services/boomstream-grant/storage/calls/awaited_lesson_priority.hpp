// A student who waits at a lesson's page goes before the rest of the course's queue, even if the grant is backfill.
// web-gateway stores the request, so it also counts for buyers that are planned after its event. A crash or a lost
// event costs only time: the page repeats its request.
#pragma once

#include "coursegate/base/uuid.hpp"
#include "coursegate/db/pool.hpp"

#include <vector>

namespace coursegate::boomstream_grant {

// Moves the due calls of the lessons that these students requested within the last minute to the front of the fresh
// queue. A call that is backing off keeps its time.
void prioritize_awaited_lessons(db::transaction& tx, const std::vector<base::uuid>& user_ids);

// Why a lesson's page has sent device_reset_requested.
enum class lesson_request
{
    awaits_grant,
    automatic_repair, // its player has not started, perhaps only because autoplay is blocked
    requested_repair, // the student has asked for help with the player
};

// The request must have been recorded (request_verification.hpp).
lesson_request load_lesson_request(db::transaction& tx, const base::uuid& request_id);

} // namespace coursegate::boomstream_grant
