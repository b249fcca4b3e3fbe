// Merges the grants that name the same scope into one buyer. It is as urgent as the most urgent of them, and lasts until
// the last of them ends.
#pragma once

#include "domain/plan/shared_buyers.hpp"

namespace coursegate::boomstream_grant {

// It points into the grant_targets from which it was made.
struct wanted_buyer
{
    wanted_grant_list
        served_grants; // in the order of their lessons; none: the scope's buyers are to be deleted
    key_choice keys;
    call_priority priority = call_priority::backfill; // of adding it, or of deleting it
    retry_mode retry = retry_mode::after_backoff;
};

// Has every scope for which the student has a buyer, or needs one.
using wanted_buyer_map = std::map<scope_key, wanted_buyer>;

wanted_buyer_map wanted_buyers(const plan_facts& facts, const grant_targets& targets);

// When the buyer expires if this course's key makes its calls. A grant in a course with a dead key does not extend the
// buyer of a course whose key works. Empty: no grant counts.
std::optional<base::time_point> expiry_of(
    const plan_facts& facts, const wanted_buyer& wanted_buyer, std::int64_t course_id);

} // namespace coursegate::boomstream_grant
