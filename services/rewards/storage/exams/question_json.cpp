#include "storage/exams/question_json.hpp"

#include <nlohmann/json.hpp>

namespace coursegate::rewards {

nlohmann::json options_to_json(const std::vector<option>& options)
{
    auto out = nlohmann::json::array();
    for (const auto& o : options) {
        out.push_back({{"text", o.text}, {"is_correct", o.is_correct}});
        if (!o.tolerance.empty())
            out.back()["tolerance"] = o.tolerance;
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

nlohmann::json question_to_json(const question& q)
{
    return {{"question_id", base::to_string(q.question_id)}, {"kind", base::name_of(q.kind)},
        {"text", q.text}, {"options", options_to_json(q.options)}, {"option_order", base::name_of(q.order)},
        {"is_case_sensitive", q.is_case_sensitive},
        {"lesson_id", q.lesson_id ? nlohmann::json(*q.lesson_id) : nlohmann::json()},
        {"step_id", q.step_id ? nlohmann::json(*q.step_id) : nlohmann::json()}};
}

nlohmann::json json_of(const question& q)
{
    auto out = question_to_json(q);
    out["kind"] = base::api_name_of(q.kind);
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
