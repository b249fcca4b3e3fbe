// sweep_page_due: a sweep began: one message per page of grades spreads the work over all instances.
// Published by stepik-sync; read by stepik-sync.
#pragma once

#include "coursegate/events/field_codec.hpp"

namespace coursegate::events {

struct sweep_page_due
{
    static constexpr std::string_view type = "sweep_page_due";
    static constexpr int version = 1;

    base::uuid sweep_id{};      // the sweep this page belongs to
    std::int64_t course_id = 0; // Stepik's id of the course
    int page = 0;               // page of course-grades, from 1
    // The leader's term when it scheduled this event. The event is void if another leader has since taken
    // over the sweep.
    std::int64_t term = 0;

    // "course/<id>"
    std::string subject() const { return subject_of_course(course_id); }
    void visit_fields(auto& fields)
    {
        fields.uuid("sweep_id", sweep_id);
        fields.id("course_id", course_id);
        fields.page("page", page);
        fields.number("term", term);
    }
};

} // namespace coursegate::events
