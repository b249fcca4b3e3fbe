#include "domain/exams/question.hpp"

#include "coursegate/input/cleaned.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <array>
#include <charconv>
#include <cmath>

namespace coursegate::rewards {
namespace {

constexpr std::array<std::string_view, 4> question_kind_names{"one", "several", "text", "number"};

} // namespace

std::string_view to_string(question_kind kind)
{
    return question_kind_names.at(static_cast<std::size_t>(kind));
}

std::optional<question_kind> question_kind_named(std::string_view name)
{
    const auto found = std::find(question_kind_names.begin(), question_kind_names.end(), name);
    if (found == question_kind_names.end())
        return std::nullopt;
    return static_cast<question_kind>(found - question_kind_names.begin());
}

nlohmann::json json_of_options(const std::vector<option>& options)
{
    auto out = nlohmann::json::array();
    for (const auto& o : options) {
        out.push_back({{"text", o.text}, {"is_right", o.is_right}});
        if (!o.tolerance.empty())
            out.back()["tolerance"] = o.tolerance;
    }
    return out;
}

std::vector<option> options_from(const nlohmann::json& stored)
{
    std::vector<option> out;
    for (const auto& o : stored)
        out.push_back({o.at("text"), o.at("is_right"), o.value("tolerance", "")});
    return out;
}

nlohmann::json json_of(const question& q)
{
    return {{"question_id", base::to_string(q.question_id)}, {"kind", to_string(q.kind)}, {"text", q.text},
        {"options", json_of_options(q.options)},
        {"step_id", q.step_id ? nlohmann::json(*q.step_id) : nlohmann::json()}};
}

question question_from(const nlohmann::json& stored)
{
    question out;
    out.question_id = base::parse_uuid(stored.at("question_id").get<std::string>()).value();
    out.kind = question_kind_named(stored.at("kind").get<std::string>()).value();
    out.text = stored.at("text");
    out.options = options_from(stored.at("options"));
    if (const auto step = stored.find("step_id"); step != stored.end() && !step->is_null())
        out.step_id = step->get<std::int64_t>();
    return out;
}

std::optional<double> decimal_in(std::string_view text)
{
    auto digits = input::plain(text);
    std::erase(digits, ' ');
    std::replace(digits.begin(), digits.end(), ',', '.');
    if (digits.starts_with('+'))
        digits.erase(0, 1);
    double out = 0;
    const char* end = digits.data() + digits.size();
    const auto read = std::from_chars(digits.data(), end, out);
    if (read.ec != std::errc() || read.ptr != end || !std::isfinite(out))
        return std::nullopt;
    return out;
}

} // namespace coursegate::rewards
