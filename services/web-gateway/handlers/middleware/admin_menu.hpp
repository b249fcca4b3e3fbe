// The menu of the admin area: groups of pages by task, a list of things to create, and the settings.
//
// Its indicators are cached for five seconds.
#pragma once

#include "handlers/middleware/gateway_context.hpp"

#include "coursegate/async/task.hpp"
#include "coursegate/faults/faults.hpp"
#include "coursegate/site/visitor.hpp"

#include <nlohmann/json_fwd.hpp>

#include <string_view>
#include <vector>

namespace coursegate::web_gateway {

inline constexpr std::string_view courses_path = "/admin/courses";
inline constexpr std::string_view students_path = "/admin/students";
// The one page that answers "does it work?".
inline constexpr std::string_view health_path = "/admin/problems";

// All entries, whoever may open them, in the order of display.
std::vector<slices::navigation_entry> all_menu_entries(const gateway& app);

// Whether the entry's route lets this person in. False for the entries of students.
bool may_open_menu_entry(const site::visitor& viewer, const slices::navigation_entry& entry);

// The data of an admin page's layout, for templates/staff_menu.part.html and section_links.part.html. The entry that
// contains the path `current_path` is marked.
nlohmann::json admin_layout_data(
    const gateway& app, const site::visitor& viewer, std::string_view current_path);

// The links that other daemons add to a course's tabs, as far as this person may open them: a list of
// {link_path, link_title}.
nlohmann::json course_tabs(const gateway& app, const site::visitor& viewer, std::int64_t course_id);

// All problems, not filtered by permission, as refresh_menu_state() has last read them; nullptr before that.
const std::vector<faults::fault>* cached_problems(const gateway& app);

// Reloads the problems and counts behind the menu's badges, so that no page has to query them.
async::task<void> refresh_menu_state(gateway& app);
// The same, if a page has shown the menu since the last read, or if that is half a minute old.
async::task<void> refresh_menu_state_if_used(gateway& app);

} // namespace coursegate::web_gateway
