// An account that an author made, and whose owner has just been proved by Stepik.
//
// Until then the author's courses are all that it shows, and whoever knew its code may have set a way in. From then on it shows
// every course of its owner. So what was set before the owner's session began ends, but for the way that the owner came by.
#pragma once

#include "domain/names.hpp"

#include "coursegate/base/uuid.hpp"
#include "coursegate/db/pool.hpp"
#include "coursegate/site/principal.hpp"

namespace coursegate::web_gateway {

// In the transaction that proves the number, by the session `session_id`. Changes nothing where nobody but the author who made
// the account has courses here.
void end_ways_of_others(
    db::transaction& tx, const actor& by, const base::uuid& user_id, const base::uuid& session_id);

} // namespace coursegate::web_gateway
