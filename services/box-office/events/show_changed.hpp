// show_changed: a show is published, changed or cancelled. tickets.v_shows holds its present state. box-office
// publishes the event in the transaction of the change. A draft has no event.
#pragma once

#include "coursegate/events/field_codec.hpp"

namespace coursegate::box_office {

struct show_changed
{
    static constexpr std::string_view type = "show_changed";
    static constexpr int version = 1;

    base::uuid show_id{};
    std::int64_t course_id = 0; // Stepik's id
    std::string title;
    base::time_point starts_at{};
    bool is_cancelled = false;

    // "course/<id>"
    std::string subject() const { return events::subject_of_course(course_id); }
    void visit_fields(auto& fields)
    {
        fields.uuid("show_id", show_id);
        fields.id("course_id", course_id);
        fields.text("title", title);
        fields.time("starts_at", starts_at);
        fields.flag("is_cancelled", is_cancelled);
    }
};

} // namespace coursegate::box_office
