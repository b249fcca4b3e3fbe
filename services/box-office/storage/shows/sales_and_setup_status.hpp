// Show status for staff: sales, remaining setup steps and refund progress.
#pragma once

#include "storage/shows/show_queries.hpp"

#include "coursegate/base/money.hpp"

#include <boost/describe/class.hpp>

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace coursegate::box_office {

// Upcoming shows, the next one first; then the past and cancelled ones, the latest first. nullopt: of all courses.
std::vector<show> list_course_shows(
    db::transaction& tx, const std::optional<std::vector<std::int64_t>>& courses, int limit, int skipped);

struct show_status
{
    std::int64_t sold = 0;             // seats of paid orders, free ones too
    std::int64_t held = 0;             // seats of unpaid orders
    std::int64_t waiting = 0;          // people
    std::vector<base::money> income{}; // less refunds; empty: none
    // The remaining setup steps: "announcement", "seller", "terms", "payment_method", "link", "stream", "entrance" or
    // "poster". Empty once the show is over or cancelled.
    std::vector<std::string> missing{};
    bool is_free = false; // no ticket type has a price; not part of the API response
    // Of an online show, possibly before its scheduled end; not in the API either.
    bool has_stream_ended = false;
};
BOOST_DESCRIBE_STRUCT(show_status, (), (sold, held, waiting, income, missing))

show_status load_show_status(db::transaction& tx, const show& show);

// Counts orders that have cost money.
struct refund_progress
{
    std::int64_t returned = 0;
    std::int64_t in_progress = 0;
    std::int64_t not_started = 0;
    std::vector<std::string> stuck_orders{}; // their ids; the seller has to act
};
BOOST_DESCRIBE_STRUCT(refund_progress, (), (returned, in_progress, not_started, stuck_orders))

refund_progress load_refund_progress(db::transaction& tx, const base::uuid& show_id);

// As billing.v_usual_currencies has it; empty for an unknown course.
std::string find_usual_currency(db::transaction& tx, std::int64_t course_id, const std::string& language);

} // namespace coursegate::box_office
