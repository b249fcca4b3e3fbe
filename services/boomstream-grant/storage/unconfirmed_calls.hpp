// Calls without a trusted outcome.
//
// After a crash or a lost response we do not know what Boomstream did, and until request_deadline the request may still be
// running there. Then the call is retried with the same code, as Boomstream's own plugin does. The list of buyers
// plays no part in this, because it may have 50,000 entries. Until a call succeeds the buyer is uncertain: it is
// deleted at Boomstream if no longer needed, and added again if needed again.
//
// A move (shared_code_migration.hpp, group_subscription_migration.hpp) that Boomstream has accepted is verified in the
// list. An early list (verify_after) can only confirm it. After request_deadline, a buyer that is not listed stops the moves.
#pragma once

#include "coursegate/db/pool.hpp"
#include "storage/provider_call_queue.hpp"

#include <optional>
#include <string>
#include <vector>

namespace coursegate::boomstream_grant {

struct unverified_move
{
    base::uuid buyer_id{};
    int call_number = 0;
    base::uuid user_id{};
    base::secret hash;         // empty: it cannot be decrypted
    bool certain = false;      // request_deadline has passed
    bool leaves_group = false; // otherwise it replaces a shared code
};

struct unresolved_work
{
    bool calls = false;   // some call's outcome is unknown
    bool courses = false; // some course's key is to be retried
    bool buyers = false;  // a request or a new buyer waits for data from Boomstream
};
unresolved_work find_unresolved_work(db::transaction& tx);
db::due_condition work_is_unresolved(); // any of it, for pool::wake_when

struct requeued_calls
{
    int count = 0;
    settlement_result settled;
};
// Makes the calls of unknown outcome due whose request_deadline has passed. A crash before the commit changes nothing.
// `awaited`: buyers whose responses this process has yet to receive or store. They are left out, because their
// request_deadline can pass while the database is slow, or when its clock is set forward.
requeued_calls requeue_unknown_outcome_calls(
    db::transaction& tx, const base::keyring& keys, const std::vector<base::uuid>& awaited);

// Subscriptions that have unverified moves and whose list was not read in the last 5 s.
struct unverified_list
{
    std::int64_t course_id = 0;
    std::string subscription;
    base::secret api_key;
};
std::vector<unverified_list> find_unverified_lists(db::transaction& tx, const base::keyring& keys);

// Returns the moves that one listbuyers verifies. Call it only when listbuyers can go out at once, because it
// starts the subscription's 5 s rate limit; a crash afterwards costs those 5 s. Empty: another worker was
// faster.
std::vector<unverified_move> claim_unverified_moves(
    db::transaction& tx, const base::keyring& keys, const unverified_list& list);

// A call and its buyer's entry in Boomstream's list. `listed` is nullopt if the buyer is not listed.
struct verification
{
    unverified_move call;
    std::optional<listed_buyer> listed;
};
settlement_result save_verifications(db::transaction& tx, const std::vector<verification>& all);

// Whether the list of this subscription may be read now; true starts its 5 s rate limit.
bool acquire_list_permit(db::transaction& tx, const std::string& subscription);

} // namespace coursegate::boomstream_grant
