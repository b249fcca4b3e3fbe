// The catalogue: courses with their encrypted keys. Their videos are in media.hpp. Every write stores its
// audit row and its events in the caller's transaction; a write that changes nothing stores neither.
#pragma once

#include "domain/course.hpp"

#include "coursegate/base/keyring.hpp"
#include "coursegate/db/pool.hpp"
#include "coursegate/site/actor.hpp"

#include <optional>
#include <string>
#include <vector>

namespace coursegate::web_gateway {

struct outlasting_student
{
    base::uuid user_id{};
    std::string name;
    std::string email;
    base::time_point access_until{}; // the student's own date
};

struct put_course_result
{
    web_gateway::course course;
    bool created = false;
    bool changed = false;
    int students_losing_access = 0; // people whose unlocked videos close earlier than before
    // Those whose own dates are later than that earlier end.
    std::vector<outlasting_student> students_outlasting{};
};

// Creates or changes a course. `source` is who gives its keys. A changed key, subscription,
// end, sweep interval or state emits course_connected; a title or a contact alone does not. Throws `request_error`:
// missing_field for a new course without Stepik's keys, or for a new client id without its secret; invalid_value of
// students_losing_access if an earlier end affects more people than the request confirms. With `dry_run` it returns the
// result and writes nothing.
put_course_result put_course(db::transaction& tx, const base::keyring& keys, const actor& by,
    const course_settings& desired, course_source source, bool dry_run = false);

// Archiving also pauses the course, and restoring resumes it. Throws `request_error`: course_not_found.
course set_archived(db::transaction& tx, const actor& by, std::int64_t course_id, bool is_archived);

// Makes stepik-sync read structure and students again, as for a newly connected course. Throws `request_error`:
// course_not_found.
void request_sweep(db::transaction& tx, const actor& by, std::int64_t course_id);

// Emits access_ended for each course whose access has ended: once per end, however many gateways call this.
void publish_access_ended(db::transaction& tx);

std::vector<course> list_courses(db::transaction& tx);
std::optional<course> find_course(db::transaction& tx, std::int64_t course_id);
// Throws `request_error`: course_not_found naming `field`.
course require_course(db::transaction& tx, std::int64_t course_id, const std::string& field);

// A course's secrets for Stepik and Boomstream. Empty: not given, or our keys can't decrypt it.
struct course_keys
{
    std::optional<base::secret> stepik_client_secret{};
    std::optional<base::secret> boomstream_api_key{};
};
course_keys load_course_keys(db::transaction& tx, const base::keyring& keys, std::int64_t course_id);

// The courses that have this course's Boomstream key, with itself, by ID. It decrypts the keys of all courses.
std::vector<std::int64_t> courses_with_same_key(
    db::transaction& tx, const base::keyring& keys, std::int64_t course_id);

// Locks the course, and with it its media and rules, until the transaction ends.
void lock_course(db::transaction& tx, std::int64_t course_id);

extern const db::due_condition course_access_has_ended;

} // namespace coursegate::web_gateway
