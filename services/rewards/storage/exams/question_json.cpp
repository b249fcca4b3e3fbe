#include "storage/exams/question_json.hpp"

#include <nlohmann/json.hpp>

namespace coursegate::rewards {

nlohmann::json options_to_json(const std::vector<option>& options)
{
    auto out = nlohmann::json::array();
    for (const auto& option : options) {
        out.push_back({{"text", option.text}, {"is_correct", option.is_correct}});
        if (!option.tolerance.empty())
            out.back()["tolerance"] = option.tolerance;
    }
    return out;
}

std::vector<option> options_from_json(const nlohmann::json& stored)
{
    std::vector<option> out;
    for (const auto& o : stored)
        out.push_back({o.at("text"), o.at("is_correct"), o.value("tolerance", "")});
    return out;
}

nlohmann::json question_to_json(const question& question)
{
    return {{"question_id", base::to_string(question.question_id)}, {"kind", base::name_of(question.kind)},
        {"text", question.text}, {"options", options_to_json(question.options)},
        {"option_order", base::name_of(question.order)}, {"is_case_sensitive", question.is_case_sensitive},
        {"lesson_id", question.lesson_id ? nlohmann::json(*question.lesson_id) : nlohmann::json()},
        {"step_id", question.step_id ? nlohmann::json(*question.step_id) : nlohmann::json()}};
}

nlohmann::json json_of(const question& question)
{
    auto out = question_to_json(question);
    out["kind"] = base::api_name_of(question.kind);
    return out;
}

question question_from_json(const nlohmann::json& stored)
{
    question out;
    out.question_id = base::parse_uuid(stored.at("question_id").get<std::string>()).value();
    out.kind = base::find_enum<question_kind>(stored.at("kind").get<std::string>()).value();
    out.text = stored.at("text");
    out.options = options_from_json(stored.at("options"));
    out.order = base::find_enum<option_order>(stored.value("option_order", "shuffled")).value();
    out.is_case_sensitive = stored.value("is_case_sensitive", false);
    if (const auto step = stored.find("step_id"); step != stored.end() && !step->is_null())
        out.step_id = step->get<std::int64_t>();
    if (const auto lesson = stored.find("lesson_id"); lesson != stored.end() && !lesson->is_null())
        out.lesson_id = lesson->get<std::int64_t>();
    return out;
}

} // namespace coursegate::rewards
