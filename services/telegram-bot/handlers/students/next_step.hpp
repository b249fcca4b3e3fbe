// Shows courses::choose_next_action() in a message.
#pragma once

#include "handlers/students/course_outline.hpp"
#include "handlers/students/visible_courses.hpp"

#include "coursegate/courses/dashboard_view.hpp"

namespace coursegate::telegram_bot {

struct next_step
{
    courses::next_action action{};
    std::optional<lesson_card> lesson{};
    bool is_in_several_courses = false;
    std::optional<courses::expired_access_view> renewal{}; // instead of a lesson
};

// `candidate_courses` points into `view`.
next_step find_next_step(const texts::localizer& tr, const courses::student_snapshot& view,
    const std::vector<const courses::student_course*>& candidate_courses);

// Appends a paragraph and its button.
void add_next_step(message& out, const bot_context& ctx, const texts::localizer& tr, const next_step& next,
    bool is_group = false);

// For the greeting of a person who has just been linked. Its button comes first.
void add_first_step(db::transaction& tx, const bot_context& ctx, const bot& app, const texts::localizer& tr,
    const base::uuid& user_id, message& out);

} // namespace coursegate::telegram_bot
