#include "handlers/control/json_field_reader.hpp"

namespace coursegate::sandbox {

fields::fields(const std::string& body)
    : fields(body.empty() ? nlohmann::json::object() : nlohmann::json::parse(body, nullptr, false))
{}

fields::fields(nlohmann::json object, std::string prefix)
    : object_(std::move(object)), prefix_(std::move(prefix))
{
    if (!object_.is_object())
        throw bad_field(prefix_.substr(0, prefix_.empty() ? 0 : prefix_.size() - 1), "must be a JSON object");
}

const nlohmann::json* fields::get(const std::string& name)
{
    read_names_.insert(name);
    const auto at = object_.find(name);
    return at == object_.end() || at->is_null() ? nullptr : &*at;
}

std::optional<std::int64_t> fields::integer(
    const std::string& name, std::int64_t min_value, std::int64_t max_value)
{
    const auto* const field = get(name);
    if (field == nullptr)
        return std::nullopt;
    if (!field->is_number_integer())
        throw bad_field(path(name), "must be an integer");
    const auto value = field->get<std::int64_t>();
    if (value < min_value || value > max_value)
        throw bad_field(path(name), "a number from " + std::to_string(min_value) + " to " +
                                        std::to_string(max_value) + " is expected");
    return value;
}

std::optional<double> fields::number(const std::string& name, double min_value, double max_value)
{
    const auto* const value = get(name);
    if (value == nullptr)
        return std::nullopt;
    if (!value->is_number() || value->get<double>() < min_value || value->get<double>() > max_value)
        throw bad_field(path(name), "a number from " + nlohmann::json(min_value).dump() + " to " +
                                        nlohmann::json(max_value).dump() + " is expected");
    return value->get<double>();
}

std::optional<bool> fields::flag(const std::string& name)
{
    const auto* const value = get(name);
    if (value == nullptr)
        return std::nullopt;
    if (!value->is_boolean())
        throw bad_field(path(name), "true or false is expected");
    return value->get<bool>();
}

std::optional<std::string> fields::text(const std::string& name)
{
    const auto* const value = get(name);
    if (value == nullptr)
        return std::nullopt;
    if (!value->is_string())
        throw bad_field(path(name), "must be a string");
    return value->get<std::string>();
}

std::vector<std::int64_t> fields::integers(const std::string& name)
{
    std::vector<std::int64_t> out;
    const auto* const value = get(name);
    if (value == nullptr)
        return out;
    if (!value->is_array())
        throw bad_field(path(name), "must be an array of integers");
    for (const auto& item : *value) {
        if (!item.is_number_integer())
            throw bad_field(path(name), "must be an array of integers");
        out.push_back(item.get<std::int64_t>());
    }
    return out;
}

std::vector<std::string> fields::texts(const std::string& name)
{
    std::vector<std::string> out;
    const auto* const value = get(name);
    if (value == nullptr)
        return out;
    if (!value->is_array())
        throw bad_field(path(name), "must be an array of strings");
    for (const auto& item : *value) {
        if (!item.is_string())
            throw bad_field(path(name), "must be an array of strings");
        out.push_back(item.get<std::string>());
    }
    return out;
}

std::vector<fields> fields::objects(const std::string& name)
{
    std::vector<fields> out;
    const auto* const value = get(name);
    if (value == nullptr)
        return out;
    if (!value->is_array())
        throw bad_field(path(name), "must be an array of objects");
    for (const auto& item : *value)
        out.emplace_back(item, path(name) + "[" + std::to_string(out.size()) + "].");
    return out;
}

std::int64_t fields::required_integer(const std::string& name, std::int64_t min_value, std::int64_t max_value)
{
    const auto value = integer(name, min_value, max_value);
    if (!value)
        throw bad_field(path(name), "is required");
    return *value;
}

std::string fields::required_text(const std::string& name)
{
    auto value = text(name);
    if (!value || value->empty())
        throw bad_field(path(name), "is required");
    return *value;
}

std::optional<std::string> fields::one_of(
    const std::string& name, const std::vector<std::string_view>& accepted)
{
    auto word = text(name);
    if (!word || std::ranges::count(accepted, *word) > 0)
        return word;
    std::string listed;
    for (const auto choice : accepted)
        listed.append(listed.empty() ? "" : ", ").append(choice.empty() ? "an empty string" : choice);
    throw bad_field(path(name), "must be one of " + listed);
}

std::string fields::object_as_json(const std::string& name)
{
    const auto* const value = get(name);
    if (value != nullptr && !value->is_object())
        throw bad_field(path(name), "must be an object");
    return value != nullptr ? value->dump() : std::string();
}

void fields::reject_unknown() const
{
    for (const auto& [name, value] : object_.items())
        if (!read_names_.contains(name))
            throw bad_field(path(name), "unknown field");
}

} // namespace coursegate::sandbox
