// A description of an API as the tests use it: which operations it has, and whether a response is what it promises.
// Knows the part of OpenAPI 3.0 that our descriptions use.
#pragma once

#include <nlohmann/json.hpp>

#include <set>
#include <string>

namespace YAML {
class Node;
}

namespace coursegate::testkit {

nlohmann::json to_json(const YAML::Node& node);

class openapi
{
public:
    // Loads a daemon's services/<name>/openapi.yaml, which may refer to the shared components. Tests run in
    // the root of the project.
    explicit openapi(const std::string& file);

    // The description of web-gateway's own API.
    static const openapi& instance();

    const nlohmann::json& root() const { return root_; }

    std::set<std::string> operations() const; // "GET /v1/users/{id}"
    std::set<std::string> error_slugs() const;

    // Empty when the response is what the description promises, else what is wrong with it.
    std::string validate_response(
        std::string method, const std::string& target, int status, const nlohmann::json& body) const;
    std::string validate_against_schema(
        const nlohmann::json& schema, const nlohmann::json& value, const std::string& location) const;

private:
    const nlohmann::json& resolve_ref(const nlohmann::json& node) const;
    // References followed, allOf put together.
    nlohmann::json flatten_schema(const nlohmann::json& node) const;
    const nlohmann::json* find_path(const std::string& path) const; // literal segments win over parameters

    nlohmann::json root_;
};

} // namespace coursegate::testkit
