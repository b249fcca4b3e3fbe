// certificate_issued: a student has got a certificate, or has it back after a revocation. rewards publishes it in the
// transaction of the change, once for each course, because a webhook listens to courses.
#pragma once

#include "coursegate/events/field_codec.hpp"

namespace coursegate::rewards {

struct certificate_issued
{
    static constexpr std::string_view type = "certificate_issued";
    static constexpr int version = 1;

    base::uuid certificate_id{};
    base::uuid template_id{};
    std::string code;
    std::string title;
    base::uuid user_id{};       // the account at Coursegate
    std::int64_t course_id = 0; // Stepik's id

    // "user/<uuid>"
    std::string subject() const { return events::subject_of_user(user_id); }
    void visit_fields(auto& fields)
    {
        fields.uuid("certificate_id", certificate_id);
        fields.uuid("template_id", template_id);
        fields.text("code", code);
        fields.text("title", title);
        fields.uuid("user_id", user_id);
        fields.id("course_id", course_id);
    }
};

} // namespace coursegate::rewards
