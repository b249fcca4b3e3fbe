// What staff may do with students' accounts and lessons, by the pages and by the API.
//
// Authors may look at the students of their courses and at those they have created, and open and close
// lessons of their courses for them. Name and code are changed by an admin, or by the author who created the
// account as long as its owner holds no role: an account shared with another author's course is not one
// author's to take over. So are e-mail, Stepik and Telegram ids, but for an author only until the person has
// signed in.
#pragma once

#include "domain/staff.hpp"
#include "domain/user.hpp"

#include "coursegate/db/pool.hpp"
#include "coursegate/site/principal.hpp"

#include <map>
#include <set>

namespace coursegate::web_gateway {

// Throws `refused` naming "id": user_not_found for somebody whom `who` doesn't see, forbidden, also where
// `wish` changes the ways in of a person who has used them.
void must_change_account(
    db::transaction& tx, const staff_member& who, const base::uuid& id, const user_changes& wish = {});

// The same for making a new code, which comes back in the answer.
void must_give_code(db::transaction& tx, const staff_member& who, const base::uuid& id);

// The same for giving somebody a way in: e-mail, accounts elsewhere.
void must_let_in(db::transaction& tx, const staff_member& who, const base::uuid& id);

// The same for a link into the account, and for joining it with another: for students of one's own, whoever made
// the account and whether they have been here or not; of several authors' students and people with a role only an
// admin.
bool may_let_in_again(db::transaction& tx, const staff_member& who, const base::uuid& id);
void must_let_in_again(db::transaction& tx, const staff_member& who, const base::uuid& id);

// Lessons of one course that are to be opened or closed by hand.
struct lessons_wish
{
    std::int64_t course_id = 0;
    bool opens = true;
    bool all = false; // that the course has
    std::set<std::int64_t> lessons{};
};
struct requested_lessons
{
    base::uuid batch_id{};                       // by which they are taken back
    std::map<std::int64_t, base::uuid> requests; // by lesson
};
// Throws `refused`: course_not_found, lesson_not_found.
requested_lessons request_lessons(
    db::transaction& tx, const actor& by, const base::uuid& user_id, const lessons_wish& wish);

} // namespace coursegate::web_gateway
