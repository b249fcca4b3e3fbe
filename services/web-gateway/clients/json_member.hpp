#pragma once

#include <nlohmann/json.hpp>

#include <string>

namespace coursegate::web_gateway {

// The member `name` if it is a string, else empty. Callers detect a missing member by the empty value.
inline std::string string_or_empty(const nlohmann::json& object, const char* name)
{
    const auto it = object.find(name);
    return it != object.end() && it->is_string() ? it->get<std::string>() : std::string();
}

} // namespace coursegate::web_gateway
