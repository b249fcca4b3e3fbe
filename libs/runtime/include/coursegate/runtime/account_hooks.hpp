// Hooks for when an account is deleted or two accounts are merged. The slice says what happens to its own rows; this
// file says when.
//
//   runtime::register_account_hooks(daemon, {.merge = reassign_orders, .erase = anonymize_buyer});
//
// slice.json needs the queue `<service>.accounts`, bound to `account_linked.v1`, and reads
// `accounts.v_closed_accounts`.
#pragma once

#include "coursegate/base/uuid.hpp"
#include "coursegate/db/pool.hpp"

#include <functional>
#include <optional>

namespace coursegate::runtime {

class slice_daemon;

// Each hook runs on a thread of the database pool. It may run again for the same account, and must change nothing then.
struct account_hooks
{
    // Gives what `from` had to `to`. Empty: nothing moves, and `erase` takes all of it.
    std::function<void(db::transaction&, const base::uuid& from, const base::uuid& to)> merge{};
    // The account has ended. For a merged account this runs after `merge`.
    std::function<void(db::transaction&, const base::uuid& user_id)> erase{};
    // The account is new, or has another email or Stepik id. May be empty.
    std::function<void(db::transaction&, const base::uuid& user_id)> changed{};
    // Runs each hour. Deletes the sanctions and used quotas that `erase` has retained, once they are a year old. May be
    // empty.
    std::function<void(db::transaction&)> purge{};
};

// Runs the hooks for each `account_linked`, in one transaction. A crash before COMMIT: the event comes again. After it:
// the hooks run again and change nothing. In case an event got lost, the timer "ended-accounts" repeats the hooks: at the
// start for accounts that ended within 30 days, then each hour for those that ended since.
void register_account_hooks(slice_daemon& daemon, account_hooks hooks);

// Runs the hooks that one account needs now. `merged_into` comes from the event; the database takes precedence, because
// events come in any order.
void apply_hooks(db::transaction& tx, const account_hooks& hooks, const base::uuid& user_id,
    std::optional<base::uuid> merged_into = {});

} // namespace coursegate::runtime
