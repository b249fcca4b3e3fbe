// The data of rewards_tabs.part.html, the tabs above the staff's pages.
#pragma once

#include "coursegate/site/visitor.hpp"

#include <nlohmann/json.hpp>

#include <string>

namespace coursegate::rewards {

// For staff who may not see students, the tab leads to the templates instead of the holders.
inline std::string certificates_tab_path(const site::visitor& viewer)
{
    return site::rights_of(viewer, site::right::students).is_staff() ? "/admin/rewards"
                                                                     : "/admin/rewards/templates";
}

// The value of `tab`. `current_tab` is "certificates", "exams" or "leaderboards". Tabs that the visitor can't open are
// excluded.
inline nlohmann::json staff_tabs_data(const site::visitor& viewer, const std::string& current_tab)
{
    const bool has_course = site::rights_of(viewer, site::right::course).can_edit_any();
    return {{current_tab, true}, {"first_path", certificates_tab_path(viewer)},
        {"without_exams", !has_course}, {"without_leaderboards", !has_course}};
}

} // namespace coursegate::rewards
