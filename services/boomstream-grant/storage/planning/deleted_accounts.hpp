// What this slice forgets about an account that was erased, or merged into another.
#pragma once

#include "storage/planning/student_rows.hpp"

namespace coursegate::boomstream_grant {

// Deletes the unlocks of the batch's erased accounts, and of those merged into them, unless a Stepik ID has taken them
// to another account. Also erases what staff wrote in requests about them. The transaction must hold the students'
// locks. After a crash the students are still queued or have a call pending, so this runs again.
void forget_deleted_accounts(db::transaction& tx, const student_batch& batch);

} // namespace coursegate::boomstream_grant
