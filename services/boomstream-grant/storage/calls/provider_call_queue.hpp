// Calls to Boomstream as rows: claimed before they go out, settled when their outcome is known.
//
//   claim    buyers.request_deadline = now() + deadline + 10 s, committed before the call. Until then nobody else
//            touches the (student, subscription, scope); an index allows one call in flight for it.
//   settle   one transaction: what the buyer is now, what becomes of the grants that wait for it, their events.
//   unknown  a crash, a lost response: see unconfirmed_calls.hpp.
//
// Crash before the claim's commit: nothing happened. Crash after that commit, or between the call and the settling
// commit: request_deadline passes, and the call is retried. Settling is idempotent, because it matches the
// call_number.
#pragma once

#include "clients/video_provider.hpp"
#include "coursegate/base/keyring.hpp"
#include "coursegate/boomstream/placeholder_email.hpp"
#include "coursegate/db/pool.hpp"
#include "domain/course_limiter.hpp"
#include "domain/fair_scheduler.hpp"
#include "storage/courses/course_settings.hpp"
#include "storage/planning/confirmation_metrics.hpp"

#include <chrono>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

namespace coursegate::boomstream_grant {

BOOST_DEFINE_ENUM_CLASS(call_kind, grant, extend, revoke)

struct call
{
    base::uuid buyer_id{};
    int call_number = 0;
    call_kind kind = call_kind::grant;
    base::uuid user_id{};
    std::int64_t course_id = 0;
    call_priority priority = call_priority::fresh;
    std::string scope = whole_group;
    // A grant that needs the buyer is confirmed already: a rotation, a repair, or a video added to an unlocked lesson.
    bool replaces = false;
    bool is_repeat = false; // an `extend` that is sent as addbuyer: see stalled_players.hpp
    access request;         // for a revoke only key, subscription and hash count
    course_slot slot{};
    std::string unproven_key{}; // the digest of its key, if that has not seen the subscription yet
};

struct call_outcome
{
    call made;
    std::optional<call_error> error;         // nullopt: it succeeded
    std::optional<base::time_point> ends_at; // as returned by Boomstream
    std::optional<int> activations_left{};   // as returned by Boomstream
    bool is_final = false;                   // rejected, and no retry can help
};

struct claim_options
{
    call_priority priority = call_priority::fresh; // the queue
    int max_calls = 0;
    std::chrono::milliseconds duration{}; // until the outcome of a claimed call counts as unknown
    fair_scheduler scheduler{}; // courses take turns in its order; record the calls after the commit
    course_limiter limiter{};
    std::string placeholder_domain = default_placeholder_domain; // of made-up email addresses
};

struct claimed_calls
{
    std::vector<call> calls;
    bool more = false; // something due may be left
};

// Claims calls that are due in one queue. No call of a student's buyer goes out in any other way. Courses whose key does
// not work or can't be decrypted are skipped (flag_unreadable_api_keys reports it to the author). Students whose row
// another transaction has locked are left for a later round.
claimed_calls claim_calls(db::transaction& tx, const base::keyring& keys,
    const std::vector<course_row>& courses, claim_options options);

// Makes the course's rejected calls due again. Call it when the course's connection changes.
void retry_blocked_calls(db::transaction& tx, std::int64_t course_id);

// Whether this queue has a dirty student or a due call.
bool has_pending_work(db::transaction& tx, call_priority priority);
db::due_condition work_is_pending(call_priority priority); // the same, for pool::wake_when

struct settlement_result
{
    std::vector<confirmation> confirmed;
    int failed = 0, revoked = 0;
    std::set<std::int64_t> good, bad; // courses whose health was recorded
    bool unknown = false;             // some call has no trusted outcome yet
    bool has_due_calls = false;       // some call is due again, now or later
};

// Stores the outcomes. Waits for the students' row locks. `recently_healthy` lists courses whose key was recorded as
// good a moment ago; they are not recorded again, because a write for every successful call would update that row too
// often.
settlement_result save_call_results(db::transaction& tx, const std::vector<call_outcome>& results,
    const std::set<std::int64_t>& recently_healthy);

} // namespace coursegate::boomstream_grant
