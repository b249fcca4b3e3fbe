// The filters of the attendee list. Each combination is also an audience, which staff can message and export.
#pragma once

#include "coursegate/base/enums.hpp"
#include "coursegate/base/uuid.hpp"

#include <optional>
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

BOOST_DEFINE_ENUM_CLASS(attendee_status, registered, attended, no_show, waitlist)

// Selects the people who have, or have not, bought the seller's other products.
BOOST_DEFINE_ENUM_CLASS(purchase_filter, yes, no)

struct attendee_segment
{
    attendee_status status = attendee_status::registered;
    std::optional<purchase_filter> bought{}; // nullopt: either

    bool contains(const participant& person) const;
    // "attended:<show_id>,-event_buyers:<show_id>"
    std::string audience_terms(const base::uuid& show_id) const;
    // "?status=attended&bought=no"
    std::string query() const;
};

} // namespace coursegate::box_office
