// Merges the grants that need the same code into one buyer, and says whose API key makes its calls.
//
// Courses that name the same subscription share a student's buyer. But anyone can type another author's subscription
// code. So a course uses another course's buyer only after Boomstream has shown that its own key sees the subscription.
// Until then its grant lacks the buyer's scope, and can neither play, keep, extend nor delay the buyer.
//
// A course whose key is dead, which means rejected or removed, keeps what it shares. But it has no say over a buyer that
// a working course needs or gives up.
#pragma once

#include "domain/plan/wanted_grants.hpp"

#include <set>

namespace coursegate::boomstream_grant {

// What should become of a student's buyers for one scope. It points into the grant_targets from which it was made.
struct wanted_buyer
{
    std::vector<const wanted_grant*> users; // the grants that may use it, in order; none: it is to be deleted
    bool is_verified = false;               // the course of a user has seen the subscription

    std::set<std::int64_t> owners; // the users' courses that are most likely to make their calls
    std::set<std::int64_t>
        callers; // those of them that may add it: if it is verified, those that have seen it
    const wanted_grant* added_for = nullptr; // a caller's grant, which gives a new buyer its course and video
    call_priority priority = call_priority::backfill; // of adding it
    retry_mode retry = retry_mode::after_backoff;
    // It lasts until the last of its users ends. A dead key does not extend the buyer of a course whose key works.
    std::optional<base::time_point> ends_at;
    std::optional<base::time_point> ends_at_for_working_keys;

    // A course whose key works, and that has revoked its grant while only dead keys still need the buyer.
    std::optional<std::int64_t> revoked_by_course;
    std::optional<std::int64_t> deleting_course; // a course whose key can delete a dead key's buyer
    call_priority deletion_priority = call_priority::backfill;
};

// Has every scope for which the student has a buyer, or needs one.
using wanted_buyer_map = std::map<scope_key, wanted_buyer>;

wanted_buyer_map wanted_buyers(const plan_facts& facts, const grant_targets& grants);

bool has_dead_key(const plan_facts& facts, std::int64_t course_id);

} // namespace coursegate::boomstream_grant
