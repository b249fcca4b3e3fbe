// access_rule_changed: an author set or removed the rule that unlocks a lesson, a module or the whole course.
// Published by web-gateway, and by every daemon that extends access.v_reserved_courses, in the transaction that
// changes what the view shows; read by boomstream-grant, web-gateway's feed.
#pragma once

#include "coursegate/events/enums.hpp"
#include "coursegate/events/field_codec.hpp"

namespace coursegate::events {

struct access_rule_changed
{
    static constexpr std::string_view type = "access_rule_changed";
    static constexpr int version = 1;

    std::int64_t course_id = 0; // Stepik's id of the course
    rule_scope scope{};
    std::int64_t scope_id = 0; // Stepik's id of that course, module (section) or lesson

    // "course/<id>"
    std::string subject() const { return subject_of_course(course_id); }
    void visit_fields(auto& fields)
    {
        fields.id("course_id", course_id);
        fields.one_of("scope", scope);
        fields.id("scope_id", scope_id);
    }
};

} // namespace coursegate::events
