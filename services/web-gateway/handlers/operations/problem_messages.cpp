#include "handlers/operations/problem_messages.hpp"

#include "domain/user.hpp"
#include "handlers/middleware/staff_auth.hpp"

namespace coursegate::web_gateway {

std::string problem_summary(const texts::localizer& localizer, const staff_problem& problem)
{
    if (!problem.user_id || problem.kind->says_of_student.empty())
        return translate(localizer, problem.sentence());
    return localizer.text(
        problem.kind->says_of_student, {{"student", name_or_email(problem.name, problem.email)}});
}

std::string problem_page_path(const staff_problem& problem)
{
    return problem.user_id ? student_page_path(*problem.user_id) : problem.help_page_path();
}

} // namespace coursegate::web_gateway
