#include "coursegate/courses/author_contact.hpp"

#include "coursegate/base/encoding.hpp"
#include "coursegate/base/url.hpp"

namespace coursegate::courses {

author_contact contact_of(const course& course)
{
    const auto& to = course.contact;
    if (to.empty())
        return {{}, "/help/ask?course=" + std::to_string(course.id)};
    if (to.starts_with('@'))
        return {to, "https://t.me/" + to.substr(1)};
    if (const auto url = base::split_url(to); !url.scheme.empty())
        return {std::string(url.authority).append(url.rest), to};
    const auto at = to.rfind('@');
    return {to, "mailto:" + base::percent_encode(to.substr(0, at)) + to.substr(at)};
}

} // namespace coursegate::courses
