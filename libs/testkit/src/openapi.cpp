#include "coursegate/testkit/openapi.hpp"

#include <boost/algorithm/string/replace.hpp>
#include <yaml-cpp/yaml.h>

#include <algorithm>
#include <charconv>
#include <fstream>
#include <iterator>
#include <regex>
#include <stdexcept>
#include <vector>

namespace coursegate::testkit {

nlohmann::json to_json(const YAML::Node& node)
{
    if (node.IsMap()) {
        auto out = nlohmann::json::object();
        for (const auto& entry : node)
            out[entry.first.Scalar()] = to_json(entry.second);
        return out;
    }
    if (node.IsSequence()) {
        auto out = nlohmann::json::array();
        for (const auto& entry : node)
            out.push_back(to_json(entry));
        return out;
    }
    if (!node.IsScalar())
        return nullptr;
    const auto& text = node.Scalar();
    if (node.Tag() == "!") // quoted
        return text;
    if (text == "null")
        return nullptr;
    if (text == "true" || text == "false")
        return text == "true";
    std::int64_t integer = 0;
    const auto* end = text.data() + text.size();
    if (const auto [at, ec] = std::from_chars(text.data(), end, integer); ec == std::errc() && at == end)
        return integer;
    double real = 0;
    if (const auto [at, ec] = std::from_chars(text.data(), end, real); ec == std::errc() && at == end)
        return real;
    return text;
}

namespace {

constexpr const char* gateway_spec_path = "proto-schemas/http/openapi.yaml";

nlohmann::json load_openapi_file(const std::string& file)
{
    std::ifstream in(file);
    if (!in)
        throw std::runtime_error("can't read " + file);
    const std::string text((std::istreambuf_iterator<char>(in)), std::istreambuf_iterator<char>());
    // A module refers to the gateway's components, which the constructor copies into its document.
    return to_json(YAML::Load(boost::replace_all_copy(text, "../../proto-schemas/http/openapi.yaml#", "#")));
}

bool matches_type(const std::string& type, const nlohmann::json& value)
{
    if (type == "object")
        return value.is_object();
    if (type == "array")
        return value.is_array();
    if (type == "string")
        return value.is_string();
    if (type == "integer")
        return value.is_number_integer();
    if (type == "number")
        return value.is_number();
    return type == "boolean" && value.is_boolean();
}

std::vector<std::string> path_segments(const std::string& path)
{
    std::vector<std::string> out;
    for (std::size_t at = 0; at < path.size();) {
        const auto end = std::min(path.find('/', at + 1), path.size());
        out.push_back(path.substr(at + 1, end - at - 1));
        at = end;
    }
    return out;
}

} // namespace

openapi::openapi(const std::string& file) : root_(load_openapi_file(file))
{
    if (file == gateway_spec_path)
        return;
    const auto shared = load_openapi_file(gateway_spec_path);
    for (const auto& kind : shared["components"].items())
        for (const auto& entry : kind.value().items())
            if (auto& known = root_["components"][kind.key()]; !known.contains(entry.key()))
                known[entry.key()] = entry.value();
}

const openapi& openapi::instance()
{
    static const openapi instance(gateway_spec_path);
    return instance;
}

std::set<std::string> openapi::operations() const
{
    std::set<std::string> out;
    for (const auto& path : root_["paths"].items())
        for (const auto& entry : path.value().items())
            if (entry.key() != "parameters") {
                auto method = entry.key();
                for (auto& c : method)
                    c = static_cast<char>(std::toupper(c));
                out.insert(method + " " + path.key());
            }
    return out;
}

std::set<std::string> openapi::error_slugs() const
{
    std::set<std::string> out;
    for (const auto& slug : root_["components"]["schemas"]["Error"]["properties"]["error"]["enum"])
        out.insert(slug.get<std::string>());
    return out;
}

std::string openapi::validate_response(
    std::string method, const std::string& target, int status, const nlohmann::json& body) const
{
    for (auto& c : method)
        c = static_cast<char>(std::tolower(c));
    const auto* item = find_path(target.substr(0, target.find('?')));
    if (item == nullptr || !item->contains(method))
        return method + " " + target + " is not described";
    const auto& responses = (*item)[method]["responses"];
    const auto code = std::to_string(status);
    if (!responses.contains(code))
        return "status " + code + " of " + method + " " + target + " is not described";
    const auto& response = resolve_ref(responses[code]);
    if (!response.contains("content"))
        return body.is_null() ? "" : "a body where none is described";
    return validate_against_schema(response["content"]["application/json"]["schema"], body, "body");
}

std::string openapi::validate_against_schema(
    const nlohmann::json& schema, const nlohmann::json& value, const std::string& location) const
{
    const auto flattened = flatten_schema(schema);
    if (value.is_null())
        return flattened.value("nullable", false) || !flattened.contains("type") ? "" : location + " is null";
    if (flattened.contains("type") && !matches_type(flattened["type"].get<std::string>(), value))
        return location + " is " + value.type_name() + ", not " + flattened["type"].get<std::string>();
    if (flattened.contains("enum") &&
        std::find(flattened["enum"].begin(), flattened["enum"].end(), value) == flattened["enum"].end())
        return location + " is " + value.dump() + ", which is not listed";
    if (flattened.contains("pattern") &&
        !std::regex_match(value.get<std::string>(), std::regex(flattened["pattern"].get<std::string>())))
        return location + " does not match " + flattened["pattern"].get<std::string>();
    if (flattened.contains("minimum") && value.get<double>() < flattened["minimum"].get<double>())
        return location + " is too small";
    if (value.is_array() && flattened.contains("items"))
        for (std::size_t i = 0; i < value.size(); ++i)
            if (auto error = validate_against_schema(
                    flattened["items"], value[i], location + "[" + std::to_string(i) + "]");
                !error.empty())
                return error;
    if (!value.is_object() || !flattened.contains("properties"))
        return "";
    for (const auto& name : flattened.value("required", nlohmann::json::array()))
        if (!value.contains(name.get<std::string>()))
            return location + "." + name.get<std::string>() + " is missing";
    for (const auto& entry : value.items()) {
        if (!flattened["properties"].contains(entry.key())) {
            if (flattened.value("additionalProperties", false))
                continue;
            return location + "." + entry.key() + " is not described";
        }
        if (auto error = validate_against_schema(
                flattened["properties"][entry.key()], entry.value(), location + "." + entry.key());
            !error.empty())
            return error;
    }
    return "";
}

const nlohmann::json& openapi::resolve_ref(const nlohmann::json& node) const
{
    if (!node.contains("$ref"))
        return node;
    return resolve_ref(root_.at(nlohmann::json::json_pointer(node["$ref"].get<std::string>().substr(1))));
}

nlohmann::json openapi::flatten_schema(const nlohmann::json& node) const
{
    auto out = resolve_ref(node);
    if (!out.contains("allOf"))
        return out;
    const auto parts = out["allOf"];
    out.erase("allOf");
    for (const auto& part : parts) {
        const auto flattened_part = flatten_schema(part);
        const auto properties = flattened_part.value("properties", nlohmann::json::object());
        for (const auto& p : properties.items())
            out["properties"][p.key()] = p.value();
        for (const auto& r : flattened_part.value("required", nlohmann::json::array()))
            out["required"].push_back(r);
        if (flattened_part.contains("type"))
            out["type"] = flattened_part["type"];
    }
    return out;
}

const nlohmann::json* openapi::find_path(const std::string& path) const
{
    const nlohmann::json* best = nullptr;
    std::size_t best_literals = 0;
    const auto wanted = path_segments(path);
    for (const auto& entry : root_["paths"].items()) {
        const auto parts = path_segments(entry.key());
        std::size_t literals = 0;
        bool same = parts.size() == wanted.size();
        for (std::size_t i = 0; same && i < parts.size(); ++i) {
            const bool is_parameter = parts[i].front() == '{';
            same = is_parameter || parts[i] == wanted[i];
            literals += is_parameter ? 0 : 1;
        }
        if (same && (best == nullptr || literals > best_literals)) {
            best = &entry.value();
            best_literals = literals;
        }
    }
    return best;
}

} // namespace coursegate::testkit
