// Whether the next period of a subscription gives its buyer anything. It does if any of its parts does.
//
// The next period is checked when the reminder is due, and again before the provider is called. If no part is usable,
// the subscription is put on hold and rechecked each hour. When the hold ends, the buyer gets a day's notice, and the
// period counts from the charge. If Telegram charges Stars for an unusable period, or the buyer pays it manually, the
// money is refunded. Lessons are usable if they have a video that is not known to be broken and that the buyer does not
// have for free, or if a channel comes with them.
//
// A course that is closed for the buyer counts as a manual lock of every product with its lessons, bundles included.
// Unpaid orders expire, and money that still arrives is refunded.
#pragma once

#include "coursegate/base/clock.hpp"
#include "coursegate/base/enums.hpp"

#include <optional>
#include <vector>

namespace coursegate::billing {

// Why a charge is postponed. If a bundle's parts have different reasons, the first in this list is shown.
// Column: billing.subscriptions.hold_reason.
enum class hold_reason
{
    covered,       // the buyer has the same from another source for now
    blocked,       // staff have banned the buyer, locked all the videos, or closed a course
    unavailable,   // the course is paused, or the goods are gone or cannot be delivered
    course_ending, // access to the course ends within the period
    archived,      // the course is archived; the only reason that ends the subscription
    payment_setup, // the seller has test keys for a live subscription, or the reverse
};
BOOST_DESCRIBE_ENUM(hold_reason, covered, blocked, unavailable, course_ending, archived, payment_setup)

// A course, module, lesson or item.
struct period_part
{
    bool is_replaced = false; // owned for life, or in a larger or newer subscription
    bool is_archived = false;
    bool is_blocked = false;
    bool is_unavailable = false;
    bool is_course_ending = false;
    bool is_covered_indefinitely = false;            // by access that the buyer may still lose
    std::optional<base::time_point> covered_until{}; // by temporary access
};

struct period_usability
{
    bool is_replaced = false;
    std::optional<hold_reason> hold{};
    base::time_point usable_from{}; // if there is no hold: when temporary access to the first part ends
};
period_usability evaluate_period(const std::vector<period_part>& parts);

} // namespace coursegate::billing
