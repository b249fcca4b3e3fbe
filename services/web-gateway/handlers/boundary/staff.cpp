#include "handlers/boundary/staff.hpp"

#include "handlers/boundary/menu.hpp"
#include "storage/audit_log.hpp"
#include "storage/catalog/catalog.hpp"

#include "coursegate/site/pages.hpp"
#include "coursegate/site/role.hpp"

#include <nlohmann/json.hpp>

namespace coursegate::web_gateway {

http::handler for_staff(gateway& g, page_use u)
{
    return for_staff(g, right::owner, u);
}

http::handler for_staff(gateway& g, right needed, page_use u)
{
    return for_roles(g, {role::author, role::support, role::ops, role::admin}, u, needed);
}

staff_member member_of(const visitor& who)
{
    staff_member out{rights_of(who), name_in_log(who.user_id), who.user_id};
    out.is_only_member = !rights_of(who, right::owner).is_staff();
    return out;
}

student_view view_of_student(db::transaction& tx, const staff_rights& may, const base::uuid& user_id)
{
    auto out = read_view(tx, user_id);
    std::erase_if(out.courses, [&](const student_course& c) { return !may.sees(c.course.id); });
    return out;
}

std::vector<course> courses_seen_by(db::transaction& tx, const staff_rights& may)
{
    auto out = list_courses(tx);
    std::erase_if(out, [&](const course& c) { return !may.sees(c.id); });
    return out;
}

nlohmann::json course_choices(const std::vector<course>& courses, const std::optional<std::int64_t>& chosen)
{
    auto out = nlohmann::json::array();
    for (const auto& c : courses)
        out.push_back({{"value", c.id}, {"text", c.name()}, {"chosen", chosen == c.id}});
    return out;
}

std::string path_of_student(const base::uuid& id)
{
    return "/admin/students/" + base::to_string(id);
}

http::response show_admin(gateway& g, const visitor& who, std::string_view here, std::string_view page,
    nlohmann::json data, int status)
{
    data.update(admin_frame(g, who, here));
    return g.pages.show(page, data, reader_of(who), status);
}

} // namespace coursegate::web_gateway
