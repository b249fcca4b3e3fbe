// audit_requested: a person wants the course's grants compared with Boomstream's list of buyers.
// Published by web-gateway; read by boomstream-grant, web-gateway's feed.
#pragma once

#include "coursegate/events/field_codec.hpp"

namespace coursegate::events {

struct audit_requested
{
    static constexpr std::string_view type = "audit_requested";
    static constexpr int version = 1;

    base::uuid request_id{};    // the request's id; the requester uses it to find the result
    std::int64_t course_id = 0; // Stepik's id of the course
    bool dry_run = false;       // true: only report what differs; false: repair it within the budget
    int max_repairs = 0; // the most repairs (calls that change something at Boomstream) the audit may make
    std::string actor;   // who asked: an account, a token or a tool, as the audit log names it

    // "course/<id>"
    std::string subject() const { return subject_of_course(course_id); }
    void visit_fields(auto& fields)
    {
        fields.uuid("request_id", request_id);
        fields.id("course_id", course_id);
        fields.flag("dry_run", dry_run);
        fields.count("max_repairs", max_repairs);
        fields.text("actor", actor);
    }
};

} // namespace coursegate::events
