// Plans the changes to the Boomstream buyers that the grants need.
#include "domain/planner.hpp"

#include <algorithm>

namespace coursegate::boomstream_grant {

namespace {

bool needs_migration(const buyer_slot& slot)
{
    return std::ranges::any_of(
        slot.grants, [](const planned_grant* g) { return g->active() && g->is_leaving; });
}

} // namespace

void planner::plan_buyers()
{
    fill_buyer_slots();
    for (auto& [key, slot] : slots_)
        if (slot.is_needed())
            reuse_buyer(slot);
    for (auto& g : grants_)
        confirm_or_reopen_grant(g);
    leave_former_subscriptions(); // needs the grants confirmed above
    for (auto& [key, slot] : slots_)
        if (slot.is_needed())
            ensure_slot_buyer(slot);
        else
            remove_slot_buyers(slot);
    for (auto& g : grants_)
        finish_closing(g);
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
    for (auto& g : grants_)
        for (const auto& scope : g.covers.scopes)
            slot_of(g.subscription, scope).grants.push_back(&g);
    for (const auto& b : student_.buyers) {
        auto& slot = slot_of(b.subscription, b.scope);
        slot.is_busy = slot.is_busy || b.in_flight || b.is_uncertain;
        if (b.state == buyer_state::live)
            slot.live = &b;
        else if (b.state == buyer_state::closing)
            slot.closing.push_back(&b);
        else
            slot.pending = &b;
    }
}

bool planner::is_paused(std::int64_t course_id) const
{
    const auto course = courses_.find(course_id);
    return course != courses_.end() && course->second->state == courses::course_state::paused;
}

bool planner::is_in_running_course(const planned_grant& g) const
{
    const auto end = lesson_expiry(g);
    return g.active() && courses_.contains(g.course_id) && !is_paused(g.course_id) && (!end || *end > now_);
}

bool planner::serves_running_course(const buyer_slot& slot) const
{
    return std::ranges::any_of(slot.grants, [&](const planned_grant* g) { return is_in_running_course(*g); });
}

void planner::move_to_running_course(const buyer_slot& slot)
{
    std::vector<std::int64_t> running;
    for (const auto* g : slot.grants)
        if (is_in_running_course(*g))
            running.push_back(g->course_id);
    if (running.empty() || std::ranges::count(running, slot.live->course_id) > 0)
        return;
    if (slot.live->in_flight)
        recheck_soon(); // the outcome of the call concerns the former key
    else
        plan_.course_changes.push_back({slot.live->id, running.front()});
}

void planner::reuse_buyer(buyer_slot& slot)
{
    const auto& who = student_.who;
    if (!who.has_code)
        return;
    if (slot.awaits_call() && slot.pending->boom_code_version != who.boom_code_version)
        discard_pending_buyer(slot);
    // A paused course adds no buyers, and must not hold up another course that has the same video.
    if (slot.awaits_call() && is_paused(slot.pending->course_id) && serves_running_course(slot))
        discard_pending_buyer(slot);
    if (slot.live || (slot.pending && (!slot.awaits_call() || slot.pending->is_uncertain)))
        return;
    const auto kept = std::ranges::find_if(slot.closing, [&](const buyer* b) {
        return !b->in_flight && !b->is_uncertain && !b->is_shared &&
               b->boom_code_version == who.boom_code_version;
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

void planner::confirm_or_reopen_grant(planned_grant& g)
{
    std::vector<std::string> open;
    const buyer* live = nullptr;
    bool is_being_deleted = false;
    for (const auto& scope : g.covers.scopes) {
        const auto& slot = slot_of(g.subscription, scope);
        is_being_deleted = is_being_deleted || !slot.closing.empty();
        if (slot.live) {
            live = slot.live;
            open.push_back(scope);
        }
    }
    if (g.needs_buyer() && live && open == g.covers.scopes) {
        g.state = grant_state::confirmed;
        plan_.confirmed.push_back({g.id, live->id});
    }
    else if (g.wants_reopen && (live || !is_being_deleted)) {
        g.closing = false;
        plan_.reopened.push_back(g.id);
    }
    if (!g.active() || g.state != grant_state::confirmed)
        open.clear();
    if (open != g.covers.playable_scopes && std::ranges::any_of(grants_, &planned_grant::is_leaving))
        recheck_soon(); // this may complete a move
    g.covers.playable_scopes = std::move(open);
}

void planner::ensure_slot_buyer(buyer_slot& slot)
{
    const bool outdated =
        slot.live && student_.who.has_code && slot.live->boom_code_version != student_.who.boom_code_version;
    if (!slot.pending && (!slot.live || outdated))
        add_buyer(slot, outdated ? call_priority::fresh : call_priority::backfill);
    if (slot.awaits_call())
        reschedule_buyer(*slot.pending, slot.grants, outdated);
    if (slot.live)
        move_to_running_course(slot);
    for (const auto* b : {slot.live, slot.pending}) {
        update_expiry(b, slot.grants);
        if (b && b->needs_migration_from_group != needs_migration(slot))
            plan_.move_changes.push_back({b->id, !b->needs_migration_from_group});
    }
    // With a live buyer that another lesson needs, closing a lesson needs no call to Boomstream.
    for (auto* g : slot.grants)
        g->awaits_deletion = g->awaits_deletion || (!slot.live && !slot.closing.empty());
}

void planner::remove_slot_buyers(buyer_slot& slot)
{
    const bool is_requested =
        std::ranges::any_of(slot.grants, [](const planned_grant* g) { return g->to_close || g->closing; });
    if (slot.live)
        (is_requested ? plan_.buyers_to_close : plan_.buyers_to_leave).push_back(slot.live->id);
    for (const auto* b : slot.closing)
        if (b->is_spare)
            plan_.buyers_to_close.push_back(b->id);
    if (slot.awaits_call())
        discard_pending_buyer(slot);
    else if (slot.pending)
        recheck_soon(); // its call is in flight
    for (auto* g : slot.grants)
        g->awaits_deletion = g->awaits_deletion || slot.live || slot.pending || !slot.closing.empty();
}

void planner::finish_closing(planned_grant& g)
{
    if (!g.to_close && (!g.closing || g.wants_reopen))
        return;
    if (!g.awaits_deletion) {
        g.state = grant_state::revoked;
        plan_.revoked.push_back({g.id, g.actor, g.why});
    }
    else if (g.to_close)
        plan_.closings.push_back({g.id, g.actor, g.why});
    g.closing = g.awaits_deletion;
    g.to_close = false;
}

void planner::add_buyer(const buyer_slot& slot, call_priority priority)
{
    new_buyer out;
    out.id = new_id_();
    out.subscription = slot.subscription;
    out.scope = slot.scope;
    out.priority = priority;
    out.free = !slot.is_busy;
    out.replaces = slot.live || !slot.closing.empty() ||
                   std::ranges::count(slot.grants, grant_state::confirmed, &planned_grant::state) > 0;
    const planned_grant* first = nullptr;
    for (const auto* g : slot.grants) {
        if (g->needs_buyer())
            out.priority = higher_priority(out.priority, g->priority);
        if (is_paused(g->course_id) && serves_running_course(slot))
            continue;
        // Never call Boomstream for a lesson whose access has ended.
        const auto end = lesson_expiry(*g);
        const bool has_ended = end && *end <= now_;
        if (g->active() && !has_ended && (!first || (!first->needs_buyer() && g->needs_buyer())))
            first = g;
    }
    if (!first)
        return;
    out.course_id = first->course_id;
    out.boom_media = slot.scope == whole_group ? first->boom_media : slot.scope;
    const auto course = courses_.find(out.course_id);
    if (course == courses_.end())
        return; // the catalog no longer has the course, so there is no API key
    out.ends_at = latest_expiry(slot.grants).value_or(course->second->ends_at);
    if (needs_migration(slot))
        plan_.move_changes.push_back({out.id, true});
    plan_.buyers.push_back(std::move(out));
}

std::optional<base::time_point> planner::lesson_expiry(const planned_grant& g) const
{
    const auto lesson = decided_.find({g.course_id, g.lesson_id});
    return lesson == decided_.end() ? std::nullopt : lesson->second.ends_at;
}

std::optional<base::time_point> planner::latest_expiry(const std::vector<planned_grant*>& grants) const
{
    std::optional<base::time_point> out;
    for (const auto* g : grants)
        if (const auto course = courses_.find(g->course_id); g->active() && course != courses_.end()) {
            const auto latest = course->second->ends_at;
            out = std::max(out, std::optional(std::min(latest, lesson_expiry(*g).value_or(latest))));
        }
    return out;
}

void planner::update_expiry(const buyer* b, const std::vector<planned_grant*>& grants)
{
    if (b == nullptr)
        return;
    if (const auto end = latest_expiry(grants); end && *end != b->ends_at)
        plan_.expiry_changes.push_back({b->id, *end});
}

void planner::sort_new_buyers()
{
    const auto first_grant = [&](const new_buyer& b) {
        return std::find_if(new_.begin(), new_.end(), [&](const new_grant& g) {
            return g.subscription == b.subscription && g.covers.needs_scope(b.scope);
        });
    };
    std::stable_sort(plan_.buyers.begin(), plan_.buyers.end(),
        [&](const new_buyer& a, const new_buyer& b) { return first_grant(a) < first_grant(b); });
    std::map<std::int64_t, std::int64_t> first_lessons; // by course
    for (auto& b : plan_.buyers)
        if (const auto g = first_grant(b);
            g != new_.end() && g->grant_cause == cause::entitled && b.priority == call_priority::fresh)
            b.is_deferred =
                first_lessons.try_emplace(b.course_id, g->lesson_id).first->second != g->lesson_id;
}

void planner::reschedule_buyer(const buyer& b, const std::vector<planned_grant*>& grants, bool outdated)
{
    plan::reschedule out;
    out.buyer_id = b.id;
    out.priority = b.priority;
    out.boom_media = b.boom_media;
    const planned_grant* chosen = nullptr;
    for (const auto* g : grants) {
        if (!g->needs_buyer())
            continue;
        out.priority = higher_priority(out.priority, g->priority);
        if (g->is_new || g->retried) {
            out.now = out.now || g->retried || b.needs_manual_retry;
            chosen = chosen ? chosen : g;
        }
    }
    if (chosen && b.scope == whole_group)
        out.boom_media = chosen->boom_media;
    if (outdated)
        out.priority = call_priority::fresh;
    if (out.now)
        for (auto* g : grants)
            if (g->active() && g->state == grant_state::failed)
                retry_grant(*g);
    if (out.now || out.priority != b.priority || out.boom_media != b.boom_media)
        plan_.rescheduled.push_back(std::move(out));
}

} // namespace coursegate::boomstream_grant
