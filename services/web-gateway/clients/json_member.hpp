#pragma once

#include <nlohmann/json.hpp>

#include <string>

namespace coursegate::web_gateway {

// The member `name` if it is a string, else empty. Callers detect a missing member by the empty value.
inline std::string string_or_empty(const nlohmann::json& object, const char* name)
{
    const auto at = object.find(name);
    return at != object.end() && at->is_string() ? at->get<std::string>() : std::string();
}

} // namespace coursegate::web_gateway
