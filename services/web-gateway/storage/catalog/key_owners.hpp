// Whose API keys a course uses. A key belongs to the person who has last entered it.
#pragma once

#include "domain/course.hpp"

#include "coursegate/base/keyring.hpp"
#include "coursegate/db/pool.hpp"
#include "coursegate/site/actor.hpp"

namespace coursegate::web_gateway {

// For the keys that `entered` has.
void record_key_owner(db::transaction& tx, const actor& by, const course_settings& entered);

// Settings that have only the course's keys that belong to `by`.
course_settings load_own_keys(
    db::transaction& tx, const base::keyring& keys, const actor& by, const course& c);

// Call before a person stops being an author of the course, or of all their courses. Cancels their offers of a transfer
// and unfinished copies. Returns the courses that keep keys that may be theirs; each gets the problem former_author_keys.
std::vector<std::int64_t> release_authored_courses(
    db::transaction& tx, const base::uuid& user_id, std::optional<std::int64_t> course_id);

// `outcome`: a translatable text about the keys, with the placeholder {course}.
void notify_former_author(db::transaction& tx, const actor& by, const base::uuid& user_id,
    std::int64_t course_id, std::string_view outcome);

} // namespace coursegate::web_gateway
