// services/<name>/openapi.yaml and the routes of slice.json describe the same API.
#include "coursegate/slices/slices.hpp"
#include "coursegate/testkit/openapi.hpp"

#include <catch2/catch.hpp>

#include <filesystem>
#include <map>

using namespace coursegate;

namespace {

// "GET /v1/guests" -> the scope that a key needs, or "none"
using operations = std::map<std::string, std::string>;

operations declared_operations(const slices::slice& slice)
{
    operations out;
    for (const auto& r : slice.routes)
        if (r.open_to == slices::audience::tools)
            out.emplace(r.method + " " + r.path, r.scope.empty() ? "none" : r.scope);
    return out;
}

operations documented_operations(const testkit::openapi& api)
{
    operations out;
    for (const auto& operation : api.operations()) {
        const auto space = operation.find(' ');
        auto method = operation.substr(0, space);
        std::transform(
            method.begin(), method.end(), method.begin(), [](unsigned char c) { return std::tolower(c); });
        out.emplace(operation, api.root()["paths"][operation.substr(space + 1)][method].value("x-scope", ""));
    }
    return out;
}

} // namespace

TEST_CASE("each service describes exactly the API of its slice.json, with the scopes")
{
    for (const auto& slice : slices::all()) {
        const auto file = "services/" + slice.service + "/openapi.yaml";
        INFO(file);
        const auto described =
            std::filesystem::exists(file) ? documented_operations(testkit::openapi(file)) : operations();
        CHECK(described == declared_operations(slice));
    }
}
