// A student's row guards their grants and buyers. Rows are locked in id order, so that transactions cannot deadlock.
// For the same reason students are locked before they are marked in reconcile_queue. Only reconcile_round() takes them
// in the opposite order, and it never waits for a student's row.
#pragma once

#include "coursegate/db/statement.hpp"

namespace coursegate::boomstream_grant {

inline constexpr db::statement lock_students{"access.lock_students", R"(
    select user_id
    from students
    where user_id = any($1::uuid[])
    order by user_id
    for update)"};

// Returns the students that it could lock without waiting.
inline constexpr db::statement try_lock_students{"access.try_lock_students", R"(
    select user_id
    from students
    where user_id = any($1::uuid[])
    order by user_id
    for update skip locked)"};

} // namespace coursegate::boomstream_grant
