#include "handlers/boomstream/parameters.hpp"

#include "domain/string_helpers.hpp"
#include "handlers/images/placeholder_image.hpp"

#include <nlohmann/json.hpp>

namespace coursegate::sandbox {

using json = nlohmann::ordered_json;

namespace {

std::string scalar_to_string(const json& value)
{
    if (value.is_string())
        return value.get<std::string>();
    if (value.is_boolean())
        return value.get<bool>() ? "1" : "0";
    return value.is_null() ? std::string() : value.dump();
}

} // namespace

std::string parameters::text(const std::string& name) const
{
    const auto at = values.find(name);
    return at == values.end() || at->second.empty() ? std::string() : at->second.front();
}

std::optional<std::string> parameters::optional(const std::string& name) const
{
    auto out = text(name);
    return out.empty() ? std::nullopt : std::optional(std::move(out));
}

std::vector<std::string> parameters::list(const std::string& name) const
{
    const auto at = values.find(name);
    return at == values.end() ? std::vector<std::string>{} : at->second;
}

std::string parameters::required(const std::string& name) const
{
    auto out = text(name);
    if (out.empty())
        throw boomstream_error{"Missing required parameter: " + name};
    return out;
}

std::optional<int> parameters::integer(const std::string& name) const
{
    const auto text = optional(name);
    if (!text)
        return std::nullopt;
    const auto value = to_integer(*text);
    if (!value || *value < 0 || *value > 1'000'000)
        throw boomstream_error{"Invalid parameter value: " + name};
    return static_cast<int>(*value);
}

std::optional<parameters> read_parameters(const http::request& request)
{
    parameters out;
    out.is_post = request.method == "POST";
    const auto add = [&](std::string name, std::string value) {
        if (name.ends_with("[]"))
            name.resize(name.size() - 2);
        out.values[std::move(name)].push_back(std::move(value));
    };
    for (const auto& [name, value] : request.query.all())
        add(name, value);
    if (out.is_post) {
        const auto body = json::parse(request.body, nullptr, false);
        if (!body.is_object())
            return std::nullopt;
        for (const auto& [name, value] : body.items()) {
            out.values.erase(name);
            if (value.is_array())
                for (const auto& item : value)
                    add(name, scalar_to_string(item));
            else
                add(name, scalar_to_string(value));
        }
    }
    out.wants_json = out.is_post || out.text("format") == "json";
    if (const auto version = out.text("ver"); version == "1.1" || version == "1.2")
        out.version = version;
    out.request_uri = request.target;
    out.base_url = absolute_url(request, "");
    return out;
}

} // namespace coursegate::sandbox
