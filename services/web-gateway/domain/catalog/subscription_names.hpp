// The names of the subscriptions that we create in an author's Boomstream project.
#pragma once

#include "coursegate/base/enums.hpp"

#include <cstdint>
#include <string>
#include <string_view>

namespace coursegate::web_gateway {

enum class subscription_audience
{
    students,
    visitors, // of free lessons
};
BOOST_DESCRIBE_ENUM(subscription_audience, students, visitors)

// "Coursegate-students-247644-3f9a1c2b". `suffix` makes it unique. It is plain ASCII, because Boomstream's list must
// repeat it exactly.
std::string subscription_name(
    subscription_audience audience, std::int64_t course_id, std::string_view suffix);

// False for the visitors' subscription, whose codes are public, and for the temporary ones of the connection test.
bool may_serve_students(std::string_view name);

} // namespace coursegate::web_gateway
