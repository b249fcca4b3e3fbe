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

// How likely a course is to make its calls. A buyer that courses share is in the hands of the best one that wants it.
enum class course_standing
{
    unwilling, // has no lesson that needs the buyer and has not expired
    dead_key,  // its key is rejected or removed
    paused,    // nobody may maintain its key
    running,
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
    // Confirms or reopens the grant if its buyers allow that.
    void confirm_or_reopen_grant(planned_grant& planned);
    void ensure_slot_buyer(buyer_slot& slot);
    void remove_slot_buyers(buyer_slot& slot);
    void finish_closing(planned_grant& planned);
    void add_buyer(const buyer_slot& slot, call_priority priority);
    // When access to the grant's lesson ends for this student. Empty: never.
    std::optional<base::time_point> lesson_expiry(const planned_grant& planned) const;
    // Lessons and courses may share a subscription: its buyer stays until the last of them ends. A dead key does not
    // extend the buyer of an `owner` whose key works.
    std::optional<base::time_point> latest_expiry(const buyer_slot& slot, std::int64_t owner) const;
    void update_expiry(const buyer* existing, const buyer_slot& slot);

    // Sorts new buyers in course order. Of those needed by entitlements, all but the first lesson's are deferred.
    void sort_new_buyers();

    // Updates the priority, media and retry time of a buyer that waits for its call or for manual action.
    void reschedule_buyer(const buyer& existing, const std::vector<planned_grant*>& grants, bool outdated);

    // shared_buyers.cpp
    bool has_dead_key(std::int64_t course_id) const;
    course_standing standing_of(const planned_grant& planned) const;
    // The best of the slot's grants, or of those of one course.
    course_standing best_standing(const buyer_slot& slot, std::optional<std::int64_t> course_id = {}) const;
    // The course whose key the buyer's calls use once this plan is stored.
    std::int64_t owner_of(const buyer& existing) const;
    void hand_over(const buyer& existing, std::int64_t course_id);
    // Gives the live buyer to a course of better standing, and those that await deletion to any whose key works.
    void hand_over_buyers(const buyer_slot& slot);
    // Whether the grant had the slot's buyer, and its course has revoked or closed it after that time.
    bool was_taken_away(const planned_grant& planned, const buyer_slot& slot, base::time_point since) const;
    // Closes a live buyer that only dead keys still need, if a working course has taken its grant of it away.
    void take_from_dead_keys(buyer_slot& slot);
    sighting sighting_of(std::int64_t course_id, const buyer_slot& slot) const;
    // With a key that still works.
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
