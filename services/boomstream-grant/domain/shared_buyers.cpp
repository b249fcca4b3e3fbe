// Decides which courses share a student's buyer. Any author can name any subscription, so a course uses another
// course's buyer only if its own key has seen the subscription. Otherwise its grant loses the buyer's scope. Statements
// match grants with buyers by their scopes, so that grant cannot play, keep, renew or delay the buyer either.
#include "domain/planner.hpp"

#include <algorithm>

namespace coursegate::boomstream_grant {

sighting planner::sighting_of(std::int64_t course_id, const buyer_slot& slot) const
{
    const auto course = courses_.find(course_id);
    if (course == courses_.end())
        return sighting::none;
    const auto found = course->second->sightings.find(slot.subscription);
    return found == course->second->sightings.end() ? sighting::none : found->second;
}

bool planner::has_seen(std::int64_t course_id, const buyer_slot& slot) const
{
    return sighting_of(course_id, slot) == sighting::current_key;
}

bool planner::is_claimed_by_right(const buyer_slot& slot) const
{
    return std::ranges::any_of(slot.grants, [&](const planned_grant* planned) {
        return planned->claims_scopes() && has_seen(planned->course_id, slot);
    });
}

bool planner::may_use_slot(const planned_grant& planned, const buyer_slot& slot) const
{
    const auto course_id = planned.course_id;
    if (slot.live)
        return slot.live->course_id == course_id || has_seen(course_id, slot) ||
               (sighting_of(course_id, slot) == sighting::former_key &&
                   planned.covers.is_scope_open(slot.scope));
    // A call with a key that has not seen the subscription must not fail another course's grant.
    if (slot.pending)
        return slot.pending->course_id == course_id ||
               (has_seen(course_id, slot) && has_seen(slot.pending->course_id, slot));
    if (is_claimed_by_right(slot))
        return has_seen(course_id, slot);
    // One course tries its key. Its confirmed buyer proves that it sees the subscription.
    auto first = std::ranges::find_if(
        slot.grants, [&](const planned_grant* other) { return is_in_running_course(*other); });
    if (first == slot.grants.end())
        first = std::ranges::find_if(slot.grants, &planned_grant::claims_scopes);
    return (*first)->course_id == course_id;
}

void planner::withhold_slot(buyer_slot& slot)
{
    if (slot.awaits_call() && !has_seen(slot.pending->course_id, slot) && is_claimed_by_right(slot))
        discard_pending_buyer(slot);
    std::vector<planned_grant*> withheld;
    for (auto* planned : slot.grants) {
        if (!planned->claims_scopes() || may_use_slot(*planned, slot))
            continue;
        if (planned->state == grant_state::requested && slot.pending && !slot.awaits_call())
            recheck_soon(); // the call in flight finds its grant by this scope
        else
            withheld.push_back(planned);
    }
    for (auto* planned : withheld) {
        std::erase(slot.grants, planned);
        std::erase(planned->covers.scopes, slot.scope);
        planned->is_withheld = true;
        // Neither the end of the other course's buyer nor a sighting during this transaction marks the student. The
        // pauses double, because a course that names a foreign subscription may wait forever.
        const auto stored = std::ranges::find(student_.grants, planned->id, &grant::id);
        if (stored != student_.grants.end() && !has_seen(planned->course_id, slot))
            schedule_recheck(now_ + (now_ - std::min(stored->queued_at, now_)) + std::chrono::seconds(1));
        else
            recheck_soon();
    }
}

} // namespace coursegate::boomstream_grant
