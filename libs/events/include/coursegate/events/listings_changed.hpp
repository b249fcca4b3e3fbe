// listings_changed: something has changed about what a slice offers through billing, such as a ticket type.
// billing.v_listings holds the current state; the event only tells billing to read it. Published by every daemon that
// extends billing.v_listings, in the transaction that changes what the view shows.
#pragma once

#include "coursegate/events/field_codec.hpp"

namespace coursegate::events {

struct listings_changed
{
    static constexpr std::string_view type = "listings_changed";
    static constexpr int version = 1;

    std::int64_t course_id = 0; // Stepik's id of the course whose listings have changed

    // "course/<id>"
    std::string subject() const { return subject_of_course(course_id); }
    void visit_fields(auto& fields) { fields.id("course_id", course_id); }
};

} // namespace coursegate::events
