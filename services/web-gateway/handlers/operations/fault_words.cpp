#include "handlers/operations/fault_words.hpp"

#include "domain/user.hpp"
#include "handlers/boundary/staff.hpp"

namespace coursegate::web_gateway {

std::string sentence_of(const texts::voice& v, const named_fault& f)
{
    if (!f.user_id || f.kind->says_of_student.empty())
        return said(v, f.sentence());
    return v.text(f.kind->says_of_student, {{"student", name_or_email(f.name, f.email)}});
}

std::string path_of(const named_fault& f)
{
    return f.user_id ? path_of_student(*f.user_id) : f.page();
}

} // namespace coursegate::web_gateway
