#include "domain/planner.hpp"

#include "coursegate/texts/catalogue.hpp"

#include <algorithm>

namespace coursegate::boomstream_grant {

namespace {

// The actor of a revocation for which nobody has asked.
constexpr auto rules_actor = "rules";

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
        .revoked = stored.revoked,
        .provider_reason = stored.provider_reason,
    };
}

// Null if the lesson should not be unlocked through this subscription.
const desired_grant* find_desired(const lesson_decision& decision, const std::string& subscription)
{
    const auto found = std::ranges::find(decision.desired, subscription, &desired_grant::subscription);
    return found == decision.desired.end() ? nullptr : &*found;
}

// The lesson has no video, or one of its videos has no subscription of a known type.
bool is_undeliverable(const course_settings& course, const lesson_decision& decision)
{
    if (decision.action != access_action::deliver)
        return decision.lacks == reason::no_video || decision.lacks == reason::no_subscription;
    std::size_t delivered = 0;
    for (const auto& desired : decision.desired)
        delivered += desired.covers.videos.size();
    return delivered < course.media.at(decision.lesson_id).size();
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
    : student_(learner), courses_(courses), now_(now), new_id_(new_id)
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
    plan_unlocks();
    record_coverage_changes();
    for (const auto& planned : grants_)
        if (planned.adopted && !planned.is_closing())
            plan_.adopted.push_back(*planned.adopted);
    sort_new_buyers();
    plan_.grants = std::move(new_grants_);
    for (const auto& request : student_.requests)
        respond_to_request(request);
    return std::move(plan_);
}

void planner::plan_course(const course_settings& course)
{
    const auto& done = progress_in(course.id);
    existing_access existing{courses::replay_unlocks(done.history, course.moves)};
    for (const auto& stored : student_.grants)
        if (stored.course_id == course.id) {
            existing.granted.insert(stored.lesson_id);
            if (stored.state == grant_state::confirmed && !stored.closing)
                existing.confirmed.insert(stored.lesson_id);
        }
    const auto decisions = decide_lesson_access(course, &student_.who, done, existing, now_);
    held_[course.id] = std::move(existing.held);
    recheck_when_access_changes(done);
    for (const auto& decision : decisions)
        plan_lesson(course.id, decision);
}

const courses::held_lesson& planner::held_of(const lesson_key& key) const
{
    static const courses::held_lesson nothing;
    const auto& held = held_.at(key.first);
    const auto found = held.find(key.second);
    return found == held.end() ? nothing : found->second;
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

void planner::plan_lesson(std::int64_t course_id, const lesson_decision& decision)
{
    record_decision(course_id, decision);
    schedule_recheck(decision.opens_at.value_or(now_));
    if (decision.action == access_action::revoke)
        revoke_lesson(course_id, decision);
    else
        unlock_lesson(course_id, decision);
    decided_.emplace(lesson_key{course_id, decision.lesson_id}, decision);
}

void planner::schedule_recheck(base::time_point at)
{
    if (at > now_ && (!plan_.recheck_at || at < *plan_.recheck_at))
        plan_.recheck_at = at;
}

void planner::withdraw_grant(planned_grant& planned)
{
    planned.row = row_change::withdraw;
    plan_.withdrawn.push_back(planned.id);
}

void planner::record_decision(std::int64_t course_id, const lesson_decision& decision)
{
    published_verdict now{decision.open, std::string(to_string(decision.reason)), decision.detail,
        is_undeliverable(*courses_.at(course_id), decision)};
    const auto before = student_.decisions.find({course_id, decision.lesson_id});
    if (before != student_.decisions.end() && before->second == now)
        return;
    plan_.decisions.push_back({course_id, decision.lesson_id, std::move(now)});
}

std::vector<std::size_t> planner::grants_of(std::int64_t course_id, std::int64_t lesson_id) const
{
    std::vector<std::size_t> out;
    for (std::size_t i = 0; i < grants_.size(); ++i)
        if (grants_[i].course_id == course_id && grants_[i].lesson_id == lesson_id)
            out.push_back(i);
    return out;
}

revocation planner::revocation_of(const grant& stored, const lesson_decision& decision) const
{
    using enum revocation_kind;
    if (!student_.who.has_code)
        return {no_rule, rules_actor, std::string(texts::say("The account was deleted."))};
    if (const auto& lock = held_of({stored.course_id, stored.lesson_id}).decision)
        return {manual, lock->actor, lock->reason};
    if (decision.has_lost_access && !stored.entitled_by.empty())
        return {entitlement_ended, stored.entitled_by,
            std::string(texts::say("The entitlement that granted access has ended."))};
    const auto& requests = progress_in(stored.course_id).history.requests;
    const auto cancelled = std::ranges::find_if(requests, [&](const courses::manual_request& request) {
        return request.is_undone && request.kind == courses::manual_request_kind::grant &&
               request.lesson_id == stored.lesson_id;
    });
    if (stored.is_manual && cancelled != requests.end())
        return {
            undone, cancelled->actor, std::string(texts::say("The request that granted access was undone."))};
    return {no_rule, rules_actor, std::string(texts::say("No access rule unlocks the lesson."))};
}

void planner::revoke_lesson(std::int64_t course_id, const lesson_decision& decision)
{
    for (const auto i : grants_of(course_id, decision.lesson_id)) {
        auto& planned = grants_[i];
        const auto why = revocation_of(student_.grants[i], decision);
        if (planned.state == grant_state::requested)
            recheck_soon(); // the call in flight must end first
        else if (planned.state == grant_state::revoked && why.kind == revocation_kind::undone)
            withdraw_grant(planned);
        if (planned.state == grant_state::requested || planned.revoked)
            continue;
        planned.revoked = why;
        if (planned.state == grant_state::confirmed)
            planned.closing = closing_step::starting;
        else if (why.kind == revocation_kind::manual) {
            planned.state = grant_state::revoked;
            plan_.revoked.push_back({planned.id, why});
        }
        else
            withdraw_grant(planned);
    }
}

// Without a desired grant, a waiting one is withdrawn: a pause may last for years, and what waits for it must not count
// as late or failed.
void planner::unlock_lesson(std::int64_t course_id, const lesson_decision& decision)
{
    for (const auto i : grants_of(course_id, decision.lesson_id)) {
        auto& planned = grants_[i];
        const auto* desired = find_desired(decision, planned.subscription);
        // A new grant replaces one that has ended by itself.
        const bool has_lapsed =
            planned.state == grant_state::revoked && planned.revoked->kind != revocation_kind::manual;
        if (desired ? has_lapsed : awaits_request(planned.state))
            withdraw_grant(planned);
        else if (desired)
            update_grant(planned, *desired, student_.grants[i]);
        else if (decision.lacks && planned.state != grant_state::revoked)
            update_cause(planned, decision.grant_cause, decision.entitled_by, student_.grants[i]);
    }
    for (const auto& desired : decision.desired)
        if (std::ranges::none_of(grants_of(course_id, decision.lesson_id), [&](std::size_t i) {
                return !grants_[i].is_withdrawn() && grants_[i].subscription == desired.subscription;
            }))
            add_grant(course_id, decision, desired);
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
    planned_grant& planned, cause because, const std::string& entitled_by, const grant& before) const
{
    const bool is_granted_manually = held_of({planned.course_id, planned.lesson_id}).decision.has_value();
    if (before.entitled_by != entitled_by ||
        (before.is_manual && !is_granted_manually && because != cause::manual))
        planned.adopted = {planned.id, because, entitled_by};
}

void planner::update_grant(planned_grant& planned, const desired_grant& desired, const grant& before)
{
    const auto& manual = held_of({planned.course_id, planned.lesson_id}).decision;
    update_cause(planned, desired.grant_cause, desired.entitled_by, before);
    switch (planned.state) {
    case grant_state::confirmed:
        if (planned.is_closing())
            planned.closing = closing_step::reopening;
        return;
    case grant_state::requested:
        return;
    case grant_state::revoked:
        if (manual)
            planned.adopted = {planned.id, cause::manual, ""};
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
    const bool requested_since = manual && before.failed_at && manual->requested_at > *before.failed_at;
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
    const bool is_closed = progress_in(planned.course_id).closed_at.has_value();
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

void planner::respond_to_request(const pending_request& pending)
{
    const auto respond = [&](request_state state, std::string_view detail) {
        add_response(pending.request_id, state, std::string(detail));
    };
    if (!courses_.contains(pending.course_id))
        return respond(request_state::refused, "This course is not connected to this site.");
    const auto& requests = progress_in(pending.course_id).history.requests;
    const auto request =
        std::ranges::find(requests, pending.request_id, &courses::manual_request::request_id);
    if (request == requests.end()) // its account has been merged, and the other one responds
        return;
    const lesson_key key{pending.course_id, request->lesson_id};
    const auto& last = held_of(key).decision;
    if (request->is_undone)
        respond_to_undone(*request, key);
    else if (request->kind == courses::manual_request_kind::reset)
        respond(request_state::done, "The lesson follows the access rules.");
    else if (!last || last->request_id != request->request_id)
        respond(request_state::refused, texts::say("Superseded by a later request for the same lesson."));
    else if (request->kind == courses::manual_request_kind::revoke)
        respond_to_revoke(*request, key);
    else if (!student_.who.has_code)
        respond(request_state::refused, texts::say("The student was not found."));
    else
        respond_to_grant(*request, key);
}

void planner::respond_to_grant(const courses::manual_request& request, const lesson_key& key)
{
    const auto decision = decided_.find(key);
    if (decision->second.lacks || decision->second.reason == reason::access_ended ||
        decision->second.reason == reason::course_closed)
        return add_response(request.request_id, request_state::pending,
            "Saved; it takes effect later. " + decision->second.detail);
    bool is_done = !decision->second.open ||
                   !decision->second.desired.empty(); // none while a subscription's type is unknown
    for (const auto i : grants_of(key.first, key.second)) {
        const auto& planned = grants_[i];
        // A grant revoked in a subscription that the lesson has left stays revoked.
        if (planned.is_withdrawn() ||
            (!find_desired(decision->second, planned.subscription) && planned.state == grant_state::revoked))
            continue;
        if (planned.state == grant_state::failed && planned.retry == retry_mode::manual)
            return add_response(request.request_id, request_state::refused,
                "Boomstream rejected the request: " + planned.provider_reason);
        is_done = is_done && planned.state == grant_state::confirmed && !planned.is_closing();
    }
    add_response(request.request_id, is_done ? request_state::done : request_state::pending,
        is_done ? "Open." : "Waiting for Boomstream.");
}

void planner::respond_to_revoke(const courses::manual_request& request, const lesson_key& key)
{
    for (const auto i : grants_of(key.first, key.second)) {
        const auto& planned = grants_[i];
        if (planned.state == grant_state::requested)
            return add_response(
                request.request_id, request_state::pending, "Waiting for a Boomstream request in progress.");
        if (planned.is_closing() || planned.awaits_deletion)
            return add_response(
                request.request_id, request_state::pending, "Revoked in Coursegate; updating Boomstream.");
    }
    add_response(request.request_id, request_state::done, "Closed.");
}

void planner::respond_to_undone(const courses::manual_request& request, const lesson_key& key)
{
    const bool is_changing = std::ranges::any_of(grants_of(key.first, key.second), [&](std::size_t i) {
        const auto& planned = grants_[i];
        const bool is_closing = planned.is_closing() || planned.closing == closing_step::starting;
        const bool is_opening =
            planned.state == grant_state::pending || planned.state == grant_state::requested;
        return !planned.is_withdrawn() && (is_closing || is_opening);
    });
    add_response(request.request_id, is_changing ? request_state::pending : request_state::refused,
        std::string(texts::say("The request was undone.")));
}

void planner::add_response(const base::uuid& request_id, request_state state, std::string detail)
{
    plan_.responses.push_back({request_id, state, std::move(detail)});
}

plan reconcile(const student& learner, const std::map<std::int64_t, const course_settings*>& courses,
    base::time_point now, const std::function<base::uuid()>& new_id)
{
    return planner(learner, courses, now, new_id).build_plan();
}

} // namespace coursegate::boomstream_grant
