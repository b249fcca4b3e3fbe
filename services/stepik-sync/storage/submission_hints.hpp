// Stores the result of a poll of a lesson's submissions, and judges whether the course's hints can be trusted.
#pragma once

#include "storage/polling_demand.hpp"

namespace coursegate::stepik_sync {

struct submission_list
{
    std::vector<std::int64_t> first_page_ids;
    std::vector<std::int64_t> new_students; // of the submissions that the previous poll did not list
    bool is_complete = false;               // there is no second page
};

// Requests a read of each new student who has an account and has yet to pass the lesson. The list and the requests
// commit together, so after a crash the next poll finds the same submissions new. Both functions return whether they
// have suspended the course's hints.
bool save_submission_list(db::transaction& tx, const planned_lesson_poll& poll, const submission_list& list);
bool record_failed_lesson_poll(db::transaction& tx, const planned_lesson_poll& poll, bool is_outage);

void purge_submission_hints(db::transaction& tx);

} // namespace coursegate::stepik_sync
