// goods_returned: units of one or many orders were returned. billing.v_returned_goods holds the current state; the
// event only tells billing to read that view. Published by every daemon that extends the view, in the transaction that
// changes what the view shows; read by billing.
#pragma once

#include "coursegate/events/field_codec.hpp"

namespace coursegate::events {

struct goods_returned
{
    static constexpr std::string_view type = "goods_returned";
    static constexpr int version = 1;

    std::int64_t course_id = 0; // Stepik's id of the course that the goods belong to

    // "course/<id>"
    std::string subject() const { return subject_of_course(course_id); }
    void visit_fields(auto& fields) { fields.id("course_id", course_id); }
};

} // namespace coursegate::events
