// homework_submitted: a buyer has used a unit of a package, and a task now waits for a worker.
// fulfilment publishes it in the transaction that creates the task.
#pragma once

#include "coursegate/events/field_codec.hpp"

namespace coursegate::fulfilment {

struct homework_submitted
{
    static constexpr std::string_view type = "homework_submitted";
    static constexpr int version = 1;

    base::uuid task_id{};
    std::int64_t number = 0; // the task number that people see
    base::uuid package_id{};
    std::string title;          // the package's
    base::uuid user_id{};       // the account at Coursegate
    std::int64_t course_id = 0; // Stepik's id

    // "user/<uuid>"
    std::string subject() const { return events::subject_of_user(user_id); }
    void visit_fields(auto& fields)
    {
        fields.uuid("task_id", task_id);
        fields.id("number", number);
        fields.uuid("package_id", package_id);
        fields.text("title", title);
        fields.uuid("user_id", user_id);
        fields.id("course_id", course_id);
    }
};

} // namespace coursegate::fulfilment
