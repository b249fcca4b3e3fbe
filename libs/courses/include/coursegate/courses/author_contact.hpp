// The target of the "Contact the author" link.
#pragma once

#include "coursegate/courses/course.hpp"

#include <string>

namespace coursegate::courses {

struct author_contact
{
    std::string label; // "anna@example.org", "@anna", "vk.me/anna"; empty: the author has named none
    std::string link;  // mailto:…, https://…; without a contact, the path of our own form
};

author_contact contact_of(const course& course);

} // namespace coursegate::courses
