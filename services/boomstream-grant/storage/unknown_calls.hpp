// Calls of unknown outcome: after a crash or a lost answer we don't know what Boomstream did. We read the
// outcome from its list of buyers.
//
// Until asked_until the request may still be running at Boomstream, so an early list (read_from) can only
// confirm an addbuyer. After asked_until, a buyer that is not listed does not exist.
#pragma once

#include "storage/calls.hpp"

#include <optional>
#include <string>
#include <vector>

namespace coursegate::boomstream_grant {

struct unknown_call
{
    base::uuid buyer_id{};
    int flight = 0;
    base::uuid user_id{};
    buyer_state state = buyer_state::asked; // asked: was it added? closing: deleted? live: moved its end?
    base::secret hash;                      // empty: its box can't be opened
    base::time_point ends_at{};
    bool certain = false;       // asked_until has passed: the call can't still be running
    bool renew = false;         // live: was it given new devices?
    bool moves = false;         // see moved_codes.hpp
    bool moves_to_lock = false; // see lock_moves.hpp
    bool was_answered = false;  // the call succeeded; a moved code is verified anyway
};

struct unclear
{
    bool calls = false;   // some call's outcome is unknown
    bool courses = false; // some course's key is to be tried again
    bool buyers = false;  // a request or a new buyer waits for data from Boomstream
};
unclear what_is_unclear(db::transaction& tx);

// Subscriptions that have calls of unknown outcome and whose list was not read in the last 5 s.
struct unclear_list
{
    std::int64_t course_id = 0;
    std::string subscription;
    base::secret api_key;
    lane way = lane::fresh; // backfill: no student's video depends on the list
};
std::vector<unclear_list> find_unknown(db::transaction& tx, const base::keyring& keys);

// Returns the calls that one listbuyers resolves. Call it only when listbuyers can go out at once, because it
// starts the subscription's 5 s rate limit; a crash afterwards costs those 5 s. Empty: another worker was
// faster.
// `awaited`: buyers whose answers this process still waits for. They are left out, because their asked_until
// passes early if the database's clock is set forward.
std::vector<unknown_call> take_unknown(db::transaction& tx, const base::keyring& keys,
    const unclear_list& list, const std::vector<base::uuid>& awaited);

// A call and its buyer's entry in Boomstream's list. `there` is nullopt if the buyer is not listed.
struct read_back
{
    unknown_call call;
    std::optional<listed_buyer> there;
};
settling settle_unknown(db::transaction& tx, const std::vector<read_back>& all);

// Whether the list of this subscription may be read now; true starts its 5 s rate limit.
bool take_list_slot(db::transaction& tx, const std::string& subscription);

} // namespace coursegate::boomstream_grant
