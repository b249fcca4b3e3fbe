// valijson's adapter for nlohmann/json, made to compile with GCC 16.
#pragma once

#include <nlohmann/json.hpp>

namespace valijson::adapters {
class NlohmannJsonArray;
class NlohmannJsonObject;
} // namespace valijson::adapters

// The adapter puts these classes into a std::optional before their iterators are defined. GCC then asks whether they
// convert to JSON, which needs the iterators unless we give the answer here: they do not.
template <>
struct nlohmann::adl_serializer<valijson::adapters::NlohmannJsonArray>
{};
template <>
struct nlohmann::adl_serializer<valijson::adapters::NlohmannJsonObject>
{};

#include <valijson/adapters/nlohmann_json_adapter.hpp>
