// Plans the changes to the Boomstream buyers that the grants need.
#include "domain/planner.hpp"

#include <algorithm>

namespace coursegate::boomstream_grant {

namespace {

bool needs_migration(const buyer_slot& s)
{
    return std::ranges::any_of(s.grants, [](const planned_grant* g) { return g->active() && g->is_leaving; });
}

} // namespace

void planner::plan_buyers()
{
    fill_buyer_slots();
    for (auto& [key, s] : slots_)
        if (s.is_needed())
            reuse_buyer(s);
    for (auto& g : grants_)
        confirm_or_reopen_grant(g);
    leave_former_subscriptions(); // needs the grants confirmed above
    for (auto& [key, s] : slots_)
        if (s.is_needed())
            ensure_slot_buyer(s);
        else
            remove_slot_buyers(s);
    for (auto& g : grants_)
        finish_closing(g);
}

buyer_slot& planner::slot_of(const std::string& subscription, const std::string& scope)
{
    auto& s = slots_[{subscription, scope}];
    s.subscription = subscription;
    s.scope = scope;
    return s;
}

void planner::fill_buyer_slots()
{
    for (auto& g : grants_)
        for (const auto& scope : g.covers.scopes)
            slot_of(g.subscription, scope).grants.push_back(&g);
    for (const auto& b : student_.buyers) {
        auto& s = slot_of(b.subscription, b.scope);
        s.is_busy = s.is_busy || b.in_flight || b.is_uncertain;
        if (b.state == buyer_state::live)
            s.live = &b;
        else if (b.state == buyer_state::closing)
            s.closing.push_back(&b);
        else
            s.pending = &b;
    }
}

void planner::reuse_buyer(buyer_slot& s)
{
    const auto& who = student_.who;
    if (!who.has_code)
        return;
    if (s.awaits_call() && s.pending->boom_code_version != who.boom_code_version)
        discard_pending_buyer(s);
    if (s.live || (s.pending && (!s.awaits_call() || s.pending->is_uncertain)))
        return;
    const auto kept = std::ranges::find_if(s.closing, [&](const buyer* b) {
        return !b->in_flight && !b->is_uncertain && !b->is_shared &&
               b->boom_code_version == who.boom_code_version;
    });
    if (kept == s.closing.end())
        return;
    s.live = *kept;
    s.closing.erase(kept);
    plan_.buyers_to_reopen.push_back(s.live->id);
    if (s.pending)
        discard_pending_buyer(s);
}

void planner::discard_pending_buyer(buyer_slot& s)
{
    if (s.pending->is_uncertain) {
        plan_.buyers_to_close.push_back(s.pending->id);
        s.closing.push_back(s.pending);
    }
    else
        plan_.buyers_to_drop.push_back(s.pending->id);
    s.pending = nullptr;
}

void planner::confirm_or_reopen_grant(planned_grant& g)
{
    std::vector<std::string> open;
    const buyer* live = nullptr;
    bool is_being_deleted = false;
    for (const auto& scope : g.covers.scopes) {
        const auto& s = slot_of(g.subscription, scope);
        is_being_deleted = is_being_deleted || !s.closing.empty();
        if (s.live) {
            live = s.live;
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

void planner::ensure_slot_buyer(buyer_slot& s)
{
    const bool outdated =
        s.live && student_.who.has_code && s.live->boom_code_version != student_.who.boom_code_version;
    if (!s.pending && (!s.live || outdated))
        add_buyer(s, outdated ? call_priority::fresh : call_priority::backfill);
    if (s.awaits_call())
        reschedule_buyer(*s.pending, s.grants, outdated);
    for (const auto* b : {s.live, s.pending}) {
        update_expiry(b, s.grants);
        if (b && b->needs_migration_from_group != needs_migration(s))
            plan_.move_changes.push_back({b->id, !b->needs_migration_from_group});
    }
    // With a live buyer that another lesson needs, closing a lesson needs no call to Boomstream.
    for (auto* g : s.grants)
        g->awaits_deletion = g->awaits_deletion || (!s.live && !s.closing.empty());
}

void planner::remove_slot_buyers(buyer_slot& s)
{
    const bool is_requested =
        std::ranges::any_of(s.grants, [](const planned_grant* g) { return g->to_close || g->closing; });
    if (s.live)
        (is_requested ? plan_.buyers_to_close : plan_.buyers_to_leave).push_back(s.live->id);
    for (const auto* b : s.closing)
        if (b->is_spare)
            plan_.buyers_to_close.push_back(b->id);
    if (s.awaits_call())
        discard_pending_buyer(s);
    else if (s.pending)
        recheck_soon(); // its call is in flight
    for (auto* g : s.grants)
        g->awaits_deletion = g->awaits_deletion || s.live || s.pending || !s.closing.empty();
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

void planner::add_buyer(const buyer_slot& s, call_priority priority)
{
    new_buyer out;
    out.id = new_id_();
    out.subscription = s.subscription;
    out.scope = s.scope;
    out.priority = priority;
    out.free = !s.is_busy;
    out.replaces = s.live || !s.closing.empty() ||
                   std::ranges::count(s.grants, grant_state::confirmed, &planned_grant::state) > 0;
    const planned_grant* first = nullptr;
    for (const auto* g : s.grants) {
        if (g->needs_buyer())
            out.priority = higher_priority(out.priority, g->priority);
        // Never call Boomstream for a lesson whose access has ended.
        const auto end = lesson_expiry(*g);
        const bool has_ended = end && *end <= now_;
        if (g->active() && !has_ended && (!first || (!first->needs_buyer() && g->needs_buyer())))
            first = g;
    }
    if (!first)
        return;
    out.course_id = first->course_id;
    out.boom_media = s.scope == whole_group ? first->boom_media : s.scope;
    const auto course = courses_.find(out.course_id);
    if (course == courses_.end())
        return; // the catalog no longer has the course, so there is no API key
    out.ends_at = latest_expiry(s.grants).value_or(course->second->ends_at);
    if (needs_migration(s))
        plan_.move_changes.push_back({out.id, true});
    plan_.buyers.push_back(std::move(out));
}

std::optional<base::time_point> planner::lesson_expiry(const planned_grant& g) const
{
    const auto lesson = decided_.find({g.course_id, g.lesson_id});
    return lesson == decided_.end() ? std::nullopt : lesson->second.ends_at;
}

std::optional<base::time_point> planner::latest_expiry(const std::vector<planned_grant*>& mine) const
{
    std::optional<base::time_point> out;
    for (const auto* g : mine)
        if (const auto course = courses_.find(g->course_id); g->active() && course != courses_.end()) {
            const auto latest = course->second->ends_at;
            out = std::max(out, std::optional(std::min(latest, lesson_expiry(*g).value_or(latest))));
        }
    return out;
}

void planner::update_expiry(const buyer* b, const std::vector<planned_grant*>& mine)
{
    if (b == nullptr)
        return;
    if (const auto end = latest_expiry(mine); end && *end != b->ends_at)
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
            b.follows = first_lessons.try_emplace(b.course_id, g->lesson_id).first->second != g->lesson_id;
}

void planner::reschedule_buyer(const buyer& b, const std::vector<planned_grant*>& mine, bool outdated)
{
    plan::reschedule out;
    out.buyer_id = b.id;
    out.priority = b.priority;
    out.boom_media = b.boom_media;
    const planned_grant* chosen = nullptr;
    for (const auto* g : mine) {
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
        for (auto* g : mine)
            if (g->active() && g->state == grant_state::failed)
                retry_grant(*g);
    if (out.now || out.priority != b.priority || out.boom_media != b.boom_media)
        plan_.rescheduled.push_back(std::move(out));
}

} // namespace coursegate::boomstream_grant
