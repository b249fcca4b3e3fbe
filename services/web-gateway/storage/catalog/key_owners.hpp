// Whose API keys a course uses. A key belongs to the person who has last entered it.
#pragma once

#include "domain/course.hpp"

#include "coursegate/base/enums.hpp"
#include "coursegate/base/keyring.hpp"
#include "coursegate/db/pool.hpp"
#include "coursegate/site/actor.hpp"

#include <vector>

namespace coursegate::web_gateway {

// API: KeyProvider.
enum class key_provider
{
    stepik,
    boomstream,
};
BOOST_DESCRIBE_ENUM(key_provider, stepik, boomstream)

struct key_holder
{
    std::int64_t course_id = 0;
    std::string course_title;
    key_provider provider = key_provider::stepik;
    // A subscription of the course, against which a new Boomstream key is verified.
    std::optional<std::string> subscription{};
};

// Records `by` as the owner of each key in `entered`, and stores the key's HMAC.
void record_key_owner(
    db::transaction& tx, const base::keyring& keys, const actor& by, const course_settings& entered);
// Stores the HMACs of keys that were entered before HMACs were kept. Equal HMACs show which courses share a key.
void add_missing_key_hmacs(db::transaction& tx, const base::keyring& keys);

// For each key of the course that belongs to this person: all courses, including this one, that use the same key and
// whose keys the person may still edit. Ordered by course ID.
std::vector<key_holder> list_key_holders(
    db::transaction& tx, const base::uuid& user_id, std::int64_t course_id);

// Settings that have only the course's keys that belong to `by`.
course_settings load_own_keys(
    db::transaction& tx, const base::keyring& keys, const actor& by, const course& course);

// Call before a person stops being an author of the course, or of all their courses. Cancels their offers of a transfer
// and unfinished copies. Returns the courses that keep keys that may be theirs; each gets the problem former_author_keys.
std::vector<std::int64_t> release_authored_courses(
    db::transaction& tx, const base::uuid& user_id, std::optional<std::int64_t> course_id);

// `outcome`: a translatable text about the keys, with the placeholder {course}.
void notify_former_author(db::transaction& tx, const actor& by, const base::uuid& user_id,
    std::int64_t course_id, std::string_view outcome);

} // namespace coursegate::web_gateway
