// Who may see and do what in the admin area, beyond their own courses as students.
#pragma once

#include "coursegate/base/uuid.hpp"
#include "coursegate/slices/team_rights.hpp"

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

namespace coursegate::site {

using slices::right;

// The courses in whose teams a person is, each with the rights that its owner has given.
using team_rights = std::map<std::int64_t, std::set<right>>;

// The rights as texts such as "5:students", and "5:member" for each team. Reading skips the names that this
// version does not know.
std::vector<std::string> team_right_names(const team_rights& teams);
team_rights parse_team_rights(const std::vector<std::string>& names);

// Derived from a person's roles (role.hpp): authors see and manage their own courses, support sees everything
// and changes nothing, ops sees everything and repairs (redrive, audits, checks), and an admin may do
// everything.
struct staff_rights
{
    bool sees_all = false;    // every course and everybody in it
    bool changes_all = false; // an author's settings in every course, and people, who belong to no course
    bool repairs_all = false; // may ask daemons to retry what failed
    bool restores_sign_in = false; // may restore a user's sign-in; authors may for their own students
    // An author's courses, and those in whose teams the person holds the right.
    std::set<std::int64_t> own_courses;

    bool is_staff() const { return sees_all || changes_all || repairs_all || !own_courses.empty(); }
    bool can_view(std::int64_t course_id) const { return sees_all || own_courses.contains(course_id); }
    bool can_edit(std::int64_t course_id) const { return changes_all || own_courses.contains(course_id); }
    bool can_edit_any() const { return changes_all || !own_courses.empty(); }
    bool can_repair(std::int64_t course_id) const { return repairs_all || own_courses.contains(course_id); }
    // nullopt means all courses.
    std::optional<std::vector<std::int64_t>> viewable_courses() const;
    std::optional<std::vector<std::int64_t>> editable_courses() const;
};

staff_rights rights_of(const std::set<std::string>& roles, const std::set<std::int64_t>& authors_of);
// The same for an action that `required_right` allows: the courses where `teams` has this right count as own.
staff_rights rights_of(const std::set<std::string>& roles, const std::set<std::int64_t>& authors_of,
    const team_rights& teams, right required_right);
// The rights of the admin token.
staff_rights all_rights();

// These throw `request_error` naming `field`: not_found for a course that the user may not see (which hides even its
// existence), forbidden for a course that the user may only view.
void require_can_view(
    const staff_rights& rights, std::int64_t course_id, const std::string& field = "course");
void require_can_repair(
    const staff_rights& rights, std::int64_t course_id, const std::string& field = "course");
void require_can_edit(
    const staff_rights& rights, std::int64_t course_id, const std::string& field = "course");

} // namespace coursegate::site
