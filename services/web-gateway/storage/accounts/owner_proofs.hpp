// Secures an account that an author created, once Stepik has proved its owner.
//
// Until then the account shows only that author's courses, and anybody who knew its code may have added a
// sign-in method. From then on it shows every course of its owner. So methods set before the owner's session
// began are removed, except the method that the owner signed in with.
#pragma once

#include "domain/names.hpp"

#include "coursegate/base/uuid.hpp"
#include "coursegate/db/pool.hpp"
#include "coursegate/site/principal.hpp"

namespace coursegate::web_gateway {

// Call it in the transaction that proves the Stepik id; `session_id` is the owner's session. Changes nothing
// if all courses here belong to the author who created the account.
void end_ways_of_others(
    db::transaction& tx, const actor& by, const base::uuid& user_id, const base::uuid& session_id);

} // namespace coursegate::web_gateway
