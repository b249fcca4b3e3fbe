// The staff's notes about a contact. Each belongs to a course, and is read by that course's staff only.
#pragma once

#include "domain/staff_permissions.hpp"

#include "coursegate/base/clock.hpp"
#include "coursegate/db/pool.hpp"
#include "coursegate/site/actor.hpp"
#include "coursegate/site/course_titles.hpp"

#include <string>
#include <vector>

namespace coursegate::web_gateway {

struct contact_note
{
    base::uuid note_id{};
    std::int64_t course_id = 0;
    std::string text;
    std::string course_title{};
    std::string writer{}; // empty: the account was deleted
    base::time_point written_at{};
};

// The newest first.
std::vector<contact_note> list_contact_notes(
    db::transaction& tx, const staff_rights& rights, const base::uuid& user_id);

// The courses in which `rights` allows a note. If the person is a contact of some of them, only these.
std::vector<site::course_title> courses_for_note(
    db::transaction& tx, const staff_rights& rights, const base::uuid& user_id);

// Both are audited, without the text, and a repeat changes nothing. They throw `request_error`: not_found for a person
// or course that `staff` may not see, forbidden, or invalid (naming "text").
void add_contact_note(db::transaction& tx, const actor& by, const staff_member& staff,
    const base::uuid& user_id, const contact_note& note);
void delete_contact_note(db::transaction& tx, const actor& by, const staff_member& staff,
    const base::uuid& user_id, const base::uuid& note_id);

} // namespace coursegate::web_gateway
