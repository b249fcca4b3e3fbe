// Inside reconcile(): one student's plan while it is being made. Grants and responses are planned in
// reconcile.cpp, buyers in plan_buyers.cpp.
#pragma once

#include "domain/reconcile.hpp"

namespace coursegate::boomstream_grant {

// A grant as it will be when the plan is carried out.
struct planned_grant
{
    base::uuid id{};
    std::int64_t course_id = 0;
    std::int64_t lesson_id = 0;
    std::string subscription;
    std::string boom_media;
    coverage covers;
    grant_state state = grant_state::pending;
    bool closing = false;
    call_priority priority = call_priority::fresh;
    bool gone = false;    // withdrawn
    bool is_new = false;  // inserted by this plan
    bool retried = false; // a person changed something, so a retry may succeed
    bool wants_reopen = false;
    bool is_leaving = false;      // as in `desired_grant`
    bool awaits_deletion = false; // Boomstream still has a buyer that closing this grant deletes
    bool to_close = false;        // confirmed, and a person closed it just now
    std::string actor, why;       // who closed the grant, and why
    std::string provider_reason;
    bool needs_manual_retry = false;             // failed, with no retry scheduled
    std::optional<plan::cause_change> adopted{}; // applied once the grant is not closing

    bool active() const { return !gone && !closing && !to_close && state != grant_state::revoked; }
    bool needs_buyer() const
    {
        return active() && (state == grant_state::pending || state == grant_state::failed);
    }
};

using lesson_key = std::pair<std::int64_t, std::int64_t>; // (course, lesson)

// The student's buyers for one scope of one subscription, and the grants that name this scope.
struct buyer_slot
{
    std::string subscription;
    std::string scope;
    std::vector<planned_grant*> grants;
    const buyer* live = nullptr;
    const buyer* pending = nullptr; // pending or requested
    std::vector<const buyer*> closing;
    bool is_busy = false; // a new buyer's call would have to wait for another call

    bool is_needed() const
    {
        return std::ranges::any_of(
            grants, [](const planned_grant* g) { return g->active() || g->wants_reopen; });
    }
    bool awaits_call() const
    {
        return pending && pending->state == buyer_state::pending && !pending->in_flight;
    }
};

class planner
{
public:
    planner(const student& s, const std::map<std::int64_t, const course_settings*>& courses,
        base::time_point now, const std::function<base::uuid()>& new_id);
    plan build_plan();

private:
    // --- Grants, lesson by lesson ---

    void plan_course(const course_settings& course);
    // The lesson's last request if all of its requests were undone; otherwise null.
    const grant_request* undone_request(const lesson_key& key) const;
    void restore_grant(planned_grant& g);
    void withdraw_grant(planned_grant& g);
    // Closes the grants that only an undone request had unlocked. If a rule unlocks the lesson by now, the rule
    // becomes the grant's cause.
    void undo_manual_unlock(std::int64_t course_id, const grant_request& r, const lesson_decision& d);
    void record_decision(std::int64_t course_id, const lesson_decision& d);
    std::vector<std::size_t> grants_of(std::int64_t course_id, std::int64_t lesson_id) const;
    void lock_lesson(std::int64_t course_id, const manual_decision& h, const lesson_decision& d);
    void revoke_lapsed_grants(std::int64_t course_id, const lesson_decision& d);
    void unlock_lesson(std::int64_t course_id, const manual_decision* h, const lesson_decision& d);

    // If a lesson's videos have moved to another subscription, withdraws the old grant as soon as the new grant is
    // confirmed: the old subscription may unlock lessons that are locked.
    void leave_former_subscriptions();

    // A new pass, an after_days date and an entitlement keep their own priority, whichever queue the student was
    // marked in. The other rules unlock a lesson to many students at once when the author changes something; such
    // students are marked in the backfill queue.
    call_priority priority_of(const desired_grant& w) const;
    void add_grant(std::int64_t course_id, const lesson_decision& d, const desired_grant& w);
    void update_grant(
        planned_grant& g, const desired_grant& w, const manual_decision* h, const grant& before);
    // Updates the grant's cause. A grant that a slice unlocked becomes permanent as soon as anything else unlocks the
    // lesson. A grant that has not been sent to Boomstream yet takes the current cause.
    static void update_cause(
        planned_grant& g, cause because, const std::string& entitled_by, const grant& before);
    void retry_grant(planned_grant& g);
    // Gives the grant the videos that its lesson has in its subscription now.
    void sync_grant_videos(planned_grant& g);

    // video_changes.cpp
    void inherit_moved_videos(const course_settings& course, std::map<std::int64_t, existing_access>& held);
    bool has_video_in_lesson(const course_settings& course, const courses::media_part& part) const;
    void keep_outgoing_videos(const planned_grant& g, coverage& next) const;

    void record_coverage_changes();

    // --- Buyers, scope by scope ---

    void plan_buyers();
    buyer_slot& slot_of(const std::string& subscription, const std::string& scope);
    void fill_buyer_slots();
    // Keeps a buyer that was about to be deleted, and discards a pending one whose code is outdated.
    void reuse_buyer(buyer_slot& s);
    void discard_pending_buyer(buyer_slot& s);
    bool is_paused(std::int64_t course_id) const;
    bool is_in_running_course(const planned_grant& g) const;
    // Nobody maintains the key of a paused or ended course, so its live buyer goes to a running course that needs it.
    void move_to_running_course(const buyer_slot& s);
    // Whether a course that is not paused needs the slot's buyer.
    bool serves_running_course(const buyer_slot& s) const;
    // Confirms or reopens the grant if its buyers allow that.
    void confirm_or_reopen_grant(planned_grant& g);
    void ensure_slot_buyer(buyer_slot& s);
    void remove_slot_buyers(buyer_slot& s);
    void finish_closing(planned_grant& g);
    void add_buyer(const buyer_slot& s, call_priority priority);
    // When access to the grant's lesson ends for this student. Empty: never.
    std::optional<base::time_point> lesson_expiry(const planned_grant& g) const;
    // Lessons and courses may share a subscription: its buyer stays until the last of them ends.
    std::optional<base::time_point> latest_expiry(const std::vector<planned_grant*>& mine) const;
    void update_expiry(const buyer* b, const std::vector<planned_grant*>& mine);

    // Sorts new buyers in course order. Of those needed by entitlements, all but the first lesson's are deferred.
    void sort_new_buyers();

    // Updates the priority, media and retry time of a buyer that waits for its call or for manual action.
    void reschedule_buyer(const buyer& b, const std::vector<planned_grant*>& mine, bool outdated);

    // --- Responses to requests ---

    void respond_to_request(const grant_request& r);
    void respond_to_grant(const grant_request& r, const lesson_key& key);
    void respond_to_revoke(const grant_request& r, const lesson_key& key);
    void respond_to_undone(const grant_request& r, const lesson_key& key);
    void add_response(const grant_request& r, request_state state, std::string detail);

    void schedule_recheck(base::time_point at);
    // For a change that has to wait until this plan is stored or a call has ended.
    void recheck_soon() { schedule_recheck(now_ + std::chrono::seconds(1)); }

    const student& student_;
    const std::map<std::int64_t, const course_settings*>& courses_;
    base::time_point now_;
    const std::function<base::uuid()>& new_id_;
    std::map<lesson_key, const grant_request*> last_;
    std::map<lesson_key, const grant_request*> undone_;
    std::vector<planned_grant> grants_; // existing grants in their order, then new grants
    std::vector<new_grant> new_;
    std::map<lesson_key, lesson_decision> decided_;
    std::map<std::pair<std::string, std::string>, buyer_slot> slots_; // by subscription and scope
    plan plan_;
};

} // namespace coursegate::boomstream_grant
