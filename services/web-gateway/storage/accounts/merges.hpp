// Merges two accounts of one person. The person's data moves to the account that stays; if both have a value, the
// target account keeps its own. The other account is emptied like a deleted one.
//
// This slice changes its own data in one transaction. No access is copied: the other account's unlocks count for the one
// that stays (sql/accounts/120_unlocks.sql). All other data about the person is keyed by the Stepik and Telegram IDs, and
// follows them.
#pragma once

#include "domain/user.hpp"

#include "coursegate/base/enums.hpp"
#include "coursegate/base/uuid.hpp"
#include "coursegate/db/pool.hpp"
#include "coursegate/site/actor.hpp"

#include <string>
#include <vector>

namespace coursegate::web_gateway {

BOOST_DEFINE_ENUM_CLASS(merge_field, email, stepik, telegram, google, phone, password)

struct merge_plan
{
    user target;
    user source;
    std::vector<merge_field> merged_fields;
    std::vector<merge_field> dropped_fields; // both accounts have one, or it becomes invalid
    int lessons_unlocked = 0;                // only in the source account
    int lessons_locked = 0;                  // by staff in the source account
    int sessions = 0;                        // of the source account; they end
};

// On whose word accounts are merged. It decides which sign-in methods move.
enum class merge_authority
{
    author,   // only methods that no author can have added
    full,     // all: an admin, or the owner who has signed in to both in one browser
    telegram, // only Telegram: a stranger's link may have put that Telegram account into the source account
};

// Throws `request_error`, always naming "from": user_not_found, invalid_value (the same account), forbidden (the
// source account has a role). For an author, it is also forbidden to merge an account that its student uses into
// an account that an author created.
merge_plan plan_merge(
    db::transaction& tx, const base::uuid& target, const base::uuid& source, merge_authority authority);

// Returns what was done. `by.reason` says why.
merge_plan merge_accounts(db::transaction& tx, const actor& by, const base::uuid& target_id,
    const base::uuid& source, merge_authority authority);

// Gives `target` the language and notification settings of `source`, unless it has its own.
void move_settings(db::transaction& tx, const base::uuid& target, const base::uuid& source);

} // namespace coursegate::web_gateway
