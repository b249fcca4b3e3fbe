#include "coursegate/probe/credential_problems.hpp"

#include <algorithm>

namespace coursegate::probe {

std::string_view to_string(credential_problem problem)
{
    return base::name_of(problem);
}

problem_severity severity_of(credential_problem problem)
{
    switch (problem) {
    case credential_problem::stepik_unavailable:
    case credential_problem::stepik_busy:
    case credential_problem::grade_book_refused:
    case credential_problem::boomstream_unavailable:
    case credential_problem::boomstream_unclear:
    case credential_problem::lessons_refused:
    case credential_problem::learner_search_refused:
    case credential_problem::buyer_calls_refused:
        return problem_severity::unverified;
    case credential_problem::learners_not_visible:
    case credential_problem::grade_book_needs_plan:
        return problem_severity::warning;
    case credential_problem::wrong_secret:
    case credential_problem::course_not_found:
    case credential_problem::grade_book_not_visible:
    case credential_problem::wrong_api_key:
    case credential_problem::subscription_not_found:
        return problem_severity::invalid;
    }
    return problem_severity::invalid;
}

bool may_be_saved(const std::vector<credential_problem>& problems, bool is_confirmed)
{
    return std::all_of(problems.begin(), problems.end(), [&](credential_problem problem) {
        const auto severity = severity_of(problem);
        return severity == problem_severity::warning ||
               (severity == problem_severity::unverified && is_confirmed);
    });
}

} // namespace coursegate::probe
