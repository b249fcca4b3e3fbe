// Lessons that staff unlock or lock manually in one action for one student. Each lesson is its own request, but they
// make one line in a student's timeline and in the audit log, and for a while they can be undone together.
#pragma once

#include "domain/site_namespace.hpp"

#include "coursegate/base/clock.hpp"
#include "coursegate/base/uuid.hpp"
#include "coursegate/db/pool.hpp"
#include "coursegate/site/actor.hpp"
#include "coursegate/site/staff_rights.hpp"
#include "domain/people/user_lesson.hpp"

#include <cstdint>
#include <string>
#include <vector>

namespace coursegate::web_gateway {

struct created_batch
{
    base::uuid batch_id{};
    std::vector<base::uuid> requests; // in the order of the input
};

// Asks boomstream-grant to unlock or lock all of them; `by.reason` is the reason.
created_batch create_access_batch(db::transaction& tx, const actor& by, bool opens, std::int64_t course_id,
    const std::vector<user_lesson>& targets);

// A batch that can still be undone, which is possible for an hour.
struct undoable_batch
{
    base::uuid batch_id{};
    bool opens = false;
    std::int64_t course_id = 0;
    int lessons = 0;
    std::string email; // of the student
    base::time_point at{};
    bool is_course_paused = false;
    bool lacks_video = false; // one of its lessons has no video
};
// Newest first.
std::vector<undoable_batch> undoable_batches_for_user(db::transaction& tx, const base::uuid& user_id);

// Restores the state before the batch and returns its number of lessons. Throws `request_error`: forbidden, or
// not_found naming "id" if there is no such batch, it was undone already, or an hour has passed.
int undo_access_batch(
    db::transaction& tx, const actor& by, const staff_rights& permissions, const base::uuid& batch_id);

// Lets these lessons follow the access rules again: earlier manual decisions no longer count, and a lesson that nothing
// unlocks now is locked until something does. Unlike a batch, this cannot be undone.
void reset_to_rules(
    db::transaction& tx, const actor& by, std::int64_t course_id, const std::vector<user_lesson>& targets);

} // namespace coursegate::web_gateway
