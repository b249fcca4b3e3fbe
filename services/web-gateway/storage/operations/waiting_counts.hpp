// Counts the students who have earned a video and lack it (sql/catalog/060_waiting_students.sql). web-gateway does
// this, so that the figures stay true while boomstream-grant is down.
#pragma once

#include "coursegate/db/pool.hpp"

namespace coursegate::web_gateway {

// True every 30 seconds.
extern const db::due_condition waiting_count_is_due;

// Replaces the stored counts if they are due, and no other instance is counting. A crash leaves the old ones.
void count_waiting_students(db::transaction& tx);

} // namespace coursegate::web_gateway
