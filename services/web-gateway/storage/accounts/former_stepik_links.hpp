// The videos that a Stepik account has earned are in one account at a time. Unlinking locks nothing, but the next account
// that proves the ID takes them along. Purchases and manual decisions stay where they are.
//
// Each function runs in the transaction that changes the accounts, and reaches the other daemons through the outbox.
#pragma once

#include "coursegate/base/uuid.hpp"
#include "coursegate/db/pool.hpp"

namespace coursegate::web_gateway {

// If this account has a verified Stepik ID, that ID's unlocks no longer count for its former accounts, which are notified.
void end_former_stepik_links(db::transaction& tx, const base::uuid& user_id);

// For a merge: `target` keeps what the Stepik IDs of `source` hold, even an ID that does not move.
void inherit_stepik_links(db::transaction& tx, const base::uuid& target, const base::uuid& source);

} // namespace coursegate::web_gateway
