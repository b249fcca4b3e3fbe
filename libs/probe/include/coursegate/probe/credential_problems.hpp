// The problems that verifying a course's credentials can find.
#pragma once

#include "coursegate/base/enums.hpp"

#include <string_view>
#include <vector>

namespace coursegate::probe {

enum class credential_problem
{
    stepik_unavailable,     // no usable response
    stepik_busy,            // Stepik limits our rate
    wrong_secret,           // Stepik rejects the application
    course_not_found,       // or not shown to the application's owner
    grade_book_not_visible, // the owner may not see who passed what
    grade_book_needs_plan,  // a free course: progress is read with students' own tokens
    grade_book_refused,     // even to an admin of the course, and Stepik names no plan
    learners_not_visible,   // the owner is not shown the list of students
    boomstream_unavailable,
    boomstream_unclear, // Boomstream answered, but not what we asked
    wrong_api_key,
    subscription_not_found,
    // The keys are accepted, but a call that the daemons need is not.
    lessons_refused,
    learner_search_refused,
    buyer_calls_refused,
};
BOOST_DESCRIBE_ENUM(credential_problem, stepik_unavailable, stepik_busy, wrong_secret, course_not_found,
    grade_book_not_visible, grade_book_needs_plan, grade_book_refused, learners_not_visible,
    boomstream_unavailable, boomstream_unclear, wrong_api_key, subscription_not_found, lessons_refused,
    learner_search_refused, buyer_calls_refused)
std::string_view to_string(credential_problem problem); // public: "wrong_secret"

// How much a problem matters.
enum class problem_severity
{
    invalid,    // what was entered can't work
    unverified, // can't be confirmed now: an author who is sure may still save
    warning,    // works, and is worth knowing
};
problem_severity severity_of(credential_problem problem);

// True if no problem prevents saving. With `is_confirmed`, problems of severity `unverified` don't prevent it either.
bool may_be_saved(const std::vector<credential_problem>& problems, bool is_confirmed);

} // namespace coursegate::probe
