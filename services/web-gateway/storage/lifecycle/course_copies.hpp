// "Copy settings from": a new course starts with the settings of another one. Callers check that the actor owns both.
#pragma once

#include "domain/course.hpp"

#include "coursegate/base/keyring.hpp"
#include "coursegate/db/pool.hpp"
#include "coursegate/site/actor.hpp"

namespace coursegate::web_gateway {

// Fills in what `desired` leaves out: the subscription, the contact, the sync interval, and the keys that belong to
// `by`. Throws `request_error`: course_not_found (copy_from).
course_settings with_copied_settings(db::transaction& tx, const base::keyring& keys, const actor& by,
    std::int64_t source_id, course_settings desired);

bool has_paywalled_course(db::transaction& tx, const std::vector<std::int64_t>& course_ids);
bool has_dated_course(db::transaction& tx, const std::vector<std::int64_t>& course_ids);

// Call in the transaction that connects the course. Copies the team, and leaves the lessons to finish_course_copy().
// Throws `request_error` unless `is_new`, and for a paywalled source unless `may_drop_paywall`. A source with
// unlock dates needs `first_unlock_date` ("2027-09-06"), the day to which its earliest date moves.
void start_course_copy(db::transaction& tx, const actor& by, std::int64_t source_id, const course& copy,
    bool is_new, bool may_drop_paywall, const std::string& first_unlock_date);

// Copies the videos, rules, dates, descriptions and free lessons into one course whose lessons have been synced by now.
void finish_course_copy(db::transaction& tx);
extern const db::due_condition course_copy_is_due;

struct lesson_copy
{
    std::int64_t course_id = 0;
    std::int64_t lesson_id = 0;
    bool is_running = false;        // the course is not paused, and its access has not ended
    bool replaces_archived = false; // it is running, and the course that was asked about is archived
    bool is_newer = false;          // it was connected after the course that was asked about
};

// The lessons of the same origin as this one, in the copies and originals of its course; the newest course first.
std::vector<lesson_copy> list_lesson_copies(
    db::transaction& tx, std::int64_t course_id, std::int64_t lesson_id);

} // namespace coursegate::web_gateway
