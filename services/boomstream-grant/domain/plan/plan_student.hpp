// Plans the changes that take one student's grants and buyers to what the student should have.
//
// The plan depends only on the present facts, and not on the event that has led to it. So a lost, repeated or late event
// costs time, and never correctness.
#pragma once

#include "domain/plan/diff_grants.hpp"
#include "domain/plan/diff_unlocks.hpp"
#include "domain/plan/request_responses.hpp"

namespace coursegate::boomstream_grant {

struct plan
{
    buyer_changes buyers;
    grant_changes grants;
    unlock_changes unlocks;
    std::map<lesson_key, published_verdict> verdicts; // those that have changed
    std::vector<request_response> responses;
    std::optional<base::time_point> recheck_at; // when to plan again, although no event has come
};

// `courses` has every course that concerns the student.
plan plan_student(
    const student_record& student, const course_map& courses, base::time_point now, const id_source& new_id);

} // namespace coursegate::boomstream_grant
