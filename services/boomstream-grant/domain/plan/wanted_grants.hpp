// Turns each lesson's verdict into the grants that the student should have, with their videos, causes and priorities.
//
// | The verdict's action | The lesson's grants                                                       |
// | deliver              | one for each subscription of its videos; others stay until these play     |
// | keep                 | the confirmed ones stay, and none is added                                |
// | suspend              | the same, but without scopes, so that their buyers are deleted            |
// | revoke               | none                                                                      |
#pragma once

#include "domain/plan/decide_lessons.hpp"

namespace coursegate::boomstream_grant {

// Whether to call Boomstream at once for a buyer whose last call has failed.
enum class retry_mode
{
    after_backoff,
    if_given_up, // the grant is new, and its buyer may be waiting for a person to act
    now,         // a person has changed something, so the call may succeed
};

struct wanted_grant
{
    grant row; // the stored row or a new one, without an id. diff_grants() gives it its state.
    std::optional<base::time_point> ends_at{}; // when the student's access to the lesson ends
    // The queue for the grant's buyers while the student waits for the lesson. Empty once it is unlocked: further
    // buyers, such as a new video's, are backfill.
    std::optional<call_priority> awaited_in{};
    retry_mode retry = retry_mode::after_backoff;
    std::size_t position = 0;      // in grant_targets::wanted
    bool is_scheduled = false;     // it is new, and the lesson has waited for its date
    bool awaits_successor = false; // it keeps a video only until another one plays

    bool is_new() const { return row.grant_id == base::uuid{}; }
};

struct revocation
{
    revocation_kind kind = revocation_kind::manual;
    std::string actor{};
    std::string reason{};
    std::optional<std::string> message_to_student{};
};

// A stored grant that is in neither member is deleted without an event, unless it is revoked already.
struct grant_targets
{
    std::vector<wanted_grant> wanted; // in the order of the lessons
    std::map<grant_key, revocation> revocations;
};

grant_targets wanted_grants(const plan_facts& facts, const lesson_decisions& lessons);

} // namespace coursegate::boomstream_grant
