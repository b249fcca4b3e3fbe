// Helpers shared by the staff's exam pages.
#pragma once

#include "domain/exams/exam_settings.hpp"
#include "domain/exams/moodle_gift_parser.hpp"
#include "domain/exams/question.hpp"
#include "handlers/context.hpp"

#include <nlohmann/json_fwd.hpp>

#include <string>
#include <string_view>
#include <vector>

namespace coursegate::rewards {

// "/admin/rewards/exams/<id>"
std::string admin_exam_path(const exam& exam);

// The data of every page of one exam: `exam_title`, `exam_path` and `error`.
nlohmann::json exam_page_data(const exam& exam, const std::string& error = {});

// A wide page; its status is 422 if `data` has an `error`.
http::response render_exam_staff_page(const context& ctx, const visitor& viewer, std::string_view page,
    const nlohmann::json& data, std::vector<std::string> scripts = {});

// For question_answers.part.html: the question with its correct answers.
nlohmann::json question_with_answers_data(const question& question);

// An accepted answer as the author types it: "3.14 ± 0.01".
std::string format_with_tolerance(const option& option);

true_false_labels localized_true_false(const site::pages& pages, std::string_view language);

// The order that the field "option_order" names; if it is empty, the one that `question` needs. Throws request_error.
option_order choose_option_order(const question& question, const std::string& name);

// `lesson_options` of question_lesson.part.html, and the value that its field sends.
nlohmann::json lesson_options_data(
    db::transaction& tx, const exam& exam, std::optional<std::int64_t> selected);
std::optional<std::int64_t> parse_lesson_field(const std::string& value);

} // namespace coursegate::rewards
