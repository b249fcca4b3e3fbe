// The data of rewards_tabs.part.html, the tabs above the staff's pages.
#pragma once

#include "coursegate/site/visitor.hpp"

#include <nlohmann/json.hpp>

#include <string>

namespace coursegate::rewards {

// A member of a team who may not see the students begins at the templates.
inline std::string certificates_tab_path(const site::visitor& who)
{
    return site::rights_of(who, site::right::students).is_staff() ? "/admin/rewards"
                                                                  : "/admin/rewards/templates";
}

// The value of `tab`. `chosen` is "certificates", "exams" or "places". Tabs that the visitor can't open are excluded.
inline nlohmann::json staff_tabs_data(const site::visitor& who, const std::string& chosen)
{
    const bool has_course = site::rights_of(who, site::right::course).can_edit_any();
    return {{chosen, true}, {"first_path", certificates_tab_path(who)}, {"without_exams", !has_course},
        {"without_places", !has_course}};
}

} // namespace coursegate::rewards
