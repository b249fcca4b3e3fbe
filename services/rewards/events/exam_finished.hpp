// exam_finished: a student's attempt was submitted, by the student or at the end of its time. rewards publishes it in
// the transaction that grades the attempt. Staff previews have no event.
#pragma once

#include "coursegate/events/field_codec.hpp"

namespace coursegate::rewards {

struct exam_finished
{
    static constexpr std::string_view type = "exam_finished";
    static constexpr int version = 1;

    base::uuid attempt_id{};
    base::uuid exam_id{};
    std::string title;          // the exam's
    base::uuid user_id{};       // the account at Coursegate
    std::int64_t course_id = 0; // Stepik's id
    int question_count = 0;
    int correct_count = 0;
    bool is_passed = false;

    // "user/<uuid>"
    std::string subject() const { return events::subject_of_user(user_id); }
    void visit_fields(auto& fields)
    {
        fields.uuid("attempt_id", attempt_id);
        fields.uuid("exam_id", exam_id);
        fields.text("title", title);
        fields.uuid("user_id", user_id);
        fields.id("course_id", course_id);
        fields.count("question_count", question_count);
        fields.count("correct_count", correct_count);
        fields.flag("is_passed", is_passed);
    }
};

} // namespace coursegate::rewards
