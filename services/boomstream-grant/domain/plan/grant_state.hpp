// The one definition of a grant's state. It follows from the grant's buyers, and the first match wins:
//
// | Wanted | Condition                                         | State                 |
// | yes    | it was confirmed before, or all buyers are live   | confirmed             |
// | yes    | a call is in flight                               | requested             |
// | yes    | a buyer's last call was rejected                  | failed                |
// | yes    | otherwise                                         | pending               |
// | no     | it is revoked already, or its call is in flight   | unchanged             |
// | no     | it has no revocation (wanted_grants.hpp)          | the row is deleted    |
// | no     | it is confirmed, and a buyer awaits deletion      | confirmed and closing |
// | no     | otherwise                                         | revoked               |
//
// Only `confirmed` is remembered. It survives a new code, a new video, a lost buyer and a course closure, so that the
// student is told about the lesson once. `playable_scopes` says what really plays.
//
// The claim of a call sets `requested` by itself (storage/calls/claim_calls.cpp). Nothing else writes a state.
#pragma once

#include "domain/plan/diff_buyers.hpp"

namespace coursegate::boomstream_grant {

// The row of a grant that is wanted.
grant with_state_of_buyers(grant row, const buyer_map& buyers, base::time_point now);

// The row of a grant that is not wanted. Empty: it is deleted. `revoked` may be null.
std::optional<grant> with_state_of_unwanted(
    grant row, const revocation* revoked, const buyer_changes& buyers, base::time_point now);

// A response from Boomstream changes only its buyer. This brings the stored grants up to date with such changes, so that
// a plan knows what plays now.
grant_map refresh_grants(grant_map grants, const buyer_map& buyers, base::time_point now);

} // namespace coursegate::boomstream_grant
