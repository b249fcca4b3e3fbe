// Audit records: requested by a user or scheduled daily, claimed by one instance, finished with their findings.
//
// A daily audit is a dry run, followed by repairs up to a limit, and is retried after an hour if it fails. It repairs
// buyers that are missing, expire too early, or were deleted here but are still listed. Findings that need a person
// stay in v_problems until they are resolved.
//
// Crash during an audit: its claim expires and some instance starts it again. Committed repairs are due calls by then:
// they count against the budget and are not found again.
#pragma once

#include "coursegate/base/keyring.hpp"
#include "coursegate/db/pool.hpp"
#include "domain/buyer_audit.hpp"
#include "storage/courses/course_settings.hpp"

#include <optional>
#include <string>
#include <vector>

namespace coursegate::boomstream_grant {

struct audit_request
{
    base::uuid request_id{};
    std::int64_t course_id = 0;
    bool dry_run = true;
    int max_repairs = 0;
    std::string actor;
    bool daily = false;
    int claim_count = 0; // fencing token: each new claim has a higher number
    int repaired = 0;    // under earlier claims
};

// Idempotent by request id.
void add_audit(db::transaction& tx, const audit_request& request);

// Adds a dry run for each connected course that had no daily audit since yesterday, except on the course's
// first day.
void add_daily_audits(db::transaction& tx);

struct audit_start
{
    audit_request request;
    course_row course;
    std::vector<std::string> subscriptions; // of its buyers, its media and its default
};
// Claims the oldest unclaimed audit for `claim_duration`; renew_audit_claim extends the claim. If the course is not
// connected or has no usable key, its audit fails here with that reason, and the next audit is tried.
std::optional<audit_start> claim_next_audit(
    db::transaction& tx, const base::keyring& keys, std::chrono::seconds claim_duration);
// False: the claim expired and another instance holds the audit.
bool renew_audit_claim(
    db::transaction& tx, const audit_request& request, std::chrono::seconds claim_duration);

// The database's clock. Read it before requesting Boomstream's list: only buyers settled before that time are
// compared.
base::time_point read_database_time(db::transaction& tx);

// Our buyers of a subscription, with their codes; `requested_at` is read_database_time() from before the list.
std::vector<local_buyer> load_local_buyers(db::transaction& tx, const base::keyring& keys,
    const std::string& subscription, const course_row& course, base::time_point requested_at);

// Compares one subscription's list with our rows. Stores activations and external buyers, and repairs nothing. The
// findings point into `listed`.
std::vector<finding> compare_buyer_list(db::transaction& tx, const base::keyring& keys,
    const course_row& course, const std::string& subscription, const std::vector<listed_buyer>& listed,
    base::time_point requested_at);

// Whether a lesson's video, a free lesson or a student's working code is in the subscription.
bool uses_subscription(db::transaction& tx, std::int64_t course_id, const std::string& subscription);

struct subscription_check
{
    std::int64_t course_id = 0;
    base::secret api_key;
    std::vector<std::string> subscriptions; // all that the course has ever named
    std::string key_digest{};
};
// Claims the next course whose subscriptions are to be checked; each is due every three minutes. A check that is
// interrupted is not retried before then.
std::optional<subscription_check> claim_subscription_check(db::transaction& tx, const base::keyring& keys);
extern const db::due_condition subscription_check_is_due;

// Records, for a person to fix, that Boomstream does not know a subscription that the course uses. An empty
// `problem` clears the finding. Either change makes the course's videos and free lessons due for a check.
void record_subscription_problem(
    db::transaction& tx, std::int64_t course_id, const std::string& subscription, const std::string& problem);
// Deletes the findings about subscriptions that the course no longer uses. Call it when the course's videos
// or default subscription change.
void delete_obsolete_findings(db::transaction& tx, std::int64_t course_id);

// Schedules calls that remove the differences that still exist; returns how many. Locks the students first. Grants
// stay confirmed meanwhile: what is unlocked stays unlocked.
int repair_findings(db::transaction& tx, const std::vector<finding>& findings, const course_row& course);

// Call it in the transaction of the repairs, so that an audit restarted after a crash has only the rest of
// its budget. False: the claim expired, and the repairs must not be committed.
bool record_repairs(db::transaction& tx, const audit_request& request, int repairs);

struct audit_result
{
    int missing = 0, extra = 0, wrong_expiry_count = 0, repaired = 0;
    int still_missing = 0;             // those that were not repaired
    std::string findings;              // JSON array
    std::optional<std::string> failed; // human-readable reason
};
// Stores the result and publishes audit_completed. A daily dry run with findings schedules an audit that
// repairs them.
void finish_audit(
    db::transaction& tx, const audit_request& request, const audit_result& result, int daily_budget);

// A rate limit shared by all instances: returns true at most once in 5 s for each subscription.
bool acquire_list_permit(db::transaction& tx, const std::string& subscription);

} // namespace coursegate::boomstream_grant
