// audit_completed: an audit_requested (or the daily audit) has compared a course's grants with Boomstream's
// buyers.
// Published by boomstream-grant; read by web-gateway's feed.
#pragma once

#include "coursegate/events/field_codec.hpp"

namespace coursegate::events {

struct audit_completed
{
    static constexpr std::string_view type = "audit_completed";
    static constexpr int version = 1;

    base::uuid request_id{};        // the request's id; the requester uses it to find the result
    std::int64_t course_id = 0;     // Stepik's id of the course
    bool dry_run = false;           // true: nothing was repaired
    int missing = 0;                // grants confirmed here without a live buyer there
    int extra = 0;                  // buyers there without a grant here
    int wrong_expiry_count = 0;     // buyers whose end of access is earlier than the course says
    int repaired = 0;               // differences repaired, at most the budget
    base::time_point finished_at{}; // when the audit ended

    // "course/<id>"
    std::string subject() const { return subject_of_course(course_id); }
    void visit_fields(auto& fields)
    {
        fields.uuid("request_id", request_id);
        fields.id("course_id", course_id);
        fields.flag("dry_run", dry_run);
        fields.count("missing", missing);
        fields.count("extra", extra);
        fields.count("wrong_expiry_count", wrong_expiry_count);
        fields.count("repaired", repaired);
        fields.time("finished_at", finished_at);
    }
};

} // namespace coursegate::events
