// Decides which courses may use a student's buyer, and whose API key makes its calls. With one course per subscription,
// the answer is always that course.
//
// Copies of a course name the same subscription, and share buyers. But anyone can type another author's subscription
// code. So a course shares only once it has *seen* the subscription: Boomstream has shown it to the course's own key. A
// key that is rejected or removed is *dead*. Its course keeps using shared buyers, but cannot extend them or prevent
// their deletion.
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
wanted_grant_list allowed_grants(
    const plan_facts& facts, const scope_key& key, const wanted_grant_list& candidates);

// Which course's API key makes the calls for one buyer. A running course is preferred to a paused one, and that to one
// with a dead key. A course in which the student's access has ended makes no call.
struct key_choice
{
    bool is_verified = false; // some course that needs the buyer has seen the subscription
    // The most preferred of the courses that need the buyer. A live buyer may stay with any of them.
    std::set<std::int64_t> owners;
    // The owners that may add the buyer: those that have seen the subscription, or all of them unless `is_verified`.
    std::set<std::int64_t> callers;
    // The callers' most urgent grant; a new buyer gets its course and video.
    const wanted_grant* added_for = nullptr;

    // Set if only courses with dead keys still need the buyer, and this course has revoked the video since those keys
    // died. The buyer is then deleted with this course's key.
    std::optional<std::int64_t> revoked_by_course;
    // Set if a buyer of the scope belongs to a course with a dead key. This course's key can delete it instead.
    std::optional<std::int64_t> deleting_course;
};

key_choice choose_keys(const plan_facts& facts, const grant_targets& targets, const scope_key& key,
    const wanted_grant_list& served_grants);

bool has_dead_key(const plan_facts& facts, std::int64_t course_id);

} // namespace coursegate::boomstream_grant
