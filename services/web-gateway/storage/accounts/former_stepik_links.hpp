// The videos that a Stepik account has earned are in one account at a time. Unlinking locks nothing, but the next account
// that proves the ID takes them along. Purchases and manual decisions stay where they are.
//
// Each function runs in the transaction that changes the accounts, and reaches the other daemons through the outbox.
#pragma once

#include "storage/accounts/merges.hpp"

namespace coursegate::web_gateway {

// If this account has a verified Stepik ID, that ID's former accounts are judged by the rules again, and are notified.
void reset_former_accounts(db::transaction& tx, const base::uuid& user_id);

// Unlocks `plan.to_unlock` in the account that stays, which keeps them on the same terms as the merged account did.
void carry_over_lessons(db::transaction& tx, const actor& by, const merge_plan& plan);

} // namespace coursegate::web_gateway
