// sync_completed: a sync_requested was answered, with any outcome. Published by stepik-sync; read by
// web-gateway's feed and telegram-bot.
#pragma once

#include "coursegate/events/enums.hpp"
#include "coursegate/events/field_codec.hpp"

namespace coursegate::events {

struct sync_completed
{
    static constexpr std::string_view type = "sync_completed";
    static constexpr int version = 1;

    base::uuid request_id{};         // the request's id; the requester uses it to find the result
    std::int64_t course_id = 0;      // Stepik's id of the course
    std::int64_t stepik_user_id = 0; // Stepik's id of the student
    sync_outcome outcome{};
    std::vector<std::int64_t> newly_passed_lesson_ids{}; // lessons that this reading found passed
    std::optional<std::string> detail{}; // a sentence for people, where there is something to say
    base::time_point checked_at{};       // when the result was found

    // "course/<id>/student/<stepik id>"
    std::string subject() const { return subject_of_student(course_id, stepik_user_id); }
    void visit_fields(auto& fields)
    {
        fields.uuid("request_id", request_id);
        fields.id("course_id", course_id);
        fields.id("stepik_user_id", stepik_user_id);
        fields.one_of("outcome", outcome);
        fields.ids("newly_passed_lesson_ids", newly_passed_lesson_ids);
        fields.text("detail", detail);
        fields.time("checked_at", checked_at);
    }
};

} // namespace coursegate::events
