// The filters of the attendee list. Each combination is also an audience, which staff can message and export.
#pragma once

#include "coursegate/base/uuid.hpp"

#include <string>

namespace coursegate::box_office {

// How a person relates to a show.
struct participant
{
    base::uuid user_id{};
    bool is_registered = false;
    bool has_attended = false;
    bool is_waiting = false;
    bool has_bought = false;
};

struct attendee_segment
{
    std::string status = "registered"; // or attended, no_show, waitlist
    std::string bought{};              // yes, no; empty: either

    bool contains(const participant& p) const;
    // "attended:<show_id>,-event_buyers:<show_id>"
    std::string audience_terms(const base::uuid& show_id) const;
    // "?status=attended&bought=no"
    std::string query() const;
};

// Throws request_error naming "status" or "bought".
void validate_segment(const attendee_segment& segment);

} // namespace coursegate::box_office
