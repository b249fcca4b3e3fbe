#include "handlers/operations/problem_messages.hpp"

#include "domain/user.hpp"
#include "handlers/middleware/staff_auth.hpp"

namespace coursegate::web_gateway {

std::string problem_summary(const texts::localizer& localizer, const staff_problem& f)
{
    if (!f.user_id || f.kind->says_of_student.empty())
        return translate(localizer, f.sentence());
    return localizer.text(f.kind->says_of_student, {{"student", name_or_email(f.name, f.email)}});
}

std::string problem_page_path(const staff_problem& f)
{
    return f.user_id ? student_page_path(*f.user_id) : f.help_page_path();
}

} // namespace coursegate::web_gateway
