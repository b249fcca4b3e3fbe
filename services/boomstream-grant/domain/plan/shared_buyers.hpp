// Decides which courses may use a student's buyer, and whose API key makes its calls. With one course per subscription,
// the answer is always that course.
//
// Copies of a course name the same subscription, and share buyers. But anyone can type another author's subscription
// code. So a course shares only once it has *seen* the subscription: Boomstream has shown it to the course's own key.
// A key that is rejected or removed is *dead*. Its course keeps what it shares, but has no say over it.
#pragma once

#include "domain/plan/wanted_grants.hpp"

#include <set>

namespace coursegate::boomstream_grant {

using wanted_grant_list = std::vector<const wanted_grant*>;

// Those of the `candidates`, which all name the scope, that may use its buyer. The first match wins:
//
// | The scope has                 | A course may use the buyer if                                                  |
// | a live buyer                  | it owns it, has seen the subscription, or played it before a change of key     |
// | a buyer that is being added   | it owns it, or both courses have seen the subscription                         |
// | a candidate that has seen it  | it has seen the subscription                                                   |
// | none of these                 | it is the one course that tries its key now; success counts as having seen it  |
wanted_grant_list allowed_users(
    const plan_facts& facts, const scope_key& key, const wanted_grant_list& candidates);

// A running course is preferred to a paused one, and that to one with a dead key. A course in which the student's access
// has ended makes no call.
struct key_choice
{
    bool is_verified = false; // the course of some user has seen the subscription
    // The preferred ones of the users' courses; a live buyer may stay with any of them.
    std::set<std::int64_t> owners;
    // The owners that may add a buyer: if it is verified, those that have seen it.
    std::set<std::int64_t> callers;
    // The callers' most urgent grant; a new buyer gets its course and video.
    const wanted_grant* added_for = nullptr;

    // Only dead keys still need the buyer, and this course has locked the video since. So the buyer is deleted.
    std::optional<std::int64_t> revoked_by_course;
    // A buyer of the scope has a dead key, which cannot delete it. This course's key can.
    std::optional<std::int64_t> deleting_course;
};

key_choice choose_keys(const plan_facts& facts, const grant_targets& targets, const scope_key& key,
    const wanted_grant_list& users);

bool has_dead_key(const plan_facts& facts, std::int64_t course_id);

} // namespace coursegate::boomstream_grant
