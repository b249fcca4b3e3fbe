// An author who uses the same API key in several courses changes it once for all of them. The new key is verified for
// each course, and a course keeps the old one if that fails.
#pragma once

#include "handlers/catalog/credential_checks.hpp"
#include "handlers/middleware/page_auth.hpp"
#include "storage/catalog/courses.hpp"
#include "storage/catalog/key_owners.hpp"

#include <optional>
#include <vector>

namespace coursegate::web_gateway {

// Whether `desired` differs from what is stored. A key that cannot be decrypted differs from any other.
bool changes_stepik_keys(const course_settings& desired, const course& course, const course_keys& stored);
bool changes_boomstream_key(const course_settings& desired, const course_keys& stored);

// One new key for one course.
struct key_update
{
    key_holder holder;
    course_settings settings{};                  // has only that key
    std::optional<credential_problem> problem{}; // why the course keeps the old key
};

// Verifies the keys that `desired` changes, in the other courses that hold them. It only reads, so a crash leaves
// nothing. With `verifies_own_course`, it also throws `request_error` if they do not work for the course of `desired`.
async::task<std::vector<key_update>> verify_key_updates(
    gateway& app, const visitor& viewer, const course_settings& desired, bool verifies_own_course);

// Saves the verified keys, and erases the updates of courses that no longer hold the old key. Call it before the course
// `course_id` gets the new keys, in the same transaction.
void save_key_updates(db::transaction& tx, const gateway& app, const visitor& viewer, const actor& by,
    std::int64_t course_id, std::vector<key_update>& updates);

// Tells which courses have the new key, and which have kept the old one.
http::response render_key_updates(
    gateway& app, const visitor& viewer, const course& changed, const std::vector<key_update>& updates);

} // namespace coursegate::web_gateway
