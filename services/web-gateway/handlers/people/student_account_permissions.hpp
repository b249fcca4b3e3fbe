// What staff may do with students' accounts and lessons, by the pages and by the API.
//
// Authors may see the students of their courses and those they created, and may unlock and lock lessons of their
// courses for them. An admin may change name and code. So may the author who created the account, as long as its owner
// has no role: one author must not take over an account that is shared with another author's course. The same holds
// for email, Stepik ID and Telegram ID, but an author may change them only until the person has signed in.
#pragma once

#include "domain/staff_permissions.hpp"
#include "domain/user.hpp"

#include "coursegate/db/pool.hpp"
#include "coursegate/site/actor.hpp"

#include <map>
#include <set>

namespace coursegate::web_gateway {

// Throws `request_error` naming "id": user_not_found for a person that `staff` may not see, or forbidden. It is also
// forbidden if `changes` changes the sign-in methods of a person who has signed in.
void authorize_account_edit(
    db::transaction& tx, const staff_member& staff, const base::uuid& id, const user_changes& changes = {});

// The same check for making a new code, which the response reveals.
void authorize_code_reset(db::transaction& tx, const staff_member& staff, const base::uuid& id);

// The same check for giving a person a sign-in method: an email or an external account.
void authorize_sign_in_change(db::transaction& tx, const staff_member& staff, const base::uuid& id);

// The same check for a sign-in link, and for a merge. Staff may do this for their own students, no matter who
// created the account and whether or not it was used. For students of several authors, and for people with a
// role, only an admin may.
bool may_restore_access(db::transaction& tx, const staff_member& staff, const base::uuid& id);
void authorize_restore_access(db::transaction& tx, const staff_member& staff, const base::uuid& id);

// Lessons of one course that are to be unlocked or locked manually.
struct lesson_access_input
{
    std::int64_t course_id = 0;
    bool unlocks = true;
    bool all = false; // all lessons of the course
    std::set<std::int64_t> lessons{};
};
struct requested_lessons
{
    base::uuid batch_id{};                       // identifies them for undo
    std::map<std::int64_t, base::uuid> requests; // by lesson
};
// Throws `request_error`: course_not_found, lesson_not_found.
requested_lessons request_lesson_access(
    db::transaction& tx, const actor& by, const base::uuid& user_id, const lesson_access_input& params);

} // namespace coursegate::web_gateway
