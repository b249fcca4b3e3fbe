// Domain enums: states, priorities and causes. Their string forms are public: they appear in the database, in events
// and in the API.
#pragma once

#include "coursegate/base/clock.hpp"
#include "coursegate/base/uuid.hpp"
#include "coursegate/boomstream/error_classification.hpp"
#include "coursegate/boomstream/listed_buyer.hpp"
#include "coursegate/boomstream/moscow_time.hpp"

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace coursegate::boomstream_grant {

using namespace boomstream; // its dates, messages and lists, and its client

// wanted → asked → confirmed → revoked; asked → failed → wanted. See grant_transitions.hpp for all transitions.
enum class grant_state
{
    pending,   // planned, not sent to Boomstream yet
    requested, // committed before the call; the outcome is unknown until the response is read
    confirmed, // Boomstream's response was read and checked
    failed,    // Boomstream rejected; retried at next_attempt_at, or waits for manual action without one
    revoked,   // closed manually; only a new manual grant reopens it
};

// Priority: a new pass goes before the old passes of a course that was just connected.
enum class call_priority
{
    fresh,
    backfill,
};

// What unlocked the lesson: one of the rules, a person, another slice's entitlement, or `backfill` (the pass is older
// than the account, than the video, or than our first sync of the course).
enum class cause
{
    on_pass,
    always,
    on_enrollment,
    with_previous,
    after_days,
    manual,
    entitled,
    backfill,
};

// A student at Boomstream: one row per (student, subscription, scope) that is not gone.
enum class buyer_state
{
    pending,   // to be added
    requested, // addbuyer is in flight, or its outcome is unknown
    live,      // exists at Boomstream
    closing,   // to be deleted, or deletebuyer is in flight
    gone,      // no longer exists at Boomstream
};

std::string_view to_string(grant_state v);
std::string_view to_string(call_priority v);
std::string_view to_string(cause v);
std::string_view to_string(buyer_state v);

// These throw std::invalid_argument on an unknown value: our own tables and views hold only known values.
grant_state parse_grant_state(std::string_view word);
call_priority parse_priority(std::string_view word);
buyer_state parse_buyer_state(std::string_view word);

// The higher of two priorities.
inline call_priority higher_priority(call_priority a, call_priority b)
{
    return a == call_priority::fresh ? a : b;
}

} // namespace coursegate::boomstream_grant
