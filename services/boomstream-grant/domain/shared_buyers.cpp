// Decides which courses share a student's buyer. Any author can name any subscription, so a course uses another
// course's buyer only if its own key has seen the subscription. Otherwise its grant loses the buyer's scope. Statements
// match grants with buyers by their scopes, so that grant cannot play, keep, renew or delay the buyer either.
//
// A course whose key is dead may go on using a buyer, but has no say over one that a working course needs or gives up.
#include "domain/planner.hpp"

#include <algorithm>
#include <utility>

namespace coursegate::boomstream_grant {

bool planner::has_dead_key(std::int64_t course_id) const
{
    const auto course = courses_.find(course_id);
    return course == courses_.end() || course->second->key_dead_since;
}

course_standing planner::standing_of(const planned_grant& planned) const
{
    const auto course = courses_.find(planned.course_id);
    const auto end = lesson_expiry(planned);
    if (!planned.claims_scopes() || course == courses_.end() || (end && *end <= now_))
        return course_standing::unwilling;
    if (has_dead_key(planned.course_id))
        return course_standing::dead_key;
    return course->second->state == courses::course_state::paused ? course_standing::paused
                                                                  : course_standing::running;
}

course_standing planner::best_standing(const buyer_slot& slot, std::optional<std::int64_t> course_id) const
{
    auto best = course_standing::unwilling;
    for (const auto* planned : slot.grants)
        if (course_id.value_or(planned->course_id) == planned->course_id)
            best = std::max(best, standing_of(*planned));
    return best;
}

std::int64_t planner::owner_of(const buyer& existing) const
{
    const auto change = std::ranges::find(plan_.course_changes, existing.id, &plan::course_change::buyer_id);
    return change == plan_.course_changes.end() ? existing.course_id : change->course_id;
}

void planner::hand_over(const buyer& existing, std::int64_t course_id)
{
    if (existing.in_flight)
        recheck_soon(); // the outcome of the call concerns the former key
    else if (owner_of(existing) != course_id)
        plan_.course_changes.push_back({existing.id, course_id});
}

void planner::hand_over_buyers(const buyer_slot& slot)
{
    const auto best = best_standing(slot);
    const auto heir = std::ranges::find_if(slot.grants, [&](const planned_grant* planned) {
        return standing_of(*planned) == best && has_seen(planned->course_id, slot);
    });
    if (slot.live && heir != slot.grants.end() && best_standing(slot, slot.live->course_id) < best)
        hand_over(*slot.live, (*heir)->course_id);

    const auto able = std::ranges::find_if(grants_, [&](const planned_grant& planned) {
        return planned.subscription == slot.subscription && has_seen(planned.course_id, slot);
    });
    auto unwanted = slot.closing;
    if (slot.live && !slot.is_needed())
        unwanted.push_back(slot.live);
    for (const auto* existing : unwanted)
        if (able != grants_.end() && has_dead_key(owner_of(*existing)))
            hand_over(*existing, able->course_id);
}

bool planner::was_taken_away(
    const planned_grant& planned, const buyer_slot& slot, base::time_point since) const
{
    const auto stored = std::ranges::find(student_.grants, planned.id, &grant::id);
    if (stored == student_.grants.end() || planned.subscription != slot.subscription ||
        (slot.scope != whole_group && !stored->covers.has_video(slot.scope)))
        return false;
    return planned.closing == closing_step::starting || planned.closing == closing_step::in_progress ||
           (planned.state == grant_state::revoked ? stored->revoked_at
                                                  : progress_in(planned.course_id).closed_at) > since;
}

void planner::take_from_dead_keys(buyer_slot& slot)
{
    if (!slot.live)
        return;
    base::time_point since{};
    for (const auto* planned : slot.grants) {
        const auto course = courses_.find(planned->course_id);
        if (!planned->claims_scopes() || course == courses_.end())
            continue;
        if (!course->second->key_dead_since)
            return;
        since = std::max(since, *course->second->key_dead_since);
    }
    const auto revoker = std::ranges::find_if(grants_, [&](const planned_grant& planned) {
        const bool is_owner = planned.course_id == slot.live->course_id && !has_dead_key(planned.course_id);
        return (is_owner || has_seen(planned.course_id, slot)) && was_taken_away(planned, slot, since);
    });
    if (revoker == grants_.end())
        return;
    hand_over(*slot.live, revoker->course_id);
    plan_.buyers_to_close.push_back(slot.live->id);
    slot.closing.push_back(std::exchange(slot.live, nullptr));
}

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
    return sighting_of(course_id, slot) == sighting::current_key && !has_dead_key(course_id);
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
        return slot.live->course_id == course_id || sighting_of(course_id, slot) == sighting::current_key ||
               (sighting_of(course_id, slot) == sighting::former_key &&
                   planned.covers.is_scope_open(slot.scope));
    // A call with a key that has not seen the subscription must not fail another course's grant.
    if (slot.pending)
        return slot.pending->course_id == course_id ||
               (has_seen(course_id, slot) && has_seen(slot.pending->course_id, slot));
    if (is_claimed_by_right(slot))
        return has_seen(course_id, slot);
    // One course tries its key. Its confirmed buyer proves that it sees the subscription.
    const auto first = std::ranges::find_if(slot.grants, [&](const planned_grant* other) {
        return other->claims_scopes() && standing_of(*other) == best_standing(slot);
    });
    return (*first)->course_id == course_id;
}

void planner::withhold_slot(buyer_slot& slot)
{
    const bool yields = slot.awaits_call() && !has_seen(slot.pending->course_id, slot) &&
                        (is_claimed_by_right(slot) || (has_dead_key(slot.pending->course_id) &&
                                                          best_standing(slot) > course_standing::dead_key));
    if (yields)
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
