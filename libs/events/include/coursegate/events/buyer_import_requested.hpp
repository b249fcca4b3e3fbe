// buyer_import_requested: a person decides on buyers that exist at Boomstream but were not created by Coursegate.
// Published by web-gateway; read by boomstream-grant, web-gateway's feed.
#pragma once

#include "coursegate/events/enums.hpp"
#include "coursegate/events/field_codec.hpp"

namespace coursegate::events {

struct buyer_import_requested
{
    static constexpr std::string_view type = "buyer_import_requested";
    static constexpr int version = 1;

    base::uuid request_id{};    // the request's id; the requester uses it to find the result
    std::int64_t course_id = 0; // Stepik's id of the course
    buyer_resolution resolution{};
    std::optional<std::string> buyer_id{}; // our id of the buyer; left out with leave
    std::optional<std::string> user_id{};  // the Coursegate account that gets the buyer; left out with leave
    std::string actor;  // who asked: an account, a token or a tool, as the audit log names it
    std::string reason; // why, in the requester's words

    // "course/<id>"
    std::string subject() const { return subject_of_course(course_id); }
    void visit_fields(auto& fields)
    {
        fields.uuid("request_id", request_id);
        fields.id("course_id", course_id);
        fields.one_of("resolution", resolution);
        fields.text("buyer_id", buyer_id);
        fields.text("user_id", user_id);
        fields.text("actor", actor);
        fields.text("reason", reason);
    }
};

} // namespace coursegate::events
