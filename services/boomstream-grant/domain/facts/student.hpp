// Everything that the database holds about one student. storage/planning/student_rows.cpp reads it.
#pragma once

#include "domain/facts/buyer.hpp"
#include "domain/facts/course.hpp"

namespace coursegate::boomstream_grant {

struct student_account
{
    base::uuid user_id{};
    std::optional<std::int64_t> stepik_user_id{};
    bool has_code = false;        // may have codes at Boomstream; false: the account was deleted
    int boom_code_version = 0;    // raised to replace all of the student's codes
    base::time_point linked_at{}; // when it was created, or linked to Stepik if that came later
};

// Stepik does not say when a lesson was passed. It happened between two of our syncs.
struct pass
{
    std::optional<base::time_point> earliest_at{};
    std::optional<base::time_point> latest_at{};
    base::time_point seen_at{};  // when the second sync ran
    bool in_first_sweep = false; // it is older than the course's connection to this site
};

struct enrollment
{
    base::time_point joined_at{}; // as Stepik says, or when we first saw the student
    base::time_point seen_at{};
    bool in_first_sweep = false;
    bool has_left = false;
    bool is_teacher = false; // staff of the course on Stepik
};

// What a student has done, bought and been given in one course.
struct course_progress
{
    std::optional<enrollment> enrolled{};
    std::map<std::int64_t, pass> passed{};                      // by lesson
    std::map<std::int64_t, base::time_point> in_review_since{}; // by lesson; see courses::lesson_status
    std::vector<courses::entitlement> entitlements{};
    std::optional<base::time_point> own_end{};   // the end of access that staff have set for this student
    std::optional<base::time_point> closed_at{}; // staff have closed the course for this student
    courses::unlock_history history{};
};

// A manual grant, lock or reset that waits for its response. The course's history says what it asks for.
struct pending_request
{
    base::uuid request_id{};
    std::int64_t course_id = 0;
};

// A row of access.lesson_decisions, from which the pages explain a lesson's status.
struct published_verdict
{
    bool open = false;
    std::string reason{};
    std::string detail{};          // the reason in English
    bool is_undeliverable = false; // earned, but a video or a subscription is missing
    bool operator==(const published_verdict&) const = default;
};

struct student_record
{
    student_account account{};
    call_priority priority = call_priority::fresh; // of the student's row in reconcile_queue, if there is one
    bool is_for_response = false; // the plan was triggered by a response from Boomstream, not by an event
    std::map<std::int64_t, course_progress> progress{}; // by course
    std::vector<pending_request> requests{};

    // What earlier plans and calls have left.
    grant_map grants{};
    buyer_map buyers{};
    std::map<lesson_key, published_verdict> verdicts{};
    std::optional<base::time_point> recheck_at{};

    const course_progress& progress_in(std::int64_t course_id) const
    {
        return value_or_empty(progress, course_id);
    }
};

// The input that all steps of a plan share.
struct plan_facts
{
    const student_record& student;
    const course_map& courses; // all that concern the student
    base::time_point now;
    // `student.grants` are the rows as they are stored, and only diff_grants() compares with those. These are the same
    // grants after the latest responses (refresh_grants()), so they say what plays now.
    grant_map current_grants;

    // Null if the course is no longer in the catalog.
    const course_settings* find_course(std::int64_t course_id) const
    {
        return value_or_empty(courses, course_id).get();
    }
};

} // namespace coursegate::boomstream_grant
