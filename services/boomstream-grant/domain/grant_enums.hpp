// States, priorities and causes. The enumerators are public: they appear in the database, in events and in the API.
#pragma once

#include "coursegate/base/clock.hpp"
#include "coursegate/base/enums.hpp"
#include "coursegate/base/uuid.hpp"
#include "coursegate/boomstream/error_classification.hpp"
#include "coursegate/boomstream/listed_buyer.hpp"
#include "coursegate/boomstream/moscow_time.hpp"
#include "coursegate/courses/states.hpp"

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace coursegate::boomstream_grant {

using namespace boomstream; // its dates, messages and lists, and its client

using courses::grant_state; // grant_transitions.hpp has its transitions
using courses::request_state;

// Priority: a new pass goes before the old passes of a course that was just connected.
// Column: access.reconcile_queue.priority, access.grants.priority, access.buyers.priority.
BOOST_DEFINE_ENUM_CLASS(call_priority, fresh, backfill)

// What unlocked the lesson: one of the rules, a person, another slice's entitlement, or `backfill` (the pass is older
// than the account, than the video, or than our first sync of the course).
BOOST_DEFINE_ENUM_CLASS(
    cause, on_pass, on_review, always, on_enrollment, with_previous, after_days, manual, entitled, backfill)

// On what terms a lesson continues access that the student had in another lesson or account: while an entitlement
// lasts, or for good. The better terms come later.
// Column: access.lesson_decisions.carry_over.
BOOST_DEFINE_ENUM_CLASS(carry_over, none, entitled, earned)

// A student at Boomstream: one row per (student, subscription, scope) that is not gone.
// Column: access.buyers.state.
enum class buyer_state
{
    pending,   // to be added
    requested, // addbuyer is in flight, or its outcome is unknown
    live,      // exists at Boomstream
    closing,   // to be deleted, or deletebuyer is in flight
    gone,      // no longer exists at Boomstream
};
BOOST_DESCRIBE_ENUM(buyer_state, pending, requested, live, closing, gone)

// No call for the grant is in flight or has succeeded, and the grant is not revoked.
constexpr bool awaits_request(grant_state state)
{
    switch (state) {
    case grant_state::pending:
    case grant_state::failed:
        return true;
    case grant_state::requested:
    case grant_state::confirmed:
    case grant_state::revoked:
        break;
    }
    return false;
}

// Boomstream has the grant, or may have it.
constexpr bool is_sent(grant_state state)
{
    return !awaits_request(state) && state != grant_state::revoked;
}

// The higher of two priorities.
inline call_priority higher_priority(call_priority a, call_priority b)
{
    return a == call_priority::fresh ? a : b;
}

} // namespace coursegate::boomstream_grant
