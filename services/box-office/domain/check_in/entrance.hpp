// An entrance is a place where a show's tickets are scanned.
#pragma once

#include "coursegate/base/clock.hpp"
#include "coursegate/base/enums.hpp"
#include "coursegate/base/uuid.hpp"

#include <string>
#include <string_view>
#include <vector>

namespace coursegate::box_office {

inline constexpr int max_entrances = 50; // per show, including revoked ones

// As the view `entrance_facts` computes it.
// API: Entrance.state.
enum class entrance_state
{
    early, // check-in has not opened yet
    open,
    over,  // check-in has closed, and late scans are still accepted
    ended, // its link no longer works: it was revoked, or the show was cancelled or is long past
};
BOOST_DESCRIBE_ENUM(entrance_state, early, open, over, ended)

constexpr std::string_view api_name(entrance_state state)
{
    switch (state) {
    case entrance_state::early:
        return "scheduled";
    case entrance_state::open:
        return "open";
    case entrance_state::over:
        return "closed";
    case entrance_state::ended:
        break;
    }
    return "inactive";
}

// The server's answer to a scan. Only scans with the verdicts from `in` to `undone` are stored.
enum class scan_verdict
{
    in,
    duplicate, // the ticket has been admitted on that day
    returned,
    replaced, // the ticket has a newer code
    undone,   // staff took the check-in back
    garbage,  // no ticket code at all
    forged,
    other_show,
    stream_only,
    unknown, // the show has no such ticket, or the entrance had closed
};
BOOST_DESCRIBE_ENUM(scan_verdict, in, duplicate, returned, replaced, undone, garbage, forged, other_show,
    stream_only, unknown)

struct entrance
{
    base::uuid entrance_id{};
    base::uuid show_id{};
    std::string title;
    bool shows_attendee_names = false;
    base::time_point opens_at{};
    base::time_point closes_at{};
    entrance_state state = entrance_state::early;
};

// Returns the cleaned title. Throws request_error if the title is invalid or in use, or if the show's `others` have
// reached max_entrances.
std::string validate_new_entrance(std::string_view title, const std::vector<entrance>& others);

} // namespace coursegate::box_office
