// A person's request to unlock or lock a lesson is stored as a row. The next worker that reconciles the student
// carries it out.
#pragma once

#include "coursegate/db/pool.hpp"
#include "domain/reconcile.hpp"

#include <vector>

namespace coursegate::boomstream_grant {

// Stores the request and marks the student dirty. Idempotent by request id. `message_to_student`: the explanation
// that the student may read.
void add_grant_request(db::transaction& tx, const base::uuid& user_id, const grant_request& r,
    const std::optional<std::string>& message_to_student);

// Cancels the request with the id of `r`, even if that request has not arrived yet.
void undo_grant_request(db::transaction& tx, const base::uuid& user_id, const grant_request& r);

// Adds requests that web-gateway stored but whose event never came, because its queue was deleted. Skips
// requests of the last minute, whose events may still arrive.
void recover_lost_requests(db::transaction& tx);

// Erases the reasons and the explanations for students from the rows of deleted accounts.
void redact_deleted_accounts(db::transaction& tx, const std::vector<base::uuid>& accounts);

// Lets the lesson follow the rules again. Earlier manual decisions no longer count, in whatever order they arrive, and
// the lesson no longer stays unlocked merely because it was. Locks the student.
void reset_lesson(db::transaction& tx, const base::uuid& user_id, const grant_request& r);

} // namespace coursegate::boomstream_grant
