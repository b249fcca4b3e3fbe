// The middleware of the admin area: who may enter, which courses they see, and the layout around every admin page.
#pragma once

#include "domain/course.hpp"
#include "domain/staff_permissions.hpp"
#include "handlers/middleware/page_auth.hpp"

#include "coursegate/courses/student_snapshot.hpp"

#include <nlohmann/json_fwd.hpp>

#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace coursegate::web_gateway {

// As with_session_auth, for people with any right of staff; 403 page for everybody else.
guarded_handler with_staff_auth(gateway& app, page_handler handler);
// The same for a page that members of a team may use where they hold the permission `required_right`.
guarded_handler with_staff_auth(gateway& app, right required_right, page_handler handler);

staff_member staff_member_of(const visitor& viewer);

// The state of a student's lessons, limited to the courses that `permissions` sees.
student_snapshot load_scoped_student_view(
    db::transaction& tx, const staff_rights& permissions, const base::uuid& user_id);

// The page of one student.
std::string student_page_path(const base::uuid& id);

// The courses that a staff member may see, and the options made of them for a page's filter.
std::vector<course> list_visible_courses(db::transaction& tx, const staff_rights& permissions);
nlohmann::json course_filter_options(
    const std::vector<course>& courses, const std::optional<std::int64_t>& selected_id);

// Renders templates/<page>.html in the admin area's wide layout. The navigation marks `current_path`, the path of a section
// such as "/admin/problems".
http::response render_admin_page(gateway& app, const visitor& viewer, std::string_view current_path,
    std::string_view page, nlohmann::json data, int status = 200);

} // namespace coursegate::web_gateway
