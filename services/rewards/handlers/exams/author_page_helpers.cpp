#include "handlers/exams/author_page_helpers.hpp"

#include "domain/exams/option_references.hpp"
#include "storage/exams/exam_queries.hpp"

#include "coursegate/site/choice.hpp"
#include "coursegate/site/request_error.hpp"
#include "coursegate/site/validation.hpp"

#include <nlohmann/json.hpp>

namespace coursegate::rewards {

std::string admin_exam_path(const exam& exam)
{
    return "/admin/rewards/exams/" + base::to_string(exam.exam_id);
}

nlohmann::json exam_page_data(const exam& exam, const std::string& error)
{
    return {{"exam_title", exam.title}, {"exam_path", admin_exam_path(exam)}, {"error", error}};
}

http::response render_exam_staff_page(const context& ctx, const visitor& viewer, std::string_view page,
    const nlohmann::json& data, std::vector<std::string> scripts)
{
    auto part = ctx.pages.render_content(page, data, reader_of(viewer));
    part.is_wide = true;
    part.scripts = std::move(scripts);
    return to_response(part, data.value("error", "").empty() ? 200 : 422);
}

nlohmann::json question_with_answers_data(const question& question)
{
    nlohmann::json out{{"question_id", base::to_string(question.question_id)}, {"text", question.text},
        {"is_typed", !question.is_multiple_choice()}, {"has_options", !question.options.empty()},
        {"options", nlohmann::json::array()}, {"keeps_order", question.order != option_order::shuffled},
        {"is_case_sensitive", question.is_case_sensitive},
        {"is_number", question.kind == question_kind::number}, {"is_any_right", question.has_alternatives()}};
    for (std::size_t n = 0; const auto& o : question.options)
        out["options"].push_back({{"text", format_with_tolerance(o)}, {"is_correct", o.is_correct},
            {"label", option_label(question.order, n++)}});
    return out;
}

std::string format_with_tolerance(const option& option)
{
    return option.tolerance.empty() ? option.text : option.text + " ± " + option.tolerance;
}

true_false_labels localized_true_false(const site::pages& pages, std::string_view language)
{
    return {pages.text(language, texts::msg("True")), pages.text(language, texts::msg("False"))};
}

option_order choose_option_order(const question& question, const std::string& name)
{
    return name.empty() ? detect_option_order(question)
                        : site::validate_choice<option_order>(name, "option_order");
}

nlohmann::json lesson_options_data(
    db::transaction& tx, const exam& exam, std::optional<std::int64_t> selected)
{
    auto out = nlohmann::json::array();
    for (const auto& l : list_exam_lessons(tx, exam))
        out.push_back({{"lesson_id", l.lesson_id}, {"lesson_title", l.title},
            {"is_selected", l.lesson_id == selected}});
    return out;
}

std::optional<std::int64_t> parse_lesson_field(const std::string& value)
{
    if (value.empty())
        return std::nullopt;
    return site::validate_number(value, "lesson_id", 1, INT64_MAX);
}

} // namespace coursegate::rewards
