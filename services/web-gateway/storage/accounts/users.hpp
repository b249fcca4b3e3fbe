// accounts.users. Every write here stores its audit row and its event in the caller's transaction.
#pragma once

#include "domain/user.hpp"
#include "storage/student_scope.hpp"

#include "coursegate/base/keyring.hpp"
#include "coursegate/db/pool.hpp"
#include "coursegate/site/actor.hpp"

#include <cstdint>
#include <optional>
#include <string>

namespace coursegate::web_gateway {

struct created_user
{
    web_gateway::user user;
    std::optional<base::secret> generated_code{}; // the access code, if we generated it: shown only once
};

// Throws `request_error` (duplicate, naming email or stepik_user_id) only for an account that `by` sees. For anybody
// else the result is as for a new user: see unclaimed_accounts.hpp and unverified_stepik_ids.hpp.
created_user create_user(
    db::transaction& tx, const base::keyring& keys, const actor& by, const new_user& params);

// Changing an email or an external account also ends what the old value gave access to: emailed links, and sessions
// begun with that account. Throws `request_error`: user_not_found (ID); duplicate naming the field, as create_user
// does. If nothing differs, it writes no audit row and no event.
user apply_user_changes(
    db::transaction& tx, const actor& by, const base::uuid& id, const user_changes& changes);

// ---- Stepik IDs that an author entered: they count only in that author's courses ----

// For an ID that was found by the account's email. The ID is only as reliable as that email, which an author may have
// entered.
void restrict_unverified_stepik_id(db::transaction& tx, const base::uuid& id);
bool stepik_id_applies_to_course(db::transaction& tx, const base::uuid& id, std::int64_t course_id);
// Call when the author gets one more course.
void extend_stepik_ids_to_course(
    db::transaction& tx, const actor& by, const base::uuid& author, std::int64_t course_id);

// ----

// Rotates the user's codes: the code that opens videos at Boomstream (boomstream-grant moves the student's buyers to
// the new one), and the access code, if the user has no other sign-in method. Sessions begun with the old access code
// end. Throws `request_error`: user_not_found (ID).
created_user rotate_access_code(
    db::transaction& tx, const base::keyring& keys, const actor& by, const base::uuid& id);

std::optional<user> find_user(db::transaction& tx, const base::uuid& id);
// Several accounts may have one address; of those in `scope`, this prefers the one that is no duplicate, then a
// verified one.
std::optional<user> find_user_by_email(
    db::transaction& tx, const std::string& email, const student_scope& scope = whole_school);
std::optional<user> find_user_by_stepik_id(db::transaction& tx, std::int64_t stepik_user_id);

// `id_or_email` is a user's ID, or an email that is looked up in `scope`. Throws `request_error`: user_not_found or
// invalid_value naming `field`.
user require_user_by_id_or_email(db::transaction& tx, const std::string& id_or_email,
    const std::string& field, const student_scope& scope = whole_school);

// For a race lost between check and write: the field that the check would have refused. Nothing if
// `constraint` is not about a person's input.
std::optional<std::string> field_of_constraint(const std::string& constraint);

} // namespace coursegate::web_gateway
