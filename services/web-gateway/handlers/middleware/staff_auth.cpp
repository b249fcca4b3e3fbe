#include "handlers/middleware/staff_auth.hpp"

#include "handlers/middleware/admin_menu.hpp"
#include "storage/audit_log.hpp"
#include "storage/catalog/courses.hpp"

#include "coursegate/site/pages.hpp"
#include "coursegate/site/role.hpp"

#include <nlohmann/json.hpp>

namespace coursegate::web_gateway {

guarded_handler with_staff_auth(gateway& app, page_handler handler)
{
    return with_staff_auth(app, right::owner, handler);
}

guarded_handler with_staff_auth(gateway& app, right required_right, page_handler handler)
{
    return with_role_auth(
        app, {role::author, role::support, role::ops, role::admin}, handler, required_right);
}

staff_member staff_member_of(const visitor& viewer)
{
    staff_member out{rights_of(viewer), audit_user_name(viewer.user_id), viewer.user_id};
    out.is_only_member = !rights_of(viewer, right::owner).is_staff();
    return out;
}

student_snapshot load_scoped_student_view(
    db::transaction& tx, const staff_rights& permissions, const base::uuid& user_id)
{
    auto out = read_student_snapshot(tx, user_id);
    std::erase_if(out.courses, [&](const student_course& enrolled_course) {
        return !permissions.can_view(enrolled_course.course.id);
    });
    return out;
}

std::vector<course> list_visible_courses(db::transaction& tx, const staff_rights& permissions)
{
    auto out = list_courses(tx);
    std::erase_if(out, [&](const course& course) { return !permissions.can_view(course.id); });
    return out;
}

nlohmann::json course_filter_options(
    const std::vector<course>& courses, const std::optional<std::int64_t>& selected_id)
{
    auto out = nlohmann::json::array();
    for (const auto& c : courses)
        out.push_back({{"value", c.id}, {"text", c.name()}, {"chosen", selected_id == c.id}});
    return out;
}

std::string student_page_path(const base::uuid& id)
{
    return "/admin/students/" + base::to_string(id);
}

http::response render_admin_page(gateway& app, const visitor& viewer, std::string_view current_path,
    std::string_view page, nlohmann::json data, int status)
{
    data.update(admin_layout_data(app, viewer, current_path));
    return app.pages.render(page, data, reader_of(viewer), status);
}

} // namespace coursegate::web_gateway
