// Plans the changes to the Boomstream buyers that the grants need.
#include "domain/planner.hpp"

#include <algorithm>

namespace coursegate::boomstream_grant {

void planner::plan_buyers()
{
    fill_buyer_slots();
    for (auto& [key, slot] : slots_)
        withhold_slot(slot);
    for (auto& [key, slot] : slots_)
        if (slot.is_needed()) {
            reuse_buyer(slot);
            take_from_dead_keys(slot);
        }
    for (auto& planned : grants_)
        confirm_or_reopen_grant(planned);
    leave_former_subscriptions(); // needs the grants confirmed above
    for (auto& [key, slot] : slots_) {
        hand_over_buyers(slot);
        if (slot.is_needed())
            ensure_slot_buyer(slot);
        else
            remove_slot_buyers(slot);
    }
    for (auto& planned : grants_)
        finish_closing(planned);
}

buyer_slot& planner::slot_of(const std::string& subscription, const std::string& scope)
{
    auto& slot = slots_[{subscription, scope}];
    slot.subscription = subscription;
    slot.scope = scope;
    return slot;
}

void planner::fill_buyer_slots()
{
    for (auto& planned : grants_)
        for (const auto& scope : planned.covers.scopes)
            slot_of(planned.subscription, scope).grants.push_back(&planned);
    for (const auto& existing : student_.buyers) {
        auto& slot = slot_of(existing.subscription, existing.scope);
        if (existing.state == buyer_state::live)
            slot.live = &existing;
        else if (existing.state == buyer_state::closing)
            slot.closing.push_back(&existing);
        else
            slot.pending = &existing;
    }
}

void planner::reuse_buyer(buyer_slot& slot)
{
    const auto& who = student_.who;
    if (!who.has_code)
        return;
    if (slot.awaits_call() && slot.pending->boom_code_version != who.boom_code_version)
        discard_pending_buyer(slot);
    // A course that may never make its call must not hold up another with the same video.
    if (slot.awaits_call() && best_standing(slot, slot.pending->course_id) <
                                  std::max(best_standing(slot), course_standing::dead_key))
        discard_pending_buyer(slot);
    if (slot.live || (slot.pending && (!slot.awaits_call() || slot.pending->is_uncertain)))
        return;
    const auto is_own = [&](const buyer* existing) {
        return std::ranges::any_of(slot.grants, [&](const planned_grant* planned) {
            return planned->claims_scopes() && planned->course_id == existing->course_id;
        });
    };
    const auto kept = std::ranges::find_if(slot.closing, [&](const buyer* existing) {
        return !existing->in_flight && !existing->is_uncertain &&
               existing->boom_code_version == who.boom_code_version &&
               (is_own(existing) || is_claimed_by_right(slot));
    });
    if (kept == slot.closing.end())
        return;
    slot.live = *kept;
    slot.closing.erase(kept);
    plan_.buyers_to_reopen.push_back(slot.live->id);
    if (slot.pending)
        discard_pending_buyer(slot);
}

void planner::discard_pending_buyer(buyer_slot& slot)
{
    if (slot.pending->is_uncertain) {
        plan_.buyers_to_close.push_back(slot.pending->id);
        slot.closing.push_back(slot.pending);
    }
    else
        plan_.buyers_to_drop.push_back(slot.pending->id);
    slot.pending = nullptr;
}

void planner::confirm_or_reopen_grant(planned_grant& planned)
{
    std::vector<std::string> open;
    const buyer* live = nullptr;
    bool is_being_deleted = false;
    for (const auto& scope : planned.covers.scopes) {
        const auto& slot = slot_of(planned.subscription, scope);
        is_being_deleted = is_being_deleted || !slot.closing.empty();
        if (slot.live) {
            live = slot.live;
            open.push_back(scope);
        }
    }
    if (planned.needs_buyer() && live && open == planned.covers.scopes) {
        planned.state = grant_state::confirmed;
        plan_.confirmed.push_back({planned.id, live->id});
    }
    else if (planned.closing == closing_step::reopening && (live || !is_being_deleted)) {
        planned.closing = closing_step::reopened;
        plan_.reopened.push_back(planned.id);
    }
    if (!planned.is_active() || planned.state != grant_state::confirmed)
        open.clear();
    if (open != planned.covers.playable_scopes &&
        std::ranges::any_of(grants_, &planned_grant::keeps_outgoing_video))
        recheck_soon(); // this may be its successor
    planned.covers.playable_scopes = std::move(open);
}

void planner::ensure_slot_buyer(buyer_slot& slot)
{
    const bool outdated =
        slot.live && student_.who.has_code && slot.live->boom_code_version != student_.who.boom_code_version;
    if (!slot.pending && (!slot.live || outdated))
        add_buyer(slot, outdated ? call_priority::fresh : call_priority::backfill);
    if (slot.awaits_call())
        reschedule_buyer(*slot.pending, slot.grants, outdated);
    update_expiry(slot.live, slot);
    update_expiry(slot.pending, slot);
    // With a live buyer that another lesson needs, closing a lesson needs no call to Boomstream.
    for (auto* planned : slot.grants)
        planned->awaits_deletion = planned->awaits_deletion || (!slot.live && !slot.closing.empty());
}

void planner::remove_slot_buyers(buyer_slot& slot)
{
    const bool is_closing = std::ranges::any_of(slot.grants, [](const planned_grant* planned) {
        return planned->closing == closing_step::starting || planned->is_closing();
    });
    if (slot.live)
        (is_closing || progress_in(slot.live->course_id).closed_at ? plan_.buyers_to_close
                                                                   : plan_.buyers_to_leave)
            .push_back(slot.live->id);
    if (slot.awaits_call())
        discard_pending_buyer(slot);
    else if (slot.pending)
        recheck_soon(); // its call is in flight
    for (auto* planned : slot.grants)
        planned->awaits_deletion =
            planned->awaits_deletion || slot.live || slot.pending || !slot.closing.empty();
}

void planner::finish_closing(planned_grant& planned)
{
    if (planned.closing != closing_step::starting && planned.closing != closing_step::in_progress)
        return;
    if (!planned.awaits_deletion) {
        planned.state = grant_state::revoked;
        planned.closing = closing_step::none;
        plan_.revoked.push_back({planned.id, *planned.revoked});
    }
    else if (planned.closing == closing_step::starting) {
        planned.closing = closing_step::in_progress;
        plan_.closings.push_back({planned.id, *planned.revoked});
    }
}

void planner::add_buyer(const buyer_slot& slot, call_priority priority)
{
    new_buyer out;
    out.id = new_id_();
    out.subscription = slot.subscription;
    out.scope = slot.scope;
    out.priority = priority;
    const planned_grant* first = nullptr;
    for (const auto* planned : slot.grants) {
        if (planned->needs_buyer())
            out.priority = higher_priority(out.priority, planned->priority);
        if (!has_seen(planned->course_id, slot) && is_claimed_by_right(slot))
            continue;
        const auto standing = standing_of(*planned);
        if (planned->is_active() && standing != course_standing::unwilling &&
            standing == best_standing(slot) && (!first || (!first->needs_buyer() && planned->needs_buyer())))
            first = planned;
    }
    if (!first)
        return;
    out.course_id = first->course_id;
    out.boom_media = slot.scope == whole_group ? first->boom_media : slot.scope;
    out.ends_at = *latest_expiry(slot, out.course_id);
    plan_.buyers.push_back(std::move(out));
}

std::optional<base::time_point> planner::lesson_expiry(const planned_grant& planned) const
{
    const auto lesson = decided_.find({planned.course_id, planned.lesson_id});
    return lesson == decided_.end() ? std::nullopt : lesson->second.ends_at;
}

std::optional<base::time_point> planner::latest_expiry(const buyer_slot& slot, std::int64_t owner) const
{
    std::optional<base::time_point> out;
    for (const auto* planned : slot.grants)
        if (planned->is_active() && courses_.contains(planned->course_id) &&
            (has_dead_key(owner) || !has_dead_key(planned->course_id)))
            out = std::max(out, std::optional(lesson_expiry(*planned).value_or(no_expiry_date())));
    return out;
}

void planner::update_expiry(const buyer* existing, const buyer_slot& slot)
{
    if (existing == nullptr)
        return;
    if (const auto end = latest_expiry(slot, owner_of(*existing)); end && *end != existing->ends_at)
        plan_.expiry_changes.push_back({existing->id, *end});
}

void planner::sort_new_buyers()
{
    const auto first_grant = [&](const new_buyer& added) {
        return std::find_if(new_grants_.begin(), new_grants_.end(), [&](const new_grant& needing) {
            return needing.subscription == added.subscription && needing.covers.needs_scope(added.scope);
        });
    };
    std::stable_sort(plan_.buyers.begin(), plan_.buyers.end(),
        [&](const new_buyer& a, const new_buyer& b) { return first_grant(a) < first_grant(b); });
    std::map<std::int64_t, std::int64_t> first_lessons; // by course
    for (auto& added : plan_.buyers) {
        const auto needing = first_grant(added);
        const auto needs_it_now = [&](const new_grant& other) {
            return !other.is_scheduled && other.subscription == added.subscription &&
                   other.covers.needs_scope(added.scope);
        };
        if (needing != new_grants_.end() && std::ranges::none_of(new_grants_, needs_it_now))
            added.rank = call_rank::bulk;
        const bool is_entitled = needing != new_grants_.end() && needing->grant_cause == cause::entitled;
        if (!is_entitled || added.priority != call_priority::fresh)
            continue;
        const auto first_lesson =
            first_lessons.try_emplace(added.course_id, needing->lesson_id).first->second;
        added.rank = first_lesson == needing->lesson_id ? call_rank::normal : call_rank::bulk;
    }
}

void planner::reschedule_buyer(
    const buyer& existing, const std::vector<planned_grant*>& grants, bool outdated)
{
    plan::reschedule out;
    out.buyer_id = existing.id;
    out.priority = existing.priority;
    out.boom_media = existing.boom_media;
    const planned_grant* chosen = nullptr;
    for (const auto* planned : grants) {
        if (!planned->needs_buyer())
            continue;
        out.priority = higher_priority(out.priority, planned->priority);
        if (planned->is_new() || planned->retry == retry_mode::now) {
            out.now = out.now || planned->retry == retry_mode::now || existing.needs_manual_retry;
            chosen = chosen ? chosen : planned;
        }
    }
    if (chosen && existing.scope == whole_group)
        out.boom_media = chosen->boom_media;
    if (outdated)
        out.priority = call_priority::fresh;
    if (out.now)
        for (auto* planned : grants)
            if (planned->is_active() && planned->state == grant_state::failed)
                retry_grant(*planned);
    if (out.now || out.priority != existing.priority || out.boom_media != existing.boom_media)
        plan_.rescheduled.push_back(std::move(out));
}

} // namespace coursegate::boomstream_grant
