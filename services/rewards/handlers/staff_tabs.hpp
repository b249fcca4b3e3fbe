// The data of rewards_tabs.part.html, the tabs above the staff's pages.
#pragma once

#include "coursegate/site/visitor.hpp"

#include <nlohmann/json.hpp>

#include <string>

namespace coursegate::rewards {

// The value of `tab`. `chosen` is "certificates", "exams", "gifts" or "places". Tabs that the visitor can't
// open are left out.
inline nlohmann::json staff_tabs(const site::visitor& who, const std::string& chosen)
{
    const bool has_course = site::rights_of(who, site::right::course).changes_any();
    return {{chosen, true}, {"without_exams", !has_course}, {"without_places", !has_course},
        {"without_gifts", !site::rights_of(who, site::right::owner).changes_any()}};
}

} // namespace coursegate::rewards
