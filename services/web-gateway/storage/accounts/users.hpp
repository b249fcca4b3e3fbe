// accounts.users. Every write here is one change with its audit row and its event, in the caller's
// transaction.
#pragma once

#include "domain/user.hpp"

#include "coursegate/base/keyring.hpp"
#include "coursegate/db/pool.hpp"
#include "coursegate/site/principal.hpp"

#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <vector>

namespace coursegate::web_gateway {

struct created_user
{
    web_gateway::user user;
    std::optional<base::secret>
        generated_code{}; // the first code, where we made it up: shown once, in the answer
};

// Throws `refused`: duplicate naming email, stepik_user_id or phone; others_student naming stepik_user_id.
created_user create_user(
    db::transaction& tx, const base::keyring& keys, const actor& by, const new_user& wish);

// Those of them whom `actor`, an author, may not write to an account: they learn in courses of others.
std::set<std::int64_t> others_students(
    db::transaction& tx, const std::string& actor, const std::vector<std::int64_t>& stepik_user_ids);

// What somebody could sign in by until now (links in letters, sessions by an account elsewhere) ends with
// what it came from. Throws `refused`: user_not_found (id); duplicate naming the field. Nothing different: no
// audit row, no event.
user change_user(db::transaction& tx, const actor& by, const base::uuid& id, const user_changes& changes);

// ---- Stepik numbers that an author wrote down: they count in that author's courses only ----

// One that was found by an e-mail: it is worth what that is, and an author may have written it.
void confine_stepik_note(db::transaction& tx, const base::uuid& id);
bool stepik_counts_in(db::transaction& tx, const base::uuid& id, std::int64_t course_id);
// The author has one course more.
void widen_stepik_notes(
    db::transaction& tx, const actor& by, const base::uuid& author, std::int64_t course_id);

// ----

// New codes: the one that opens videos at Boomstream, where boomstream-grant moves the student's buyers, and a first code to
// sign in with, for whom has no other way in. Whoever signed in with the old one is signed out. Throws `refused`:
// user_not_found (id).
created_user rotate_code(
    db::transaction& tx, const base::keyring& keys, const actor& by, const base::uuid& id);

std::optional<user> find_user(db::transaction& tx, const base::uuid& id);
std::optional<user> find_user_by_email(db::transaction& tx, const std::string& email);
std::optional<user> find_user_by_stepik_id(db::transaction& tx, std::int64_t stepik_user_id);

// `who` is a user's id or e-mail. Throws `refused`: user_not_found or invalid_value naming `field`.
user user_named(db::transaction& tx, const std::string& who, const std::string& field);

// Where a race was lost between looking and writing: the refusal that looking would have given, or nothing
// when `constraint` is not one of a person's input.
std::optional<std::string> field_of_constraint(const std::string& constraint);

} // namespace coursegate::web_gateway
