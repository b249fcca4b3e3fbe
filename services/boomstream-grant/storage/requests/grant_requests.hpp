// A person's request to unlock, lock or reset a lesson counts as soon as web-gateway has recorded it. This daemon
// copies it into access.requests, where the student's next plan stores its outcome.
#pragma once

#include "coursegate/base/uuid.hpp"
#include "coursegate/db/pool.hpp"

namespace coursegate::boomstream_grant {

// Copies the request as it stands now, undone or not, and marks the students whom it concerns. Idempotent.
void receive_request(db::transaction& tx, const base::uuid& request_id);

// The same for requests whose event never came, because its queue was deleted. Skips requests of the last minute, whose
// events may still arrive.
void recover_lost_requests(db::transaction& tx);

} // namespace coursegate::boomstream_grant
