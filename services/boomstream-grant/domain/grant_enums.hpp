// States, priorities and causes. The enumerators are public: they appear in the database, in events and in the API.
#pragma once

#include "coursegate/base/clock.hpp"
#include "coursegate/base/enums.hpp"
#include "coursegate/base/uuid.hpp"
#include "coursegate/boomstream/error_classification.hpp"
#include "coursegate/boomstream/listed_buyer.hpp"
#include "coursegate/boomstream/moscow_time.hpp"
#include "coursegate/courses/states.hpp"
#include "coursegate/events/enums.hpp"

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace coursegate::boomstream_grant {

using namespace boomstream; // its dates, messages and lists, and its client

using courses::grant_state; // plan/grant_state.hpp computes it
using courses::request_state;
using courses::revocation_kind;
using events::call_priority; // selects the work queue: fresh or backfill
using events::grant_cause;

// Students are reconciled in this order, and within a rank in the order of their first marks. All ranks but the last
// are in the fresh work queue. The SQL type has the same name and values.
enum class student_rank
{
    new_pass,
    single_change, // a request, a purchase or an enrollment, for which one person waits
    cohort,        // a date has come, usually for many students at once
    backfill,      // the only rank in the backfill work queue
};
BOOST_DESCRIBE_ENUM(student_rank, new_pass, single_change, cohort, backfill)

// The calls of one course and priority go out in this order, and within a rank in the order in which they became due.
// The SQL type has the same name and values.
enum class call_rank
{
    awaited, // a student waits at the lesson, or their code expires within a day
    normal,
    first_lesson, // of a purchase among bulk work
    bulk,         // a cohort's date, a purchase's later lessons, and what storage/calls/bulk_calls.hpp defers
};
BOOST_DESCRIBE_ENUM(call_rank, awaited, normal, first_lesson, bulk)

// The rank with which to mark a single student so that they land in `queue`.
constexpr student_rank rank_in(call_priority queue)
{
    return queue == call_priority::fresh ? student_rank::single_change : student_rank::backfill;
}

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

} // namespace coursegate::boomstream_grant
