#include "domain/planner.hpp"

#include <algorithm>
#include <tuple>

namespace coursegate::boomstream_grant {

namespace {

planned_grant to_planned_grant(const grant& g)
{
    planned_grant w;
    w.id = g.id;
    w.course_id = g.course_id;
    w.lesson_id = g.lesson_id;
    w.subscription = g.subscription;
    w.boom_media = g.boom_media;
    w.covers = g.covers;
    w.state = g.state;
    w.closing = g.closing;
    w.priority = g.priority;
    w.actor = g.revoked_by;
    w.why = g.revoke_reason;
    w.provider_reason = g.provider_reason;
    w.needs_manual_retry = g.state == grant_state::failed && !g.next_attempt_at;
    return w;
}

// The last request for each lesson, by the time the person made it. `undone` selects the undone requests or
// the valid ones.
std::map<lesson_key, const grant_request*> last_request_per_lesson(
    const std::vector<grant_request>& all, bool undone)
{
    std::map<lesson_key, const grant_request*> out;
    for (const auto& r : all) {
        if (r.undone != undone)
            continue;
        auto& last = out[{r.course_id, r.lesson_id}];
        if (!last || std::tie(last->at, last->request_id) < std::tie(r.at, r.request_id))
            last = &r;
    }
    return out;
}

// Whether the course has videos, and all of them are in other subscriptions.
bool has_left_subscription(const course_settings& course, const std::string& subscription)
{
    for (const auto& [lesson_id, parts] : course.media)
        for (const auto& part : parts)
            if ((part.subscription_code ? part.subscription_code : course.default_subscription) ==
                subscription)
                return false;
    return !course.media.empty();
}

} // namespace

planner::planner(const student& s, const std::map<std::int64_t, const course_settings*>& courses,
    base::time_point now, const std::function<base::uuid()>& new_id)
    : student_(s), courses_(courses), now_(now), new_id_(new_id),
      last_(last_request_per_lesson(s.requests, false)), undone_(last_request_per_lesson(s.requests, true))
{
    grants_.reserve(s.grants.size() + 8);
    for (const auto& g : s.grants)
        grants_.push_back(to_planned_grant(g));
}

plan planner::build_plan()
{
    for (const auto& [id, course] : courses_)
        plan_course(*course);
    for (auto& g : grants_)
        sync_grant_videos(g);
    plan_buyers();
    record_coverage_changes();
    for (const auto& g : grants_)
        if (g.adopted && !g.closing)
            plan_.adopted.push_back(*g.adopted);
    sort_new_buyers();
    plan_.grants = std::move(new_);
    for (const auto& r : student_.requests)
        if (r.pending)
            respond_to_request(r);
    return std::move(plan_);
}

void planner::plan_course(const course_settings& course)
{
    std::map<std::int64_t, existing_access> held;
    std::map<std::int64_t, manual_decision> manual;
    for (std::size_t i = 0; i < student_.grants.size(); ++i) {
        const auto& g = student_.grants[i];
        if (g.course_id != course.id)
            continue;
        if (g.has_lapsed()) {
            auto& closed =
                held.try_emplace(g.lesson_id, existing_access{false, g.queued_at, false}).first->second;
            closed.has_lapsed = true;
            continue;
        }
        const bool is_closed = g.state == grant_state::revoked || g.closing;
        const auto* undone = undone_request({course.id, g.lesson_id});
        if (undone && g.is_manual) {
            if (g.state == grant_state::revoked)
                withdraw_grant(grants_[i]);
            continue; // the request that unlocked it was undone
        }
        if (is_closed && undone)
            restore_grant(grants_[i]);
        else if (is_closed) {
            // A revoke is sticky: the lesson stays closed until a person makes a later request.
            auto& h = manual[g.lesson_id];
            h.open = false;
            h.actor = g.revoked_by;
            h.reason = g.revoke_reason;
            continue;
        }
        auto [it, first] = held.try_emplace(g.lesson_id, existing_access{false, g.queued_at, false});
        it->second.confirmed = it->second.confirmed || g.state == grant_state::confirmed;
        if (g.entitled_by == rules_source)
            it->second.has_lapsed = true;
        // A grant whose revoke was undone counts as unlocked: it is unlocked, or is being reopened.
        else if ((undone && !undone->grant) || g.state == grant_state::confirmed ||
                 g.state == grant_state::requested)
            (g.entitled_by.empty() ? it->second.is_granted : it->second.is_entitlement_only) = true;
        if (g.state == grant_state::confirmed || g.state == grant_state::requested)
            it->second.grants.emplace(g.subscription, g.covers);
        it->second.since = std::min(it->second.since, g.queued_at);
    }
    inherit_moved_videos(course, held);
    for (const auto& [key, r] : last_)
        if (key.first == course.id)
            manual[key.second] = manual_decision{r->grant, r->actor, r->reason, r->at};

    static const progress nothing;
    const auto found = student_.done.find(course.id);
    const auto& done = found == student_.done.end() ? nothing : found->second;
    for (const auto& e : done.entitlements)
        schedule_recheck(e.since > now_ ? e.since : e.until.value_or(now_));
    schedule_recheck(done.own_end.value_or(now_));
    for (const auto& d : decide_lesson_access(course, &student_.who, done, held, manual, now_)) {
        record_decision(course.id, d);
        schedule_recheck(d.opens_at.value_or(now_));
        const auto h = manual.find(d.lesson_id);
        if (d.why == reason::locked_manually)
            lock_lesson(course.id, h->second, d);
        else if (d.has_lapsed)
            revoke_lapsed_grants(course.id, d);
        else
            unlock_lesson(course.id, h == manual.end() ? nullptr : &h->second, d);
        if (const auto* undone = undone_request({course.id, d.lesson_id}))
            undo_manual_unlock(course.id, *undone, d);
        decided_.emplace(lesson_key{course.id, d.lesson_id}, d);
    }
}

void planner::schedule_recheck(base::time_point at)
{
    if (at > now_ && (!plan_.recheck_at || at < *plan_.recheck_at))
        plan_.recheck_at = at;
}

const grant_request* planner::undone_request(const lesson_key& key) const
{
    const auto found = undone_.find(key);
    return found == undone_.end() || last_.contains(key) ? nullptr : found->second;
}

void planner::restore_grant(planned_grant& g)
{
    if (g.closing) {
        g.wants_reopen = true;
        return;
    }
    g.state = grant_state::pending;
    g.priority = call_priority::fresh;
    g.retried = true;
    plan_.restored.push_back(g.id);
}

void planner::withdraw_grant(planned_grant& g)
{
    g.gone = true;
    plan_.withdrawn.push_back(g.id);
}

void planner::undo_manual_unlock(std::int64_t course_id, const grant_request& r, const lesson_decision& d)
{
    for (const auto i : grants_of(course_id, d.lesson_id)) {
        auto& g = grants_[i];
        if (g.is_new || g.gone || !student_.grants[i].is_manual)
            continue;
        const auto w = std::find_if(d.desired.begin(), d.desired.end(),
            [&](const desired_grant& one) { return one.subscription == g.subscription; });
        if (w != d.desired.end())
            plan_.adopted.push_back({g.id, w->grant_cause, w->entitled_by});
        else if (d.lacks || g.state == grant_state::requested || g.closing)
            continue; // a rule will unlock it once nothing is missing, or a call must end first
        else if (g.state == grant_state::confirmed) {
            g.to_close = true;
            g.actor = r.actor;
            g.why = "The request that granted access was undone.";
        }
        else
            withdraw_grant(g);
    }
}

void planner::record_decision(std::int64_t course_id, const lesson_decision& d)
{
    published_verdict now{d.open, std::string(to_string(d.why)), d.detail};
    const auto before = student_.decisions.find({course_id, d.lesson_id});
    if (before != student_.decisions.end() && before->second == now)
        return;
    plan_.decisions.push_back({course_id, d.lesson_id, std::move(now)});
}

std::vector<std::size_t> planner::grants_of(std::int64_t course_id, std::int64_t lesson_id) const
{
    std::vector<std::size_t> out;
    for (std::size_t i = 0; i < grants_.size(); ++i)
        if (grants_[i].course_id == course_id && grants_[i].lesson_id == lesson_id)
            out.push_back(i);
    return out;
}

void planner::lock_lesson(std::int64_t course_id, const manual_decision& h, const lesson_decision& d)
{
    for (const auto i : grants_of(course_id, d.lesson_id)) {
        auto& g = grants_[i];
        if (g.state == grant_state::revoked || g.closing)
            continue;
        if (g.state == grant_state::requested)
            continue; // wait for the call in flight; its outcome marks the student dirty again
        g.actor = h.actor;
        g.why = h.reason;
        if (g.state == grant_state::confirmed)
            g.to_close = true;
        else {
            g.state = grant_state::revoked;
            plan_.revoked.push_back({g.id, h.actor, h.reason});
        }
    }
}

void planner::revoke_lapsed_grants(std::int64_t course_id, const lesson_decision& d)
{
    for (const auto i : grants_of(course_id, d.lesson_id)) {
        auto& g = grants_[i];
        if (!g.gone && (g.state == grant_state::pending || g.state == grant_state::failed))
            withdraw_grant(g);
        else if (g.state == grant_state::confirmed && !g.closing) { // a requested grant waits for its call
            g.to_close = true;
            g.actor = student_.grants[i].entitled_by;
            g.why = g.actor == rules_source ? "No access rule unlocks the lesson."
                                            : "The entitlement that granted access has ended.";
        }
    }
}

void planner::unlock_lesson(std::int64_t course_id, const manual_decision* h, const lesson_decision& d)
{
    const auto mine = grants_of(course_id, d.lesson_id);
    for (const auto& w : d.desired) {
        auto it = std::find_if(mine.begin(), mine.end(),
            [&](std::size_t i) { return !grants_[i].gone && grants_[i].subscription == w.subscription; });
        if (it != mine.end() && grants_[*it].state == grant_state::revoked &&
            student_.grants[*it].has_lapsed())
        {
            withdraw_grant(grants_[*it]); // a new grant replaces the lapsed grant
            it = mine.end();
        }
        if (it == mine.end())
            add_grant(course_id, d, w);
        else
            update_grant(grants_[*it], w, h, student_.grants[*it]);
    }

    if (d.lacks)
        for (const auto i : mine)
            update_cause(grants_[i], d.grant_cause, d.entitled_by, student_.grants[i]);

    // Any other missing prerequisite may still arrive, so keep the waiting grants.
    if (d.lacks && d.lacks != reason::no_video && d.lacks != reason::no_subscription)
        return;
    for (const auto i : mine) {
        auto& g = grants_[i];
        const bool desired = std::any_of(d.desired.begin(), d.desired.end(),
            [&](const desired_grant& w) { return w.subscription == g.subscription; });
        if (!desired && !g.gone && (g.state == grant_state::pending || g.state == grant_state::failed))
            withdraw_grant(g);
    }
}

void planner::leave_former_subscriptions()
{
    for (const auto& [key, d] : decided_) {
        const auto mine = grants_of(key.first, key.second);
        const auto is_open_in = [&](const desired_grant& w) {
            return std::any_of(mine.begin(), mine.end(), [&](std::size_t i) {
                const auto& g = grants_[i];
                return g.subscription == w.subscription && g.active() && g.state == grant_state::confirmed &&
                       g.covers.playable_scopes == g.covers.scopes;
            });
        };
        if (d.desired.empty() || !std::all_of(d.desired.begin(), d.desired.end(), is_open_in) ||
            std::ranges::any_of(
                courses_.at(key.first)->media.at(key.second), &courses::media_part::awaits_replacement))
            continue;
        for (const auto i : mine) {
            auto& g = grants_[i];
            const bool desired = std::any_of(d.desired.begin(), d.desired.end(),
                [&](const desired_grant& w) { return w.subscription == g.subscription; });
            if (!desired && g.active() && g.state == grant_state::confirmed)
                withdraw_grant(g);
        }
    }
}

call_priority planner::priority_of(const desired_grant& w) const
{
    if (w.grant_cause == cause::on_pass || w.grant_cause == cause::after_days ||
        w.grant_cause == cause::entitled)
        return w.priority;
    return student_.priority == call_priority::backfill ? call_priority::backfill : w.priority;
}

void planner::add_grant(std::int64_t course_id, const lesson_decision& d, const desired_grant& w)
{
    planned_grant g;
    g.id = new_id_();
    g.course_id = course_id;
    g.lesson_id = d.lesson_id;
    g.subscription = w.subscription;
    g.boom_media = w.boom_media;
    g.priority = priority_of(w);
    g.is_new = true;
    grants_.push_back(g);
    new_grant out;
    out.id = g.id;
    out.course_id = course_id;
    out.lesson_id = d.lesson_id;
    out.subscription = w.subscription;
    out.boom_media = w.boom_media;
    out.grant_cause = w.grant_cause;
    out.entitled_by = w.entitled_by;
    out.priority = g.priority;
    out.moves = w.moves;
    if (!w.moves)
        out.clocks = d.clocks;
    new_.push_back(std::move(out));
}

void planner::update_cause(
    planned_grant& g, cause because, const std::string& entitled_by, const grant& before)
{
    const bool is_settled = g.state == grant_state::confirmed || g.state == grant_state::requested;
    if (g.state != grant_state::revoked && before.entitled_by != entitled_by &&
        (before.is_entitled || !before.entitled_by.empty() || !is_settled))
        g.adopted = {g.id, because, entitled_by};
}

void planner::update_grant(
    planned_grant& g, const desired_grant& w, const manual_decision* h, const grant& before)
{
    update_cause(g, w.grant_cause, w.entitled_by, before);
    switch (g.state) {
    case grant_state::confirmed:
        g.wants_reopen = g.closing;
        return;
    case grant_state::requested:
        return;
    case grant_state::revoked:
        // Reached only if a person's last request unlocks the lesson; otherwise the verdict is locked_manually.
        g.state = grant_state::pending;
        g.priority = call_priority::fresh;
        g.boom_media = w.boom_media;
        g.retried = true;
        plan_.regranted.push_back(g.id);
        if (before.boom_media != w.boom_media)
            plan_.media_changes.push_back({g.id, w.boom_media});
        return;
    case grant_state::pending:
    case grant_state::failed:
        break;
    }
    if (g.priority == call_priority::backfill && priority_of(w) == call_priority::fresh) {
        g.priority = call_priority::fresh;
        plan_.prioritized.push_back(g.id);
    }
    const bool other_video = g.boom_media != w.boom_media;
    if (other_video) {
        g.boom_media = w.boom_media;
        plan_.media_changes.push_back({g.id, w.boom_media});
    }
    const bool requested_since = h && h->open && before.failed_at && h->at > *before.failed_at;
    if (g.state == grant_state::failed && (other_video || requested_since))
        retry_grant(g);
}

void planner::retry_grant(planned_grant& g)
{
    g.state = grant_state::pending;
    g.retried = true;
    g.needs_manual_retry = false;
    plan_.retried.push_back(g.id);
}

void planner::sync_grant_videos(planned_grant& g)
{
    const auto d = decided_.find({g.course_id, g.lesson_id});
    if (d == decided_.end() || !(g.active() || g.wants_reopen))
        return;
    const auto& course = *courses_.at(g.course_id);
    const auto& desired = d->second.desired;
    auto next = g.covers;
    if (const auto w = std::ranges::find(desired, g.subscription, &desired_grant::subscription);
        w != desired.end())
    {
        next.videos = w->covers.videos;
        next.scopes = w->covers.scopes;
        g.is_leaving = w->is_leaving;
    }
    else {
        // The grant stays, but a video that has left its lesson may belong to a locked lesson by now.
        const auto parts = course.media.find(g.lesson_id);
        std::erase_if(next.videos, [&](const std::string& video) {
            return parts == course.media.end() ||
                   std::ranges::count(parts->second, video, &courses::media_part::boom_media) == 0;
        });
        if (!next.needs_scope(whole_group) ||
            course.subscription_type_of(g.subscription) == subscription_type::single ||
            (next.videos.empty() && has_left_subscription(course, g.subscription)))
            next.scopes = next.videos;
    }
    keep_outgoing_videos(g, next);
    if (g.state == grant_state::requested && next.scopes != g.covers.scopes)
        recheck_soon(); // the call in flight finds its grant by these scopes
    else
        g.covers = std::move(next);
}

void planner::record_coverage_changes()
{
    const auto stored = student_.grants.size();
    for (std::size_t i = 0; i < grants_.size(); ++i) {
        const auto& g = grants_[i];
        if (g.is_new)
            new_[i - stored].covers = g.covers;
        else if (!g.gone && g.covers != student_.grants[i].covers)
            plan_.coverages.push_back({g.id, g.covers});
    }
}

// --- Responses to requests ---------------------------------------------------------------------------------

void planner::respond_to_request(const grant_request& r)
{
    const lesson_key key{r.course_id, r.lesson_id};
    if (!courses_.contains(r.course_id))
        return add_response(r, request_state::refused, "This course is not connected to this site.");
    if (r.undone)
        return respond_to_undone(r, key);
    if (last_.at(key) != &r)
        return add_response(r, request_state::refused, "Superseded by a later request for the same lesson.");
    if (r.grant)
        respond_to_grant(r, key);
    else
        respond_to_revoke(r, key);
}

void planner::respond_to_grant(const grant_request& r, const lesson_key& key)
{
    const auto d = decided_.find(key);
    if (d == decided_.end())
        return add_response(r, request_state::pending, "");
    if (d->second.lacks || d->second.why == reason::access_ended)
        return add_response(r, request_state::pending, "Saved; it takes effect later. " + d->second.detail);
    bool all = !d->second.open || !d->second.desired.empty(); // none while a subscription's type is unknown
    for (const auto i : grants_of(key.first, key.second)) {
        const auto& g = grants_[i];
        const bool is_desired = std::any_of(d->second.desired.begin(), d->second.desired.end(),
            [&](const desired_grant& w) { return w.subscription == g.subscription; });
        // A grant revoked in a subscription that the lesson has left stays revoked.
        if (g.gone || (!is_desired && g.state == grant_state::revoked))
            continue;
        if (g.state == grant_state::failed && g.needs_manual_retry)
            return add_response(
                r, request_state::refused, "Boomstream rejected the request: " + g.provider_reason);
        all = all && g.state == grant_state::confirmed && !g.closing;
    }
    add_response(
        r, all ? request_state::done : request_state::pending, all ? "Open." : "Waiting for Boomstream.");
}

void planner::respond_to_revoke(const grant_request& r, const lesson_key& key)
{
    for (const auto i : grants_of(key.first, key.second)) {
        const auto& g = grants_[i];
        if (g.state == grant_state::requested)
            return add_response(r, request_state::pending, "Waiting for a Boomstream request in progress.");
        if (g.closing || g.awaits_deletion)
            return add_response(r, request_state::pending, "Revoked in Coursegate; updating Boomstream.");
    }
    add_response(r, request_state::done, "Closed.");
}

void planner::respond_to_undone(const grant_request& r, const lesson_key& key)
{
    bool moves = false;
    for (const auto i : grants_of(key.first, key.second)) {
        const auto& g = grants_[i];
        moves = moves || (!g.gone && (g.closing || g.to_close || g.state == grant_state::pending ||
                                         g.state == grant_state::requested));
    }
    add_response(r, moves ? request_state::pending : request_state::refused, "The request was undone.");
}

void planner::add_response(const grant_request& r, request_state state, std::string detail)
{
    plan_.responses.push_back({r.request_id, state, std::move(detail)});
}

plan reconcile(const student& s, const std::map<std::int64_t, const course_settings*>& courses,
    base::time_point now, const std::function<base::uuid()>& new_id)
{
    return planner(s, courses, now, new_id).build_plan();
}

} // namespace coursegate::boomstream_grant
