// accounts.user_roles. Every change here leaves its audit row, in the caller's transaction. A role counts
// from the next request on: nothing keeps it in memory.
#pragma once

#include "domain/names.hpp"
#include "domain/people/given_role.hpp"

#include "coursegate/base/keyring.hpp"
#include "coursegate/base/uuid.hpp"
#include "coursegate/db/pool.hpp"
#include "coursegate/site/principal.hpp"

#include <nlohmann/json_fwd.hpp>

#include <vector>

namespace coursegate::web_gateway {

// Both return what the user has afterwards, in order. What was so already leaves no audit row. Both throw
// `refused`: user_not_found (id). The course of an author need not be connected yet: authors connect it. With
// the first role of an account that an author made, all ways into it end but its e-mail: the author knows
// them.
std::vector<given_role> give_role(db::transaction& tx, const base::keyring& keys, const actor& by,
    const base::uuid& user_id, const given_role& role);
std::vector<given_role> take_role(
    db::transaction& tx, const actor& by, const base::uuid& user_id, const given_role& role);

// A list of {email, role, course_id, given_at, user_id}.
nlohmann::json everybody_with_role(db::transaction& tx);

std::vector<given_role> roles_of(db::transaction& tx, const base::uuid& user_id);

// Whether nobody else is an admin. Locks the admins' rows: of two who leave at once, one is the last.
bool is_only_admin(db::transaction& tx, const base::uuid& user_id);

} // namespace coursegate::web_gateway
