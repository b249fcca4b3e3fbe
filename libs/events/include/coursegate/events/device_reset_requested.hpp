// device_reset_requested: a student's player did not start, so the student's remaining devices at Boomstream must
// be checked; or a person grants new devices. Published by web-gateway; read by boomstream-grant,
// web-gateway's feed.
#pragma once

#include "coursegate/events/field_codec.hpp"

namespace coursegate::events {

struct device_reset_requested
{
    static constexpr std::string_view type = "device_reset_requested";
    static constexpr int version = 1;

    base::uuid request_id{};                 // the request's id; the requester uses it to find the result
    base::uuid user_id{};                    // the account at Coursegate
    std::int64_t course_id = 0;              // Stepik's id of the course
    std::optional<std::int64_t> lesson_id{}; // for a check only: the lesson whose player did not start
    std::string actor; // who asked: an account, a token or a tool, as the audit log names it

    // "user/<uuid>"
    std::string subject() const { return subject_of_user(user_id); }
    void visit_fields(auto& fields)
    {
        fields.uuid("request_id", request_id);
        fields.uuid("user_id", user_id);
        fields.id("course_id", course_id);
        fields.id("lesson_id", lesson_id);
        fields.text("actor", actor);
    }
};

} // namespace coursegate::events
