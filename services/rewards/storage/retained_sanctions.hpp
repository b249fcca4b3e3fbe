// What counts for a person's next account after an erasure (accounts.v_same_person): used exam attempts, certificates
// that staff revoked, and gifts. Answers, results and reasons are not retained.
#pragma once

#include "coursegate/base/uuid.hpp"
#include "coursegate/db/pool.hpp"

namespace coursegate::rewards {

// Call it in the transaction that deletes the account's rows, before they are gone.
void retain_sanctions(db::transaction& tx, const base::uuid& user_id);
void purge_retained_sanctions(db::transaction& tx);

} // namespace coursegate::rewards
