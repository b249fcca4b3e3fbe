#include "handlers/boundary/staff.hpp"

#include "storage/audit_log.hpp"
#include "storage/catalog/catalog.hpp"

#include "coursegate/site/pages.hpp"
#include "coursegate/site/role.hpp"

#include <nlohmann/json.hpp>

#include <array>

namespace coursegate::web_gateway {
namespace {

struct section
{
    std::string_view path;
    std::string_view name;
};

// The sections that authors use most; templates/sections.part.html has their titles. `name` is the template
// key that is true while the page is in the section.
constexpr auto main_sections = std::to_array<section>({
    {"/admin/students", "in_students"},
    {"/admin/courses", "in_courses"},
    {"/admin/numbers", "in_numbers"},
});

// What some of the staff need now and then.
constexpr auto other_sections = std::to_array<section>({
    {"/admin/trouble", say("Trouble")},
    {"/admin/grants", say("Speed")},
    {"/admin/audit-log", say("Audit log")},
});

bool is_below(std::string_view here, std::string_view path)
{
    return here == path || (here.starts_with(path) && here[path.size()] == '/');
}

bool may_open(const visitor& who, slices::audience wanted)
{
    const auto may = rights_of(who);
    switch (wanted) {
    case slices::audience::staff:
        return may.is_staff();
    case slices::audience::authors:
        return may.changes_any();
    case slices::audience::admins:
        return who.has_role(role::admin);
    default:
        return false;
    }
}

} // namespace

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

nlohmann::json admin_frame(const gateway& g, const visitor& who, std::string_view here)
{
    nlohmann::json out;
    out["wide"] = true;
    out["in_today"] = here == "/admin";
    for (const auto& [path, is_in] : main_sections)
        out[std::string(is_in)] = is_below(here, path);
    auto& list = out["others"] = nlohmann::json::array();
    const auto add = [&](std::string_view path, std::string_view name) {
        const bool is_in_it = is_below(here, path);
        list.push_back({{"path", path}, {"name", g.pages.text(who.language, name)}, {"chosen", is_in_it}});
        if (is_in_it)
            out["in_others"] = true;
    };
    for (const auto& s : other_sections)
        add(s.path, s.name);
    if (who.has_role(role::admin))
        add("/admin/school", say("School"));
    for (const auto& one : g.navigation)
        if (may_open(who, one.open_to))
            add(one.path, one.title);
    return out;
}

http::response show_admin(gateway& g, const visitor& who, std::string_view here, std::string_view page,
    nlohmann::json data, int status)
{
    data.update(admin_frame(g, who, here));
    return g.pages.show(page, data, reader_of(who), status);
}

} // namespace coursegate::web_gateway
