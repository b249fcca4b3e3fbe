#include "coursegate/site/staff_rights.hpp"

#include "coursegate/site/request_error.hpp"
#include "coursegate/site/role.hpp"

namespace coursegate::site {
namespace {

std::optional<std::vector<std::int64_t>> course_filter(bool all, const std::set<std::int64_t>& own_courses)
{
    if (all)
        return std::nullopt;
    return std::vector<std::int64_t>(own_courses.begin(), own_courses.end());
}

} // namespace

std::vector<std::string> team_right_names(const team_rights& teams)
{
    std::vector<std::string> out;
    for (const auto& [course_id, member_rights] : teams) {
        const auto course = std::to_string(course_id) + ":";
        out.push_back(course + std::string(slices::to_string(right::member)));
        for (const auto team_right : member_rights)
            out.push_back(course + std::string(slices::to_string(team_right)));
    }
    return out;
}

team_rights parse_team_rights(const std::vector<std::string>& names)
{
    team_rights out;
    for (const auto& name : names) {
        auto& member_rights = out[std::stoll(name)];
        const auto parsed = slices::parse_right(name.substr(name.find(':') + 1));
        if (parsed && *parsed != right::member && *parsed != right::owner)
            member_rights.insert(*parsed);
    }
    return out;
}

std::optional<std::vector<std::int64_t>> staff_rights::viewable_courses() const
{
    return course_filter(sees_all, own_courses);
}

std::optional<std::vector<std::int64_t>> staff_rights::editable_courses() const
{
    return course_filter(changes_all, own_courses);
}

staff_rights rights_of(const std::set<std::string>& roles, const std::set<std::int64_t>& authors_of)
{
    const auto has = [&](std::string_view role) { return roles.contains(std::string(role)); };
    staff_rights out;
    out.changes_all = has(role::admin);
    out.repairs_all = has(role::admin) || has(role::ops);
    out.restores_sign_in = has(role::admin) || has(role::support);
    out.sees_all = out.repairs_all || has(role::support);
    if (has(role::author))
        out.own_courses = authors_of;
    return out;
}

staff_rights rights_of(const std::set<std::string>& roles, const std::set<std::int64_t>& authors_of,
    const team_rights& teams, right required_right)
{
    auto out = rights_of(roles, authors_of);
    if (required_right == right::owner)
        return out;
    for (const auto& [course_id, member_rights] : teams)
        if (required_right == right::member || member_rights.contains(required_right))
            out.own_courses.insert(course_id);
    return out;
}

staff_rights all_rights()
{
    staff_rights out;
    out.sees_all = out.changes_all = out.repairs_all = out.restores_sign_in = true;
    return out;
}

void require_can_view(const staff_rights& rights, std::int64_t course_id, const std::string& field)
{
    if (!rights.can_view(course_id))
        throw request_error(error_kind::not_found, slug::course_not_found, "Course not found.", field);
}

void require_can_repair(const staff_rights& rights, std::int64_t course_id, const std::string& field)
{
    require_can_view(rights, course_id, field);
    if (!rights.can_repair(course_id))
        throw request_error(error_kind::forbidden, slug::forbidden,
            "You can view this course, but you do not have permission to fix its problems.", field);
}

void require_can_edit(const staff_rights& rights, std::int64_t course_id, const std::string& field)
{
    require_can_view(rights, course_id, field);
    if (!rights.can_edit(course_id))
        throw request_error(error_kind::forbidden, slug::forbidden,
            "You can view this course, but you do not have permission to edit it.", field);
}

} // namespace coursegate::site
