// Calls of unknown outcome: a crash, a lost answer, and nobody can tell what Boomstream did. Its list tells.
//
// Before asked_until has passed the request may still be running there: an early list (read_from) can only
// confirm an addbuyer. After it, what the list does not have is not there.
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
    bool certain = false;      // asked_until has passed: nothing is under way any more
    bool renew = false;        // live: was it given new devices?
    bool moves = false;        // see moved_codes.hpp
    bool was_answered = false; // well; a code that moves is looked for all the same
};

struct unclear
{
    bool calls = false;   // some call's outcome is unknown
    bool courses = false; // some course's key is to be tried again
    bool buyers = false;  // somebody waits for what Boomstream knows of one
};
unclear what_is_unclear(db::transaction& tx);

// Subscriptions that have calls of unknown outcome and whose list was not read in the last 5 s.
struct unclear_list
{
    std::int64_t course_id = 0;
    std::string subscription;
    base::secret api_key;
    lane way = lane::fresh; // backfill: nobody's video hangs on it
};
std::vector<unclear_list> find_unknown(db::transaction& tx, const base::keyring& keys);

// The calls that one listbuyers resolves; to be called when that call may go out at once, because it starts
// the subscription's 5 s. Empty: somebody else was faster. A crash after it costs these 5 s.
// `awaited`: buyers whose answers this process still waits for. Their asked_until passes early when the database's
// clock is set forward, and they are left out.
std::vector<unknown_call> take_unknown(db::transaction& tx, const base::keyring& keys,
    const unclear_list& list, const std::vector<base::uuid>& awaited);

// `there`: for each call, what the list says of it. nullopt: not in it.
struct read_back
{
    unknown_call call;
    std::optional<listed_buyer> there;
};
settling settle_unknown(db::transaction& tx, const std::vector<read_back>& all);

// Whether the list of this subscription may be read now; true starts its 5 s.
bool take_list_slot(db::transaction& tx, const std::string& subscription);

} // namespace coursegate::boomstream_grant
