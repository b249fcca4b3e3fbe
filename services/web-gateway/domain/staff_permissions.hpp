// Staff permissions over people and rules. Permissions over courses are in coursegate/site/staff_rights.hpp.
#pragma once

#include "domain/site_namespace.hpp"

#include "coursegate/base/uuid.hpp"
#include "coursegate/courses/rule_kind.hpp"
#include "coursegate/site/staff_rights.hpp"

#include <optional>
#include <string>

namespace coursegate::web_gateway {

// Only an admin may set `always`: it opens lessons to everybody with an account, and the course's author
// would see their names and codes.
void require_rule_permission(const staff_rights& rights, courses::rule_kind rule);

// A staff member, on the site or with an API key.
struct staff_member
{
    staff_rights rights;
    std::string name;                    // the name in the audit log
    std::optional<base::uuid> user_id{}; // nothing: the admin token
    bool is_key = false;                 // the member's API key, or a daemon that acts for the member
    bool is_only_member = false;         // all permissions come from teams

    // The creator of an account can sign in to it, so no team permission includes this.
    bool may_create_people() const { return rights.can_edit_any() && !is_only_member; }
    // An author may change the accounts that the author created, unless the account has a staff role.
    bool may_change_account(bool is_staff, const std::string& created_by) const
    {
        return rights.changes_all || (may_create_people() && !is_staff && created_by == name);
    }
    // A sign-in link, or a merge of two accounts, exposes a person's data in all courses. So only an admin
    // may use them if the person's courses belong to several authors (`is_shared`) or the person has a role.
    // An API key never may. A person who only got a gift from an author is not that author's student
    // (`is_own`).
    bool may_restore_access(bool is_staff, bool is_own, bool is_shared) const
    {
        const bool is_own_student =
            (rights.restores_sign_in || !rights.own_courses.empty()) && is_own && !is_staff && !is_shared;
        return !is_key && (rights.changes_all || is_own_student);
    }
    // An API key may not give access to a staff account: a stolen admin key must not make the thief an admin.
    bool may_grant_sign_in(bool is_staff) const { return !is_key || !is_staff; }
    // The email and linked accounts are sign-in methods: by changing them an author could take over an account. So the
    // author may correct them only until the person first signs in.
    bool may_edit_sign_in_methods(bool is_staff, const std::string& created_by, bool has_signed_in) const
    {
        return may_grant_sign_in(is_staff) &&
               (rights.changes_all || (may_change_account(is_staff, created_by) && !has_signed_in));
    }
};

} // namespace coursegate::web_gateway
