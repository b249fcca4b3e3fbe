// The boundary of the admin area: who may enter, which courses they see, and the frame around every admin
// page.
#pragma once

#include "domain/course.hpp"
#include "domain/staff.hpp"
#include "handlers/boundary/visitor.hpp"

#include "coursegate/courses/view.hpp"

#include <nlohmann/json_fwd.hpp>

#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace coursegate::web_gateway {

// As for_visitor, for people with any right of staff; 403 page for everybody else.
http::handler for_staff(gateway& g, page_use u);
// The same for a page that members of a team may use where they hold the right `needed`.
http::handler for_staff(gateway& g, right needed, page_use u);

staff_member member_of(const visitor& who);

// The state of a student's lessons, limited to the courses that `may` sees.
student_view view_of_student(db::transaction& tx, const staff_rights& may, const base::uuid& user_id);

// The page of one student.
std::string path_of_student(const base::uuid& id);

// The courses that a staff member may see, and the options made of them for a page's filter.
std::vector<course> courses_seen_by(db::transaction& tx, const staff_rights& may);
nlohmann::json course_choices(const std::vector<course>& courses, const std::optional<std::int64_t>& chosen);

// Renders templates/<page>.html in the admin area's wide frame. The navigation marks `here`, the path of a
// section such as "/admin/trouble".
http::response show_admin(gateway& g, const visitor& who, std::string_view here, std::string_view page,
    nlohmann::json data, int status = 200);

} // namespace coursegate::web_gateway
