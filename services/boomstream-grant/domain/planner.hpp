// Inside reconcile(): one student's plan while it is being made. Grants and responses are planned in
// reconcile.cpp, unlocks in plan_unlocks.cpp, buyers in plan_buyers.cpp and shared_buyers.cpp.
#pragma once

#include "domain/reconcile.hpp"

namespace coursegate::boomstream_grant {

// What the plan does with a grant's row.
enum class row_change
{
    keep,
    insert,
    withdraw, // deletes it
};

// A confirmed grant is revoked only when Boomstream has deleted its buyers. These are the steps of that.
enum class closing_step
{
    none,
    starting,    // this plan closes the grant
    in_progress, // an earlier plan has closed it
    reopening,   // the same, but the lesson is unlocked again; its buyers decide whether the grant can stay
    reopened,    // they can
};

enum class retry_mode
{
    automatic, // after the backoff, if the call fails
    manual,    // the grant has failed, and no retry is scheduled
    now,       // a person has changed something, so a retry may succeed
};

// A grant as it will be when the plan is carried out.
struct planned_grant
{
    base::uuid id{};
    std::int64_t course_id = 0;
    std::int64_t lesson_id = 0;
    std::string subscription;
    std::string boom_media;
    coverage covers{};
    grant_state state = grant_state::pending;
    call_priority priority = call_priority::fresh;
    row_change row = row_change::keep;
    closing_step closing = closing_step::none;
    retry_mode retry = retry_mode::automatic;
    bool keeps_outgoing_video = false; // until its successor plays
    bool awaits_deletion = false;      // Boomstream still has a buyer that closing this grant deletes
    std::optional<revocation> revoked{};
    std::string provider_reason{};
    std::optional<plan::cause_change> adopted{}; // applied once the grant is not closing
    bool is_withheld = false;                    // lacks a scope, because it may not use that scope's buyer

    bool is_new() const { return row == row_change::insert; }
    bool is_withdrawn() const { return row == row_change::withdraw; }
    // As the column `closing`.
    bool is_closing() const
    {
        return closing == closing_step::in_progress || closing == closing_step::reopening;
    }
    bool is_unlocked_again() const
    {
        return closing == closing_step::reopening || closing == closing_step::reopened;
    }
    bool is_active() const
    {
        return !is_withdrawn() && state != grant_state::revoked &&
               (closing == closing_step::none || closing == closing_step::reopened);
    }
    bool claims_scopes() const { return is_active() || is_unlocked_again(); }
    bool needs_buyer() const { return is_active() && awaits_request(state); }
};

using lesson_key = std::pair<std::int64_t, std::int64_t>; // (course, lesson)

// Whether `video` is the part's video, or one that it has replaced.
bool is_version_of(const courses::media_part& part, const std::string& video);
bool was_moved_from(const courses::media_part& part, std::int64_t lesson_id);

// The student's buyers for one scope of one subscription, and the grants that name this scope.
struct buyer_slot
{
    std::string subscription;
    std::string scope;
    std::vector<planned_grant*> grants;
    const buyer* live = nullptr;
    const buyer* pending = nullptr; // pending or requested
    std::vector<const buyer*> closing;

    bool is_needed() const { return std::ranges::any_of(grants, &planned_grant::claims_scopes); }
    bool awaits_call() const
    {
        return pending && pending->state == buyer_state::pending && !pending->in_flight;
    }
};

class planner
{
public:
    planner(const student& learner, const std::map<std::int64_t, const course_settings*>& courses,
        base::time_point now, const std::function<base::uuid()>& new_id);
    plan build_plan();

private:
    // --- Grants, lesson by lesson ---

    void plan_course(const course_settings& course);
    const progress& progress_in(std::int64_t course_id) const;
    void recheck_when_access_changes(const progress& done);
    void plan_lesson(std::int64_t course_id, const lesson_decision& decision);
    const courses::held_lesson& held_of(const lesson_key& key) const;
    void withdraw_grant(planned_grant& planned);
    void record_decision(std::int64_t course_id, const lesson_decision& decision);
    std::vector<std::size_t> grants_of(std::int64_t course_id, std::int64_t lesson_id) const;
    revocation revocation_of(const grant& stored, const lesson_decision& decision) const;
    void revoke_lesson(std::int64_t course_id, const lesson_decision& decision);
    void unlock_lesson(std::int64_t course_id, const lesson_decision& decision);

    // If a lesson's videos have moved to another subscription, withdraws the old grant as soon as the new grant is
    // confirmed: the old subscription may unlock lessons that are locked.
    void leave_former_subscriptions();

    // A new pass, an after_days date and an entitlement keep their own priority, whichever queue the student was
    // marked in. The other rules unlock a lesson to many students at once when the author changes something; such
    // students are marked in the backfill queue.
    call_priority priority_of(const desired_grant& desired) const;
    // Whether the lesson unlocks because its date has come, or because the author has moved or removed the date. Such
    // a grant is news however old the pass is, and the wait for the date is no delay of ours.
    bool has_waited_for_date(std::int64_t course_id, const lesson_decision& decision) const;
    void add_grant(std::int64_t course_id, const lesson_decision& decision, const desired_grant& desired);
    void update_grant(planned_grant& planned, const desired_grant& desired, const grant& before);
    // A grant keeps its cause, unless its terms change or the manual grant behind it is gone.
    void update_cause(
        planned_grant& planned, cause because, const std::string& entitled_by, const grant& before) const;
    void retry_grant(planned_grant& planned);
    // Gives the grant the videos that its lesson has in its subscription now, or suspends it in a closed course.
    void sync_grant_videos(planned_grant& planned);

    // video_changes.cpp
    bool has_video_in_lesson(const course_settings& course, const courses::media_part& part) const;
    void keep_outgoing_videos(planned_grant& planned, coverage& next) const;

    void record_coverage_changes();

    // --- Buyers, scope by scope ---

    void plan_buyers();
    buyer_slot& slot_of(const std::string& subscription, const std::string& scope);
    void fill_buyer_slots();
    // Keeps a buyer that was about to be deleted, and discards a pending one whose code is outdated.
    void reuse_buyer(buyer_slot& slot);
    void discard_pending_buyer(buyer_slot& slot);
    bool is_paused(std::int64_t course_id) const;
    bool is_in_running_course(const planned_grant& planned) const;
    // Whether the course needs the slot's buyer for a lesson whose access has not ended.
    bool is_wanted_by(std::int64_t course_id, const buyer_slot& slot) const;
    // Nobody maintains the key of a paused or ended course, so its live buyer goes to a running course that needs it.
    void move_to_running_course(const buyer_slot& slot);
    // Whether a course that is not paused needs the slot's buyer.
    bool serves_running_course(const buyer_slot& slot) const;
    // Confirms or reopens the grant if its buyers allow that.
    void confirm_or_reopen_grant(planned_grant& planned);
    void ensure_slot_buyer(buyer_slot& slot);
    void remove_slot_buyers(buyer_slot& slot);
    void finish_closing(planned_grant& planned);
    void add_buyer(const buyer_slot& slot, call_priority priority);
    // When access to the grant's lesson ends for this student. Empty: never.
    std::optional<base::time_point> lesson_expiry(const planned_grant& planned) const;
    // Lessons and courses may share a subscription: its buyer stays until the last of them ends.
    std::optional<base::time_point> latest_expiry(const std::vector<planned_grant*>& grants) const;
    void update_expiry(const buyer* existing, const std::vector<planned_grant*>& grants);

    // Sorts new buyers in course order. Of those needed by entitlements, all but the first lesson's are deferred.
    void sort_new_buyers();

    // Updates the priority, media and retry time of a buyer that waits for its call or for manual action.
    void reschedule_buyer(const buyer& existing, const std::vector<planned_grant*>& grants, bool outdated);

    // shared_buyers.cpp
    sighting sighting_of(std::int64_t course_id, const buyer_slot& slot) const;
    bool has_seen(std::int64_t course_id, const buyer_slot& slot) const;
    // Whether a course that has seen the subscription needs the slot's buyer.
    bool is_claimed_by_right(const buyer_slot& slot) const;
    bool may_use_slot(const planned_grant& planned, const buyer_slot& slot) const;
    // Takes the slot's scope from the grants that may not use its buyer.
    void withhold_slot(buyer_slot& slot);

    // --- Unlocks (plan_unlocks.cpp) ---

    void plan_unlocks();
    void record_earned(const lesson_key& key, const lesson_decision& decision);
    // Whether Boomstream has been asked for the lesson, or need not be. Otherwise the claim of its call records that.
    bool is_lesson_sent(const lesson_key& key);

    // --- Responses to requests ---

    void respond_to_request(const pending_request& pending);
    void respond_to_grant(const courses::manual_request& request, const lesson_key& key);
    void respond_to_revoke(const courses::manual_request& request, const lesson_key& key);
    void respond_to_undone(const courses::manual_request& request, const lesson_key& key);
    void add_response(const base::uuid& request_id, request_state state, std::string detail);

    void schedule_recheck(base::time_point at);
    // For a change that has to wait until this plan is stored or a call has ended.
    void recheck_soon() { schedule_recheck(now_ + std::chrono::seconds(1)); }

    const student& student_;
    const std::map<std::int64_t, const course_settings*>& courses_;
    base::time_point now_;
    const std::function<base::uuid()>& new_id_;
    std::map<std::int64_t, courses::held_lessons> held_; // by course
    std::vector<planned_grant> grants_;                  // existing grants in their order, then new grants
    std::vector<new_grant> new_grants_;
    std::map<lesson_key, lesson_decision> decided_;
    std::map<std::pair<std::string, std::string>, buyer_slot> slots_; // by subscription and scope
    plan plan_;
};

} // namespace coursegate::boomstream_grant
