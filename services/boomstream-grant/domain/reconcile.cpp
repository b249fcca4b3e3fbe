#include "domain/planner.hpp"

#include "coursegate/texts/catalogue.hpp"

#include <algorithm>
#include <tuple>

namespace coursegate::boomstream_grant {

namespace {

planned_grant to_planned_grant(const grant& stored)
{
    const bool needs_manual_retry = stored.state == grant_state::failed && !stored.next_attempt_at;
    return {
        .id = stored.id,
        .course_id = stored.course_id,
        .lesson_id = stored.lesson_id,
        .subscription = stored.subscription,
        .boom_media = stored.boom_media,
        .covers = stored.covers,
        .state = stored.state,
        .priority = stored.priority,
        .closing = stored.closing ? closing_step::in_progress : closing_step::none,
        .retry = needs_manual_retry ? retry_mode::manual : retry_mode::automatic,
        .revoked_by = stored.revoked_by,
        .revoke_reason = stored.revoke_reason,
        .provider_reason = stored.provider_reason,
    };
}

// Null if the lesson should not be unlocked through this subscription.
const desired_grant* find_desired(const lesson_decision& decision, const std::string& subscription)
{
    const auto found = std::ranges::find(decision.desired, subscription, &desired_grant::subscription);
    return found == decision.desired.end() ? nullptr : &*found;
}

// A grant whose revoke was undone counts as unlocked even before its call is sent.
void add_existing_access(existing_access& access, const grant& stored, bool is_revoke_undone)
{
    access.confirmed = access.confirmed || stored.state == grant_state::confirmed;
    access.since = std::min(access.since, stored.queued_at);
    if (stored.entitled_by == rules_source)
        access.has_lost_access = access.is_reset = true;
    else if (is_revoke_undone || is_sent(stored.state))
        (stored.entitled_by.empty() ? access.is_held_permanently : access.is_held_by_entitlement) = true;
}

// The last request for each lesson, by the time the person made it. `undone` selects the undone requests or
// the valid ones.
std::map<lesson_key, const grant_request*> last_request_per_lesson(
    const std::vector<grant_request>& all, bool undone)
{
    std::map<lesson_key, const grant_request*> out;
    for (const auto& request : all) {
        if (request.undone != undone)
            continue;
        auto& last = out[{request.course_id, request.lesson_id}];
        if (!last || std::tie(last->at, last->request_id) < std::tie(request.at, request.request_id))
            last = &request;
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

planner::planner(const student& learner, const std::map<std::int64_t, const course_settings*>& courses,
    base::time_point now, const std::function<base::uuid()>& new_id)
    : student_(learner), courses_(courses), now_(now), new_id_(new_id),
      last_requests_(last_request_per_lesson(learner.requests, false)),
      undone_requests_(last_request_per_lesson(learner.requests, true))
{
    grants_.reserve(learner.grants.size() + 8);
    for (const auto& stored : learner.grants)
        grants_.push_back(to_planned_grant(stored));
}

plan planner::build_plan()
{
    for (const auto& [id, course] : courses_)
        plan_course(*course);
    for (auto& planned : grants_)
        sync_grant_videos(planned);
    plan_buyers();
    record_coverage_changes();
    for (const auto& planned : grants_)
        if (planned.adopted && !planned.is_closing())
            plan_.adopted.push_back(*planned.adopted);
    sort_new_buyers();
    plan_.grants = std::move(new_grants_);
    for (const auto& request : student_.requests)
        if (request.pending)
            respond_to_request(request);
    return std::move(plan_);
}

void planner::plan_course(const course_settings& course)
{
    access_history history;
    for (std::size_t i = 0; i < student_.grants.size(); ++i)
        if (student_.grants[i].course_id == course.id)
            review_stored_grant(student_.grants[i], grants_[i], history);
    add_manual_decisions(course.id, history);
    carry_over_access(course, history);

    const auto& done = progress_in(course.id);
    recheck_when_access_changes(done);
    for (const auto& decision : decide_lesson_access(course, &student_.who, done, history, now_))
        plan_lesson(course, decision, history);
}

void planner::review_stored_grant(const grant& stored, planned_grant& planned, access_history& history)
{
    if (stored.has_lapsed()) {
        auto& access = history.access_to(stored.lesson_id, stored.queued_at);
        access.has_lost_access = true;
        access.is_reset = access.is_reset || stored.entitled_by == rules_source;
        return;
    }
    const auto* undone = undone_request({stored.course_id, stored.lesson_id});
    if (undone && stored.is_manual) { // the request that unlocked it was undone
        if (stored.state == grant_state::revoked)
            withdraw_grant(planned);
        return;
    }
    const bool is_closed = stored.state == grant_state::revoked || stored.closing;
    if (is_closed && !undone) {
        // A revoke is sticky: the lesson stays closed until a person makes a later request.
        history.manual[stored.lesson_id] = {
            .open = false, .actor = stored.revoked_by, .reason = stored.revoke_reason};
        return;
    }
    if (is_closed)
        restore_grant(planned);
    add_existing_access(
        history.access_to(stored.lesson_id, stored.queued_at), stored, undone && !undone->grant);
}

void planner::add_manual_decisions(std::int64_t course_id, access_history& history) const
{
    for (const auto& [key, request] : last_requests_)
        if (key.first == course_id)
            history.manual[key.second] = {request->grant, request->actor, request->reason, request->at};
}

const progress& planner::progress_in(std::int64_t course_id) const
{
    static const progress nothing;
    const auto found = student_.done.find(course_id);
    return found == student_.done.end() ? nothing : found->second;
}

void planner::recheck_when_access_changes(const progress& done)
{
    for (const auto& entitlement : done.entitlements)
        schedule_recheck(entitlement.since > now_ ? entitlement.since : entitlement.until.value_or(now_));
    schedule_recheck(done.own_end.value_or(now_));
}

void planner::plan_lesson(
    const course_settings& course, const lesson_decision& decision, const access_history& history)
{
    const auto course_id = course.id;
    const lesson_key key{course_id, decision.lesson_id};
    record_decision(course, decision, history);
    schedule_recheck(decision.opens_at.value_or(now_));
    const auto manual = history.manual.find(decision.lesson_id);
    if (decision.reason == reason::locked_manually)
        lock_lesson(course_id, manual->second, decision);
    else if (decision.has_lost_access)
        revoke_lapsed_grants(course_id, decision);
    else
        unlock_lesson(course_id, manual == history.manual.end() ? nullptr : &manual->second, decision);
    if (const auto* undone = undone_request(key))
        undo_manual_unlock(course_id, *undone, decision);
    decided_.emplace(key, decision);
}

void planner::schedule_recheck(base::time_point at)
{
    if (at > now_ && (!plan_.recheck_at || at < *plan_.recheck_at))
        plan_.recheck_at = at;
}

const grant_request* planner::undone_request(const lesson_key& key) const
{
    const auto found = undone_requests_.find(key);
    return found == undone_requests_.end() || last_requests_.contains(key) ? nullptr : found->second;
}

void planner::restore_grant(planned_grant& planned)
{
    if (planned.is_closing()) {
        planned.closing = closing_step::reopening;
        return;
    }
    planned.state = grant_state::pending;
    planned.priority = call_priority::fresh;
    planned.retry = retry_mode::now;
    plan_.restored.push_back(planned.id);
}

void planner::withdraw_grant(planned_grant& planned)
{
    planned.row = row_change::withdraw;
    plan_.withdrawn.push_back(planned.id);
}

void planner::undo_manual_unlock(
    std::int64_t course_id, const grant_request& request, const lesson_decision& decision)
{
    for (const auto i : grants_of(course_id, decision.lesson_id)) {
        auto& planned = grants_[i];
        if (planned.is_new() || planned.is_withdrawn() || !student_.grants[i].is_manual)
            continue;
        if (const auto* desired = find_desired(decision, planned.subscription))
            plan_.adopted.push_back({planned.id, desired->grant_cause, desired->entitled_by});
        else if (decision.lacks || planned.state == grant_state::requested || planned.is_closing())
            continue; // a rule will unlock it once nothing is missing, or a call must end first
        else if (planned.state == grant_state::confirmed) {
            planned.closing = closing_step::starting;
            planned.revoked_by = request.actor;
            planned.revoke_reason = texts::say("The request that granted access was undone.");
        }
        else
            withdraw_grant(planned);
    }
}

void planner::record_decision(
    const course_settings& course, const lesson_decision& decision, const access_history& history)
{
    published_verdict now{decision.open, std::string(to_string(decision.reason)), decision.detail};
    remember_carry_over(course, decision, history, now);
    const auto before = student_.decisions.find({course.id, decision.lesson_id});
    if (before != student_.decisions.end() && before->second == now)
        return;
    plan_.decisions.push_back({course.id, decision.lesson_id, std::move(now)});
}

std::vector<std::size_t> planner::grants_of(std::int64_t course_id, std::int64_t lesson_id) const
{
    std::vector<std::size_t> out;
    for (std::size_t i = 0; i < grants_.size(); ++i)
        if (grants_[i].course_id == course_id && grants_[i].lesson_id == lesson_id)
            out.push_back(i);
    return out;
}

void planner::lock_lesson(
    std::int64_t course_id, const manual_decision& manual, const lesson_decision& decision)
{
    for (const auto i : grants_of(course_id, decision.lesson_id)) {
        auto& planned = grants_[i];
        if (planned.state == grant_state::revoked || planned.is_closing())
            continue;
        if (planned.state == grant_state::requested)
            continue; // wait for the call in flight; its outcome marks the student dirty again
        planned.revoked_by = manual.actor;
        planned.revoke_reason = manual.reason;
        if (planned.state == grant_state::confirmed)
            planned.closing = closing_step::starting;
        else {
            planned.state = grant_state::revoked;
            plan_.revoked.push_back({planned.id, manual.actor, manual.reason});
        }
    }
}

// A requested grant waits for its call.
void planner::revoke_lapsed_grants(std::int64_t course_id, const lesson_decision& decision)
{
    for (const auto i : grants_of(course_id, decision.lesson_id)) {
        auto& planned = grants_[i];
        if (!planned.is_withdrawn() && awaits_request(planned.state))
            withdraw_grant(planned);
        else if (planned.state == grant_state::confirmed && !planned.is_closing()) {
            planned.closing = closing_step::starting;
            planned.revoked_by = student_.grants[i].entitled_by;
            planned.revoke_reason = planned.revoked_by == rules_source
                                        ? texts::say("No access rule unlocks the lesson.")
                                        : texts::say("The entitlement that granted access has ended.");
        }
    }
}

void planner::unlock_lesson(
    std::int64_t course_id, const manual_decision* manual, const lesson_decision& decision)
{
    const auto of_lesson = grants_of(course_id, decision.lesson_id);
    for (const auto& desired : decision.desired) {
        auto existing = std::find_if(of_lesson.begin(), of_lesson.end(), [&](std::size_t i) {
            return !grants_[i].is_withdrawn() && grants_[i].subscription == desired.subscription;
        });
        if (existing != of_lesson.end() && grants_[*existing].state == grant_state::revoked &&
            student_.grants[*existing].has_lapsed())
        {
            withdraw_grant(grants_[*existing]); // a new grant replaces the lapsed grant
            existing = of_lesson.end();
        }
        if (existing == of_lesson.end())
            add_grant(course_id, decision, desired);
        else
            update_grant(grants_[*existing], desired, manual, student_.grants[*existing]);
    }

    if (decision.lacks)
        for (const auto i : of_lesson)
            update_cause(grants_[i], decision.grant_cause, decision.entitled_by, student_.grants[i]);

    // Any other missing prerequisite may still arrive, so keep the waiting grants. A pause may last for years, and
    // what waits for it must not count as late or failed.
    if (decision.lacks && decision.lacks != reason::no_video && decision.lacks != reason::no_subscription &&
        decision.lacks != reason::course_paused)
        return;
    for (const auto i : of_lesson) {
        auto& planned = grants_[i];
        if (!find_desired(decision, planned.subscription) && !planned.is_withdrawn() &&
            awaits_request(planned.state))
            withdraw_grant(planned);
    }
}

void planner::leave_former_subscriptions()
{
    for (const auto& [key, decision] : decided_) {
        const auto of_lesson = grants_of(key.first, key.second);
        const auto is_open_in = [&](const desired_grant& desired) {
            return std::any_of(of_lesson.begin(), of_lesson.end(), [&](std::size_t i) {
                const auto& planned = grants_[i];
                return planned.subscription == desired.subscription && planned.is_active() &&
                       planned.state == grant_state::confirmed && !planned.is_withheld &&
                       planned.covers.playable_scopes == planned.covers.scopes;
            });
        };
        if (decision.desired.empty() ||
            !std::all_of(decision.desired.begin(), decision.desired.end(), is_open_in) ||
            std::ranges::any_of(
                courses_.at(key.first)->media.at(key.second), &courses::media_part::awaits_replacement))
            continue;
        for (const auto i : of_lesson) {
            auto& planned = grants_[i];
            if (!find_desired(decision, planned.subscription) && planned.is_active() &&
                planned.state == grant_state::confirmed)
                withdraw_grant(planned);
        }
    }
}

call_priority planner::priority_of(const desired_grant& desired) const
{
    if (desired.grant_cause == cause::on_pass || desired.grant_cause == cause::on_review ||
        desired.grant_cause == cause::after_days || desired.grant_cause == cause::entitled)
        return desired.priority;
    return student_.priority == call_priority::backfill ? call_priority::backfill : desired.priority;
}

bool planner::has_waited_for_date(std::int64_t course_id, const lesson_decision& decision) const
{
    const auto before = student_.decisions.find({course_id, decision.lesson_id});
    if (before == student_.decisions.end())
        return false;
    const auto why = courses::parse_reason(before->second.reason);
    return (why == reason::scheduled || why == reason::module_not_open) &&
           decision.grant_cause != cause::manual && decision.grant_cause != cause::entitled;
}

void planner::add_grant(std::int64_t course_id, const lesson_decision& decision, const desired_grant& desired)
{
    const auto id = new_id_();
    const bool is_scheduled = has_waited_for_date(course_id, decision);
    const auto priority = is_scheduled ? call_priority::fresh : priority_of(desired);
    grants_.push_back({
        .id = id,
        .course_id = course_id,
        .lesson_id = decision.lesson_id,
        .subscription = desired.subscription,
        .boom_media = desired.boom_media,
        .priority = priority,
        .row = row_change::insert,
    });
    new_grants_.push_back({
        .id = id,
        .course_id = course_id,
        .lesson_id = decision.lesson_id,
        .subscription = desired.subscription,
        .boom_media = desired.boom_media,
        .covers = {}, // set by record_coverage_changes()
        .grant_cause = is_scheduled ? decision.grant_cause : desired.grant_cause,
        .entitled_by = desired.entitled_by,
        .priority = priority,
        .clocks = is_scheduled ? std::nullopt : decision.clocks,
        .is_scheduled = is_scheduled,
    });
}

void planner::update_cause(
    planned_grant& planned, cause because, const std::string& entitled_by, const grant& before)
{
    if (planned.state != grant_state::revoked && before.entitled_by != entitled_by &&
        (before.is_entitled || !before.entitled_by.empty() || !is_sent(planned.state)))
        planned.adopted = {planned.id, because, entitled_by};
}

void planner::update_grant(
    planned_grant& planned, const desired_grant& desired, const manual_decision* manual, const grant& before)
{
    update_cause(planned, desired.grant_cause, desired.entitled_by, before);
    switch (planned.state) {
    case grant_state::confirmed:
        if (planned.is_closing())
            planned.closing = closing_step::reopening;
        return;
    case grant_state::requested:
        return;
    case grant_state::revoked:
        // Reached only if a person's last request unlocks the lesson; otherwise the verdict is locked_manually.
        planned.state = grant_state::pending;
        planned.priority = call_priority::fresh;
        planned.boom_media = desired.boom_media;
        planned.retry = retry_mode::now;
        plan_.regranted.push_back(planned.id);
        if (before.boom_media != desired.boom_media)
            plan_.media_changes.push_back({planned.id, desired.boom_media});
        return;
    case grant_state::pending:
    case grant_state::failed:
        break;
    }
    if (planned.priority == call_priority::backfill && priority_of(desired) == call_priority::fresh) {
        planned.priority = call_priority::fresh;
        plan_.prioritized.push_back(planned.id);
    }
    const bool other_video = planned.boom_media != desired.boom_media;
    if (other_video) {
        planned.boom_media = desired.boom_media;
        plan_.media_changes.push_back({planned.id, desired.boom_media});
    }
    const bool requested_since = manual && manual->open && before.failed_at && manual->at > *before.failed_at;
    if (planned.state == grant_state::failed && (other_video || requested_since))
        retry_grant(planned);
}

void planner::retry_grant(planned_grant& planned)
{
    planned.state = grant_state::pending;
    planned.retry = retry_mode::now;
    plan_.retried.push_back(planned.id);
}

void planner::sync_grant_videos(planned_grant& planned)
{
    const auto decision = decided_.find({planned.course_id, planned.lesson_id});
    if (decision == decided_.end() || !planned.claims_scopes())
        return;
    const auto& course = *courses_.at(planned.course_id);
    auto next = planned.covers;
    const bool is_closed = progress_in(planned.course_id).is_closed;
    if (is_closed) {
        next.videos = course.videos_of(planned.lesson_id);
        next.scopes.clear();
    }
    else if (const auto* desired = find_desired(decision->second, planned.subscription)) {
        next.videos = desired->covers.videos;
        next.scopes = desired->covers.scopes;
    }
    else {
        // The grant stays, but a video that has left its lesson may belong to a locked lesson by now.
        const auto current = course.videos_of(planned.lesson_id);
        std::erase_if(
            next.videos, [&](const std::string& video) { return std::ranges::count(current, video) == 0; });
        const auto type = course.subscription_type_of(planned.subscription);
        if (next.is_suspended()) {
            // If the lesson has moved to another subscription meanwhile, that grant replaces this one.
            if (decision->second.desired.empty() && type != subscription_type::unknown)
                next.scopes =
                    type == subscription_type::single ? next.videos : std::vector<std::string>{whole_group};
        }
        else if (!next.needs_scope(whole_group) || type == subscription_type::single ||
                 (next.videos.empty() && has_left_subscription(course, planned.subscription)))
            next.scopes = next.videos;
    }
    if (!is_closed)
        keep_outgoing_videos(planned, next);
    if (planned.state == grant_state::requested && next.scopes != planned.covers.scopes)
        recheck_soon(); // the call in flight finds its grant by these scopes
    else
        planned.covers = std::move(next);
}

void planner::record_coverage_changes()
{
    const auto stored = student_.grants.size();
    for (std::size_t i = 0; i < grants_.size(); ++i) {
        const auto& planned = grants_[i];
        if (planned.is_new())
            new_grants_[i - stored].covers = planned.covers;
        else if (!planned.is_withdrawn() && planned.covers != student_.grants[i].covers)
            plan_.coverages.push_back({planned.id, planned.covers});
    }
}

// --- Responses to requests ---------------------------------------------------------------------------------

void planner::respond_to_request(const grant_request& request)
{
    const lesson_key key{request.course_id, request.lesson_id};
    if (!courses_.contains(request.course_id))
        return add_response(request, request_state::refused, "This course is not connected to this site.");
    if (request.undone)
        return respond_to_undone(request, key);
    if (last_requests_.at(key) != &request)
        return add_response(request, request_state::refused,
            std::string(texts::say("Superseded by a later request for the same lesson.")));
    if (request.grant)
        respond_to_grant(request, key);
    else
        respond_to_revoke(request, key);
}

void planner::respond_to_grant(const grant_request& request, const lesson_key& key)
{
    const auto decision = decided_.find(key);
    if (decision == decided_.end())
        return add_response(request, request_state::pending, "");
    if (decision->second.lacks || decision->second.reason == reason::access_ended ||
        decision->second.reason == reason::course_closed)
        return add_response(
            request, request_state::pending, "Saved; it takes effect later. " + decision->second.detail);
    bool is_done = !decision->second.open ||
                   !decision->second.desired.empty(); // none while a subscription's type is unknown
    for (const auto i : grants_of(key.first, key.second)) {
        const auto& planned = grants_[i];
        // A grant revoked in a subscription that the lesson has left stays revoked.
        if (planned.is_withdrawn() ||
            (!find_desired(decision->second, planned.subscription) && planned.state == grant_state::revoked))
            continue;
        if (planned.state == grant_state::failed && planned.retry == retry_mode::manual)
            return add_response(request, request_state::refused,
                "Boomstream rejected the request: " + planned.provider_reason);
        is_done = is_done && planned.state == grant_state::confirmed && !planned.is_closing();
    }
    add_response(request, is_done ? request_state::done : request_state::pending,
        is_done ? "Open." : "Waiting for Boomstream.");
}

void planner::respond_to_revoke(const grant_request& request, const lesson_key& key)
{
    for (const auto i : grants_of(key.first, key.second)) {
        const auto& planned = grants_[i];
        if (planned.state == grant_state::requested)
            return add_response(
                request, request_state::pending, "Waiting for a Boomstream request in progress.");
        if (planned.is_closing() || planned.awaits_deletion)
            return add_response(
                request, request_state::pending, "Revoked in Coursegate; updating Boomstream.");
    }
    add_response(request, request_state::done, "Closed.");
}

void planner::respond_to_undone(const grant_request& request, const lesson_key& key)
{
    const bool is_changing = std::ranges::any_of(grants_of(key.first, key.second), [&](std::size_t i) {
        const auto& planned = grants_[i];
        const bool is_closing = planned.is_closing() || planned.closing == closing_step::starting;
        const bool is_opening =
            planned.state == grant_state::pending || planned.state == grant_state::requested;
        return !planned.is_withdrawn() && (is_closing || is_opening);
    });
    add_response(request, is_changing ? request_state::pending : request_state::refused,
        std::string(texts::say("The request was undone.")));
}

void planner::add_response(const grant_request& request, request_state state, std::string detail)
{
    plan_.responses.push_back({request.request_id, state, std::move(detail)});
}

plan reconcile(const student& learner, const std::map<std::int64_t, const course_settings*>& courses,
    base::time_point now, const std::function<base::uuid()>& new_id)
{
    return planner(learner, courses, now, new_id).build_plan();
}

} // namespace coursegate::boomstream_grant
