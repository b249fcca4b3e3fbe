// Plans the work for one student. A pure function takes everything known about the student and returns the changes
// that turn the current state into the desired state.
//
// Boomstream knows buyers: (subscription, code). Grants may share a buyer, and a grant may need several
// (grant_coverage.hpp). So the plan has two halves: changes to grants, lesson by lesson, and changes to buyers.
#pragma once

#include "domain/desired_grants.hpp"

#include <functional>
#include <map>
#include <string>
#include <utility>
#include <vector>

namespace coursegate::boomstream_grant {

// --- Current state ---

struct revocation
{
    revocation_kind kind = revocation_kind::manual;
    std::string actor;
    std::string reason;
};

struct grant
{
    base::uuid id{};
    std::int64_t course_id = 0;
    std::int64_t lesson_id = 0;
    std::string subscription;
    std::string boom_media;
    coverage covers;
    grant_state state = grant_state::pending;
    bool closing = false;    // confirmed, but to be revoked when Boomstream has deleted the buyer
    bool is_manual = false;  // unlocked manually, not by a rule
    std::string entitled_by; // the entitling slice; empty: no slice can end the grant
    call_priority priority = call_priority::fresh;
    std::optional<base::time_point> next_attempt_at;
    std::optional<base::time_point> failed_at;
    base::time_point queued_at{};
    std::string provider_reason;
    std::optional<revocation> revoked; // set if revoked or closing
    std::optional<base::time_point> revoked_at;
};

struct buyer
{
    base::uuid id{};
    std::int64_t course_id = 0;
    std::string subscription;
    std::string boom_media;
    std::string scope = whole_group;
    buyer_state state = buyer_state::pending;
    call_priority priority = call_priority::fresh;
    int boom_code_version = 0;       // the student's code version at creation; 0: an external buyer
    bool in_flight = false;          // a call is in flight, or its outcome is unknown
    bool needs_manual_retry = false; // pending, and waits for manual action (no next try)
    bool is_uncertain = false; // pending or closing, but a call of unknown outcome may have done that already
    base::time_point ends_at{}; // access expiry, as sent or to be sent to Boomstream
};

// A manual request that waits for its response. The course's history says what it asks for.
struct pending_request
{
    base::uuid request_id{};
    std::int64_t course_id = 0;
};

// A row of access.lesson_decisions.
struct published_verdict
{
    bool open = false;
    std::string reason;
    std::string detail;
    bool is_undeliverable = false; // earned, but a video or a subscription is missing
    bool operator==(const published_verdict&) const = default;
};

struct student
{
    account who;
    call_priority priority = call_priority::fresh; // the queue in which the student was marked dirty
    std::map<std::int64_t, progress> done;         // by course
    std::vector<grant> grants;
    std::vector<buyer> buyers; // without gone buyers
    std::vector<pending_request> requests;
    std::map<std::pair<std::int64_t, std::int64_t>, published_verdict> decisions; // by (course, lesson)
    std::optional<base::time_point> recheck_at;                                   // as stored by the last run
};

// --- Planned changes ---

struct new_grant
{
    base::uuid id{};
    std::int64_t course_id = 0;
    std::int64_t lesson_id = 0;
    std::string subscription;
    std::string boom_media;
    coverage covers;
    cause grant_cause = cause::on_pass;
    std::string entitled_by;
    call_priority priority = call_priority::fresh;
    std::optional<pass> clocks;
    bool is_scheduled = false; // the lesson has waited for its date
};

struct new_buyer
{
    base::uuid id{};
    std::int64_t course_id = 0;
    std::string subscription;
    std::string boom_media;
    std::string scope = whole_group;
    call_priority priority = call_priority::fresh;
    base::time_point ends_at{};
    call_rank rank = call_rank::normal;
};

struct plan
{
    struct decision
    {
        std::int64_t course_id = 0;
        std::int64_t lesson_id = 0;
        published_verdict verdict;
    };
    struct media_change
    {
        base::uuid grant_id{};
        std::string boom_media;
    };
    struct coverage_change
    {
        base::uuid grant_id{};
        coverage covers;
    };
    struct confirmation // pending or failed → confirmed without a call
    {
        base::uuid grant_id{};
        base::uuid buyer_id{};
    };
    struct closing
    {
        base::uuid grant_id{};
        revocation why;
    };
    struct cause_change // something else unlocks the grant's lesson now
    {
        base::uuid grant_id{};
        cause grant_cause = cause::on_pass;
        std::string entitled_by;
    };
    struct reschedule // a waiting buyer that is now needed sooner or with other media
    {
        base::uuid buyer_id{};
        call_priority priority = call_priority::fresh;
        std::string boom_media;
        bool now = false; // call at once: a person changed something, or a new lesson needs the buyer
    };
    struct course_change // a live or closing buyer whose calls now use another course's key
    {
        base::uuid buyer_id{};
        std::int64_t course_id = 0;
    };
    struct expiry_change
    {
        base::uuid buyer_id{};
        base::time_point ends_at{};
    };
    struct response
    {
        base::uuid request_id{};
        request_state state = request_state::pending; // never `running`
        std::string detail;
    };
    struct new_unlock
    {
        std::int64_t course_id = 0;
        courses::unlock what;
    };
    std::vector<new_unlock> unlocks;
    std::vector<std::int64_t> sent_unlocks;      // unsent → sent: their videos have moved
    std::vector<std::int64_t> withdrawn_unlocks; // unsent, and no longer earned on those terms
    std::vector<decision> decisions;             // only those that changed since the last run
    std::vector<new_grant> grants;
    std::vector<base::uuid> retried;     // failed → pending: staff fixed the cause
    std::vector<base::uuid> prioritized; // pending or failed, backfill → fresh: a new pass needs the grant
    std::vector<base::uuid> regranted;   // revoked → pending: the lock was lifted
    std::vector<coverage_change> coverages;
    std::vector<cause_change> adopted;
    std::vector<media_change> media_changes; // pending or failed grants whose video changed
    // Grants to delete: Boomstream was not called yet and nothing needs the grant any more; or the grant is closed and
    // the request that unlocked it was undone; or the lesson has left the subscription.
    std::vector<base::uuid> withdrawn;
    std::vector<confirmation> confirmed; // existing and new grants alike, after the changes above
    std::vector<closing> revoked;        // immediately: no Boomstream call is needed
    std::vector<closing> closings; // confirmed → closing: revoked as soon as Boomstream has deleted the buyer
    std::vector<base::uuid> reopened; // closing → plain confirmed: granted again before the delete was sent

    std::vector<new_buyer> buyers;
    std::vector<base::uuid> buyers_to_close; // live or uncertain → closing
    // Like buyers_to_close, for subscriptions that lessons have left. These use the backfill queue: an author moves
    // many students at once, and new passes come first.
    std::vector<base::uuid> buyers_to_leave;
    std::vector<base::uuid> buyers_to_reopen; // closing → live
    std::vector<base::uuid> buyers_to_drop;   // pending → gone; never sent to Boomstream
    std::vector<reschedule> rescheduled;
    std::vector<course_change> course_changes;
    std::vector<expiry_change> expiry_changes; // the course's end changed: Boomstream must be updated

    std::vector<response> responses;
    std::optional<base::time_point> recheck_at; // the next unlock date, or start or end of an entitlement
};

// `courses` has every course that concerns the student. `new_id` makes ids for rows.
plan reconcile(const student& learner, const std::map<std::int64_t, const course_settings*>& courses,
    base::time_point now, const std::function<base::uuid()>& new_id);

} // namespace coursegate::boomstream_grant
